using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Set;
using Hhs.Protocols;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Makes objects of its own, has honest peers follow them as if they were invited, and writes there what only a creator may, or breaks one rule after the other.</summary>
internal sealed class Creator(PeerWorld world, string name, int seed, Team team) : HostilePeer(world, name, seed, team)
{
    private readonly Dictionary<ContentHash, Literal.Map> _made = [];
    private readonly Dictionary<ContentHash, byte[]> _drafted = [];
    private readonly Dictionary<(Call, ContentHash), int> _told = [];
    private readonly Queue<(HonestPeer Invited, ContentHash Id)> _followed = [];
    private readonly Queue<Action<Draft>> _rules = [];

    protected override SecretKey Key { get; } = SecretKey.Generate(new SeededRandom(seed));

    protected override double TurnMs => World.IsCalm ? 3000 : 500;

    protected override IEnumerable<ContentHash> Objects => _made.Keys;

    public override void Leave()
    {
        base.Leave();
        while (_followed.Count > 0) GiveUp();
    }

    protected override void Act()
    {
        var invited = World.Honest[Random.Next(World.Honest.Count)];
        if (invited.IsUp && Random.Next(3) == 0)
        {
            var create = Team.Diary is not null && Random.Next(3) == 0 ? Closed() : Odd();
            if (Random.Next(2) == 0 && Misspelling.Of(create, Random, () => Word) is Literal.Map odd) create = odd;
            var id = Entry.Make(create, Position.Empty).Hash;
            bool isOfTeam = Team.All.Contains(id);   // the same payload can be drawn twice, and whoever is invited deletes the object later
            if (!isOfTeam && _made.TryAdd(id, create)) Invite(invited, id);
        }
        else if (invited.IsUp) BreakRule(invited);
        base.Act();
    }

    protected override void Speak(Line line)
    {
        if (!_made.ContainsKey(line.Object) || Peek(line.Object) is not { Object: { } obj } replica) return;
        if (_drafted.TryGetValue(line.Object, out byte[]? drafted))
        {
            // Who has just been invited may not have the object yet.
            int told = _told.GetValueOrDefault((line.Call, line.Object));
            if (told < ToldMax) line.Say(drafted);
            _told[(line.Call, line.Object)] = told + 1;
            return;
        }
        var at = replica.Log.FrontierVersion;
        Entry[] entries = [.. Enumerable.Range(0, 4).Select(_ => Operations.Entry(replica, Operations.Sign(obj, NextOn(obj, at), at, Key), replica.Log.Frontier))];
        line.Say(News(Position.Of([.. entries.Select(entry => entry.Hash)]), entries));
    }

    protected override void Heard(Line line, ReadOnlyMemory<byte> message)
    {
        if (!SyncMessage.TryDecode(message.Span, out var said, out _) || said is not SyncMessage.InitRequest || !_made.TryGetValue(line.Object, out var create)) return;
        line.Say(new SyncMessage.InitResponse(line.Object, Random.Next(20) == 0 ? create.With("seed", "another") : create));
    }

    // Formed well, but with an authority that may be none, or something missing.
    private Literal.Map Odd()
    {
        ContentHash[] authorities = [.. Team.All, .. _made.Keys, Invented()];
        string seed = $"{Random.Next()}";
        var managed = new Dictionary<string, string[]> { ["write"] = [CapabilityType.CreatorManager], ["other"] = ["write"] };
        switch (Random.Next(6))
        {
            case 0: return CapabilityPayloads.Create(Random.Next(2) == 0 ? CapabilityType.Ours : CapabilityType.Original, seed, [Key.PublicKey], managed);
            case 1: return SpacePayloads.Create(new() { Seed = seed, Creators = [Key.PublicKey], HasNoSealAuthority = Random.Next(2) == 0 });
            case 2: return SpacePayloads.Create(new() { Seed = seed, Creators = [Key.PublicKey], Capabilities = managed.ToDictionary(cap => cap.Key, cap => (IReadOnlyList<string>)cap.Value), Requires = new Dictionary<string, string> { ["op"] = "write" } });
        }
        string type = RandomOperations.Types[Random.Next(RandomOperations.Types.Length)];
        var create = RandomOperations.Create(type, Random);
        if (type == SetType.Id || Random.Next(3) == 0) return create;
        var rules = new AuthorityRules(authorities[Random.Next(authorities.Length)].ToString(), new Dictionary<string, string> { [Random.Next(2) == 0 ? "add" : "set"] = "write" }, ["write"], RefAdvanceCreators: Random.Next(2) == 0);
        create = rules.WriteTo(create);
        return Random.Next(4) == 0 ? create.Without(Random.Next(2) == 0 ? "capabilityRef" : "capRequirements") : create;
    }

    // A private one; half of the time its maker has signed something wrong.
    private Literal.Map Closed()
    {
        var own = new MemberSecret(Key);
        var salt = new byte[32];
        Random.NextBytes(salt);
        var create = PrivateWriter.Create(RandomOperations.Create(RandomOperations.Types[0], Random), own, [Owner.Create(own)], null, salt);
        return Random.Next(2) == 0 || Misspelling.Of(create, Random, () => Word) is not Literal.Map odd ? create
            : odd.With(SignedPayload.Signature, Convert.ToBase64String(Key.Sign(PrivateObject.SignedBytesOfCreate(odd))));
    }

    private void BreakRule(HonestPeer invited)
    {
        if (_rules.Count == 0) foreach (var (_, write) in BrokenRules.All.OrderBy(_ => Random.Next())) _rules.Enqueue(write);
        var draft = new Draft(Key, Random);
        _rules.Dequeue()(draft);
        foreach (var made in draft.Objects)
        {
            var id = made.Replica.Id;
            Entry[] entries = [.. draft.Entries.Where(each => each.Object == id).Select(each => each.Entry)];
            _made.Add(id, made.PayloadOf(id));
            _drafted.Add(id, News(Position.Of([.. made.Log.Frontier, .. entries.Select(entry => entry.Hash).Where(draft.Refused.ContainsKey)]), [.. entries.Select(entry => new EntryText(entry.Header, Shortest(entry.Payload)))]));
            if (Team.Shared.Count < SharedMax) Team.Share(id);
            else Invite(invited, id);
        }
    }

    private void Invite(HonestPeer invited, ContentHash id)
    {
        invited.Follow(id);
        _followed.Enqueue((invited, id));
        if (_followed.Count > FollowedMax) GiveUp();
    }

    // Who writes the number out has four times what has come.
    private static byte[] Shortest(Literal payload) => Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(JsonText.Write(payload)).Replace("100000000000000000000", "1e20", StringComparison.Ordinal));

    // Half of what it writes has one thing wrong.
    private Literal.Map NextOn(ReplicatedObject obj, DagVersion at)
    {
        var meant = Operations.Next(obj, at, Random, Key);
        return Random.Next(2) == 0 && Misspelling.Of(meant, Random, () => Word) is Literal.Map wrong ? wrong : meant;
    }

    // Whoever was invited has had enough of it.
    private void GiveUp()
    {
        var (invited, id) = _followed.Dequeue();
        if (invited.IsUp) _ = invited.Tab.DropAsync(id);
    }

    private static readonly Literal Word = "write";

    private const int FollowedMax = 6, SharedMax = 4, ToldMax = 3;
}
