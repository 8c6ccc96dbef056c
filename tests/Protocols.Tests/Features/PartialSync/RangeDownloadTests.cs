using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Protocols.Tests.Parts;

public sealed class RangeDownloadTests
{
    private static readonly ContentHash Id = ContentHash.Of("an object"u8);
    private static readonly StateTree Tree = StateTree.Build(Id, isKeyed: true,
        Enumerable.Range(0, 1_000).Select(key => new StateItem(Key(key), CanonicalJson.Write(key))));

    [Fact]
    public void A_valid_proof_of_another_range_is_refused_and_does_not_affect_the_download()
    {
        var wish = new RangeDownload(new("notes", IsKeyed: true, new StateRange.Keys(Key(500), Key(505))));
        Assert.False(wish.TryTake(Show(0, 1), out _));
        Assert.False(wish.TryTake(Show(Tree.Leaves.Length - 1, Tree.Leaves.Length - 1), out _));
        int leaf = Tree.LeafOf(Key(500));
        Assert.True(wish.TryTake(Show(leaf, leaf + 1), out var why), why.ToString());
        Assert.True(wish.IsComplete);
        Assert.Equal((500, 6, 1_000), (wish.Result.Before, wish.Result.Items.Count, wish.Result.Size));
    }

    private static ProvenRange Show(int first, int last)
    {
        var bytes = new JsonBuffer();
        RangeProof.Write(Tree, first, last, _ => null, bytes);
        return RangeProof.TryRead(bytes.Written.ToArray(), out var proof, out _) && proof.TryVerify(Tree.Root, Id, isKeyed: true, out var range, out _)
            ? range
            : throw new InvalidOperationException("an honest proof");
    }

    private static byte[] Key(int key) => Encoding.UTF8.GetBytes($"{key:D6}");
}
