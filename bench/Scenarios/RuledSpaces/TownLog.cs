using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Sealed;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The encrypted log of a private object with many members, in memory. The first member owns it.</summary>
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
        var writer = new SealedWriter(Outer, new(Outer, keys), new(Outer, keys, _devices[0]), _devices[0]);
        foreach (int member in Enumerable.Range(1, members - 1))
        {
            Change[] changes = [new Change.GrantRight(PersonOf(member), Right.Write), new Change.AddDevice(CardOf(member))];
            _replica.Append(writer.Write(null, changes, _replica.Log.FrontierVersion, new byte[32]).Payload);
        }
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
        on ??= Heads;
        var (device, salt) = (_devices[member], ContentHash.Of(BitConverter.GetBytes(_replica.Log.Count)));
        string text = ContentCipher.Encrypt(JsonText.Write(Literal.Map.Of(("do", operation))), _key, Outer.Id, device.Id, salt);
        var payload = Literal.Map.Of(("action", "seal"), ("salt", salt.ToString()), ("content", Literal.Map.Of(("epoch", _epoch.ToString()), ("text", text))));
        _replica.Append(BoundSignature.Sign(payload, device.Signing, Outer.Scope, Outer.TypeId, on), on);
    }

    private Card CardOf(int member) => Card.Create(_persons[member], _devices[member]);

    private static MemberSecret Secret(int number) => new(SecretKey.FromSeed(ContentHash.Of(BitConverter.GetBytes(number)).ToBytes()));
}
