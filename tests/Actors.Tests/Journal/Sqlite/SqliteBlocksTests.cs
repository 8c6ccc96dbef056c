using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

/// <summary>Logs that are kept in blocks: how they are read in one go, and what damage to them costs.</summary>
public sealed class SqliteBlocksTests : IDisposable
{
    private static readonly ContentHash Id = ObjectId(1);
    private readonly ScratchStore _store = new();

    public void Dispose() => _store.Dispose();

    private SqliteJournal Open() => FoldedStore.Open(_store.Path).Inner;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Entries_compacted_into_blocks_are_read_back_as_they_were_appended(int seed)
    {
        var random = new Random(seed);
        var entries = new List<JournalEntry>();
        using (var journal = Open())
        {
            for (int i = 0; i < 40; i++)
            {
                var batch = new List<JournalEntry>();
                for (int left = random.Next(1, 9); left > 0; left--)
                {
                    var prev = Enumerable.Range(0, entries.Count == 0 ? 0 : random.Next(0, 4)).Select(_ => entries[random.Next(entries.Count)].Entry).Distinct().ToArray();
                    var entry = Mentioning(entries.Count == 0 ? Id : entries[random.Next(entries.Count)].Entry, $"{seed} {entries.Count} {new string('x', random.Next(200))}", prev);
                    entries.Add(entry);
                    batch.Add(entry);
                }
                journal.Append(Id, [.. batch]);
                for (int folds = random.Next(3); folds > 0; folds--) journal.CompactOneBlock();
                Assert.Equal(entries.Select(Spelled), Read(journal));
            }
        }
        using var again = Open();
        Assert.Equal(entries.Select(Spelled), Read(again));
        Assert.Equal(entries.Count, again.VerifyAll().Entries);
        foreach (var entry in entries.OrderBy(_ => random.Next())) AssertPayload(again, entry, random.Next(entries.Count));
        Assert.All(entries, entry => Assert.True(again.Contains(Id, entry.Entry)));
        Assert.False(again.Contains(Id, ObjectId(99)));
        again.Append(Id, [.. entries]);
        Assert.Equal(entries.Count, again.Objects[0].EntryCount);
    }

    [Theory]
    [InlineData("names = zeroblob(96)")]
    [InlineData("names = x'00'")]
    [InlineData("names_checksum = 0")]
    [InlineData("links = x'00'")]
    [InlineData("links = zeroblob(length(links))")]
    [InlineData("links_checksum = 0")]
    [InlineData("texts = x'00'")]
    [InlineData("texts = substr(texts, 1, length(texts) - 1)")]
    [InlineData("texts_checksum = 0")]
    [InlineData("names = zeroblob(3200)")]
    [InlineData("text_bytes = 1")]
    [InlineData("text_bytes = 1 << 40")]
    [InlineData("bytes = 1")]
    public void Entries_lost_with_a_damaged_block_are_quarantined_and_can_be_appended_again(string change)
    {
        // Two chains: what builds on the damaged block is the rest of the first.
        var (first, second) = (Chain(9, "first"), Chain(9, "second"));
        using (var journal = Open())
        {
            journal.Append(Id, [.. first]);
            journal.Append(Id, [.. second]);
        }
        Assert.Equal(1, _store.Harm($"UPDATE block SET {change} WHERE place = (1 << 32) + 3"));
        using (var journal = Open())
        {
            if (Read(journal).Length == 18) journal.VerifyAll();   // the log has no payloads
            var kept = Read(journal).ToHashSet();
            Assert.True(kept.IsSubsetOf(first.Concat(second).Select(Spelled)));
            Assert.Equal(kept, Read(journal));
            Assert.Equal(kept.Count, journal.Objects[0].EntryCount);
            Assert.Equal(kept.Count < 18, journal.Quarantine.Count > 0);
            journal.Append(Id, [.. first]);
            Assert.Equal(18, journal.VerifyAll().Entries);
            Assert.Equal(18, Read(journal).Length);
        }
        using var again = Open();
        Assert.Equal(18, again.VerifyAll().Entries);
        foreach (var entry in first.Concat(second)) AssertPayload(again, entry, 0);
        Assert.Equal(new[] { first[^1].Entry, second[^1].Entry }.ToHashSet(), again.Objects[0].Frontier!.ToHashSet());
    }

