using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>A private object of the team: some of the honest peers read and write it, and the others carry it.</summary>
internal sealed class Diary
{
    private readonly PeerWorld _world;
    private readonly HonestPeer[] _members;
    private readonly MemberSecret? _robbed;   // whose place the owner has taken

    /// <summary>Has the first peer make it, and let others in.</summary>
    public Diary(PeerWorld world, int seed)
    {
        (_world, Household) = (world, new(seed));
        world.Wrote += Note;
        var random = new Random(seed);
        var people = Household.Persons;
        foreach (var peer in world.Honest)
            Household.Add(Household.KeysOf(peer)[0], people.Count > 1 && random.Next(4) == 0 ? people.ElementAt(random.Next(people.Count)) : Household.NewSecret(random));
        Owner = people.First();
        var salt = new byte[32];
        random.NextBytes(salt);
        var owners = people.Distinct().Take(random.Next(1, 3));
        Id = Create(RandomOperations.Create(Types[random.Next(Types.Length)], random), owners, salt);
        _members = [.. world.Honest.Where((_, i) => i < 2 || random.Next(2) == 0)];
        foreach (var peer in _members.Skip(1)) Founder.Write(Id, new MemberMessages.LetIn(CardOf(peer), random.Next(3) == 0 ? Right.Manage : Right.Write));
    }

    // The copy that a new recovery phrase owns.
    private Diary(Diary old, MemberSecret owner, Random random)
    {
        (_world, Household, _members, _robbed, Owner) = (old._world, old.Household, old._members, old.Owner, owner);
        _world.Wrote += Note;
        var salt = new byte[32];
        random.NextBytes(salt);
        Id = Create(RandomOperations.Create(Types[random.Next(Types.Length)], random), [owner], salt);
        Founder.Write(Id, new Team.Anything(random));
        foreach (var peer in _members.Skip(1)) Founder.Write(Id, new MemberMessages.LetIn(CardOf(peer), Right.Write));
    }

    public ContentHash Id { get; }

    public Household Household { get; }

    /// <summary>The peer that has made it.</summary>
    public HonestPeer Founder => _world.Honest[0];

    /// <summary>The person who has made it.</summary>
    public MemberSecret Owner { get; }

    /// <summary>Links that somebody has opened, and lost.</summary>
    public List<(MemberSecret Secret, Right Right)> Links { get; } = [];

    /// <summary>Links for one guest that no hostile peer has seen. Managers' devices have to close them by themselves.</summary>
    public List<MemberSecret> Invitations { get; } = [];

    /// <summary>Honest notes that the object has moved: contents that show nothing.</summary>
    public HashSet<ContentHash> Notes { get; } = [];

    /// <inheritdoc cref="Household.Hostile"/>
    public List<MemberSecret> Hostile => Household.Hostile;

    /// <inheritdoc cref="Household.Devices"/>
    public IReadOnlyList<MemberSecret> Devices => Household.Devices;

    /// <summary>All that honest authors knew when they wrote something, which can stand on an earlier version.</summary>
    public Dictionary<ContentHash, Position> Knew { get; } = [];

    /// <summary>The first thing that was wrong when an honest peer had written; null if nothing was.</summary>
    public Violation? Wrong { get; private set; }

    /// <summary>The honest persons.</summary>
    public MemberSecret[] People => [.. Household.Persons.Select(Here).Distinct()];

    public bool IsHonest(string device) => Household.IsDevice(device) || People.Any(person => person.Id == device);

    public void Found(Violation? violation) => Wrong ??= violation;

    /// <summary>The object as a peer has it; null if it is not open there.</summary>
    public PrivateObject? At(HonestPeer peer) => peer.Find(Id)?.Replica.Object as PrivateObject;

    /// <summary>The founder takes a new recovery phrase, and goes on in a new object; null if its device cannot just now.</summary>
    public Diary? Move(Random random)
    {
        var owner = Household.NewSecret(random);
        if (Founder.Disk.Room < long.MaxValue || Household.NewKey(Founder, owner) is null) return null;
        var copy = new Diary(this, owner, random);
        var before = Founder.Acknowledged.ToArray();
        Founder.Write(Id, new MoveMessages.Move(copy.Id));
        Notes.UnionWith(Founder.Acknowledged.Except(before).Select(write => write.Entry));
        foreach (var person in People) Founder.Write(Id, new MemberMessages.Decide(new AccessChange.Takes(person.Id, Right.Write)));
        return copy;
    }

