using System.Text;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private.FormerMembers;

/// <summary>A person with one device. Both secrets follow from the name.</summary>
internal sealed record User(MemberSecret Person, MemberSecret Device)
{
    public User(string name) : this(SecretOf(name), SecretOf($"{name}'s phone"))
    {
    }

    public Card Card => field ??= Card.Create(Person, Device);

    public AccessChange Strike => new AccessChange.Strikes(DeviceRevocation.Create(Person, Device.Id));

    public AccessChange Removal => new AccessChange.Takes(Person.Id, Right.Read);

    public static byte[] SeedOf(string name) => ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes();

    public static MemberSecret SecretOf(string name) => new(SecretKey.FromSeed(SeedOf(name)));
}

/// <summary>Ann's private map in memory. A test runs the product's commands on it, and signs entries on any version, as a modified app would.</summary>
internal sealed class SignedLog : IPayloadSource
{
    private readonly Dictionary<ContentHash, Entry> _entries = [];
    private readonly Dictionary<string, MemberView> _views = [];
    private readonly Replica _replica;
    private int _salts;

    public SignedLog()
    {
        var payload = PrivateWriter.Create(RecordPayloads.Create("map"), Ann.Device, [Owner.Create(Ann.Person)], Ann.Card, new byte[32]);
        _replica = Replica.Empty(Entry.Make(payload, Position.Empty).Hash, this, TypeRegistry.BuiltIn);
        Append(payload, Position.Empty);
    }

    public User Ann { get; } = new("Ann");

    public PrivateObject Outer => (PrivateObject)_replica.Object!;

    public DagLog Log => _replica.Log;

    public Position Heads => Log.Frontier;

    public long Bytes { get; private set; }

    public int Epochs => Enumerable.Range(0, Log.Count).Count(entry => Outer.EntryAt(entry).Keys?.Carries is not null);

    public Literal.Map PayloadOf(ContentHash entry) => (Literal.Map)_entries[entry].Payload;

    public MemberView ViewOf(User user) => _views.TryGetValue(user.Device.Id, out var view) ? view : _views[user.Device.Id] = new(Outer, user.Device);

    /// <summary>Runs a command, on the latest version or a given one.</summary>
    public Position Run(User by, IMemberCommand command, Position? on = null)
    {
        var heads = on ?? Heads;
        var payloads = command.Entries(ViewOf(by), () => VersionOf(heads), out var why);
        Assert.True(payloads is not null, why.Detail);
        foreach (var payload in payloads) heads = Append(payload, heads);
        return heads;
    }

    public Position Add(User user, Right right) => Run(Ann, new MemberMessages.LetIn(user.Card, right));

    public Position Remove(User user) => Run(Ann, new LinkMessages.SendAway(user.Person.Id));

    public Position Tend(User by) => Run(by, new LinkMessages.Tend());

    public Position Invite(string link, int uses = 1000) => Run(Ann, new MemberMessages.Decide(Opening(link, uses)));

    public Position Join(User guest, string link) => Run(guest, new LinkMessages.ComeIn(User.SeedOf(link), guest.Card));

    /// <summary>Writes only the join, without the keys that an honest guest then hands out.</summary>
    public Position JoinOn(Position on, User guest, string link)
    {
        var secret = User.SecretOf(link);
        string proof = SignedStatement.Sign(AccessChange.JoinStatement(guest.Device.Id, Outer.Id, on), AccessChange.JoinProtocol, secret.Signing);
        return Decide(guest.Device, on, new AccessChange.Joins(secret.Id, guest.Card, proof, Right.Write));
    }

    public AccessChange Opening(string link, int uses = 1000)
    {
        var secret = User.SecretOf(link);
        string proof = SignedStatement.Sign(AccessChange.OpeningStatement(Outer.Id, Right.Write, uses), AccessChange.OpeningProtocol, secret.Signing);
        return new AccessChange.OpenLink(secret.Signing.PublicKey, secret.Boxes, Right.Write, uses, proof);
    }

    /// <summary>Writes an item, and returns the epoch that encrypts it.</summary>
    public ContentHash Post(User by)
    {
        foreach (var payload in ViewOf(by).Entries(RecordPayloads.Set(("item", "text")), [], () => Log.FrontierVersion)) Append(payload, Heads);
        return Outer.EntryAt(Log.Count - 1).Content!.Epoch;
    }

    /// <summary>Returns true if the secrets together open an epoch from the log.</summary>
    public bool Opens(ContentHash epoch, params MemberSecret[] secrets) => KeysOf(secrets).SeedOf(epoch) is not null;

    public Keyring KeysOf(params MemberSecret[] secrets)
    {
        var keys = new Keyring(Outer, secrets);
        keys.CatchUp();
        return keys;
    }

    public Position Decide(MemberSecret by, Position on, params AccessChange[] changes) =>
        Sign(by, on, NewHash(), ("change", new Literal.Array([.. changes.Select(change => (Literal)change.ToLiteral())])));

    public Position Request(User by, Position on, params ContentHash[] names) =>
        Sign(by.Device, on, NewHash(), ("need", new Literal.Array([.. names.Select(name => (Literal)name.ToString())])));

    public Position Send(User by, Position on, EpochKeys keys) => Sign(by.Device, on, NewHash(), ("keys", keys.ToLiteral()));

    public ForgedEpoch NewEpoch(User by)
    {
        var salt = NewHash();
        byte[] seed = by.Device.Derive("seed", salt.ToBytes());
        return new(by, salt, seed, Keyring.NameOf(seed, by.Device.Id, salt));
    }

    public Position Create(ForgedEpoch epoch, Position on, byte[] boxes, params ForgedEpoch[] carried)
    {
        var carries = carried.ToDictionary(
            older => older.Name, older => ContentHash.FromDigest(KeyDerivation.Xor(older.Seed, Keyring.CarryMask(epoch.Seed, older.Name))));
        return Sign(epoch.By.Device, on, epoch.Salt, ("keys", new EpochKeys(epoch.Name, carries, null, [], boxes).ToLiteral()));
    }

    public byte[] BoxFor(User reader, ForgedEpoch epoch) =>
        KeyBox.CreateLong(epoch.By.Device, epoch.Salt, new(reader.Device.Signing.KeyId.Hash, reader.Device.Boxes), epoch.Seed, epoch.Name, Outer.Id);

    public ContentHash NewHash() => ContentHash.Of(BitConverter.GetBytes(++_salts));

    public Position Sign(MemberSecret by, Position on, ContentHash salt, params (string, Literal)[] parts)
    {
        var payload = Literal.Map.Of([("action", "seal"), ("salt", salt.ToString()), .. parts]);
        return Append(BoundSignature.Sign(payload, by.Signing, Outer.Scope, Outer.TypeId, on), on);
    }

    public DagVersion VersionOf(Position heads) => Log.TryVersion(heads, out var version) ? version : throw new ArgumentException("unknown heads");

    private Position Append(Literal.Map payload, Position on)
    {
        var entry = Entry.Make(payload, on);
        _entries[entry.Hash] = entry;
        var judgement = _replica.Admit(entry);
        if (judgement is not Judgement.Admitted) Assert.Fail($"{judgement}");
        Bytes += JsonText.Write(payload).Length;
        return [entry.Hash];
    }
}

internal sealed record ForgedEpoch(User By, ContentHash Salt, byte[] Seed, ContentHash Name);