    [Theory]
    [InlineData("names_checksum = 0")]
    [InlineData("links_checksum = 0")]
    [InlineData("texts = x'00'")]
    public void A_damaged_block_is_repaired_for_payloads_hashed_in_either_JSON_spelling(string change)
    {
        var entries = OfEitherSpelling(40, seed: 7);
        using (var journal = Open()) foreach (var some in entries.Chunk(5)) journal.Append(Id, some);
        Assert.Equal(1, _store.Harm($"UPDATE block SET {change} WHERE place = (SELECT MIN(place) FROM block WHERE place > (1 << 32) + 20)"));
        using var opened = Open();
        opened.VerifyAll();
        var kept = opened.Names(Id).ToHashSet();
        Assert.Subset(entries.Select(entry => entry.Entry).ToHashSet(), kept);
        Assert.InRange(kept.Count, 20, 40);
        opened.Append(Id, [.. entries]);
        Assert.Equal(40, opened.VerifyAll().Entries);
        Assert.Equal(entries.Select(entry => entry.Header.PayloadHash).ToHashSet(), opened.ReadIndex(Id).Select(entry => entry.Header.PayloadHash).ToHashSet());
    }

    [Fact]
    public void Damaged_entries_that_are_appended_again_leave_no_gap_in_the_log()
    {
        var (first, second) = (Chain(12, "first"), Chain(12, "second"));
        using (var journal = Open())
        {
            for (int i = 0; i < 12; i += 3) foreach (var chain in new[] { first, second }) journal.Append(Id, [.. chain[i..(i + 3)]]);
        }
        _store.Harm("UPDATE block SET links = x'00' WHERE place = (1 << 32) + 6");
        using var opened = Open();
        opened.Append(Id, [.. first, .. second]);
        Assert.Equal(24 - 9, Read(opened).Length);   // the damage was not known yet: nothing was missing
        opened.Append(Id, [.. first, .. second]);
        var read = Read(opened);
        Assert.Equal(first.Concat(second).Select(Spelled).ToHashSet(), read.ToHashSet());
        Assert.Equal(24, read.Length);
        Assert.True(((IJournal)opened).ReadLog(Id).Start.Count > 20);
        for (int i = 0; i < 24; i++) AssertPayload(opened, i < 12 ? first[i] : second[i - 12], i);
    }

    [Fact]
    public void A_damaged_payload_is_reported_when_read_and_the_other_payloads_of_its_block_stay_readable()
    {
        var entries = Enumerable.Range(0, 3).Select(i => Entry(ObjectId(i).ToString())).ToArray();
        using (var journal = Open()) journal.Append(Id, entries);
        // Hashes stand at the end of a block's texts: this is the last byte of the third.
        _store.Harm("UPDATE block SET texts = unhex(substr(hex(texts), 1, 2 * length(texts) - 2) || '00')");
        using var opened = Open();
        Assert.Equal(3, Read(opened).Length);
        Assert.Equal(JournalFault.DamagedRecord, Assert.Throws<JournalException>(() => opened.TryReadPayload(Id, entries[0].Entry, out _)).Fault);
        Assert.Equal([entries[2].Entry], opened.Quarantine.Select(q => q.Entry!.Value));
        AssertPayload(opened, entries[0], 0);
        AssertPayload(opened, entries[1], 1);
        Assert.False(opened.TryReadPayload(Id, entries[2].Entry, out _));
        opened.Append(Id, entries[2]);
        AssertPayload(opened, entries[2], 2);
        Assert.Empty(opened.Quarantine);
    }

