using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Xunit;

namespace Hhs.Model.Tests.States;

public sealed class RangeProofTests
{
    private static readonly ContentHash Id = ContentHash.Of("an object"u8);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(3_000)]
    public void A_Merkle_proof_of_a_key_range_shows_the_items_in_the_range_and_the_size_of_the_collection(int count)
    {
        var tree = StateTree.Build(Id, isKeyed: true, Enumerable.Range(0, count).Select(key => StateTreeTests.Item(2 * key, new('v', key % 100))));
        var random = new Random(count);
        for (int i = 0; i < 50; i++)
        {
            int from = random.Next((2 * count) + 1), upTo = from + random.Next(200);
            var range = Verify(tree, tree.LeafOf(StateTreeTests.Key(from)), tree.LeafOf(StateTreeTests.Key(upTo)));
            Assert.True(range.Covers(StateTreeTests.Key(from), StateTreeTests.Key(upTo)));
            Assert.Equal(count, range.Size);
            var wanted = Enumerable.Range(from, upTo - from + 1).Where(key => key % 2 == 0 && key < 2 * count);
            var found = range.Items.Where(item => StateTree.Compare(item.Key, StateTreeTests.Key(from)) >= 0 && StateTree.Compare(item.Key, StateTreeTests.Key(upTo)) <= 0);
            Assert.Equal(wanted.Select(key => Convert.ToHexString(StateTreeTests.Key(key))), found.Select(item => Convert.ToHexString(item.Key.Span)));
            if (range.Items.Count > 0) Assert.Equal(StateTreeTests.Key(2 * range.Before), range.Items[0].Key.ToArray());
        }
    }

    private static ProvenRange Verify(StateTree tree, int first, int last)
    {
        var bytes = new JsonBuffer();
        RangeProof.Write(tree, first, last, _ => null, bytes);
        Assert.True(RangeProof.TryRead(bytes.Written.ToArray(), out var proof, out var why), why.ToString());
        Assert.True(proof.TryVerify(tree.Root, Id, tree.IsKeyed, out var range, out why), why.ToString());
        return range;
    }
}
