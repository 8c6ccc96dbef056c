using System.IO.Compression;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

/// <summary>A page's store whose entries are in blocks. The blocks are tiny, so that a few entries reach every case.</summary>
public sealed class BlockJournalTests : JournalContract
{
    private static readonly PackingOptions Tiny = new() { LogBytes = 1000, BlockBytes = 2000 };

    private readonly string _path = Path.GetTempFileName();

    protected override IJournal Open() => new FileJournal(new DiskFile(_path), packing: Tiny);

    public override void Dispose()
    {
        base.Dispose();
        File.Delete(_path);
    }

    [Fact]
    public void Opening_and_appending_read_no_blocks_and_an_unloaded_object_keeps_none_in_memory()
    {
        List<JournalEntry> large = Items(6000, "large"), small = Items(3, "small");
        var (file, id) = (new MemoryFile(), large[0].Entry);
        var journal = new FileJournal(file);
        journal.Append([new(small[0].Entry, small), new(id, large[..^2])]);
        journal.Append(id, large[^2]);

        file = new() { Bytes = file.Bytes };
        journal = new(file);
        Assert.Equal(3, journal.Names(small[0].Entry).Length);
        Assert.True(journal.Contains(id, id) && journal.Contains(id, large[^2].Entry));
        journal.Append(id, large[^1]);
        Assert.Equal(6000, journal.Objects[1].EntryCount);
        Assert.InRange(file.BytesRead, 1, file.Length / 10);

        Assert.Equal(large[7].Header.PayloadHash, journal.ReadLog(id).FindPayloadHash!(large[7].Entry));
        Assert.NotEqual(0, BytesReadForTwoPayloads());
        Assert.Equal(0, BytesReadForTwoPayloads());
        journal.Unload(id);
        Assert.NotEqual(0, BytesReadForTwoPayloads());
        Assert.NotEqual(0, BytesReadForTwoPayloads());

        long BytesReadForTwoPayloads()
        {
            long before = file.BytesRead;
            foreach (int number in (int[])[5, 3000]) Assert.True(journal.TryReadPayload(id, large[number].Entry, number, out _));
            return file.BytesRead - before;
        }
    }

    [Fact]
    public void A_scan_of_blocks_returns_the_right_payload_even_if_the_number_of_its_entry_is_out_of_date()
    {
        var entries = Items(100, "scanned");
        var (journal, id) = (new FileJournal(new MemoryFile(), packing: Tiny), entries[0].Entry);
        journal.Append([new(id, entries)]);
        var stored = journal.ReadLog(id);
        var payloads = new PayloadStore(id, journal, cachedBytesMax: 0) { FindUnpacked = stored.FindUnpacked };

        foreach (int shift in (int[])[0, 1])
        {
            foreach (var (number, entry) in entries.Index()) Assert.Equal(entry.Payload.Span, payloads.ScanTextOf(entry.Entry, number + shift).Span);
        }
        Assert.NotNull(stored.FindUnpacked!(50));
    }

    [Fact]
    public void Single_writes_to_several_objects_take_little_more_space_than_one_large_commit()
    {
        var objects = Enumerable.Range(0, 4).Select(number => Items(1000, $"object {number}")).ToList();
        var packing = new PackingOptions { LogBytes = 16 << 10, BlockBytes = 64 << 10 };
        var atOnce = new MemoryFile();
        new FileJournal(atOnce, packing: packing).Append([.. objects.Select(entries => new ObjectBatch(entries[0].Entry, entries))]);
        Assert.InRange(atOnce.Length, 1, objects.Sum(entries => entries.Sum(entry => entry.Payload.Length)) / 2);

        using var file = new DiskFile(_path);
        var journal = new FileJournal(file, packing: packing);
        for (int i = 0; i < 1000; i++) objects.ForEach(entries => journal.Append(entries[0].Entry, entries[i]));
        Assert.InRange(file.Length, 1, atOnce.Length * 1.2);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(1), InlineData(2)]
    public void A_crash_at_any_file_operation_or_a_full_disk_leaves_the_state_before_or_after_the_commit(int seed)
    {
        var (random, file) = (new Random(seed), new MemoryFile());
        IReplacingJournal journal = new FileJournal(file, packing: Tiny), model = new MemoryJournal();
        var (crashes, refusals) = (new List<byte[]>(), 0);
        for (int step = 0; step < 50; step++)
        {
            var change = RandomChange(random, model);
            string before = Describe(model);
            crashes.Clear();
            file.Crashes = () => Keep(crashes, file);
            file.Room = random.Next(4) == 0 ? file.Length + random.Next(3000) : long.MaxValue;
            if (Record.Exception(() => change(journal)) is not { } failure) change(model);
            else refusals += Assert.IsType<JournalException>(failure).Fault == JournalFault.Full ? 1 : throw failure;

            string after = Describe(model);
            Assert.Equal(after, Describe(journal));
            Assert.Equal(after, Describe(OpenCopy(file.Bytes)));
            foreach (byte[] bytes in crashes) Assert.Contains(Describe(OpenCopy(bytes)), new[] { before, after });
            if (random.Next(8) == 0) journal = new FileJournal(file, packing: Tiny);
        }
        Assert.NotEqual(0, refusals);
    }

