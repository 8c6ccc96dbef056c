using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;

namespace Hhs.Model.Tests.States;

/// <summary>Proofs of parts of large collections: the product writes what docs/protocol/states.md says, byte by byte, and takes and refuses what the oracle does.</summary>
public sealed class StateProofTests
{
    private const int Items = 700;

    public static TheoryData<string> Collections => ["elements", "fields", "items"];

    [Theory, MemberData(nameof(Collections))]
    [Trait("Category", "Long")]
    public void Merkle_proofs_of_key_ranges_are_built_and_verified_as_by_the_reference_implementation(string collection)
    {
        var replica = Large(collection);
        var (obj, id, random) = (replica.Replica.Object!, replica.Replica.Id, new Random(5));
        var items = new VectorHistory("", replica).Head.Collections[collection];
        var state = ObjectState.Of(obj, replica.Log.FrontierVersion);
        Assert.True(state.TryGet(collection, out var tree));
        var (root, hasKeys) = (OracleTree.Of(id, items).Root, items[0].Key is not null);
        var oracle = new OracleProof(id, hasKeys);
        int leaves = new OracleTree(id, hasKeys).LevelsOf(items)[0].Count;
        var valueOf = state.ValuesOf(obj, collection);
        for (int i = 0; i < 12; i++)
        {
            int first = i == 0 ? 0 : random.Next(leaves), last = i == 0 ? leaves - 1 : random.Next(first, Math.Min(leaves, first + 4));
            bool withLongValues = random.Next(2) == 0;
            var written = new JsonBuffer();
            RangeProof.Write(tree, first, last, item => withLongValues ? valueOf(item) : default(ReadOnlyMemory<byte>?), written);
            byte[] expected = oracle.Make(items, first, last, withLongValues), actual = written.Written.ToArray();
            Assert.True(expected.AsSpan().SequenceEqual(actual), $"leaves {first} to {last} of {leaves}, {withLongValues}: {expected.Length} and {actual.Length} bytes, alike up to {expected.AsSpan().CommonPrefixLength(actual)}");
            Assert.True(Takes(expected), "a true proof is refused");
            Assert.NotNull(oracle.Check(actual, root));
            for (int n = 0; n < 12; n++)
            {
                byte[] spoilt = Spoil(expected, random);
                Assert.True(Takes(spoilt) == oracle.Check(spoilt, root) is not null, Convert.ToHexString(spoilt));
            }
        }

        bool Takes(byte[] bytes) => RangeProof.TryRead(bytes, out var proof, out _) && proof.TryVerify(root, id, hasKeys, out _, out _);
    }

    // A bit turned, some bytes left out, doubled or put elsewhere.
    private static byte[] Spoil(byte[] proof, Random random)
    {
        int from = random.Next(proof.Length), to = random.Next(from, Math.Min(proof.Length, from + 50)) + 1, at = random.Next(proof.Length - (to - from) + 1);
        byte[] rest = [.. proof[..from], .. proof[to..]];
        switch (random.Next(4))
        {
            case 0: return rest;
            case 1: return [.. proof[..to], .. proof[from..]];
            case 2: return [.. rest[..at], .. proof[from..to], .. rest[at..]];
            default:
                byte[] turned = [.. proof];
                turned[from] ^= (byte)(1 << random.Next(8));
                return turned;
        }
    }

    private static MemoryReplica Large(string collection)
    {
        Literal[] values = [.. Enumerable.Range(0, Items).Select(n => n % 7 == 0 ? (Literal)$"{n} {new string('v', 56 + (n % 9))}" : n)];
        switch (collection)
        {
            case "elements":
                return MemoryReplica.Of(GrowSetPayloads.Create("g", values));
            case "fields":
                var record = MemoryReplica.Of(RecordPayloads.Create("r"));
                foreach (var some in values.Index().Chunk(RecordPayloads.FieldsMax)) record.Append(RecordPayloads.Set([.. some.Select(v => ($"field {v.Index}", v.Item))]));
                return record;
            default:
                var sequence = MemoryReplica.Of(SequencePayloads.Create("s"));
                sequence.Append(SequencePayloads.Insert(((ReplicatedSequence)sequence.Replica.Object!).View(sequence.Log.FrontierVersion), 0, values));
                return sequence;
        }
    }
}