    /// <summary>The recovery phrase is typed into a device. If the device knows of its removal, it comes back with a new member key.</summary>
    public void BringBack(HonestPeer peer)
    {
        var person = peer == Founder ? Owner : PersonOf(peer);
        bool isOut = peer == Founder ? At(peer) is not null && RightOf(peer) < Right.Own : IsStruck(peer, knownAt: peer);
        if (!isOut || Household.NewKey(peer, person) is not { } key) return;
        peer.Write(Id, new MemberMessages.Decide(new AccessChange.AddDevice(Card.Create(person, key))) { By = person });
    }

    /// <summary>Somebody writes, lets another one in or sends him away, if he may. Now and then he goes on with a page that shows what was there before.</summary>
    public void Act(Random random)
    {
        HonestPeer peer = Any(), other = Any();
        var right = (Right)random.Next(1, 4);
        var shown = peer.Find(Id)?.Durable.Frontier;
        switch (random.Next(20))
        {
            case < 13: peer.Write(Id, new Team.Anything(random)); break;
            case < 15: peer.Write(Id, new MemberMessages.LetIn(CardOf(other), right)); break;
            case < 17: peer.Write(Id, new MemberMessages.Decide(new AccessChange.Takes(PersonOf(other).Id, right))); break;
            case 17: if (!_members.Any(one => one.Tab.Identity.KeyId == other.Tab.Identity.KeyId)) Strike(peer, PersonOf(other), Household.KeysOf(other)[^1].Id); break;   // that is for good
            case 18:
                var link = Household.NewSecret(random);
                Links.Add((link, (Right)random.Next(1, 3)));
                peer.Write(Id, new MemberMessages.Decide(Opening(link, Links[^1].Right)));
                break;
            default:
                if (Links.Count > 0 && Links[random.Next(Links.Count)] is var (by, gives) && other.Find(Id)?.Replica is { Object: not null } replica)
                    other.Write(Id, new MemberMessages.Decide(Joining(by, gives, CardOf(other), replica.Log.Frontier)));
                break;
        }
        if (shown is not { Count: > 0 } || random.Next(2) == 0) return;
        var late = new ObjectMessages.At(shown, new Team.Anything(new Random(random.Next())));
        if (random.Next(2) == 0) peer.Write(Id, late);
        else _world.World.After(TimeSpan.FromSeconds(random.NextDouble() * 4), () => peer.Write(Id, late));

        HonestPeer Any() => _world.Honest[random.Next(_world.Honest.Count)];
    }

    /// <summary>Somebody who may do so lets in a person who is not honest.</summary>
    public void LetIn(Card card, Right right) => Founder.Write(Id, new MemberMessages.LetIn(card, right));

    /// <summary>He is sent away by somebody who goes on with a page that does not show it yet.</summary>
    public void SendAway(MemberSecret person)
    {
        var shown = Founder.Find(Id)?.Durable.Frontier;
        Founder.Write(Id, new MemberMessages.Decide(new AccessChange.Takes(person.Id, Right.Read)));
        if (shown is { Count: > 0 }) Founder.Write(Id, new ObjectMessages.At(shown, new Team.Anything(new Random(Knew.Count))));
    }

    /// <summary>Somebody says by his words that a device is lost.</summary>
    public void Strike(HonestPeer at, MemberSecret person, string device) =>
        at.Write(Id, new MemberMessages.Decide(new AccessChange.Strikes(DeviceRevocation.Create(person, device))) { By = person });

    /// <summary>An owner has a look at who may do what, and puts that right: once is enough when all is known.</summary>
    public void Tend()
    {
        BringBack(Founder);
        if (Founder.Find(Id)?.Replica is not { Object: PrivateObject obj } replica) return;
        if (IsKeyOnPaperAlone(obj)) Founder.Write(Id, new MemberMessages.Decide() { By = Owner });
        var at = replica.Log.FrontierVersion;
        var judge = obj.JudgeFrom(at);
        var people = People.ToDictionary(person => person.Id);
        foreach (var (person, _, devices) in MemberList.Of(obj, at).Persons.Select(one => (one.Person, one.Right, one.Devices)).ToArray())
        {
            if (!people.TryGetValue(person, out var honest)) Founder.Write(Id, new MemberMessages.Decide(new AccessChange.Takes(person, Right.Read)));
            else foreach (string device in devices.Where(device => !IsHonest(device))) Strike(Founder, honest, device);
        }
        foreach (var link in obj.Scope.TagsWithKey(PrivateTags.Link).Select(tag => tag.Value).Distinct().Except(Invitations.Select(link => link.Id)).Where(link => judge.IsOpen(link, at)).ToArray())
            Founder.Write(Id, new MemberMessages.Decide(new AccessChange.Closes(link)));
        foreach (var peer in _members.Skip(1))
        {
            if (IsStruck(peer, knownAt: Founder)) Household.NewKey(peer, PersonOf(peer));
            Founder.Write(Id, new MemberMessages.LetIn(CardOf(peer), Right.Write));
        }
    }

