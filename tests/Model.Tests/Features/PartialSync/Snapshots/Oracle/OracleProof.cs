using System.Security.Cryptography;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>An item that a proof shows; of a long value perhaps the hash alone.</summary>
internal sealed record OracleShown(byte[] Key, long Elements, byte[] ValueOrHash, bool IsWhole);

/// <summary>docs/protocol/states.md#proofs.</summary>
/// <param name="obj">The id of the outermost object.</param>
/// <param name="hasKeys">Whether the items have keys.</param>
internal sealed class OracleProof(ContentHash obj, bool hasKeys)
{
    private readonly OracleTree _tree = new(obj, hasKeys);

    /// <summary>Shows the leaves from one to another, both included.</summary>
    public byte[] Make(IReadOnlyList<OracleItem> items, int from, int to, bool withLongValues = true)
    {
        var levels = _tree.LevelsOf(items);
        var shown = levels[0][from..(to + 1)].Sum(leaf => leaf.Records.Count);
        int skipped = levels[0][..from].Sum(leaf => leaf.Records.Count);
        var sorted = hasKeys ? [.. items.OrderBy(i => i.Key!, OracleTree.ByBytes)] : items;
        var bytes = new List<byte>(OracleTree.Number(levels.Count - 1));
        for (int level = 1; level < levels.Count; level++)
        {
            // The nodes of this level that hold what is shown of the one below, and what else is in them.
            int[] starts = [.. levels[level].Select((_, i) => levels[level][..i].Sum(node => node.Records.Count))];
            int first = Array.FindLastIndex(starts, s => s <= from), last = Array.FindLastIndex(starts, s => s <= to);
            Add(levels[level][first].Records[..(from - starts[first])]);
            Add(levels[level][last].Records[(to - starts[last] + 1)..]);
            (from, to) = (first, last);
        }
        bytes.AddRange(OracleTree.Number(shown));
        foreach (var item in sorted.Skip(skipped).Take(shown))
        {
            byte[] value = CanonicalJson.Write(item.Value), key = item.Key ?? [];
            bool isLong = value.Length > OracleTree.WholeValueMax, follows = withLongValues || !isLong;
            bytes.AddRange(follows && key.AsSpan().SequenceEqual(SHA256.HashData(value)) ? [0] : [.. OracleTree.Number(key.Length + 1), .. key]);
            bytes.AddRange([.. OracleTree.Number(item.Elements), .. OracleTree.Number(value.Length)]);
            if (isLong) bytes.Add(follows ? (byte)1 : (byte)0);
            bytes.AddRange(follows ? value : SHA256.HashData(value));
        }
        return [.. bytes];

        void Add(List<OracleRecord> records) => bytes.AddRange([.. OracleTree.Number(records.Count), .. records.SelectMany(r => r.Bytes)]);
    }

    /// <summary>What a proof shows under a root; null if it proves nothing.</summary>
    public List<OracleShown>? Check(byte[] proof, ContentHash root)
    {
        var reader = new Reader(proof);
        try
        {
            var beside = Enumerable.Range(0, reader.Count()).Select(_ => (Before: Nodes(), Behind: Nodes())).ToList();
            var shown = Enumerable.Range(0, reader.Count()).Select(_ => Item()).ToList();
            if (!reader.IsAtEnd) return null;
            var records = shown.Select(s => OracleRecord.OfItem(s.Item.Key, s.Item.Elements, s.Length, s.Recorded, hasKeys)).ToList();
            for (int level = 0; level < beside.Count; level++)
                records = [.. beside[level].Before, .. _tree.Cut(level, records).Select(node => _tree.Above(level, node)), .. beside[level].Behind];
            var top = _tree.Cut(beside.Count, records);
            return top.Count == 1 && _tree.Above(beside.Count, top[0]).Bytes.AsSpan(0, 32).SequenceEqual(root.ToBytes()) ? [.. shown.Select(s => s.Item)] : null;
        }
        catch (Exception e) when (e is ArgumentException or OverflowException)
        {
            return null;
        }

        List<OracleRecord> Nodes() => [.. Enumerable.Range(0, reader.Count()).Select(_ => OracleRecord.OfNode(reader.Bytes(32), reader.Bytes(reader.Number()), reader.Number(), hasKeys))];

        (OracleShown Item, long Length, byte[] Recorded) Item()
        {
            long keyLength = reader.Number();
            byte[]? key = keyLength == 0 ? null : reader.Bytes(keyLength - 1);
            long elements = reader.Number(), length = reader.Number();
            bool isLong = length > OracleTree.WholeValueMax, isWhole = !isLong || reader.Bytes(1)[0] == 1;
            if (key is null && !isWhole) throw new ArgumentException("the key is the hash of what does not follow", nameof(proof));
            byte[] value = reader.Bytes(isWhole ? length : 32), hash = isWhole ? SHA256.HashData(value) : value;
            return (new(key ?? hash, elements, value, isWhole), length, isLong ? hash : value);
        }
    }

    private sealed class Reader(byte[] bytes)
    {
        private int _at;

        public bool IsAtEnd => _at == bytes.Length;

        public byte[] Bytes(long count)
        {
            if (count < 0 || count > bytes.Length - _at) throw new ArgumentException("the proof ends too early", nameof(count));
            _at += (int)count;
            return bytes[(_at - (int)count).._at];
        }

        /// <summary>A number of things that are to follow, each of which takes a byte at least.</summary>
        public int Count()
        {
            long count = Number();
            return count <= bytes.Length - _at ? (int)count : throw new ArgumentException("the proof ends too early", nameof(count));
        }

        public long Number()
        {
            byte low = Bytes(1)[0];
            return low < 128 ? low : checked((low & 127) + (128 * Number()));
        }
    }
}
