using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Peer.Tests.Store;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Snapshots;

/// <summary>Snapshots in the file of a page's store.</summary>
public sealed class SnapshotBlockTests
{
    private static readonly PackingOptions Small = new() { LogBytes = 16 << 10, BlockBytes = 8 << 10 };
    private readonly Random _random = new(1);
    private readonly MemoryFile _file = new();

    [Fact]
    public void A_snapshot_outlives_checkpoints_and_a_scrub_is_stored_once_and_is_not_read_at_the_start()
    {
        var (journal, snapshot) = (Open(), RandomBytes(500_000));
        for (int i = 0; i < 3; i++) journal.Snapshots!.Write(ObjectId(1), RandomBytes(500_000));
        journal.Snapshots!.Write(ObjectId(1), snapshot);
        for (int i = 0; i < 20; i++) Append(journal);
        journal.Scrub();
        Assert.InRange(_file.Length, 500_000, 700_000);

        long before = _file.BytesRead;
        journal = Open();
        Assert.InRange(_file.BytesRead - before, 1, 100_000);
        Assert.Equal(snapshot, journal.Snapshots!.Read(ObjectId(1)));
    }

    [Fact]
    public void A_snapshot_goes_with_its_object_and_a_scrub_erases_it()
    {
        var (journal, snapshot) = (Open(), RandomBytes(5000));
        Append(journal);
        journal.Snapshots!.Write(ObjectId(1), snapshot);
        journal.Drop(ObjectId(1));
        journal = Open();
        Assert.Null(journal.Snapshots!.Read(ObjectId(1)));
        Assert.NotEqual(-1, _file.Bytes.AsSpan().IndexOf(snapshot.AsSpan(^32)));
        journal.Scrub();
        Assert.Equal(-1, _file.Bytes.AsSpan().IndexOf(snapshot.AsSpan(^32)));
    }

    [Fact]
    public void A_snapshot_that_does_not_fit_leaves_the_store_writable()
    {
        var journal = Open();
        Append(journal);
        _file.Room = _file.Length + 50_000;
        journal.Snapshots!.Write(ObjectId(1), RandomBytes(100_000));
        Assert.Null(journal.Snapshots.Read(ObjectId(1)));
        Append(journal);
        Assert.Equal(2, Open().Names(ObjectId(1)).Length);
    }

    [Theory]
    [InlineData(0), InlineData(7), InlineData(60), InlineData(63), InlineData(67), InlineData(70)]
    public void On_a_full_disk_a_snapshot_gives_way_to_entries(int laterEntries)
    {
        var journal = Open();
        Append(journal);
        journal.Snapshots!.Write(ObjectId(1), RandomBytes(100_000));
        for (int i = 0; i < laterEntries; i++) Append(journal);
        _file.Room = _file.Length;
        for (int i = 0; i < 15; i++) Append(journal);

        journal = Open();
        Assert.Null(journal.Snapshots!.Read(ObjectId(1)));
        Assert.Equal(16 + laterEntries, journal.Names(ObjectId(1)).Length);
    }

    [Fact]
    public void A_crash_at_any_point_of_a_save_loses_no_entry()
    {
        var journal = Open();
        journal.Snapshots!.Write(ObjectId(1), RandomBytes(30_000));
        for (int i = 0; i < 8; i++) Append(journal);
        List<byte[]> states = [];
        _file.Crashes = () =>
        {
            states.Add([.. _file.Bytes]);
            return false;
        };
        journal.Snapshots.Write(ObjectId(1), RandomBytes(40_000));

        Assert.NotEmpty(states);
        foreach (var reopened in states.Select(bytes => new FileJournal(new MemoryFile { Bytes = bytes }, packing: Small)))
        {
            reopened.Scrub();
            Assert.Empty(reopened.VerifyAll().NewlyQuarantined);
            Assert.Equal(8, reopened.Names(ObjectId(1)).Length);
        }
    }

    private FileJournal Open() => new(_file, packing: Small);

    private void Append(IJournal journal) => journal.Append(ObjectId(1), Entry(Convert.ToBase64String(RandomBytes(2000))));

    private byte[] RandomBytes(int count)
    {
        byte[] bytes = new byte[count];
        _random.NextBytes(bytes);
        return bytes;
    }
}
