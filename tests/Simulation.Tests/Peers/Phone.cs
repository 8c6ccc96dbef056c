using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A peer without history: it holds parts of the team's objects by the founder's word, and reads and writes them.</summary>
/// <param name="world">The other peers.</param>
/// <param name="team">Whose objects these are.</param>
/// <param name="seed">Draws which parts it takes, and what it does.</param>
internal sealed class Phone(PeerWorld world, Team team, int seed)
{
    private readonly Dictionary<ContentHash, PartTerms> _terms = [];
    private readonly Random _random = new(seed);

    public HonestPeer Peer { get; } = new(world, "phone", seed);

    /// <summary>The objects of which it has parts.</summary>
    public IEnumerable<ContentHash> Objects => _terms.Keys;

    /// <summary>Takes the parts, writes, and now and then dies or wants another part.</summary>
    public void Enter()
    {
        var founder = world.Honest[0];
        founder.Write(team.Capabilities, new CapabilityMessages.AddIdentity(Peer.Tab.Identity.PublicKey));
        founder.Write(team.Capabilities, new CapabilityMessages.Grant(Peer.Tab.Identity.KeyId, "write"));
        founder.Write(team.Guarded, new CapabilityMessages.AdvanceReference());
        foreach (var id in (ContentHash[])[team.Open, team.Guarded])
        {
            founder.Write(id, new Edit(_random, IsLarge: true));
            Choose(id);
        }
        Take();
        if (seed % 6 == 5) FillDisk();   // by a draw of its own: other seeds keep the runs that they had before
        foreach (double after in (double[])[2, 4, 7, 9, 13, 20, 26, 31])
        {
            world.World.After(TimeSpan.FromSeconds(after + _random.NextDouble()), () =>
            {
                if (_random.Next(6) == 0) DieForAWhile();
                else if (_random.Next(6) == 0) Peer.Write(team.Guarded, new CapabilityMessages.AdvanceReference());   // a part cannot
                else if (_terms.Count > 0) Peer.Write(_terms.Keys.ElementAt(_random.Next(_terms.Count)), new Edit(_random));
            });
        }
    }

    private void Take()
    {
        // The permissions of an old object are old too, and a peer does not guess that.
        if (team.RulesOf(team.Capabilities) == RuleSet.D3c0937) Peer.Follow(team.Capabilities, RuleSet.D3c0937);
        foreach (var (id, terms) in _terms) Peer.TakePart(id, terms, team.RulesOf(id));
    }

    private void DieForAWhile()
    {
        Peer.Die();
        world.World.After(world.World.Between(100, 5_000), () =>
        {
            Peer.Restart();
            if (_random.Next(2) == 0 && _terms.Count > 0) Choose(_terms.Keys.First());
            Take();
        });
    }

    private void FillDisk()
    {
        var random = new Random(seed);
        foreach (double after in (double[])[2, 10, 20])
        {
            world.World.After(TimeSpan.FromSeconds(after + random.Next(5)), () => Peer.Disk.Room = Peer.Disk.Length + random.Next(2000));
            world.World.After(TimeSpan.FromSeconds(after + 5 + random.Next(4)), () => Peer.Disk.Room = long.MaxValue);
        }
    }

    private void Choose(ContentHash id)
    {
        if (world.Honest.Select(peer => peer.Find(id)?.Replica.Object?.TypeId).FirstOrDefault(type => type is not null) is not { } typeId) return;   // all disks are full
        string[] parts = typeId switch
        {
            LogType.Id => ["last 5", "last 40"],
            RecordType.Id => ["fields p..q", "field r", "first 2"],
            SetType.Id or NativeSetType.Id => ["element p", "hashes 00..7f"],
            _ => ["all"],
        };
        if (PartSelection.CollectionOf(typeId) is null || !PartSelection.TryParse(_random.Next(2) == 0 ? "all" : parts[_random.Next(parts.Length)], out var selection, out _)) return;
        _terms[id] = new([selection], [world.Honest[0].Tab.Identity.KeyId]);
    }

    /// <summary>An operation that is drawn without a look at what is there; now and then it is about something else than the part.</summary>
    /// <param name="Random">Draws it.</param>
    /// <param name="IsLarge">Whether it adds so much, where the type can do that at once, that a proof has neighbours.</param>
    private sealed record Edit(Random Random, bool IsLarge = false) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            var operation = (IsLarge ? target.TypeId : "") switch
            {
                GrowSetType.Id => GrowSetPayloads.Add([.. Enumerable.Range(100, 150).Select(i => (Literal)i)]),
                RecordType.Id => RecordPayloads.Set([.. Enumerable.Range(0, 150).Select(i => ($"q{i}", (Literal)i))]),
                _ => RandomOperations.Blind(target.TypeId, Random),
            };
            return Operations.Sign(target, target is GuardedObject ? operation.With("nonce", $"{Random.Next()}") : operation, at, author);
        }
    }
}