    [Theory]
    [InlineData("6171b5a"), InlineData("3dc5460f"), InlineData("b3dc385e"), InlineData("0bc3fe50"), InlineData("c818b2a0")]
    public void The_store_of_a_release_migrates_whole_despite_a_crash_at_any_file_operation_or_a_full_disk(string release)
    {
        using var zip = ZipFile.OpenRead(Checkout.At("tests/Browser.Tests/Released/pages.zip"));
        byte[] old = BytesOf(zip, $"{release}/hhs.hhs"), pieces = BytesOf(zip, $"{release}/hhs.pieces");
        string Read(MemoryFile records, PackingOptions packing) =>
            Describe(new FileJournal(records, new MemoryFile { Bytes = [.. pieces.Skip("HHPIECE1".Length)] }, packing: packing));
        string expected = Read(new() { Bytes = [.. old] }, PackingOptions.Never);

        var (file, crashes) = (new MemoryFile { Bytes = [.. old] }, new List<byte[]>());
        file.Crashes = () => Keep(crashes, file);
        Assert.Equal(expected, Read(file, Tiny));
        Assert.Null(RecordFraming.FromFile(file.Bytes));   // This is the check by which earlier releases refuse a file.
        Assert.NotEqual(file.Bytes[8..16], file.Bytes[16..24]);
        foreach (byte[] bytes in crashes.Append(file.Bytes))
        {
            Assert.Equal(expected, Read(new() { Bytes = [.. bytes] }, Tiny));
            // A file that an earlier release accepts must still have all old records.
            if (RecordFraming.FromFile(bytes) is not null) Assert.Equal(old[24..], bytes[24..old.Length]);
        }

        for (int room = 0; room < 4000; room += 1300)
        {
            var full = new MemoryFile { Bytes = [.. old], Room = old.Length + room };
            Assert.Equal(expected, Read(full, Tiny));
            Assert.Equal(old, full.Bytes);
        }
    }

    [Fact]
    public void One_damaged_byte_loses_at_most_entries_that_are_reported_and_can_be_stored_again()
    {
        List<JournalEntry> ann = Chain(30, "ann"), bob = Chain(30, "bob");
        ObjectBatch[] all = [new(ann[0].Entry, ann), new(bob[0].Entry, bob)];
        var file = new MemoryFile();
        var whole = new FileJournal(file, packing: Tiny);
        whole.PutSetting("key", "value"u8.ToArray());
        whole.Append(all);
        var (expected, losses) = (Describe(whole), 0);
        for (int at = 0; at < file.Length; at += at < 24 ? 1 : 41)
        {
            var damaged = new MemoryFile { Bytes = [.. file.Bytes] };
            damaged.Bytes[at] ^= 4;
            var (journal, lost) = (new FileJournal(damaged, packing: Tiny), new List<ContentHash>());
            journal.EntriesLost += lost.Add;
            foreach (var (id, entries, _) in all)
            {
                var log = journal.ReadLog(id);
                bool isWhole = log.Start.Count + log.Rest.Count() == entries.Count;
                Assert.Equal((isWhole, isWhole), (journal.CountQuarantined(id) == 0, !lost.Contains(id)));
            }
            losses += Assert.Single(lost.DefaultIfEmpty()) == default ? 0 : 1;

            journal.Scrub();
            journal = new(damaged, packing: Tiny);
            Assert.Equal(lost.Count > 0, journal.Quarantine.Count > 0);
            journal.Append(all);
            Assert.Equal(expected, Describe(OpenCopy(damaged.Bytes)));
        }
        Assert.InRange(losses, 50, int.MaxValue);
    }

