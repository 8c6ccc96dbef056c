using Hhs.Sqlite;

namespace Hhs.Actors.Tests.Journal;

/// <summary>A sign-out closes the store and deletes its files, while other threads still read.</summary>
public sealed class SqliteClosingTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_read_beside_the_closing_and_deletion_of_the_store_reports_no_disk_error_and_leaves_no_file()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows cannot delete a file that a running read has open.");
        for (int round = 0; round < 40; round++)
        {
            string folder = Directory.CreateTempSubdirectory("hhs-closing").FullName;
            var journal = SqliteJournal.Open(Path.Join(folder, "store.db"));
            using var start = new Barrier(Readers + 1);
            Task[] readers = [.. Enumerable.Range(0, Readers).Select(_ => StartReader(journal, start))];
            start.SignalAndWait();
            journal.Dispose();
            foreach (string file in Directory.GetFiles(folder)) File.Delete(file);

            foreach (var reader in readers) await Assert.ThrowsAsync<ObjectDisposedException>(() => reader);
            Assert.Empty(Directory.GetFiles(folder));
            Directory.Delete(folder);
        }
    }

    private static Task StartReader(SqliteJournal journal, Barrier start)
    {
        return Task.Factory.StartNew(ReadUntilClosed, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        void ReadUntilClosed()
        {
            start.SignalAndWait();
            while (true) journal.TryGetSetting("name", out _);
        }
    }

    private const int Readers = 8;
}
