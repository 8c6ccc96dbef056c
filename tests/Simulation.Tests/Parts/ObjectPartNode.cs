using System.Diagnostics;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Parts;

/// <summary>A node with a part of an object of a real type, as the product has it: in a journal, from which it begins again.</summary>
internal sealed class ObjectPartNode(World world, string name, int seed, Entry create, PartTerms terms, SecretKey identity, IForeignObjects? foreign) : INode
{
    private readonly MemoryJournal _journal = new();
    private readonly Dictionary<PeerId, Action<ReadOnlyMemory<byte>>> _peers = [];
    private readonly Dictionary<SyncTimer, int> _timers = [];
    private PartSync _sync = null!;
    private int _life;

    public string Name => name;

    public PeerKind Kind => PeerKind.Native;

    public bool TakesEntries => true;

    public bool TakesParts => true;

    public LocalPart Part { get; private set; } = null!;

    /// <summary>What was written here.</summary>
    public List<ContentHash> Written { get; } = [];

    /// <summary>Called whenever the part has changed.</summary>
    public Action<ObjectPartNode>? OnChanged { get; init; }

    public void Start()
    {
        var random = new SeededRandom(seed + (1000 * ++_life));
        Part = new(create.Hash, terms, _journal, TypeRegistry.BuiltIn, foreign ?? NoForeignObjects.Instance, identity, random);
        Part.Open(_ => { });   // whatever it refers to is here
        Assert.Null(Part.AcceptCreateEntry(create));
        _sync = new(Part, random, SyncSettings.Default, rebaseAfter: 30);
        if (Part.Object is not null) OnChanged?.Invoke(this);
    }

    public void Restart()
    {
        foreach (var link in world.Links.Where(l => l.One == this || l.Other == this)) link.Break();
        _timers.Clear();
        Start();
        world.Trace($"{name} restarts");
    }

    public void Write(Literal.Map operation)
    {
        if (Part.Object is null) return;
        var written = Part.Write([new ObjectMessages.Operation(operation)]);
        if (written.Refused is not null) return;   // it is about what is not here
        Written.Add(written.Last);
        world.Trace($"{name} writes {written.Last.Short}");
        Do(new SyncInput.EntriesAdmitted([written.Last], world.Now));
        OnChanged?.Invoke(this);
    }

    public void Joined(PeerId peer, INode far, Action<ReadOnlyMemory<byte>> send)
    {
        _peers[peer] = send;
        Do(new SyncInput.PeerJoined(peer, far.Kind, world.Now) { TakesEntries = far.TakesEntries, TakesParts = far.TakesParts, KeyId = far.KeyId });
    }

    public void Left(PeerId peer)
    {
        _peers.Remove(peer);
        Do(new SyncInput.PeerLeft(peer, world.Now));
    }

    public void Drained(PeerId peer, int bytes) => Do(new SyncInput.Drained(peer, bytes, world.Now));

    void INode.Received(PeerId peer, ReadOnlyMemory<byte> message) => Do(new SyncInput.MessageArrived(peer, message, world.Now));

    private void Do(SyncInput input)
    {
        foreach (var effect in WakeUps.Checked(input, _sync.Advance(input))) CarryOut(effect);
    }

    private void CarryOut(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.ArmTimer(var timer, var after):
                int version = _timers[timer] = _timers.GetValueOrDefault(timer) + 1;
                Later(after, () => { if (_timers.GetValueOrDefault(timer) == version) Do(new SyncInput.TimerFired(timer, world.Now)); });
                break;
            case SyncEffect.BaseMoved moved: Later(world.Between(0.2, 12), () => Move(moved)); break;
            case SyncEffect.Misbehaved(var peer, var why, var charge): world.Trace($"{name} charges {peer} {charge}: {why}"); break;
            case SyncEffect.Offer(_, var entries): Later(world.Between(0.2, 12), () => Judge(entries)); break;
            case SyncEffect.Send(var peer, var message): if (_peers.TryGetValue(peer, out var send)) send(message); break;
            default: throw new UnreachableException(effect.ToString());
        }
    }

    private void Move(SyncEffect.BaseMoved moved)
    {
        var heard = Part.SwitchBase(moved, DateTimeOffset.UnixEpoch, world.Now);
        if (heard is SyncInput.EntryRefused(_, var why, _)) throw new UnreachableException($"an honest state is refused: {why}");
        if (heard is SyncInput.EntriesAdmitted) world.Trace($"{name} moves to {moved.Claim.Head.Entries} entries");
        Do(heard);
        if (heard is SyncInput.EntriesAdmitted) OnChanged?.Invoke(this);
    }

    private void Judge(IReadOnlyList<Entry> entries)
    {
        if (Part.Object is null) return;
        var judged = Part.Judge(entries);
        foreach (var (entry, why) in judged.Refused) throw new UnreachableException($"{name} refuses {entry}: {why}");
        foreach (var input in judged.Inputs(world.Now)) Do(input);
        if (judged.Admitted.Count > 0) OnChanged?.Invoke(this);
    }

    private void Later(TimeSpan after, Action action)
    {
        int life = _life;
        world.After(after, () => { if (life == _life) action(); });
    }
}
