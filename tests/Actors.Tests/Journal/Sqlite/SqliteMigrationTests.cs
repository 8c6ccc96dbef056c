using Hhs.Actors.Journal;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

/// <summary>Stores of the release that kept each entry in rows of its own, and what an opening makes of them.</summary>
public sealed class SqliteMigrationTests : IDisposable
{
    private readonly ScratchStore _store = new();
    private readonly List<JournalEntry> _long = Chain(6_000), _short = Chain(5, "short");

    public SqliteMigrationTests()
    {
        // As it wrote them: only rows.
        using (var journal = SqliteJournal.Open(_store.Path, new SqliteOptions { BlockEntries = int.MaxValue / 2 }))
        {
            foreach (var part in _long.Chunk(1000)) journal.Append([new(ObjectId(1), part), new(ObjectId(3), part)]);
            journal.Append(ObjectId(2), [.. _short]);
        }
        _store.Harm("DROP TABLE block; ALTER TABLE object DROP COLUMN folded; PRAGMA user_version = 4");
    }

    public void Dispose() => _store.Dispose();

    [Fact, Trait("Category", "Long")]
    public void An_older_store_is_compacted_on_opening_and_its_file_shrinks()
    {
        long before = new FileInfo(_store.Path).Length;
        using (var journal = _store.Open())
        {
            Assert.Equal(4, journal.Opening.MigratedFrom);
            AssertIntact(journal);
        }
        Assert.True(new FileInfo(_store.Path).Length < before / 3);
        Assert.InRange(_store.Ask("SELECT COUNT(*) FROM entry"), 5, 5 + (2 * 255));
        using var again = _store.Open();
        Assert.Null(again.Opening.MigratedFrom);
        AssertIntact(again);
    }

    [Fact, Trait("Category", "Long")]
    public void A_large_older_store_is_migrated_without_shrinking_its_file()
    {
        using (var journal = SqliteJournal.Open(_store.Path, new SqliteOptions { RewrittenBytesMax = 4096 })) AssertIntact(journal);
        Assert.True(_store.Ask("PRAGMA freelist_count") > _store.Ask("PRAGMA page_count") / 2);
    }

    [Fact, Trait("Category", "Long")]
    public void A_killed_migration_is_completed_at_the_next_opening()
    {
        // A copy of file and log is what a kill leaves.
        int copies = 0;
        using (SqliteJournal.Open(_store.Path, new SqliteOptions { Log = Copy, ProgressInterval = TimeSpan.Zero })) { }
        Copy("the end");
        Assert.True(copies > 1);
        for (int i = 1; i <= copies; i++)
        {
            using (var journal = SqliteJournal.Open(_store.Beside($"killed{i}.db"))) AssertIntact(journal);
            Assert.InRange(ScratchStore.Ask(_store.Beside($"killed{i}.db"), "SELECT COUNT(*) FROM entry"), 5, 2 * 9 * 256);
        }

        void Copy(string _)
        {
            string copy = _store.Beside($"killed{++copies}.db");
            File.Copy(_store.Path, copy);
            if (File.Exists(_store.Path + "-wal")) File.Copy(_store.Path + "-wal", copy + "-wal");
        }
    }

    private void AssertIntact(SqliteJournal journal)
    {
        Assert.Empty(journal.Quarantine);
        Assert.Equal(_long.Select(e => e.Entry), journal.Names(ObjectId(1)));
        Assert.Equal(_short.Select(e => e.Entry), journal.Names(ObjectId(2)));
        Assert.Equal(12_005, journal.VerifyAll().Entries);
        Assert.Equal([6_000, 6_000, 5], journal.Objects.Select(o => o.EntryCount));
    }
}
