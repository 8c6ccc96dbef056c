using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>A private object whose entries have any predecessors, as a modified app writes them. Entries are named by their numbers.</summary>
internal sealed class ForgedLog
{
    /// <summary>The owners. The first has made the object's first key. Each other one has also made a key that nobody else gets.</summary>
    public static readonly MemberSecret[] Owners = [.. Enumerable.Range(0, 3).Select(i => SecretOf($"owner {i}"))];

    private readonly MemoryReplica _replica;
    private readonly List<(ContentHash Name, byte[] Seed)> _epochs = [];

    public ForgedLog(Literal.Map inner, TypeRegistry? types = null)
    {
        _replica = MemoryReplica.Of(PrivateWriter.Create(inner, Owners[0], [.. Owners.Select(Owner.Create)], null, new byte[32]), types);
        _epochs.Add(EpochOf(Owners[0], Outer.EntryAt(0).Salt));
        foreach (var owner in Owners[1..])
        {
            _epochs.Add(EpochOf(owner, NextSalt));
            Add(owner, [0], ("keys", new EpochKeys(_epochs[^1].Name, new Dictionary<ContentHash, ContentHash>(), null, [], []).ToLiteral()));
        }
    }

    public PrivateObject Outer => (PrivateObject)_replica.Replica.Object!;

    public DagLog Log => _replica.Log;

    public DecryptedContents Read() => new(Outer, new(Outer, Owners[0]));

    public int Merge(params int[] predecessors) => Add(Owners[0], predecessors);

    public int Revoke(params int[] predecessors) =>
        Add(Owners[0], predecessors, ("change", new Literal.Array(new AccessChange.Strikes(DeviceRevocation.Create(Owners[0], $"{NextSalt}")).ToLiteral())));

    public int Write(Literal.Map operation, int[] predecessors, int[]? on = null, int keyOfOwner = 0)
    {
        var text = Literal.Map.Of(("do", operation)).WithIf("on", on is null ? null : Log.PositionOf(on).ToLiteral());
        var (name, seed) = _epochs[keyOfOwner];
        string encrypted = ContentCipher.Encrypt(JsonText.Write(text), seed, Outer.Id, Owners[0].Id, NextSalt);
        return Add(Owners[0], predecessors, ("content", Literal.Map.Of(("epoch", $"{name}"), ("text", encrypted))));
    }

    private ContentHash NextSalt => ContentHash.Of(BitConverter.GetBytes(Log.Count));

    private static (ContentHash, byte[]) EpochOf(MemberSecret author, ContentHash salt)
    {
        byte[] seed = author.Derive("seed", salt.ToBytes());
        return (Keyring.NameOf(seed, author.Id, salt), seed);
    }

    private int Add(MemberSecret author, int[] predecessors, params (string, Literal)[] parts)
    {
        var on = Log.PositionOf(Log.MinimalVersionOf(predecessors));
        var payload = Literal.Map.Of([("action", "seal"), ("salt", $"{NextSalt}"), .. parts]);
        var judgement = _replica.Admit(Entry.Make(BoundSignature.Sign(payload, author.Signing, Outer.Scope, Outer.TypeId, on), on));
        Assert.True(judgement is Judgement.Admitted, $"{judgement}");
        return Log.Count - 1;
    }

    private static MemberSecret SecretOf(string name) => new(SecretKey.FromSeed(ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes()));
}
