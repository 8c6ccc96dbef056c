using System.Buffers.Binary;
using System.Security.Cryptography;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>An item of a collection; without a key where the collection has none.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Elements">As how many elements it counts.</param>
internal sealed record OracleItem(byte[]? Key, Literal Value, int Elements = 1);

/// <summary>What stands in a node, of a leaf or above.</summary>
/// <param name="Bytes">The record as the node has it.</param>
/// <param name="Deciding">The bytes that decide whether it is marked.</param>
/// <param name="LastKey">The last key in or below it, empty where there are none.</param>
/// <param name="Elements">Elements in or below it.</param>
internal sealed record OracleRecord(byte[] Bytes, byte[] Deciding, byte[] LastKey, long Elements)
{
    public static OracleRecord Of(OracleItem item)
    {
        byte[] value = CanonicalJson.Write(item.Value), key = item.Key ?? [];
        return OfItem(key, item.Elements, value.Length, value.Length > OracleTree.WholeValueMax ? SHA256.HashData(value) : value, item.Key is not null);
    }

    public static OracleRecord OfItem(byte[] key, long elements, long valueLength, byte[] valueOrHash, bool hasKeys)
    {
        byte[] bytes = [.. OracleTree.Number(key.Length), .. key, .. OracleTree.Number(elements), .. OracleTree.Number(valueLength), .. valueOrHash];
        return new(bytes, hasKeys ? key : bytes, key, elements);
    }

    public static OracleRecord OfNode(byte[] hash, byte[] lastKey, long elements, bool hasKeys) =>
        new([.. hash, .. OracleTree.Number(lastKey.Length), .. lastKey, .. OracleTree.Number(elements)], hasKeys ? lastKey : hash, lastKey, elements);
}

/// <summary>docs/protocol/states.md#the-tree: read literally, made anew each time.</summary>
/// <param name="obj">The id of the outermost object.</param>
/// <param name="hasKeys">Whether the items have keys.</param>
internal sealed class OracleTree(ContentHash obj, bool hasKeys)
{
    public const int RecordsMax = 128, WholeValueMax = 64;

    /// <summary>The root of a collection and how many elements it has. Items with keys come in any order.</summary>
    public static (ContentHash Root, long Elements) Of(ContentHash obj, IReadOnlyList<OracleItem> items)
    {
        bool hasKeys = items.Count > 0 && items[0].Key is not null;
        var top = new OracleTree(obj, hasKeys).LevelsOf(items)[^1].Single();
        return (ContentHash.FromDigest(SHA256.HashData(NodeBytes(top.Level, top.Records))), top.Records.Sum(r => r.Elements));
    }

    /// <summary>The nodes of each level, the leaves first and the root last.</summary>
    public List<List<(int Level, List<OracleRecord> Records)>> LevelsOf(IReadOnlyList<OracleItem> items)
    {
        var records = (hasKeys ? items.OrderBy(i => i.Key!, ByBytes) : items.AsEnumerable()).Select(OracleRecord.Of).ToList();
        var levels = new List<List<(int, List<OracleRecord>)>>();
        while (true)
        {
            int level = levels.Count;
            var nodes = Cut(level, records);
            levels.Add([.. nodes.Select(node => (level, node))]);
            if (nodes.Count == 1) return levels;
            records = [.. nodes.Select(node => Above(level, node))];
        }
    }

    /// <summary>The records of a level, cut into nodes; what holds nothing is one node without records.</summary>
    public List<List<OracleRecord>> Cut(int level, IReadOnlyList<OracleRecord> records)
    {
        var nodes = new List<List<OracleRecord>> { new() };
        for (int i = 0; i < records.Count; i++)
        {
            var node = nodes[^1];
            node.Add(records[i]);
            bool ends = node.Count == RecordsMax || (node.Count > 1 && IsMarked(obj, level, records[i].Deciding));
            if (ends && i < records.Count - 1) nodes.Add([]);
        }
        return nodes;
    }

    /// <summary>The record by which the level above has a node.</summary>
    public OracleRecord Above(int level, List<OracleRecord> node) => OracleRecord.OfNode(
        SHA256.HashData(NodeBytes(level, node)), node.Count == 0 ? [] : node[^1].LastKey, node.Sum(r => r.Elements), hasKeys);

    public static bool IsMarked(ContentHash obj, int level, byte[] deciding)
    {
        ulong number = BinaryPrimitives.ReadUInt64BigEndian(obj.ToBytes()) ^ (ulong)level;
        foreach (byte b in deciding) number = unchecked((number ^ b) * 0x100000001B3);
        number = unchecked((number ^ (number >> 32)) * 0x9E3779B97F4A7C15);
        return number >> 59 == 0;
    }

    /// <summary>Seven bits a byte, the lowest first.</summary>
    public static byte[] Number(long number) => number < 128 ? [(byte)number] : [(byte)(number & 127 | 128), .. Number(number >> 7)];

    public static readonly IComparer<byte[]> ByBytes = Comparer<byte[]>.Create((a, b) => a.AsSpan().SequenceCompareTo(b));

    private static byte[] NodeBytes(int level, List<OracleRecord> records) => [(byte)level, .. records.SelectMany(r => r.Bytes)];
}
