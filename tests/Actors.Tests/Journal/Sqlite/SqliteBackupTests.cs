using Hhs.Actors.Journal;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using Microsoft.Data.Sqlite;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

[Trait("Category", "Long")]
public sealed class SqliteBackupTests : IDisposable
{
    private readonly ScratchStore _store = new();
    private readonly List<JournalEntry> _chain = Chain(20_000);

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("hhs backup")]
    [InlineData("sqlite3 .backup")]
    [InlineData("cp")]
    public void A_backup_placed_beside_the_WAL_file_of_a_crashed_store_is_opened_without_that_file(string by)
    {
        int copied = _chain.Count / 2;
        using (var journal = _store.Open())
        {
            foreach (var part in _chain.Take(copied).Chunk(500)) journal.Append(ObjectId(1), part);
            if (by == "cp") _store.Harm("PRAGMA wal_checkpoint(TRUNCATE)");
            Copy(by);
            // Until the log begins anew it goes on from the copy, too, and fits.
            foreach (var part in _chain.Skip(copied).SkipLast(copied / 2).Chunk(500)) journal.Append(ObjectId(1), part);
            _store.Harm("PRAGMA wal_checkpoint(TRUNCATE)");
            foreach (var part in _chain.TakeLast(copied / 2).Chunk(500)) journal.Append(ObjectId(1), part);
            File.Copy(_store.Path + "-wal", _store.Beside("copy.db-wal"));   // what a crash leaves
        }
        using (var opened = SqliteJournal.Open(_store.Beside("copy.db")))
        {
            Assert.Equal(_store.Beside("copy.db-wal.foreign-1"), opened.Opening.LogSetAside);
            Assert.Equal(copied, opened.VerifyAll().Entries);
            Assert.Empty(opened.Quarantine);
            opened.Append(ObjectId(1), [.. _chain.Skip(copied)]);
        }
        using var again = SqliteJournal.Open(_store.Beside("copy.db"));
        Assert.Null(again.Opening.LogSetAside);
        Assert.Equal(_chain.Count, again.VerifyAll().Entries);
    }

    [Fact]
    public void The_WAL_file_of_a_crashed_store_is_recovered_whenever_the_crash_happened()
    {
        using var journal = _store.Open();
        int crash = 0;
        foreach (var part in _chain.Chunk(2500))
        {
            journal.Append(ObjectId(1), part);
            string crashed = _store.Beside($"crash{++crash}.db");
            File.Copy(_store.Path, crashed);
            File.Copy(_store.Path + "-wal", crashed + "-wal");
            using var opened = SqliteJournal.Open(crashed);
            Assert.Null(opened.Opening.LogSetAside);
            Assert.Equal(crash * 2500, opened.VerifyAll().Entries);
        }
    }

    [Fact]
    public async Task A_backup_made_during_writes_is_consistent()
    {
        using var journal = _store.Open();
        journal.Append(ObjectId(1), _chain[0]);
        using var copied = new CancellationTokenSource();
        var writing = Task.Run(() =>
        {
            for (int next = 1; !copied.IsCancellationRequested && next < _chain.Count; next++)
                journal.Append([new(ObjectId(1), [_chain[next]]), new(ObjectId(2), [_chain[next - 1]])]);
        }, TestContext.Current.CancellationToken);
        var report = SqliteBackup.Write(_store.Path, _store.Beside("copy.db"), TestContext.Current.CancellationToken);
        await copied.CancelAsync();
        await writing;
        using var copy = SqliteJournal.Open(_store.Beside("copy.db"));
        Assert.Equal(report.Entries, copy.VerifyAll().Entries);
        Assert.Empty(copy.Quarantine);
    }

    [Fact]
    public void A_cancelled_backup_leaves_no_files()
    {
        using (var journal = _store.Open()) journal.Append(ObjectId(1), [.. _chain]);
        Assert.Throws<OperationCanceledException>(() => SqliteBackup.Write(_store.Path, _store.Beside("copy.db"), new(canceled: true)));
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(_store.Path)!, "copy.db*"));
    }

    [Fact]
    public void Restoring_an_invalid_or_damaged_backup_is_refused_and_leaves_the_store_unchanged()
    {
        using (var journal = _store.Open()) journal.Append(ObjectId(1), [.. _chain]);
        byte[] whole = File.ReadAllBytes(_store.Path);
        byte[] harmed = (byte[])whole.Clone();
        harmed.AsSpan(whole.Length / 8192 * 4096, 4096).Fill(7);
        foreach (var (content, fault) in new[] { (Array.Empty<byte>(), JournalFault.NotADatabase), ("no database"u8.ToArray(), JournalFault.NotADatabase), (whole[..(whole.Length / 2)], JournalFault.Corrupt), (harmed, JournalFault.Corrupt) })
        {
            File.WriteAllBytes(_store.Beside("copy"), content);
            Assert.Equal(fault, Assert.Throws<JournalException>(() => SqliteBackup.Restore(_store.Beside("copy"), _store.Path)).Fault);
            Assert.Equal(whole, File.ReadAllBytes(_store.Path));
        }
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(_store.Path)!, "*.restoring*"));
    }

    private void Copy(string by)
    {
        string copy = _store.Beside("copy.db");
        if (by == "hhs backup") SqliteBackup.Write(_store.Path, copy, TestContext.Current.CancellationToken);
        else if (by == "cp") File.Copy(_store.Path, copy);
        else
        {
            using SqliteConnection from = new($"Data Source={_store.Path};Pooling=False"), to = new($"Data Source={copy};Pooling=False");
            from.Open();
            to.Open();
            from.BackupDatabase(to);
        }
    }
}
