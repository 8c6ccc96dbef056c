using Hhs.Actors.Journal;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

public sealed class SqliteSalvageTests : IDisposable
{
    private readonly ScratchStore _store = new();
    private readonly List<JournalEntry> _chain = Chain(2000);

    public SqliteSalvageTests()
    {
        using var journal = SqliteJournal.Open(_store.Path, new SqliteOptions { BlockEntries = int.MaxValue / 2 });   // rows: blocks have a test of their own
        foreach (var part in _chain.Chunk(100)) journal.Append([new(ObjectId(1), part), new(ObjectId(2), part)]);
        journal.PutSetting("name", "value"u8.ToArray());
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Salvaging_an_intact_SQLite_store_copies_all_entries_and_settings()
    {
        Assert.Equal(new SqliteSalvage.Report(Objects: 2, Entries: 4000, Lost: 0), SqliteSalvage.Copy(_store.Path, _store.Beside("fresh.db")));
        using var fresh = SqliteJournal.Open(_store.Beside("fresh.db"));
        Assert.Equal(_chain.Select(e => e.Entry), fresh.Names(ObjectId(2)));
        Assert.True(fresh.TryGetSetting("name", out _));
        Assert.Equal(4000, fresh.VerifyAll().Entries);
    }

    [Fact]
    public void Salvaging_a_truncated_SQLite_store_copies_the_remaining_entries_and_the_lost_ones_can_be_appended_again()
    {
        using (var file = File.OpenWrite(_store.Path)) file.SetLength(file.Length / 2);
        Assert.Equal(JournalFault.Corrupt, _store.Refused().Fault);

        var report = SqliteSalvage.Copy(_store.Path, _store.Beside("fresh.db"));
        Assert.InRange(report.Entries, 500, 3999);
        Assert.Equal(4000, report.Entries + report.Lost);
        using var fresh = SqliteJournal.Open(_store.Beside("fresh.db"));
        foreach (int id in new[] { 1, 2 })
        {
            var names = fresh.Names(ObjectId(id));
            Assert.Equal(_chain.Take(names.Length).Select(e => e.Entry), names);
            fresh.Append(ObjectId(id), [.. _chain]);
        }
        Assert.Equal(4000, fresh.VerifyAll().Entries);
        Assert.Empty(fresh.Quarantine);
    }

    [Fact]
    public void Salvaging_a_SQLite_store_skips_damaged_entries_and_the_entries_based_on_them()
    {
        _store.Harm("UPDATE payload SET body = x'00' WHERE place = (1 << 32) + 1990; UPDATE entry SET tags = x'00' WHERE place = (2 << 32) + 5");
        Assert.Equal(new SqliteSalvage.Report(Objects: 2, Entries: 1990 + 5, Lost: 10 + 1995),
            SqliteSalvage.Copy(_store.Path, _store.Beside("fresh.db")));
        using var fresh = SqliteJournal.Open(_store.Beside("fresh.db"));
        Assert.Equal(1995, fresh.VerifyAll().Entries);
    }

    [Fact, Trait("Category", "Long")]
    public void Salvaging_a_SQLite_store_with_a_garbage_page_recovers_valid_entries()
    {
        var original = File.ReadAllBytes(_store.Path);
        for (int seed = 0; seed < 15; seed++)
        {
            var random = new Random(seed);
            var harmed = (byte[])original.Clone();
            random.NextBytes(harmed.AsSpan(random.Next(harmed.Length / 8192, harmed.Length / 4096) * 4096, 4096));
            File.WriteAllBytes(_store.Path, harmed);
            string to = _store.Beside($"fresh{seed}.db");
            var report = SqliteSalvage.Copy(_store.Path, to);
            Assert.True(report.Entries > 0, $"seed {seed} saved nothing");
            using var fresh = SqliteJournal.Open(to);
            Assert.Equal(report.Entries, fresh.VerifyAll().Entries);
            Assert.Empty(fresh.Quarantine);
        }
    }

    [Fact]
    public void Salvaging_a_SQLite_store_refuses_an_existing_target_file_a_store_in_use_and_a_database_of_another_program()
    {
        File.WriteAllText(_store.Beside("there"), "");
        Assert.Throws<ArgumentException>(() => SqliteSalvage.Copy(_store.Path, _store.Beside("there")));
        using (_store.Open()) Assert.Equal(JournalFault.Locked, Assert.Throws<JournalException>(() => SqliteSalvage.Copy(_store.Path, _store.Beside("fresh.db"))).Fault);
        _store.Harm("PRAGMA application_id = 1");
        Assert.Equal(JournalFault.ForeignSchema, Assert.Throws<JournalException>(() => SqliteSalvage.Copy(_store.Path, _store.Beside("fresh.db"))).Fault);
        Assert.False(File.Exists(_store.Beside("fresh.db")));
    }
}
