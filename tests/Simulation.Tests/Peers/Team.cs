using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>What the honest peers work on: a capability object, an object under it, and one that is open to all who know it.</summary>
internal sealed class Team
{
    private readonly PeerWorld _world;
    private readonly Dictionary<ContentHash, RuleSet?> _rules = [];
    private readonly bool _isSpace;

    /// <summary>Has the first peer make everything, and the others follow.</summary>
    /// <param name="world">The peers.</param>
    /// <param name="plan">Names the types.</param>
    /// <param name="members">Who else is enrolled and may write.</param>
    public Team(PeerWorld world, Plan plan, IReadOnlyList<SecretKey> members)
    {
        _world = world;
        Members = members;
        var random = new Random(plan.Seed);
        var founder = world.Honest[0];
        var (guarded, rules) = TeamTypes.Read(plan.Guarded);
        Capabilities = Create(CapabilityPayloads.Create(rules is null ? CapabilityType.Ours : CapabilityType.Original, "team", [founder.Tab.Identity.PublicKey], new Dictionary<string, string[]> { ["write"] = [CapabilityType.CreatorManager] }), rules);
        var authority = new AuthorityRules(Capabilities.ToString(), OperationsOf(guarded).ToDictionary(name => name, _ => "write"), ["write"], RefAdvanceCreators: true);
        Guarded = Create(rules is null ? authority.WriteTo(RandomOperations.Create(guarded, random))
            : SetPayloads.Create(new SetOptions { Seed = "guarded", AcceptRedundantDelete = true, SupportBarrierDelete = random.Next(2) == 0, Authority = authority }), rules);
        var (open, openRules) = TeamTypes.Read(plan.Open);
        _isSpace = open == SpaceType.Id;
        Open = Create(_isSpace ? Space(founder.Tab.Identity, random) : RandomOperations.Create(open, random), openRules);
        foreach (var key in world.Honest.Skip(1).Select(peer => peer.Tab.Identity.PublicKey).Concat(members.Select(member => member.PublicKey)))
        {
            founder.Write(Capabilities, new CapabilityMessages.AddIdentity(key));
            founder.Write(Capabilities, new CapabilityMessages.Grant(key.KeyId, "write"));
            if (!HasRights(Open)) continue;
            founder.Write(Open, new CapabilityMessages.AddIdentity(key));
            founder.Write(Open, new CapabilityMessages.Grant(key.KeyId, "write"));
        }
        founder.Write(Guarded, new CapabilityMessages.AdvanceReference());
        if (plan.HasDiary) Diary = new(world, plan.Seed);
        if (plan.HasAlbum) Album = new(world, plan.Seed);
        if (plan.HasHub) Copies = new(world, Album!);
        foreach (var peer in world.Honest) Follow(peer);

        ContentHash Create(Literal.Map create, RuleSet? follows)
        {
            var id = founder.Create(create, follows);
            _rules.Add(id, follows);
            return id;
        }
    }

    public ContentHash Capabilities { get; }

    public ContentHash Guarded { get; }

    public ContentHash Open { get; }

    public IReadOnlyList<SecretKey> Members { get; }

    /// <summary>A private object of some of them; null if they have none.</summary>
    public Diary? Diary { get; private set; }

    /// <summary>The private object that they had before its owner's recovery phrase was stolen; null if that has not happened.</summary>
    public Diary? Stolen { get; private set; }

    /// <summary>Their photos; null if they have none.</summary>
    public Album? Album { get; }

    /// <summary>The watch over the copies of their photos; null without a hub.</summary>
    public CopyCheck? Copies { get; }

    public ContentHash[] All => [Capabilities, Guarded, Open, .. new[] { Diary, Stolen }.OfType<Diary>().Select(diary => diary.Id), .. Album?.Objects ?? []];

    /// <summary>Objects that a hostile peer has made, and all follow.</summary>
    public List<ContentHash> Shared { get; } = [];

    public void Follow(HonestPeer peer)
    {
        foreach (var id in All.Concat(Shared)) peer.Follow(id, RulesOf(id));
    }

    /// <summary>Has all follow an object that somebody else has made.</summary>
    public void Share(ContentHash id)
    {
        Shared.Add(id);
        foreach (var peer in _world.Honest.Where(peer => peer.IsUp)) peer.Follow(id);
    }

    /// <summary>Has all go on in a new private object; false if the founder cannot make one just now.</summary>
    public bool TryMoveDiary(Random random)
    {
        if (Diary!.Move(random) is not { } copy) return false;
        (Stolen, Diary) = (Diary, copy);
        foreach (var peer in _world.Honest.Where(peer => peer.IsUp)) peer.Follow(copy.Id);
        return true;
    }

