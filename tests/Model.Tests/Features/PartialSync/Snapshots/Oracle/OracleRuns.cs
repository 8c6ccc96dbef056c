using System.Globalization;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States.Oracle;

/// <summary>Sequences and texts: docs/protocol/types.md, walked by recursion.</summary>
internal static class OracleRuns
{
    private sealed record Place(ContentHash Insert, int Offset);

    public static void PutItems(OracleObject obj, string prefix, OracleCollections into)
    {
        foreach (var (insert, offset) in Shown(obj)) into.Put(prefix + "items", new(null, new Literal.Array(insert.ToString(), offset, RunOf(obj, insert)[offset])));
    }

    public static void PutText(OracleObject obj, string prefix, OracleCollections into)
    {
        var shown = Shown(obj);
        for (int start = 0, end; start < shown.Count; start = end)
        {
            var (insert, offset) = shown[start];
            for (end = start + 1; end < shown.Count && shown[end] == new Place(insert, offset + end - start); end++) { }
            string text = string.Concat(RunOf(obj, insert)[offset..(offset + end - start)].Select(u => ((Literal.Number)u).Value).Select(u => (char)u));
            into.Put(prefix + "runs", new(null, new Literal.Array(insert.ToString(), offset, text), end - start));
        }
    }

    // Of a text the units as numbers, since half a pair is no literal.
    private static Literal[] RunOf(OracleObject obj, ContentHash insert)
    {
        var payload = obj.Operations.First(o => o.Name == insert).Payload;
        return payload.Text("text") is { } text ? [.. text.Select(c => (Literal)(double)c)] : OracleTypes.Items(payload["items"]);
    }

    private static List<Place> Shown(OracleObject obj)
    {
        // What does not count shows nothing, and what hangs on it stays in its place.
        var spots = obj.Operations.Where(o => o.Action is "insert" or "move").ToDictionary(o => o.Name);
        var children = spots.Values.ToLookup(o => (o.Payload["parent"] is { } parent ? PlaceOf(parent) : null, o.Payload.Text("side")), o => o.Name);
        var counted = spots.Values.Where(o => o.Counts).Select(o => o.Name).ToHashSet();
        var deleted = obj.Counted.Where(o => o.Action == "delete").SelectMany(DeletedBy).ToHashSet();
        var moves = obj.Counted.Where(o => o.Action == "move").GroupBy(o => PlaceOf(o.Payload["element"]!)).ToDictionary(m => m.Key, m => obj.Maximal(m).Max(o => o.Name));
        var shown = new List<Place>();
        foreach (var run in children[(null, "R")].Order()) Walk(run);
        return shown;

        void Walk(ContentHash name)
        {
            bool isMove = spots[name].Action == "move";
            for (int offset = 0; offset < (isMove ? 1 : RunOf(obj, name).Length); offset++)
            {
                var spot = new Place(name, offset);
                foreach (var child in children[(spot, "L")].Order()) Walk(child);
                var element = isMove ? PlaceOf(spots[name].Payload["element"]!) : spot;
                bool isHere = moves.TryGetValue(element, out var moved) ? moved == name : !isMove;
                if (isHere && counted.Contains(element.Insert) && !deleted.Contains(element)) shown.Add(element);
                foreach (var child in children[(spot, "R")].Order()) Walk(child);
            }
        }
    }

    private static Place PlaceOf(Literal place) => OracleTypes.Items(place) is [Literal.String entry, Literal.Number offset]
        ? new(ContentHash.Parse(entry.Value), (int)offset.Value) : throw new FormatException(string.Create(CultureInfo.InvariantCulture, $"no place: {place}"));

    private static IEnumerable<Place> DeletedBy(OracleOperation delete) =>
        from entry in ((Literal.Map)delete.Payload["elements"]!).Entries.ToArray()
        from range in OracleTypes.Items(entry.Value).Select(n => (int)((Literal.Number)n).Value).Chunk(2)
        from offset in Enumerable.Range(range[0], range[1])
        select new Place(ContentHash.Parse(entry.Key), offset);
}
