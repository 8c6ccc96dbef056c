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
    private readonly ContentHash _epoch;
    private readonly byte[] _key;

    public TownLog(Literal.Map contents, int members)
    {
        _persons = [.. Enumerable.Range(0, members).Select(i => Secret(2 * i))];
        _devices = [.. Enumerable.Range(0, members).Select(i => Secret((2 * i) + 1))];
        _replica = MemoryReplica.Of(SealedWriter.Create(contents, _devices[0], [Owner.Create(_persons[0])], CardOf(0), new byte[32]));
        var keys = new Keyring(Outer, _devices[0]);
        keys.CatchUp();
        foreach (int[] guests in Enumerable.Range(1, members - 1).Chunk(Change.UsesMax)) Invite(guests);
        _epoch = keys.UncarriedEpochs.First();
        _key = keys.SeedOf(_epoch)!;
    }

    public Position Heads => _replica.Log.Frontier;

    private SealedObject Outer => (SealedObject)_replica.Replica.Object!;

    public string PersonOf(int member) => _persons[member].Id;

    /// <summary>Decrypts the log, as the owner's device does at its start.</summary>
    public DecryptedContents Open() => new(Outer, new(Outer, _devices[0])) { WritingDevice = () => _devices[0].Id };

    /// <summary>Appends a member's operation. All members use the owner's copy of the key, which saves a keyring for each.</summary>
    public void Write(int member, Literal.Map operation, Position? on = null)
    {
        string text = ContentCipher.Encrypt(JsonText.Write(Literal.Map.Of(("do", operation))), _key, Outer.Id, _devices[member].Id, NextSalt);
        Append(member, ("content", Literal.Map.Of(("epoch", _epoch.ToString()), ("text", text))), on ?? Heads);
    }

    private ContentHash NextSalt => ContentHash.Of(BitConverter.GetBytes(_replica.Log.Count));

    private void Invite(int[] guests)
    {
        var link = Secret(-guests[0]);
        string opening = SignedStatement.Sign(Change.OpeningStatement(Outer.Id, Right.Write, guests.Length), Change.OpeningProtocol, link.Signing);
        Append(0, new Change.OpenLink(link.Signing.PublicKey, link.Boxes, Right.Write, guests.Length, opening));
        foreach (int guest in guests)
        {
            string proof = SignedStatement.Sign(Change.JoinStatement(_devices[guest].Id, Outer.Id, Heads), Change.JoinProtocol, link.Signing);
            Append(guest, new Change.Joins(link.Id, CardOf(guest), proof, Right.Write));
        }
    }

    private void Append(int member, Change change) => Append(member, ("change", new Literal.Array(change.ToLiteral())), Heads);

    private void Append(int member, (string Name, Literal Value) field, Position on)
    {
        var payload = Literal.Map.Of(("action", "seal"), ("salt", NextSalt.ToString()), field);
        _replica.Append(BoundSignature.Sign(payload, _devices[member].Signing, Outer.Scope, Outer.TypeId, on), on);
    }

    private Card CardOf(int member) => Card.Create(_persons[member], _devices[member]);

    private static MemberSecret Secret(int number) => new(SecretKey.FromSeed(ContentHash.Of(BitConverter.GetBytes(number)).ToBytes()));
}
