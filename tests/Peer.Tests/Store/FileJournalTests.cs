using System.Text;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

public sealed class FileJournalTests : JournalContract
{
    private readonly string _path = Path.GetTempFileName();

    protected override IJournal Open() => new FileJournal(new DiskFile(_path));

    public override void Dispose()
    {
        base.Dispose();
        File.Delete(_path);
    }

    [Fact]
    public void A_crash_during_a_batch_of_settings_stores_all_of_them_or_none()
    {
        for (int crashAt = 1; ; crashAt++)
        {
            var (file, calls) = (new MemoryFile(), 0);
            using var journal = new FileJournal(file);
            file.Crashes = () => ++calls == crashAt;
            bool isStored = Record.Exception(() => journal.PutSettings([new("a/1", "1"u8.ToArray()), new("a/2", "2"u8.ToArray())])) is null;
            using var reopened = new FileJournal(new MemoryFile { Bytes = file.Bytes });
            Assert.Equal(isStored ? 2 : 0, reopened.Settings("a/").Count);
            if (isStored) return;
        }
    }

    [Fact, Trait("Category", "Long")]
    public void A_crash_at_any_byte_of_a_write_keeps_all_earlier_commits()
    {
        var chain = Chain(6);
        var lengths = new List<long>();
        foreach (var pair in chain.Chunk(2))
        {
            Journal.Append(ObjectId(1), pair);
            lengths.Add(new FileInfo(_path).Length);
        }
        Reopen();
        byte[] whole = ReadAll();
        for (int cut = 0; cut <= whole.Length; cut++)
        {
            File.WriteAllBytes(_path, whole[..cut]);
            using var journal = new FileJournal(new DiskFile(_path));
            int commits = lengths.Count(length => length <= cut);
            Assert.Equal(chain.Take(2 * commits).Select(e => e.Entry), journal.Names(ObjectId(1)));
            if (cut % 50 == 0) journal.Append(ObjectId(1), [.. chain]);   // it goes on from there
        }
    }

    [Fact]
    public void A_damaged_entry_and_its_descendants_are_skipped_and_can_be_stored_again()
    {
        var chain = Chain(3);
        Journal.Append(ObjectId(1), chain[0]);
        long from = new FileInfo(_path).Length;
        Journal.Append(ObjectId(1), chain[1]);
        long to = new FileInfo(_path).Length;
        Journal.Append(ObjectId(1), chain[2]);
        var other = Chain(3, "other");
        Journal.Append(other[0].Entry, [.. other]);
        Reopen();
        byte[] whole = ReadAll();
        for (long at = from; at < to; at += 7)
        {
            byte[] damaged = [.. whole];
            damaged[at] ^= 0x10;
            File.WriteAllBytes(_path, damaged);
            using var journal = new FileJournal(new DiskFile(_path));
            Assert.Equal([chain[0].Entry], journal.Names(ObjectId(1)));
            Assert.Equal(3, journal.Names(other[0].Entry).Length);
            Assert.Contains(journal.Quarantine, record => record.Entry == chain[2].Entry);
            journal.Append(ObjectId(1), [.. chain]);
            Assert.Equal(3, journal.Names(ObjectId(1)).Length);
        }
    }

