using System.Globalization;
using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Sqlite;

namespace Hhs.Bench.Parts;

/// <summary>The objects of which parts are taken: every key is written by an entry of its own.</summary>
internal static class PartsData
{
    /// <summary>The n-th key: in no order, and spread evenly. The same in shared.mjs.</summary>
    public static string Key(int i) => $"{unchecked((uint)i * 2654435761):x8}";

    /// <summary>Whether a key is in the part that is taken, which has one of a hundred.</summary>
    public static bool IsInPart(int i) => string.CompareOrdinal(Key(i), PartEnd) < 0;

    /// <summary>What is under a key: 96 characters that do not compress below half of that. The same in shared.mjs.</summary>
    public static string Row(int i)
    {
        var text = new StringBuilder(96);
        uint x = (uint)i + 1;
        for (uint word = 0; word < 12; word++)
        {
            x = (x ^ (x >> 15)) * 2246822519;
            x = ((x ^ (x >> 13)) * 3266489917) + word;
            text.Append(CultureInfo.InvariantCulture, $"{x:x8}");
        }
        return text.ToString();
    }

    /// <summary>What is under it after a round of changes.</summary>
    public static string Changed(int i, int round) => Row((i * 31) + (round * 1_000_003));

    /// <summary>Stores a record whose fields are written in turn.</summary>
    public static ContentHash Record(SqliteJournal journal, int entries, int keys) =>
        Store(journal, RecordPayloads.Create($"parts {entries} {keys}"), entries, i => RecordPayloads.Set((Key(i % keys), Row(i))));

    /// <summary>Stores a set.</summary>
    public static ContentHash Set(SqliteJournal journal, int keys) =>
        Store(journal, SetPayloads.Create(new SetOptions { Seed = $"parts {keys}" }), keys, i => SetPayloads.Add(Peers.Bench.Element(i)));

    private static ContentHash Store(SqliteJournal journal, Literal.Map create, int count, Func<int, Literal.Map> operation)
    {
        var entries = new List<Entry>(count + 1) { Entry.Make(create, Position.Empty) };
        for (int i = 0; i < count; i++) entries.Add(Entry.Make(operation(i), [entries[^1].Hash]));
        Histories.Store(entries, journal);
        return entries[0].Hash;
    }

    /// <summary>The first key behind the part.</summary>
    public const string PartEnd = "028f";

    /// <summary>The part, as it is asked for: up to all keys that begin so.</summary>
    public const string Fields = "fields ..028e";

    /// <summary>The same of a set, where the hashes of the elements decide.</summary>
    public const string Hashes = "hashes ..028e";
}