    /// <summary>All who may write do so once more, one after the other. Null, or who cannot, or is not heard.</summary>
    public Violation? LastWords(Random random) => DiaryCheck.Readers(_world, this).Where(peer => RightOf(peer) >= Right.Write).ToArray()
        .Select(peer => LastWord(peer, random)).FirstOrDefault(unheard => unheard is not null);

    /// <summary>The same for one of them.</summary>
    public Violation? LastWord(HonestPeer peer, Random random)
    {
        int before = peer.Acknowledged.Count;
        for (int tries = 0; tries < 20 && peer.Acknowledged.Count == before; tries++) peer.Write(Id, new Team.Anything(random));   // the type refuses some of it
        if (peer.Acknowledged.Count == before) return new("reading", $"{peer.Name} may write the private object, and cannot");
        return _world.Until(SecondsToAll, () => Checks.HasArrived(_world)) ? null : _world.Unfair ?? Checks.Missing(_world);
    }

    /// <summary>The most that a peer may do by any of its keys, as far as it knows.</summary>
    public Right RightOf(HonestPeer peer) =>
        At(peer) is { Scope.Log.FrontierVersion: var at } obj ? Household.KeysOf(peer).Max(key => obj.JudgeFrom(at).Of(key.Id, at)) : Right.None;

    /// <summary>Those who are to read it when all is put right; others may, too.</summary>
    public IReadOnlyList<HonestPeer> Members => _members;

    public AccessChange.OpenLink Opening(MemberSecret link, Right right, int uses = LinkUses) =>
        new(link.Signing.PublicKey, link.Boxes, right, uses, SignedStatement.Sign(AccessChange.OpeningStatement(Id, right, uses), AccessChange.OpeningProtocol, link.Signing));

    public AccessChange.Joins Joining(MemberSecret link, Right right, Card card, Position on) =>
        new(link.Id, card, SignedStatement.Sign(AccessChange.JoinStatement(card.Device.KeyId.ToString(), Id, on), AccessChange.JoinProtocol, link.Signing), right);

    public MemberSecret PersonOf(MemberSecret device) => Here(Household.PersonOf(device));

    /// <summary>The card of a peer's newest member key.</summary>
    public Card CardOf(HonestPeer peer) => Card.Create(PersonOf(peer), Household.KeysOf(peer)[^1]);

    private ContentHash Create(Literal.Map inner, IEnumerable<MemberSecret> owners, byte[] salt) =>
        Founder.Create(PrivateWriter.Create(inner, Household.KeysOf(Founder)[^1], [.. owners.Select(Hhs.Model.Owner.Create)], CardOf(Founder), salt));

    // The owner types the phrase again, as 'hhs show' advises. Only where no honest disk has the key: else a device has to hand it over.
    private bool IsKeyOnPaperAlone(PrivateObject obj)
    {
        var keys = new Keyring(obj, [.. _world.Honest.SelectMany(Household.KeysOf)]);
        keys.CatchUp();
        return Enumerable.Range(0, obj.Scope.Log.Count).Select(obj.EntryAt)
            .Any(entry => entry.Content is { } text && IsHonest(entry.Author) && keys.SeedOf(text.Epoch) is null);
    }

    private bool IsStruck(HonestPeer peer, HonestPeer knownAt) => At(knownAt) is { } obj && new MemberRoster(obj, obj.Scope.Log.FrontierVersion).IsDeviceRevoked(CardOf(peer));

    private void Note(HonestPeer author, ContentHash id, ContentHash entry)
    {
        if (id != Id || author.Find(id)?.Replica is not { Object: PrivateObject obj, Log: var log } || !log.TryIndex(entry, out int number) || number == 0) return;
        Knew.TryAdd(entry, log.Frontier);
        Found(DiaryCheck.LeakOf(this, obj.AuthorOf(number), obj, number));
    }

    private MemberSecret PersonOf(HonestPeer peer) => PersonOf(Household.KeysOf(peer)[^1]);

    private MemberSecret Here(MemberSecret person) => person == _robbed ? Owner : person;

    private const int LinkUses = 2;
    private const double SecondsToAll = 60;
    private static readonly string[] Types = [.. RandomOperations.Types.Where(type => !RuleSet.IsTypeScriptType(type))];
}
