using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

/// <summary>What was a store's folder is deleted, moved or replaced while the store is open, which Unix allows.</summary>
public sealed class SqliteMissingFolderTests : IDisposable
{
    private readonly string _parent = Directory.CreateTempSubdirectory("hhs-away-").FullName;
    private readonly JournalEntry[] _chain = [.. Chain(20)];
    private readonly SqliteJournal _journal;

    public SqliteMissingFolderTests()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "files that are open stay where they are");
        _journal = SqliteJournal.Open(Store);
        _journal.Append(ObjectId(1), _chain[..10]);
    }

    private string Folder => Path.Combine(_parent, "data");

    private string Store => Path.Combine(Folder, "store.db");

    public void Dispose()
    {
        _journal?.Dispose();
        Directory.Delete(_parent, recursive: true);
    }

    [Fact]
    public void After_the_store_folder_is_deleted_writes_are_refused_and_stored_entries_stay_readable()
    {
        _journal.Names(ObjectId(1));
        Directory.Delete(Folder, recursive: true);

        Assert.Contains(Store, Refused().Message, StringComparison.Ordinal);
        Assert.Contains("deleted or moved", Refused().Message, StringComparison.Ordinal);
        Assert.True(Assert.Throws<JournalException>(() => _journal.PutSetting("name", new byte[1])).IsTransient);
        Assert.Throws<JournalException>(() => _journal.Drop(ObjectId(1)));
        Assert.Throws<JournalException>(() => ((IDatabaseJournal)_journal).CheckHealth(write: false));

        Assert.False(Directory.Exists(Folder));
        Assert.Equal(_chain[..10].Select(e => e.Entry), _journal.Names(ObjectId(1)));
    }

    [Fact]
    public void A_store_accepts_writes_again_after_its_folder_is_moved_away_and_back()
    {
        Directory.Move(Folder, Folder + "2");
        Refused();
        Directory.Move(Folder + "2", Folder);

        GoesOn();
    }

    [Fact]
    public void An_open_store_continues_in_a_complete_copy_that_replaces_its_folder()
    {
        Copy(Folder, Folder + "2");
        Directory.Delete(Folder, recursive: true);
        Refused();
        Directory.Move(Folder + "2", Folder);

        ((IDatabaseJournal)_journal).CheckHealth(write: false);
        GoesOn();
    }

    [Fact]
    public void An_open_store_refuses_to_write_to_an_outdated_copy_until_its_own_folder_is_back()
    {
        Copy(Folder, Folder + "-older");
        _journal.Append(ObjectId(1), _chain[10]);
        Directory.Move(Folder, Folder + "-right");
        Directory.Move(Folder + "-older", Folder);

        Assert.Contains("lacks some of the stored entries", Refused(_chain[11]).Message, StringComparison.Ordinal);
        Assert.Throws<JournalException>(() => ((IDatabaseJournal)_journal).CheckHealth(write: false));
        Directory.Move(Folder, Folder + "-older");
        Directory.Move(Folder + "-right", Folder);

        GoesOn(from: 11);
        using var older = SqliteJournal.Open(Path.Combine(Folder + "-older", "store.db"));
        Assert.Equal(10, older.Names(ObjectId(1)).Count());
    }

    [Theory]
    [InlineData("-wal")]
    [InlineData("-shm")]
    [InlineData(".lock")]
    public void Deleting_the_WAL_shared_memory_or_lock_file_of_an_open_store_loses_no_entries(string suffix)
    {
        File.Delete(Store + suffix);

        _journal.Append(ObjectId(1), _chain[10]);
        Assert.Equal(JournalFault.Locked, Assert.Throws<JournalException>(() => SqliteJournal.Open(Store)).Fault);
        GoesOn(from: 11);
    }

    private JournalException Refused(JournalEntry? entry = null)
    {
        var refused = Assert.Throws<JournalException>(() => _journal.Append(ObjectId(1), entry ?? _chain[10]));
        Assert.True(refused.IsTransient);
        return refused;
    }

    private void GoesOn(int from = 10)
    {
        _journal.Append(ObjectId(1), _chain[from..]);
        Assert.Equal(_chain.Select(e => e.Entry), _journal.Names(ObjectId(1)));
        _journal.Dispose();
        using var again = SqliteJournal.Open(Store);
        Assert.Equal(_chain.Select(e => e.Entry), again.Names(ObjectId(1)));
        Assert.Empty(again.Quarantine);
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from).Where(file => !file.EndsWith(".lock", StringComparison.Ordinal))) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }
}
