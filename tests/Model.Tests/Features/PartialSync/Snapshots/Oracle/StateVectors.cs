using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>A history of the vectors, and that of its capability object if it has one.</summary>
internal sealed record VectorHistory(string Name, MemoryReplica Replica, MemoryReplica? Capabilities = null)
{
    public OracleHead Head => new OracleHistory(EntriesOf(Replica), Replica.Replica.Object!).HeadAt(Replica.Log.Frontier);

    public static IReadOnlyList<Entry> EntriesOf(MemoryReplica replica) =>
        [.. Enumerable.Range(0, replica.Log.Count).Select(i => Entry.Make(replica.PayloadOf(replica.Log.HashOf(i)), replica.Log.HeaderOf(i).PrevEntryHashes))];
}

/// <summary>Makes tests/Vectors/states.json.</summary>
internal static class StateVectors
{
    public static Literal.Map Make()
    {
        var histories = VectorHistories.All().ToList();
        return Literal.Map.Of(
            ("states", new Literal.Array([.. histories.Select(Case)])),
            ("trees", new Literal.Array([.. VectorTree.All().Select(t => (Literal)t.ToLiteral())])),
            ("claim", histories[0].Head.ClaimBy(SecretKey.FromSeed([.. Enumerable.Repeat((byte)7, 32)]))));
    }

    /// <summary>As a file: a line for each case's part, and one for each of its entries and items.</summary>
    public static string Write(Literal literal, int depth = 0)
    {
        string indent = new(' ', (depth * 2) + 2), end = new(' ', depth * 2);
        return literal switch
        {
            Literal.Map { Count: > 0 } map when depth < 5 && !map.Has("payload") && !map.Has("value") =>
                $"{{\n{string.Join(",\n", map.Entries.ToArray().Select(e => $"{indent}{(Literal)e.Key}: {Write(e.Value, depth + 1)}"))}\n{end}}}",
            Literal.Array { Items.Length: > 0 } array when array.Items[0] is Literal.Map =>
                $"[\n{string.Join(",\n", array.Items.ToArray().Select(i => $"{indent}{Write(i, depth + 1)}"))}\n{end}]",
            _ => Encoding.UTF8.GetString(CanonicalJson.Write(literal)),
        };
    }

    private static Literal Case(VectorHistory history)
    {
        var head = history.Head;
        var made = Literal.Map.Of(
            ("name", history.Name), ("entries", Texts(history.Replica)), ("head", head.Literal), ("root", head.Root.ToString()),
            ("collections", Literal.Map.Of([.. head.Collections.Select(c => (c.Key, (Literal)new Literal.Array([.. c.Value.Select(ItemOf)])))])));
        return history.Capabilities is { } capabilities ? made.With("capabilityObject", Texts(capabilities)) : made;
    }

    private static Literal ItemOf(OracleItem item)
    {
        var map = Literal.Map.Of(("value", item.Value), ("elements", item.Elements));
        return item.Key is null ? map : map.With("key", Convert.ToHexStringLower(item.Key));
    }

    private static Literal.Array Texts(MemoryReplica replica) => new([.. VectorHistory.EntriesOf(replica).Select(e => (Literal)Literal.Map.Of(
        ("payload", e.Payload), ("prev", new Literal.Array([.. e.Header.PrevEntryHashes.Select(p => (Literal)p.ToString())]))))]);
}
