using Hhs.Actors.Journal;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;
using Hhs.Tests.Contracts;

namespace Hhs.Peer.Tests.Compatibility;

/// <summary>Migrations that fail, are cancelled or are killed. Each report of progress marks a step.</summary>
public sealed class MigrationFaultTests : OldFolders
{
    [Fact, Trait("Category", "Long")]
    public void An_IO_error_at_any_step_of_a_store_migration_loses_no_data()
    {
        for (int step = 0, steps = CountSteps(); step < steps; step++)
        {
            var files = WriteOld($"{step}");
            string[] expected = ReadOld(files);
            var failure = Assert.ThrowsAny<Exception>(() => Migrate(files, At(step, () => throw new IOException("the disk has failed"))));
            Assert.Contains("the disk has failed", failure.Message, StringComparison.Ordinal);
            AssertRecovers(files, expected);
        }
    }

    [Fact]
    public void Cancelling_a_store_migration_before_its_commit_leaves_the_old_files_unchanged_even_with_a_half_written_record()
    {
        var files = WriteOld("ann");
        string[] expected = ReadOld(files);
        File.AppendAllText(files.Marker, "torn");
        string[] before = HashesOf(files);
        for (int step = 0, steps = CountSteps() - StepsAfterCommit; step < steps; step++)
        {
            using var cancel = new CancellationTokenSource();
            var migration = new StoreMigration(files) { Progress = At(step, cancel.Cancel), Cancel = cancel.Token };
            Assert.Throws<OperationCanceledException>(migration.LockAndRun);
            Assert.Equal(before, HashesOf(files));
        }
        AssertMigrates(files, expected);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Disposing_of_the_peer_cancels_the_store_migration()
    {
        var files = WriteOld("ann");
        string[] before = HashesOf(files);
        var progress = new DisposingProgress();
        var app = progress.App = Ended(new HhsPeer { Folder = files.Folder, MigrationProgress = progress });
        await Assert.ThrowsAsync<ObjectDisposedException>(() => app.OpenAsync(Cancel));
        await app.DisposeAsync();
        Assert.Equal(before, HashesOf(files));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Killing_the_app_at_any_step_of_a_store_migration_loses_no_data()
    {
        for (int step = 0, steps = CountSteps(); step < steps; step++)
        {
            var files = WriteOld($"{step}");
            string[] expected = ReadOld(files);
            await using (var app = new AppProcess(AppProcess.Built, files.Folder))
            {
                Assert.Equal("paused", await app.AskAsync($"migrate {step}"));
                Assert.Throws<IOException>(() => Migrate(files));
                await app.KillAsync();
            }
            AssertRecovers(files, expected);
        }
    }

    [Fact]
    public void A_store_that_another_program_touches_during_the_store_migration_is_not_erased()
    {
        Platform.NeedsUnix("locks that other programs can ignore");
        var files = WriteOld("ann");
        string[] before = HashesOf(files);
        Assert.Throws<JournalException>(() => Migrate(files, At(1, () => File.SetLastWriteTimeUtc(files.Marker, DateTime.UnixEpoch))));
        Assert.Equal(before, HashesOf(files));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_full_disk_at_any_step_is_reported_and_leaves_the_folder_unchanged()
    {
        string disk = Directory.CreateDirectory(FolderOf("disk")).FullName;
        bool isMounted = OperatingSystem.IsLinux() && (await AppProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", disk)).Code == 0;
        Assert.SkipUnless(isMounted, "no right to mount a disk");
        try
        {
            var files = WriteOld("disk/ann");
            var (expected, before, refusals) = (ReadOld(files), HashesOf(files), 0);
            using var ballast = File.Create(FolderOf("disk/ballast"));
            await ballast.WriteAsync(new byte[new DriveInfo(disk).AvailableFreeSpace], Cancel);
            for (; Record.Exception(() => Migrate(files)) is { } failure; refusals++)
            {
                Assert.True(failure is JournalException { Fault: JournalFault.Full }, $"{failure}");
                Assert.Equal(before, HashesOf(files));
                ballast.SetLength(ballast.Length - (32 << 10));
            }
            Assert.True(refusals > 10);
            AssertMigrates(files, expected);
        }
        finally
        {
            await AppProcess.RunAsync("umount", "--lazy", disk);
        }
    }

    // An old release runs between the two attempts. It either refuses the folder, or has all data, and its new write is migrated too.
    private void AssertRecovers(DeviceFiles files, string[] expected)
    {
        if (File.ReadAllBytes(files.Marker).AsSpan().StartsWith(FolderMarker.Text))
        {
            Assert.Throws<JournalException>(() => OpenOld(files));
        }
        else
        {
            Assert.Equal(expected, ReadOld(files));
            using (var old = OpenOld(files)) old.Append(Notes, SampleLog.Entry("between the attempts"));
            expected = ReadOld(files);
        }
        AssertMigrates(files, expected);
    }

    private int CountSteps()
    {
        int steps = 0;
        Migrate(WriteOld("counted"), _ => steps++);
        Assert.True(steps > StepsAfterCommit);
        return steps;
    }

    private static Action<double> At(int step, Action fault) => _ =>
    {
        if (step-- == 0) fault();
    };

    private sealed class DisposingProgress : IProgress<double>
    {
        public HhsPeer? App { get; set; }

        public void Report(double value)
        {
            if (value == 0) return;
            _ = App!.DisposeAsync().AsTask();
            App.Lifetime.Closing.WaitHandle.WaitOne(Hang.Wait);   // The disposal begins on another thread.
        }
    }

    private const int StepsAfterCommit = 4;
}