    [Fact]
    public void An_entry_without_predecessors_is_quarantined_when_the_first_entry_of_its_object_is_damaged()
    {
        JournalEntry create = Entry("create"), loose = Entry("loose");
        Journal.Append(create.Entry, create);
        long end = new FileInfo(_path).Length;
        Journal.Append(create.Entry, loose);
        Reopen();
        byte[] damaged = ReadAll();
        damaged[end - 5] ^= 0x10;
        File.WriteAllBytes(_path, damaged);
        using (var journal = new FileJournal(new DiskFile(_path)))
        {
            Assert.Empty(journal.Names(create.Entry));
            Assert.Contains(journal.Quarantine, record => record.Entry == loose.Entry);
            journal.Append(create.Entry, create, loose);
        }
        using var reopened = new FileJournal(new DiskFile(_path));
        Assert.Equal([create.Entry, loose.Entry], reopened.Names(create.Entry));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Dropping_a_damaged_object_permanently_empties_its_quarantine(int damagedEntry)
    {
        var (file, chain, ends) = (new MemoryFile(), Chain(3), new List<long>());
        using (var whole = new FileJournal(file))
        {
            foreach (var entry in chain)
            {
                whole.Append(chain[0].Entry, entry);
                ends.Add(file.Length);
            }
        }
        file.Bytes[ends[damagedEntry] - 5] ^= 0x10;
        using (var damaged = new FileJournal(file))
        {
            damaged.Drop(ObjectId(9));
            Assert.Contains(damaged.Quarantine, record => record.Entry == chain[2].Entry);
            damaged.Drop(chain[0].Entry);
            Assert.Empty(damaged.Quarantine);
        }
        using var reopened = new FileJournal(file);
        Assert.Empty(reopened.Quarantine);
    }

    [Fact]
    public void A_file_that_is_not_a_store_is_refused_and_left_unchanged()
    {
        var random = new Random(7);
        for (int i = 0; i < 300; i++)
        {
            byte[] rubbish = new byte[random.Next(24, 2_000)];
            random.NextBytes(rubbish);
            File.WriteAllBytes(_path, rubbish);
            using (var file = new DiskFile(_path)) Assert.Equal(JournalFault.ForeignSchema, Assert.Throws<JournalException>(() => new FileJournal(file)).Fault);
            Assert.Equal(rubbish, File.ReadAllBytes(_path));
        }
    }

    [Theory, InlineData(0x00), InlineData(0xff)]
    public void A_store_whose_start_is_overwritten_with_one_byte_is_refused_and_left_unchanged(byte filler)
    {
        var file = new MemoryFile();
        using (var journal = new FileJournal(file)) journal.Append(ObjectId(1), [.. Chain(30)]);
        byte[] damaged = [.. Enumerable.Repeat(filler, 64), .. file.Bytes[64..]];
        file.Bytes = [.. damaged];

        Assert.Equal(JournalFault.Corrupt, Assert.Throws<JournalException>(() => new FileJournal(file)).Fault);

        Assert.Equal(damaged, file.Bytes);
    }

    [Fact]
    public void A_file_whose_header_was_never_written_works_as_a_store()
    {
        var file = new MemoryFile { Bytes = new byte[RecordFraming.FileHeaderBytes] };
        using (var journal = new FileJournal(file)) journal.Append(ObjectId(1), [.. Chain(3)]);

        using var reopened = new FileJournal(file);

        Assert.Equal(3, reopened.Objects.Single().EntryCount);
    }

    [Fact]
    public void Random_bytes_after_the_end_of_a_store_are_ignored()
    {
        var random = new Random(8);
        Journal.Append(ObjectId(1), [.. Chain(3)]);
        Reopen();
        byte[] whole = ReadAll();
        for (int i = 0; i < 300; i++)
        {
            byte[] rubbish = new byte[random.Next(1, 500)];
            random.NextBytes(rubbish);
            File.WriteAllBytes(_path, [.. whole, .. rubbish]);
            using var journal = new FileJournal(new DiskFile(_path));
            Assert.Equal(3, journal.Names(ObjectId(1)).Length);
        }
    }

    [Fact]
    public void A_write_beyond_the_browser_quota_fails_as_full_and_succeeds_once_there_is_room()
    {
        using var file = new DiskFile(_path);
        using var journal = new FileJournal(file);
        var chain = Chain(2);
        journal.Append(ObjectId(1), chain[0]);
        file.Quota = file.Length + 10;
        Assert.Equal(JournalFault.Full, Assert.Throws<JournalException>(() => journal.Append(ObjectId(1), chain[1])).Fault);
        file.Quota = long.MaxValue;
        journal.Append(ObjectId(1), chain[1]);
        Assert.Equal(2, journal.Names(ObjectId(1)).Length);
    }

    [Fact]
    public void A_compaction_that_runs_out_of_space_keeps_the_latest_writes()
    {
        using (var file = new DiskFile(_path))
        {
            using var journal = new FileJournal(file);
            foreach (string name in (string[])["a", "b", "c"]) journal.PutSetting(name, "old"u8.ToArray());
            for (int i = 0; i < 5; i++)
            {
                file.Quota = file.Length + 400_000;   // for the next value, and for the beginning of all that is there
                journal.PutSetting("long", Enumerable.Repeat((byte)i, 300_000).ToArray());
            }
            journal.PutSetting("c", "new"u8.ToArray());
        }
        Reopen();
        Assert.True(Journal.TryGetSetting("c", out var value));
        Assert.Equal("new"u8.ToArray(), value.ToArray());
        Assert.True(Journal.TryGetSetting("long", out value) && value.Span[0] == 4);
    }

    [Fact, Trait("Category", "Long")]
    public void Dropping_objects_shrinks_the_file()
    {
        Journal.PutSetting("name", "value"u8.ToArray());
        Journal.Append(ObjectId(1), [.. Chain(3)]);
        for (int i = 2; i < 12; i++) Journal.Append(ObjectId(i), Entry(new Random(i).GetHexString(600_000)));
        long full = new FileInfo(_path).Length;
        for (int i = 2; i < 12; i++) Journal.Drop(ObjectId(i));
        Assert.InRange(new FileInfo(_path).Length, 1, full / 4);
        Reopen();
        Assert.Equal(3, Journal.Names(ObjectId(1)).Length);
        Assert.True(Journal.TryGetSetting("name", out _));
        Assert.Empty(Journal.Quarantine);
    }

    [Fact, Trait("Category", "Long")]
    public void A_crash_during_compaction_loses_nothing()
    {
        List<JournalEntry> chain = Chain(6), other = Chain(6, "other");
        foreach (var part in chain.Chunk(2)) Journal.Append(chain[0].Entry, part);
        Journal.Append(other[0].Entry, [.. other]);
        Journal.Drop(other[0].Entry);
        Journal.Append(other[0].Entry, [.. other[..4]]);
        foreach (string value in (string[])["old", "new"]) Journal.PutSetting("kept", Encoding.UTF8.GetBytes(value));
        Journal.PutSetting("gone", "value"u8.ToArray());
        Journal.PutSetting("gone", null);
        Journal.PutSetting("long", new byte[1_100_000]);
        Reopen();
        byte[] whole = ReadAll();
        for (int left = 0, crashes = 0; ; left += 97)
        {
            File.WriteAllBytes(_path, whole);
            bool isCrash = false;
            using (var file = new DiskFile(_path))
            {
                using var journal = new FileJournal(file);
                file.Left = left;
                try
                {
                    journal.PutSetting("long", null);
                }
                catch (OperationCanceledException)
                {
                    (isCrash, crashes) = (true, crashes + 1);
                }
            }
            using var again = new FileJournal(new DiskFile(_path));
            Assert.Equal(chain.Select(e => e.Entry), again.Names(chain[0].Entry));
            Assert.Equal(other[..4].Select(e => e.Entry), again.Names(other[0].Entry));
            Assert.True(again.TryGetSetting("kept", out var kept) && kept.Span.SequenceEqual("new"u8));
            Assert.False(again.TryGetSetting("gone", out _));
            if (isCrash) continue;
            Assert.InRange(crashes, 20, int.MaxValue);
            return;
        }
    }

    private byte[] ReadAll()
    {
        using var file = new DiskFile(_path);
        byte[] all = new byte[file.Length];
        file.Read(0, all);
        return all;
    }
}
