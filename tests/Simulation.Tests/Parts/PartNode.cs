using System.Diagnostics;
using Hhs.Model.Dag;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests;
using Hhs.Protocols.Tests.Parts;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Parts;

/// <summary>A node that holds a part, and takes its time to store what comes.</summary>
internal sealed class PartNode(World world, string name, int seed, NotesPart part, int moveAfter = 1_024) : INode
{
    private readonly Dictionary<PeerId, Action<ReadOnlyMemory<byte>>> _peers = [];
    private readonly Dictionary<SyncTimer, int> _timers = [];
    private PartSync _sync = null!;
    private int _life;

    public string Name => name;

    public PeerKind Kind => PeerKind.Native;

    public bool TakesEntries => true;

    public bool TakesParts => true;

    public NotesPart Part => part;

    public Dictionary<PeerId, int> Charges { get; } = [];

    public int Moves { get; private set; }

    public long Received { get; private set; }

    public void Start() => _sync = new(part, new SeededRandom(seed + (1000 * ++_life)), SyncSettings.Default, moveAfter);

    public void Restart()
    {
        foreach (var link in world.Links.Where(l => l.One == this || l.Other == this)) link.Break();
        _timers.Clear();
        Start();
        world.Trace($"{name} restarts");
    }

    public void Write(int count)
    {
        if (part.Base is null) return;
        for (int i = 0; i < count; i++) Do(new SyncInput.EntriesAdmitted([part.Write($"{name}-{world.Random.Next()}")], world.Now));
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

    void INode.Received(PeerId peer, ReadOnlyMemory<byte> message)
    {
        Received += message.Length;
        Do(new SyncInput.MessageArrived(peer, message, world.Now));
    }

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
            case SyncEffect.BaseMoved(var claim, var ranges, var own):
                Later(world.Between(0.2, 12), () =>
                {
                    bool moved = part.TryMove(claim, ranges, own);
                    world.Trace($"{name} {(moved ? "moves" : "does not move")} to {claim.Head.Entries} entries, {claim.Head.Tips}");
                    if (moved) Moves++;
                    Do(moved ? new SyncInput.EntriesAdmitted([], world.Now) : new SyncInput.EntryDeferred(claim.Head.Root, world.Now));
                });
                break;
            case SyncEffect.Misbehaved(var peer, var why, var charge):
                world.Trace($"{name} charges {peer} {charge}: {why}");
                Charges[peer] = Charges.GetValueOrDefault(peer) + charge;
                break;
            case SyncEffect.Offer(_, var entries): Later(world.Between(0.2, 12), () => Judge(entries)); break;
            case SyncEffect.Send(var peer, var message):
                world.Trace($"{name} -> {peer} {(PartMessage.TryRead(message, out var read, out _) ? read.ToString() : Traffic.Describe(message))}");
                if (!EntriesMessage.IsEntriesMessage(message.Span) && !PartMessage.IsPartMessage(message.Span) && SyncMessage.TryDecode(message.Span, out var said, out _) && said is SyncMessage.NewFrontier) throw new UnreachableException("it passes for a whole replica");
                if (_peers.TryGetValue(peer, out var send)) send(message);
                break;
            default: throw new UnreachableException(effect.GetType().Name);
        }
    }

    private void Judge(IReadOnlyList<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (part.TryAdmit(entry)) Do(new SyncInput.EntriesAdmitted([entry.Hash], world.Now));
            else if (entry.Header.PrevEntryHashes.All(part.Contains)) Do(new SyncInput.EntryDeferred(entry.Hash, world.Now));
        }
    }

    private void Later(TimeSpan after, Action action)
    {
        int life = _life;
        world.After(after, () => { if (life == _life) action(); });
    }
}
