using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>docs/protocol/states.md#collections: what each type holds, from the list of its operations.</summary>
internal static class OracleTypes
{
    /// <summary>Puts an object's collections to the others, each name behind a prefix.</summary>
    public static void Put(OracleObject obj, string prefix, OracleCollections into)
    {
        switch (obj.TypeId)
        {
            case "hhs/set_v1" or "hhs-actors/set_v1": PutSet(obj, prefix, into); break;
            case "hhs-actors/growset_v1": PutGrowSet(obj, prefix, into); break;
            case "hhs-actors/record_v1": PutRecord(obj, prefix, into); break;
            case "hhs-actors/register_v1": PutCandidates(obj, prefix + "value", "", into); break;
            case "hhs-actors/counter_v1": PutCounter(obj, prefix, into); break;
            case "hhs-actors/log_v1": PutLog(obj, prefix, into); break;
            case "hhs-actors/sequence_v1": OracleRuns.PutItems(obj, prefix, into); break;
            case "hhs-actors/text_v1": OracleRuns.PutText(obj, prefix, into); break;
        }
    }

    private static void PutSet(OracleObject obj, string prefix, OracleCollections into)
    {
        bool isOfObjects = obj.Create["contentType"] is not null;
        var values = new Dictionary<ContentHash, Literal>();
        var about = new List<(OracleOperation Operation, ContentHash Element, bool IsAdd)>();
        foreach (var operation in obj.Counted)
        {
            if (operation.Action == "delete") about.Add((operation, ContentHash.Parse(operation.Payload.Text("elementHash")), false));
            foreach (var element in operation.Action == "add" ? [operation.Payload["element"]!] : Items(operation.Action == "create" ? operation.Payload["initialElements"] : null))
            {
                var id = isOfObjects ? operation.Name : CanonicalJson.Hash(element);
                values[id] = element;
                about.Add((operation, id, true));
            }
        }
        foreach (var (id, value) in values)
        {
            var adds = about.Where(a => a.Element == id && a.IsAdd).Select(a => a.Operation).ToHashSet();
            var deletes = about.Where(a => a.Element == id && !a.IsAdd).Select(a => a.Operation).ToList();
            var last = obj.Maximal(obj.Counted.Where(o => adds.Contains(o) || deletes.Contains(o)));
            // A barrier delete also takes away what it did not know of.
            if (!last.Any(o => adds.Contains(o) && !deletes.Any(d => d.Payload["barrier"] == Literal.Boolean.True && obj.Graph.AreConcurrent(d.Entry, o.Entry)))) continue;
            into.Put(prefix + "elements", new(id.ToBytes(), value));
            if (isOfObjects) Put(obj.Nested(id), $"{prefix}{id}/", into);
        }
    }

    private static void PutGrowSet(OracleObject obj, string prefix, OracleCollections into)
    {
        foreach (var element in obj.Counted.SelectMany(o => Items(o.Payload[o.Action == "create" ? "initial" : "elements"])).Distinct())
            into.Put(prefix + "elements", new(CanonicalJson.Hash(element).ToBytes(), element));
    }

    private static void PutRecord(OracleObject obj, string prefix, OracleCollections into)
    {
        var named = new HashSet<ContentHash>();
        foreach (string field in obj.Counted.SelectMany(WritesOf).Select(w => w.Field).Distinct()) named.UnionWith(PutCandidates(obj, prefix + "fields", field, into));
        foreach (var id in named) Put(obj.Nested(id), $"{prefix}{id}/", into);
    }

    /// <returns>The nested objects that the candidates name.</returns>
    private static IEnumerable<ContentHash> PutCandidates(OracleObject obj, string collection, string field, OracleCollections into)
    {
        var last = obj.Maximal(obj.Counted.Where(o => WritesOf(o).Any(w => w.Field == field))).OrderBy(o => o.Name)
            .Select(o => (Operation: o, Write: WritesOf(o).First(w => w.Field == field))).ToList();
        if (last.All(l => l.Write.Value is null)) return [];
        into.Put(collection, new(Encoding.UTF8.GetBytes(field), new Literal.Array([.. last.Select(l => (Literal)new Literal.Array(
        [
            l.Operation.Name.ToString(), l.Operation.Author, .. l.Write.Value is { } value ? [value] : (Literal[])[], .. l.Write.IsObject ? ["object"] : (Literal[])[],
        ]))])));
        return last.Where(l => l.Write.IsObject).Select(l => ContentHash.Parse(((Literal.String)l.Write.Value!).Value)).ToList();
    }

