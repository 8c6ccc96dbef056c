using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Peer.Tests.Store;

/// <summary>A device that reads a log in order gets the stored payloads, although later blocks are unpacked ahead.</summary>
public sealed class BlockReadAheadTests : IDisposable
{
    private readonly DeviceStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Payloads_that_name_an_entry_of_an_earlier_block_are_read_whole()
    {
        var chain = Chain(BlockEntries);
        while (chain.Count < Entries) chain.Add(Entry($"{chain[^BlockEntries].Entry}", chain[^1].Entry));
        Store(chain);

        using var journal = _store.Open(BlockEntries);
        AssertReads(journal, chain);
        Assert.Empty(journal.Quarantine);
    }

    [Fact]
    public void A_damaged_block_fails_only_the_read_of_its_own_entries()
    {
        const int Intact = 3 * BlockEntries;
        var chain = Chain(Entries);
        Store(chain);
        _store.Query($"UPDATE block SET texts = zeroblob(length(texts)) WHERE place = {RecordCodec.Place(1, Intact)}");

        using var journal = _store.Open(BlockEntries);
        AssertReads(journal, chain[..Intact]);
        var failure = Assert.Throws<JournalException>(() => journal.TryReadPayload(ObjectId(1), chain[Intact].Entry, out _));
        Assert.Equal(JournalFault.DamagedRecord, failure.Fault);
    }

    [Fact]
    public void A_block_that_was_read_ahead_is_not_returned_after_its_object_is_dropped()
    {
        const int Read = 2 * BlockEntries;
        List<JournalEntry> dropped = Chain(Entries), other = Chain(Entries, "other");
        Store(dropped);

        using var journal = _store.Open(BlockEntries);
        AssertReads(journal, dropped[..Read]);
        journal.Drop(ObjectId(1));
        journal.Append(ObjectId(1), [.. other]);
        Assert.False(journal.TryReadPayload(ObjectId(1), dropped[Read].Entry, out _));
        AssertReads(journal, other);
    }

    private void Store(List<JournalEntry> chain)
    {
        using (var journal = _store.Open(BlockEntries))
        {
            foreach (var block in chain.Chunk(BlockEntries)) journal.Append(ObjectId(1), block);
        }
        Assert.Equal(Entries / BlockEntries, _store.Query("SELECT COUNT(*) FROM block"));
    }

    private static void AssertReads(SqliteJournal journal, List<JournalEntry> entries)
    {
        foreach (var entry in entries)
        {
            Assert.True(journal.TryReadPayload(ObjectId(1), entry.Entry, out var payload));
            Assert.Equal(entry.Payload.ToArray(), payload.ToArray());
        }
    }

    private const int BlockEntries = 16, Entries = 6 * BlockEntries;
}
