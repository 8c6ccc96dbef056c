using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Hhs.Model;

/// <summary>
/// Writes and verifies the response to a request for a snapshot range. The response has a proof of the collection's root, followed by a proof of the items.
/// </summary>
/// <remarks>Source: docs/protocol/states.md#proofs.</remarks>
internal static class StateAnswer
{
    /// <summary>Writes the response for a range. If the range is too large, only its first tree leaves are written, but at least one.</summary>
    /// <param name="obj">The object. Its log must contain all entries of the snapshot's version.</param>
    /// <param name="state">The object's snapshot.</param>
    /// <param name="collection">The collection's name.</param>
    /// <param name="range">The requested items.</param>
    /// <param name="bytesMax">
    /// A soft size limit. Once it is reached, the current leaf is finished with digests in place of long values, and no further leaf is
    /// written. The first long value is always sent in full.
    /// </param>
    /// <param name="to">The output buffer.</param>
    public static void Write(ReplicatedObject obj, ObjectState state, string collection, StateRange range, int bytesMax, JsonBuffer to)
    {
        WriteCollectionProof(state, collection, to);
        if (!state.TryGet(collection, out var tree)) return;
        var (first, last) = LeavesOf(tree, range);
        var valueOf = state.ValuesOf(obj, collection);
        // Collect the long values one leaf at a time, and stop once the response reaches `bytesMax`.
        // How many leaves fit is not known until their values are counted.
        var values = new Dictionary<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>>();
        long length = to.Length, place = tree.Leaves.Take(first).Sum(leaf => (long)leaf.Size);
        int end = first;
        for (; end <= last && (end == first || length < bytesMax); end++)
        {
            foreach (var item in tree.Leaves[end].Items)
            {
                length += item.Key.Length + Math.Min(item.Length, TreeItem.ShortMax);
                place += item.Size;
                if (item.IsShort || !IsIn(range, item, place, tree.Size) || (length >= bytesMax && values.Count > 0)) continue;
                values[item.ValueOrDigest] = item.Value.Length > 0 ? item.Value : valueOf(item);
                length += item.Length;
            }
        }
        // The cast is needed, because a plain null would convert to an empty value.
        RangeProof.Write(tree, first, end - 1, item => values.TryGetValue(item.ValueOrDigest, out var value) ? (ReadOnlyMemory<byte>?)value : null, to);
    }

    /// <summary>Writes the proof of a collection's root hash, or the proof that the collection does not exist.</summary>
    internal static void WriteCollectionProof(ObjectState state, string collection, JsonBuffer to)
    {
        int leaf = state.Names.LeafOf(Encoding.UTF8.GetBytes(collection));
        RangeProof.Write(state.Names, leaf, leaf, _ => null, to);
    }

    /// <summary>Reads and verifies a response that a peer sent. Never throws.</summary>
    /// <remarks>Errors: <see cref="RejectCode.Malformed"/>, <see cref="RejectCode.OverLimit"/>, <see cref="RejectCode.HashMismatch"/>.</remarks>
    /// <param name="head">The trusted snapshot header.</param>
    /// <param name="collection">The collection's name.</param>
    /// <param name="isKeyed">True if the collection has keys.</param>
    /// <param name="bytes">The response.</param>
    /// <param name="range">The proven items. The range has no items if the collection is empty.</param>
    /// <param name="why">The reason, if the method returns false.</param>
    public static bool TryRead(
        StateHead head,
        string collection,
        bool isKeyed,
        ReadOnlyMemory<byte> bytes,
        [NotNullWhen(true)] out ProvenRange? range,
        out Reject why)
    {
        range = null;
        if (!RangeProof.TryTake(ref bytes, out var names, out why) || !names.TryVerify(head.Collections, head.Object, isKeyed: true, out var named, out why))
            return false;
        ReadOnlyMemory<byte> name = Encoding.UTF8.GetBytes(collection);
        if (!named.Covers(name, name)) return Fail("the answer is about another collection", out why);
        var found = named.Items.FirstOrDefault(item => StateTree.Compare(item.Key, name) == 0);
        if (found.Value is not { } value)
        {
            if (bytes.Length > 0 || found.Size > 0) return Fail("the answer about a collection is not well formed", out why);
            range = new([], 0, 0, null, true);
            return true;
        }
        if (!LiteralReader.TryRead(value.Span, out var literal, out why)) return false;
        if (literal is not Literal.Array { Items: [Literal.String root, Literal.Number] } || !ContentHash.TryParse(root.Value, out var hash))
            return Fail("the root hash of a collection is malformed", out why);
        return RangeProof.TryRead(bytes, out var items, out why) && items.TryVerify(hash, head.Object, isKeyed, out range, out why);
    }

    internal static (int First, int Last) LeavesOf(StateTree tree, StateRange range) => range switch
    {
        StateRange.Keys(var from, var upTo) => (tree.LeafOf(from), tree.LeafOf(upTo)),
        StateRange.Last(var count) => (tree.LeafAt(Math.Max(0, tree.Size - count)), tree.Leaves.Length - 1),
        StateRange.Places(var skip, var take) => (tree.LeafAt(skip), tree.LeafAt((int)Math.Min((long)skip + Math.Max(take, 1) - 1, int.MaxValue - 1))),
    };

    // Returns true if the item was requested. The first and last leaves can also contain items outside the range.
    private static bool IsIn(StateRange range, in TreeItem item, long end, int size) => range switch
    {
        StateRange.Keys(var from, var upTo) => StateTree.Compare(item.Key, from) >= 0 && StateTree.Compare(item.Key, upTo) <= 0,
        StateRange.Last(var count) => end > size - count,
        StateRange.Places(var skip, var take) => end > skip && end - item.Size < (long)skip + take,
    };

    private static bool Fail(string detail, out Reject why) => Reject.Refuse(RejectCode.Malformed, detail, out why);
}