    [Fact]
    public void An_entry_that_is_fetched_again_after_damage_survives_a_restart()
    {
        var (file, chain) = (new MemoryFile(), Chain(3));
        var (journal, id) = (new FileJournal(file), chain[0].Entry);
        journal.Append(id, [.. chain]);
        journal.Scrub();
        journal.ReadLog(id);
        file.Bytes[file.Bytes.AsSpan().IndexOf(chain[1].Entry.ToBytes())] ^= 1;
        Assert.Equal(JournalFault.DamagedRecord, Assert.Throws<JournalException>(() => journal.TryReadPayload(id, id, out _)).Fault);

        journal.Append(id, [.. chain]);
        Assert.Equal(3, new FileJournal(file).VerifyAll().Entries);
    }

    [Fact]
    public void A_store_that_has_lost_its_catalog_is_refused_and_left_unchanged()
    {
        var file = new MemoryFile();
        new FileJournal(file, packing: Tiny).Append(ObjectId(1), [.. Chain(30)]);
        byte[] cut = file.Bytes = file.Bytes[..500];
        Assert.Equal(JournalFault.Corrupt, Assert.Throws<JournalException>(() => new FileJournal(file)).Fault);
        Assert.Same(cut, file.Bytes);
    }

    [Theory]
    [InlineData(0), InlineData(2)]
    public void Scrubbing_and_erasing_old_values_remove_deleted_data_from_blocks_records_and_catalogs(int compressionLevel)
    {
        var file = new MemoryFile();
        var journal = new FileJournal(file, packing: Tiny with { CompressionLevel = compressionLevel });
        var kept = Chain(20, "kept");
        var removed = Chain(20, "removed", kept[^1].Entry);
        journal.PutSetting(StoreKeys.Person, "old phrase"u8.ToArray());
        foreach (var entry in kept.Concat(removed)) journal.Append(ObjectId(1), entry);
        journal.Append(ObjectId(2), [.. Chain(20, "dropped")]);
        string[] Found() => Array.FindAll(["kept", "removed", "dropped", "old phrase"], text => Has(PageStoreFile.Unpack(file.Bytes), text));
        Assert.Equal(4, Found().Length);

        journal.Replace(new(ObjectId(1), new HashSet<ContentHash> { removed[0].Entry }, [], []));
        journal.Drop(ObjectId(2));
        journal.Scrub();
        Assert.Equal(["kept", "old phrase"], Found());
        journal.PutSetting(StoreKeys.Person, "new"u8.ToArray());
        journal.EraseOldValues();
        Assert.Equal(["kept"], Found());
    }

    [Fact]
    public void A_search_of_the_file_finds_the_payloads_and_tags_of_split_blocks_and_of_blocks_that_no_catalog_lists()
    {
        var file = new MemoryFile();
        var journal = new FileJournal(file, packing: new() { LogBytes = 20_000 });
        var dropped = Items(60, "dropped").ConvertAll(entry => entry with { Tags = "a tag of a dropped entry"u8.ToArray() });
        journal.Append([new(ObjectId(1), dropped), new(ObjectId(2), Items(1, "kept"))]);
        journal.Drop(ObjectId(1));
        Assert.False(Has(file.Bytes, "dropped"));
        Assert.True(Has(PageStoreFile.Unpack(file.Bytes), "a tag of a dropped entry"));
        AssertFinds(dropped);

        // This block is larger than the gap that the dropped one has left.
        var split = Items(200, "split");
        journal.Append([new(ObjectId(3), split)]);
        AssertFinds(split);

        void AssertFinds(List<JournalEntry> entries)
        {
            byte[] unpacked = PageStoreFile.Unpack(file.Bytes);
            Assert.All(entries, entry => Assert.True(unpacked.AsSpan().IndexOf(entry.Payload.Span) >= 0));
        }
    }

