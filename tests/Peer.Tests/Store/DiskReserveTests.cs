using Hhs.Actors.Journal;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

/// <summary>A device's store on a disk without a free byte. The tests need the right to mount a small disk.</summary>
public sealed class DiskReserveTests : IAsyncLifetime
{
    private readonly DeviceStore _store = new();
    private readonly Random _random = new(1);
    private bool _isMounted;

    public async ValueTask InitializeAsync() =>
        _isMounted = OperatingSystem.IsLinux() && (await AppProcess.RunAsync("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", _store.Folder)).Code == 0;

    public async ValueTask DisposeAsync()
    {
        if (_isMounted) await AppProcess.RunAsync("umount", "--lazy", _store.Folder);
        _store.Dispose();
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(true), InlineData(false)]
    public void A_snapshot_that_does_not_fit_leaves_no_file_and_a_stored_one_gives_way_to_entries(bool isDevice)
    {
        Assert.SkipUnless(_isMounted, "no right to mount a disk");
        using IJournal journal = isDevice ? Open() : SqliteJournal.Open(_store.Database);
        var snapshots = journal.Persistent!.Snapshots!;
        Assert.False(snapshots.HasRoom(1));
        snapshots.Write(ObjectId(1), new byte[17 << 20]);
        Assert.Null(snapshots.Read(ObjectId(1)));

        snapshots.Write(ObjectId(1), new byte[13 << 20]);
        Assert.NotNull(snapshots.Read(ObjectId(1)));
        for (int i = 0; i < 8; i++) journal.Append(ObjectId(1), RandomEntry(700_000));
        Assert.Null(snapshots.Read(ObjectId(1)));
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(60_000, false), InlineData(700_000, false), InlineData(700_000, true)]
    public void On_a_full_disk_the_store_opens_accepts_small_writes_and_regains_space_after_a_drop(int entryBytes, bool isReserveOpen)
    {
        Assert.SkipUnless(_isMounted, "no right to mount a disk");
        int large;
        using (var first = Open())
        {
            for (int i = 0; i < 6; i++) first.Append(ObjectId(1), RandomEntry(700_000));
            large = AppendUntilFull(first, 2, entryBytes);
        }
        using (var other = new FileStream(Path.Join(_store.Folder, "other app"), FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0))
        {
            Assert.Throws<IOException>(() => other.Write(new byte[16 << 20]));
        }

        using var backupProgram = isReserveOpen
            ? File.OpenHandle(_store.Database + DiskReserve.Suffix, share: FileShare.ReadWrite | FileShare.Delete)
            : null;
        using IReplacingJournal journal = Open();
        int small = AppendUntilFull(journal, 3, 1000);
        Assert.InRange(small, 100, 5000);
        journal.PutSetting("name", new byte[100]);
        journal.Drop(ObjectId(1));
        journal.Scrub();

        journal.Append(ObjectId(4), RandomEntry(500_000));
        Assert.Equal(large + small + 1, journal.VerifyAll().Entries);
    }

    private SqliteJournal Open() => SqliteJournal.Open(_store.Database, SqliteOptions.Device with { KeepsReserve = true });

    private int AppendUntilFull(IJournal journal, int objectNumber, int entryBytes)
    {
        for (int stored = 0; ; stored++)
        {
            if (Record.Exception(() => journal.Append(ObjectId(objectNumber), RandomEntry(entryBytes))) is not { } failure) continue;
            Assert.Equal(JournalFault.Full, Assert.IsType<JournalException>(failure).Fault);
            return stored;
        }
    }

    private JournalEntry RandomEntry(int bytes)
    {
        byte[] content = new byte[bytes];
        _random.NextBytes(content);
        return Entry(Convert.ToBase64String(content));
    }
}