    /// <summary>What an operation writes: of a register the field without a name; nothing where it removes.</summary>
    private static IEnumerable<(string Field, Literal? Value, bool IsObject)> WritesOf(OracleOperation operation)
    {
        var payload = operation.Payload;
        return operation.Action switch
        {
            "create" when payload.Text("type") == "hhs-actors/register_v1" => payload["initial"] is { } initial ? [("", initial, false)] : [],
            "create" => payload["initial"] is Literal.Map initial ? Fields(initial) : [],
            "set" => payload["fields"] is Literal.Map fields ? Fields(fields) : [("", payload["value"], false)],
            "clear" => [("", null, false)],
            "remove" => Items(payload["fields"]).Select(f => (((Literal.String)f).Value, (Literal?)null, false)),
            "add" => [(payload.Text("field")!, operation.Name.ToString(), true)],
            "keep" => [(payload.Text("field")!, payload["elementHash"], true)],
            _ => [],
        };

        static IEnumerable<(string, Literal?, bool)> Fields(Literal.Map fields) => fields.Entries.ToArray().Select(f => (f.Key, (Literal?)f.Value, false));
    }

    private static void PutCounter(OracleObject obj, string prefix, OracleCollections into)
    {
        var adds = obj.Counted.Where(o => o.Action == "add").ToList();
        into.Put(prefix + "sums", new([], Text(Amount(obj.Create.Text("initial") ?? "0") + Sum(adds))));
        foreach (var author in adds.Where(a => a.Author != "").GroupBy(a => a.Author))
        {
            if (!Sum(author).IsZero) into.Put(prefix + "sums", new(Encoding.UTF8.GetBytes(author.Key), Text(Sum(author))));
        }

        static BigInteger Amount(string text) => BigInteger.Parse(text, CultureInfo.InvariantCulture);
        static BigInteger Sum(IEnumerable<OracleOperation> some) => some.Aggregate(BigInteger.Zero, (sum, o) => sum + Amount(o.Payload.Text("amount")!));
        static string Text(BigInteger number) => number.ToString(CultureInfo.InvariantCulture);
    }

    private static void PutLog(OracleObject obj, string prefix, OracleCollections into)
    {
        var inMember = new Dictionary<OracleOperation, long>();
        foreach (var operation in obj.IsInSpace ? obj.OfMember.Skip(1) : [])
            inMember.Add(operation, inMember.Where(o => obj.HasSeen(operation, o.Key)).Select(o => o.Value).DefaultIfEmpty(0).Max() + 1);
        var byName = inMember.ToDictionary(o => o.Key.Name, o => o.Value);
        var paths = new Dictionary<ContentHash, long>();
        foreach (var append in obj.Operations.Where(o => o.Action == "append"))
        {
            // In a space by what was done to the member alone, elsewhere by the whole graph.
            long generation = obj.IsInSpace ? byName[append.Name] : Longest(append.Entry);
            if (!append.Counts) continue;
            byte[] key = new byte[8];
            BinaryPrimitives.WriteInt64BigEndian(key, generation);
            into.Put(prefix + "records", new([.. key, .. Encoding.ASCII.GetBytes(append.Name.ToString())], new Literal.Array(append.Author, append.Payload["value"]!)));
        }

        long Longest(ContentHash entry)
        {
            if (!paths.TryGetValue(entry, out long path)) paths.Add(entry, path = obj.Graph[entry].Prev.Select(p => Longest(p) + 1).DefaultIfEmpty(0).Max());
            return path;
        }
    }

    public static Literal[] Items(Literal? array) => array is Literal.Array items ? items.Items.ToArray() : [];
}
