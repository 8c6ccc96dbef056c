using Hhs.Actors.Private;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The encrypted log of a private object with many members, in memory. The first member owns it, and the others join by a link.</summary>
internal sealed class TownLog
{
    private readonly MemberSecret[] _persons, _devices;
    private readonly MemoryReplica _replica;
    private readonly Keyring _keys;
    private ContentHash _epoch;
    private byte[] _key;

    public TownLog(Literal.Map contents, int members)
    {
        _persons = [.. Enumerable.Range(0, members).Select(i => Secret(2 * i))];
        _devices = [.. Enumerable.Range(0, members).Select(i => Secret((2 * i) + 1))];
        _replica = MemoryReplica.Of(PrivateWriter.Create(contents, _devices[0], [Owner.Create(_persons[0])], CardOf(0), new byte[32]));
        _keys = new(Outer, _devices[0]);
        _keys.CatchUp();
        _epoch = _keys.UncarriedEpochs.First();
        _key = _keys.SeedOf(_epoch)!;
        Entries = [Entry.Make(_replica.PayloadOf(Outer.Id), Position.Empty)];
    }

    public List<Entry> Entries { get; }

    public string OwnersPhrase => string.Join(' ', RecoveryPhraseWords.Write(_persons[0].Signing));

    public Position Heads => _replica.Log.Frontier;

    private PrivateObject Outer => (PrivateObject)_replica.Replica.Object!;

    public string PersonOf(int member) => _persons[member].Id;

    /// <summary>Decrypts the log, as the owner's device does at its start.</summary>
    public DecryptedContents Open() => new(Outer, new(Outer, _devices[0])) { WritingDevice = () => _devices[0].Id };

    /// <summary>Appends a member's operation. All members use the owner's copy of the key, which saves a keyring for each.</summary>
    public void Write(int member, Literal.Map operation, Position? on = null)
    {
        string text = ContentCipher.Encrypt(JsonText.Write(Literal.Map.Of(("do", operation))), _key, Outer.Id, _devices[member].Id, NextSalt);
        Append(_devices[member], ("content", Literal.Map.Of(("epoch", _epoch.ToString()), ("text", text))), on ?? Heads);
    }

    /// <summary>Lets all guests join, without handing out keys.</summary>
    public void JoinAll()
    {
        foreach (int[] guests in Enumerable.Range(1, _persons.Length - 1).Chunk(AccessChange.UsesMax))
        {
            var link = OpenLink(guests.Length);
            foreach (int guest in guests) Join(guest, link);
        }
    }

    public MemberSecret OpenLink(int uses)
    {
        var link = Secret(-Entries.Count);
        string opening = SignedStatement.Sign(AccessChange.OpeningStatement(Outer.Id, Right.Write, uses), AccessChange.OpeningProtocol, link.Signing);
        Append(_devices[0], FieldOf(new AccessChange.OpenLink(link.Signing.PublicKey, link.Boxes, Right.Write, uses, opening)), Heads);
        return link;
    }

    public void Join(int guest, MemberSecret link)
    {
        string proof = SignedStatement.Sign(AccessChange.JoinStatement(_devices[guest].Id, Outer.Id, Heads), AccessChange.JoinProtocol, link.Signing);
        Append(_devices[guest], FieldOf(new AccessChange.Joins(link.Id, CardOf(guest), proof, Right.Write)), Heads);
    }

    /// <summary>Adds the device of a guest's recovery phrase, as an app does after its join.</summary>
    public void AddPaperDevice(int guest)
    {
        var person = _persons[guest];
        Append(PaperDevice.Entry(Outer, person, Card.Create(person, PaperDevice.Of(person)), _replica.Log.FrontierVersion), Heads);
    }

    public void Remove(int guest, MemberSecret link) =>
        Append(_devices[0], FieldOf(new AccessChange.Takes(PersonOf(guest), Right.Read), new AccessChange.Closes(link.Id)), Heads);

    /// <summary>Gives the key to the readers who lack it. After a removal, it is a new key.</summary>
    public void HandOutKeys(int member)
    {
        var rotation = new KeyRotation(Outer, _keys, _devices[member]);
        while (rotation.DistributeKeys(_replica.Log.FrontierVersion, NextSalt, out _epoch, out _key) is { } keys)
            Append(_devices[member], ("keys", keys.ToLiteral()), Heads);
    }

    /// <summary>Returns an entry that makes a person a manager in a copy of this log. It is not appended here.</summary>
    public Entry PromotionOf(string person, Position on) => Entry.Make(Sign(_devices[0], FieldOf(new AccessChange.GrantRight(person, Right.Manage)), on), on);

    private ContentHash NextSalt => ContentHash.Of(BitConverter.GetBytes(_replica.Log.Count));

    private static (string, Literal) FieldOf(params AccessChange[] changes) => ("change", new Literal.Array([.. changes.Select(change => change.ToLiteral())]));

    private void Append(MemberSecret author, (string Name, Literal Value) field, Position on) => Append(Sign(author, field, on), on);

    private void Append(Literal.Map payload, Position on)
    {
        _replica.Append(payload, on);
        Entries.Add(Entry.Make(payload, on));
    }

    private Literal.Map Sign(MemberSecret author, (string Name, Literal Value) field, Position on) =>
        BoundSignature.Sign(Literal.Map.Of(("action", "seal"), ("salt", NextSalt.ToString()), field), author.Signing, Outer.Scope, Outer.TypeId, on);

    private Card CardOf(int member) => Card.Create(_persons[member], _devices[member]);

    private static MemberSecret Secret(int number) => new(SecretKey.FromSeed(ContentHash.Of(BitConverter.GetBytes(number)).ToBytes()));
}