    /// <summary>Somebody deletes an object, and joins it again.</summary>
    public void Rejoin(HonestPeer peer, Random random)
    {
        var id = random.Next(2) == 0 ? Open : Guarded;
        peer.Rejoin(id, RulesOf(id));
    }

    public RuleSet? RulesOf(ContentHash id) => _rules.GetValueOrDefault(id);

    /// <summary>Somebody does something that the type allows there.</summary>
    public void Write(HonestPeer peer, Random random)
    {
        peer.Write(random.Next(3) < (_isSpace ? 2 : 1) ? Open : Guarded, new Anything(random));
        // Transactions are for those who get into each other's way: somebody else writes before the news is there.
        if (_isSpace && random.Next(2) == 0) _world.Honest[random.Next(_world.Honest.Count)].Write(Open, new Anything(random));
    }

    /// <summary>The founder gives somebody the right to write, or takes it, and now and then makes that count.</summary>
    public void Decide(Random random)
    {
        if (People is not { Length: > 0 } people) return;
        var who = people[random.Next(people.Length)];
        _world.Honest[0].Write(Capabilities, random.Next(2) == 0 ? new CapabilityMessages.Grant(who, "write") : new CapabilityMessages.Revoke(who, "write"));
        if (random.Next(2) == 0) _world.Honest[0].Write(Guarded, new CapabilityMessages.AdvanceReference());
        if (HasRights(Open)) _world.Honest[0].Write(Open, random.Next(2) == 0 ? new CapabilityMessages.Grant(who, "write") : new CapabilityMessages.Revoke(who, "write"));
    }

    /// <summary>The founder takes somebody's right to write, and that one and another write before they know. The first does so again when he knows, on what his page still shows.</summary>
    public void Race(Random random)
    {
        if (_world.Honest.Count < 2) return;
        var victim = _world.Honest[random.Next(1, _world.Honest.Count)];
        foreach (var id in new[] { Guarded, Open })
        {
            if (victim.Find(id) is not { Replica.Object: not null, Durable.Frontier: var shown }) continue;
            // Few of the things that are done in a space are refused there.
            for (int i = 0; i < (HasRights(id) ? 4 : 1); i++) _world.World.After(TimeSpan.FromSeconds(2 + i), () => victim.Write(id, new ObjectMessages.At(shown, new Anything(new Random(random.Next())))));
        }
        if (HasRights(Open)) _world.Honest[0].Write(Open, new CapabilityMessages.Revoke(victim.Tab.Identity.KeyId, "write"));
        _world.Honest[0].Write(Capabilities, new CapabilityMessages.Revoke(victim.Tab.Identity.KeyId, "write"));
        _world.Honest[0].Write(Guarded, new CapabilityMessages.AdvanceReference());
        victim.Write(Guarded, new Anything(random));
        _world.Honest[random.Next(_world.Honest.Count)].Write(Guarded, new Anything(random));
    }

    private KeyId[] People => [.. _world.Honest.Skip(1).Select(peer => peer.Tab.Identity.KeyId), .. Members.Select(member => member.KeyId)];

    private bool HasRights(ContentHash space) => _world.Honest[0].Find(space)?.Replica.Object is ReplicatedSpace { Capabilities: not null };

    // The founder seals, or a member who may be hostile. Transactions now and then only the team may write, or plain operations, too; and another member may be a founder, too.
    private Literal.Map Space(SecretKey founder, Random random)
    {
        var options = new SpaceOptions { Seed = "open", Creators = random.Next(2) == 0 ? [founder.PublicKey] : [founder.PublicKey, Members[0].PublicKey], SealAuthority = random.Next(2) == 0 ? null : Members[1].KeyId };
        return SpacePayloads.Create(random.Next(2) == 0 ? options : options with
        {
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["write"] = [CapabilityType.CreatorManager] }, Requires = ((string[])["transact", "op"]).Take(random.Next(1, 3)).ToDictionary(action => action, _ => "write"),
        });
    }

    private static string[] OperationsOf(string typeId) => typeId == SetType.Id ? ["add", "delete"]
        : TypeRegistry.BuiltIn.TryGet(typeId, out var type) && type is NativeType ours ? [.. ours.Operations] : throw new ArgumentException(typeId, nameof(typeId));

    /// <summary>An operation that is drawn when it is known what is there.</summary>
    internal sealed record Anything(Random Random) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Model.Reject why)
        {
            why = default;
            return Operations.Signed(target, at, Random, author);
        }
    }
}