    [Fact]
    public void Gaps_that_are_too_small_to_fill_cause_no_further_checkpoints()
    {
        var (random, file) = (new Random(1), new MemoryFile());
        var journal = new FileJournal(file, packing: Tiny);
        journal.Append([.. Enumerable.Range(0, 200).Select(number => new ObjectBatch(ObjectId(number), [Entry(random.GetHexString(1200))]))]);
        for (int number = 0; number < 200; number += 2) journal.Drop(ObjectId(number));
        journal.Scrub();

        var states = new List<byte[]>();
        file.Crashes = () => Keep(states, file);
        journal.Append(ObjectId(1000), Entry(new string('x', 20_000)));
        // A write reports two states, and a truncation one. A checkpoint writes the block and the catalog, and may truncate the file.
        Assert.InRange(states.Count, 4, 5);
    }

    [Fact]
    public void Dropping_an_object_frees_its_space_although_the_disk_is_full()
    {
        var file = new MemoryFile();
        var journal = new FileJournal(file, packing: Tiny);
        journal.Append([new(ObjectId(1), Items(600, "dropped")), new(ObjectId(2), Items(100, "kept"))]);
        file.Room = file.Length + 100;
        Assert.Equal(JournalFault.Full, Assert.Throws<JournalException>(() => journal.Append(ObjectId(3), Entry("new"))).Fault);

        journal.Drop(ObjectId(1));
        Assert.InRange(file.Length, 1, file.Room / 3);
        journal.Append(ObjectId(3), Entry("new"));
        Assert.Equal(101, OpenCopy(file.Bytes).VerifyAll().Entries);
    }

    private static FileJournal OpenCopy(byte[] bytes) => new(new MemoryFile { Bytes = [.. bytes] }, packing: PackingOptions.Never);

    private static bool Has(byte[] bytes, string text) => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    private static bool Keep(List<byte[]> crashes, MemoryFile file)
    {
        crashes.Add([.. file.Bytes]);
        return false;
    }

    private static Action<IReplacingJournal> RandomChange(Random random, IJournal model)
    {
        var (id, otherId, text) = (ObjectId(random.Next(3)), ObjectId(3), random.GetHexString(random.Next(1, 200)));
        var stored = model.Names(id);
        ContentHash? Any(ContentHash[] entries) => entries.Length == 0 ? null : entries[Math.Max(random.Next(entries.Length), random.Next(entries.Length))];
        var (added, other) = (Chain(random.Next(1, 8), text, Any(stored)), Chain(1, text, Any(model.Names(otherId))));
        switch (random.Next(16))
        {
            case 0: return journal => journal.Drop(id);
            case 1: return journal => journal.Scrub();
            case 2 or 3: return journal => journal.PutSetting($"{id}", Encoding.UTF8.GetBytes(text));
            case 4 or 5 when stored.Length > 1:
                HashSet<ContentHash> removed = [Any(stored[1..])!.Value];
                return journal => journal.Replace(new(id, removed, Chain(2, text, stored[0]), [($"{id}", null)]));
            default: return journal => journal.Append([new(id, added), new(otherId, other), new(id, added[..1])]);
        }
    }

    // Entries of about 500 bytes, of which a fifth is random.
    private static List<JournalEntry> Items(int count, string name)
    {
        var (random, entries) = (new Random(count), new List<JournalEntry>());
        for (int i = 0; i < count; i++) entries.Add(Entry($"{name} {random.GetHexString(100)} {new string('x', 400)}", i == 0 ? [] : [entries[^1].Entry]));
        return entries;
    }

    private static string Describe(IJournal store)
    {
        var text = new StringBuilder();
        foreach (var (name, value) in store.Settings("")) text.Append(name).AppendLine(Convert.ToHexString(value.Span));
        foreach (var (id, count, heads) in store.Objects.OrderBy(stored => stored.ObjectId))
        {
            text.AppendJoin(' ', id, count, store.BytesOf(id)).AppendJoin(' ', heads?.ToArray() ?? []).AppendLine();
            foreach (var (number, (header, tags)) in store.ReadIndex(id).Index())
            {
                Assert.True(store.TryReadPayload(id, header.Hash, number, out var payload));
                text.AppendJoin(' ', header.Hash, header.PayloadHash, ContentHash.Of(payload.Span), Convert.ToHexString(tags.Span));
                text.AppendJoin(' ', header.PrevEntryHashes.ToArray()).AppendLine();
            }
        }
        Assert.Empty(store.Quarantine);
        return text.ToString();
    }

    private static byte[] BytesOf(ZipArchive zip, string name)
    {
        using var bytes = new MemoryStream();
        using (var file = zip.GetEntry(name)?.Open()) file?.CopyTo(bytes);
        return bytes.ToArray();
    }
}
