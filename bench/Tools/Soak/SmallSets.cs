using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;
using Hhs.Sqlite;

namespace Hhs.Bench.Soak;

/// <summary>Fills a store with many small sets.</summary>
internal static class SmallSets
{
    /// <summary>Makes a store with so many sets.</summary>
    public static void Build(string path, int count)
    {
        using var journal = SqliteJournal.Open(path);
        foreach (int[] some in Enumerable.Range(0, count).Chunk(1000)) journal.Append([.. some.Select(Batch)]);
    }

    /// <summary>The entry that makes one of them.</summary>
    public static Entry Create(int number) => Entry.Make(SetPayloads.Create(new SetOptions { Seed = $"bench {number}" }), Position.Empty);

    private static ObjectBatch Batch(int number)
    {
        var entries = new List<Entry> { Create(number) };
        for (int i = 0; i < Adds; i++) entries.Add(Entry.Make(SetPayloads.Add($"element {i}"), [entries[^1].Hash]));
        var replica = Replica.Empty(entries[0].Hash, Histories.Payloads(entries), TypeRegistry.BuiltIn);
        return new(entries[0].Hash, [.. entries.Select(e =>
            new JournalEntry(e.Header, JsonText.Write(e.Payload), TagCode.Encode(((Judgement.Admitted)replica.Admit(e)).Tags)))]);
    }

    /// <summary>Entries of each of them.</summary>
    public const int Entries = Adds + 1;

    private const int Adds = 3;
}
