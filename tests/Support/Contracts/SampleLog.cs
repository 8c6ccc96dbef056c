using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Tests.Contracts;

/// <summary>Small logs to store: distinct payloads, chained or forked as asked.</summary>
public static class SampleLog
{
    public static ContentHash ObjectId(int number) => ContentHash.Of(Encoding.UTF8.GetBytes($"object {number}"));

    public static JournalEntry Entry(string text, params ContentHash[] prev)
    {
        Literal payload = Literal.Map.Of(("text", text));
        return new(new Header(CanonicalJson.Hash(payload), Position.Of(prev)), JsonText.Write(payload), Encoding.UTF8.GetBytes("tags of " + text[..Math.Min(text.Length, 20)]));
    }

    /// <summary>Entries of many payloads whose hash depends on the spelling, each in one of the two.</summary>
    internal static List<JournalEntry> OfEitherSpelling(int count, int seed)
    {
        var random = new Random(seed);
        var entries = new List<JournalEntry>(count);
        while (entries.Count < count)
        {
            var prev = entries.Count == 0 ? Position.Empty : Position.Of(entries[random.Next(Math.Max(0, entries.Count - 3), entries.Count)].Entry);
            var entry = Model.Dag.Entry.Make(Literal.Map.Of(("n", entries.Count), ("of", Value(random, 3))), prev, random.Next(2) == 0 ? Spelling.D3c0937 : Spelling.Rfc8785);
            entries.Add(new(entry.Header, JsonText.Write(entry.Payload), Encoding.UTF8.GetBytes($"tags {entries.Count}")));
        }
        return entries;
    }

    private static Literal Value(Random random, int depth) => random.Next(depth == 0 ? 2 : 4) switch
    {
        0 => random.Next(100),
        1 => new string([.. Enumerable.Range(0, random.Next(6)).Select(_ => "a\b\n\r\t\u0001\"\\\u00e4"[random.Next(9)])]),
        2 => new Literal.Array([.. Enumerable.Range(0, random.Next(14)).Select(_ => Value(random, depth - 1))]),
        _ => Literal.Map.Of(("k\n", Value(random, depth - 1)), ("l", Value(random, depth - 1))),
    };

    public static List<JournalEntry> Chain(int length, string name = "entry", ContentHash? after = null)
    {
        var entries = new List<JournalEntry>(length);
        for (int i = 0; i < length; i++)
        {
            var entry = Entry($"{name} {i}", after is { } prev ? [prev] : []);
            entries.Add(entry);
            after = entry.Entry;
        }
        return entries;
    }

    public static void Append(this IJournal journal, ContentHash objectId, params JournalEntry[] entries) =>
        journal.Append([new ObjectBatch(objectId, entries)]);

    public static ContentHash[] Names(this IJournal journal, ContentHash objectId) =>
        [.. journal.ReadIndex(objectId).Select(e => e.Header.Hash)];
}