    [Fact]
    public void Compaction_changes_neither_the_size_nor_the_heads_of_an_object()
    {
        var chain = Chain(10);
        using var journal = Open();
        foreach (var entry in chain) journal.Append(Id, entry);
        var (bytes, before) = (journal.BytesOf(Id), journal.Objects[0]);
        while (journal.CompactOneBlock()) { }
        Assert.Equal((bytes, before), (journal.BytesOf(Id), journal.Objects[0]));
        journal.Dispose();
        _store.Harm("UPDATE object SET bytes = NULL, frontier = NULL");
        using var again = Open();
        Assert.Equal((bytes, before), (again.BytesOf(Id), again.Objects[0]));
    }

    [Fact]
    public void Closing_the_store_compacts_only_objects_that_were_written_to()
    {
        using (var journal = SqliteJournal.Open(_store.Path, new SqliteOptions { BlockEntries = int.MaxValue / 2 }))
            journal.Append([new(Id, Chain(20)), new(ObjectId(2), Chain(20))]);
        using (var journal = SqliteJournal.Open(_store.Path, new SqliteOptions { BlockEntries = 32 })) journal.Append(Id, Entry("one more"));
        Assert.Equal(20, _store.Ask("SELECT COUNT(*) FROM entry"));
        using var again = Open();
        Assert.Equal(41, again.VerifyAll().Entries);
    }

    [Fact]
    public void Salvaging_a_damaged_SQLite_store_copies_the_entries_of_its_undamaged_compressed_blocks()
    {
        var chains = Enumerable.Range(0, 20).Select(i => Chain(9, $"of {i}")).ToArray();
        using (var journal = Open()) foreach (var chain in chains) journal.Append(Id, [.. chain]);
        _store.Harm("UPDATE block SET texts = x'00' WHERE place = (1 << 32) + 3");
        var report = SqliteSalvage.Copy(_store.Path, _store.Beside("fresh.db"));
        Assert.Equal(new SqliteSalvage.Report(Objects: 1, Entries: 180 - 6, Lost: 6), report);
        using var fresh = SqliteJournal.Open(_store.Beside("fresh.db"));
        Assert.Equal(174, fresh.VerifyAll().Entries);
    }

    // Payloads name earlier entries, whose names are not stored again.
    private static JournalEntry Mentioning(ContentHash other, string text, params ContentHash[] prev)
    {
        Literal payload = Literal.Map.Of(("of", other.ToString()), ("text", text));
        return new(new Header(CanonicalJson.Hash(payload), Position.Of(prev)), JsonText.Write(payload), Encoding.UTF8.GetBytes(text[..4]));
    }

    private static string[] Read(SqliteJournal journal)
    {
        var log = ((IJournal)journal).ReadLog(Id);
        var names = new List<ContentHash>();
        var read = new List<string>();
        foreach (var block in log.Start.Blocks)
        {
            Assert.True(SqliteBlockCodec.TrySplit(block, out var split));
            for (int i = 0; i < block.Count; i++)
            {
                var prev = new List<long>();
                Assert.True(RecordCodec.TryReadPrev(names.Count, block.Prev[split[i].Prev].Span, prev));
                var name = log.Start.Hashes[names.Count];
                read.Add(Spelled(name, Position.Of([.. prev.Select(number => names[(int)number])]), block.Tags[split[i].Tags]));
                names.Add(name);
            }
        }
        read.AddRange(log.Rest.Select(entry => Spelled(entry.Header.Hash, entry.Header.PrevEntryHashes, entry.Tags)));
        return [.. read];
    }

    private static string Spelled(JournalEntry entry) => Spelled(entry.Entry, entry.Header.PrevEntryHashes, entry.Tags);

    private static string Spelled(ContentHash name, Position prev, ReadOnlyMemory<byte> tags) => $"{name} after {string.Join(' ', prev)} with {Convert.ToHexString(tags.Span)}";

    private static void AssertPayload(SqliteJournal journal, JournalEntry entry, long number)
    {
        Assert.True(((IJournal)journal).TryReadPayload(Id, entry.Entry, number, out var payload));
        Assert.True(payload.Span.SequenceEqual(entry.Payload.Span));
    }
}
