using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Tests.Contracts;

/// <summary>What makes a journal a journal. Inherited by the tests of each store.</summary>
public abstract class JournalContract : IDisposable
{
    private IJournal? _journal;

    protected IJournal Journal => _journal ??= Open();

    /// <summary>Opens the store of this test; called again after <see cref="Reopen"/> has closed it.</summary>
    protected abstract IJournal Open();

    /// <summary>Closes and opens the store where it outlives its object; else gives back the same.</summary>
    protected virtual void Reopen()
    {
        _journal?.Dispose();
        _journal = null;
    }

    public virtual void Dispose()
    {
        _journal?.Dispose();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public void The_summary_of_one_object_equals_its_row_in_the_list_until_it_is_dropped()
    {
        Assert.False(Journal.TryGetSummary(ObjectId(1), out _));
        Journal.Append(ObjectId(1), [.. Chain(3)]);
        Assert.True(Journal.TryGetSummary(ObjectId(1), out var summary));
        Assert.Equal(Assert.Single(Journal.Objects), summary);
        Journal.Drop(ObjectId(1));
        Assert.False(Journal.TryGetSummary(ObjectId(1), out _));
    }

    [Fact]
    public void A_batch_of_settings_is_written_in_order()
    {
        Journal.PutSetting("name/gone", "0"u8.ToArray());
        Journal.PutSettings([new("name/a", "1"u8.ToArray()), new("name/gone", null), new("name/a", "2"u8.ToArray())]);
        var (name, value) = Assert.Single(Journal.Settings("name/"));
        Assert.Equal("name/a", name);
        Assert.Equal("2"u8.ToArray(), value.ToArray());
    }

    [Fact]
    public void A_new_store_is_empty()
    {
        Assert.Empty(Journal.Objects);
        Assert.Empty(Journal.Quarantine);
        Assert.Empty(Journal.Opening.Quarantined);
        Assert.Empty(Journal.ReadIndex(ObjectId(1)));
        Assert.False(Journal.TryReadPayload(ObjectId(1), ObjectId(2), out _));
    }

    [Fact]
    public void The_store_gives_objects_stable_increasing_numbers_and_ObjectsFrom_lists_them_from_any_number()
    {
        Assert.Empty(Journal.ObjectsFrom(0));
        foreach (int i in new[] { 3, 1, 2 }) Journal.Append(ObjectId(i), Entry($"root {i}"));
        var all = Journal.ObjectsFrom(0);
        Assert.Equal([ObjectId(3), ObjectId(1), ObjectId(2)], all.Select(o => o.ObjectId));
        Assert.Equal(all.Select(o => o.Number).Order().Distinct(), all.Select(o => o.Number));
        Assert.Equal([all[1], all[2]], Journal.ObjectsFrom(all[1].Number));
        Assert.Equal([all[2]], Journal.ObjectsFrom(all[1].Number + 1));

        Reopen();
        Journal.Append(ObjectId(3), Entry("another root"));
        Journal.Drop(ObjectId(2));
        Journal.Append(ObjectId(4), Entry("root 4"));
        var later = Journal.ObjectsFrom(all[1].Number);
        Assert.Equal([ObjectId(1), ObjectId(4)], later.Select(o => o.ObjectId));
        Assert.True(later[1].Number > all[1].Number);
        Assert.Empty(Journal.ObjectsFrom(later[1].Number + 1));
    }

    [Fact]
    public void Entries_are_read_in_the_order_in_which_they_were_stored()
    {
        var root = Entry("root");
        var left = Entry("left", root.Entry);
        var right = Entry("right", root.Entry);
        var merge = Entry("merge", left.Entry, right.Entry);
        Journal.Append(ObjectId(1), root, right);
        Journal.Append(ObjectId(1), left, merge);

        Reopen();
        var index = Journal.ReadIndex(ObjectId(1)).ToArray();
        Assert.Equal([root.Entry, right.Entry, left.Entry, merge.Entry], index.Select(e => e.Header.Hash));
        Assert.Equal(merge.Header.PrevEntryHashes, index[3].Header.PrevEntryHashes);
        Assert.Equal(merge.Header.PayloadHash, index[3].Header.PayloadHash);
        Assert.Equal("tags of merge", Encoding.UTF8.GetString(index[3].Tags.Span));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Entries_verify_with_either_canonical_JSON_form_of_their_payload_hash(int seed)
    {
        var entries = OfEitherSpelling(60, seed);
        Assert.Contains(entries, entry => !entry.Header.PayloadHash.Equals(CanonicalJson.Hash(PayloadOf(entry.Payload))));
        foreach (var some in entries.Chunk(7)) Journal.Append(ObjectId(1), some);
        Reopen();
        Assert.Equal(60, Journal.VerifyAll().Entries);
        Assert.Empty(Journal.Quarantine);
        Assert.Equal(entries.Select(entry => (entry.Entry, entry.Header.PayloadHash)), Journal.ReadIndex(ObjectId(1)).Select(entry => (entry.Header.Hash, entry.Header.PayloadHash)));

        var stored = Journal.ReadLog(ObjectId(1));
        var log = new DagLog(stored.Start, (entry, prev) => Journal.TryReadPayload(ObjectId(1), entry, out var payload) ? Header.PayloadHashOf(PayloadOf(payload), prev, entry) : throw new InvalidOperationException("no payload"));
        foreach (var entry in stored.Rest) log.Append(entry.Header, []);
        Assert.Equal(entries.Select(entry => entry.Header.PayloadHash), Enumerable.Range(0, log.Count).Select(log.PayloadHashOf));
    }

    private static Literal PayloadOf(ReadOnlyMemory<byte> json) => LiteralReader.TryRead(json.Span, out var payload, out var why) ? payload : throw new InvalidDataException(why.Detail);

    [Fact]
    public void Appending_an_already_stored_entry_adds_nothing()
    {
        var chain = Chain(3);
        Journal.Append(ObjectId(1), [.. chain]);
        Journal.Append(ObjectId(1), [chain[1], chain[1], .. Chain(1, "more", chain[2].Entry)]);
        Reopen();
        Journal.Append(ObjectId(1), [.. chain]);
        Assert.Equal(4, Journal.Names(ObjectId(1)).Length);
        Assert.Equal((ObjectId(1), 4L), Assert.Single(Journal.Objects.Select(o => (o.ObjectId, o.EntryCount))));
    }

    [Fact]
    public void One_commit_can_store_entries_of_many_objects()
    {
        Journal.Append([.. Enumerable.Range(0, 40).Select(i => new ObjectBatch(ObjectId(i), Chain(i % 3 + 1, $"of {i}"))), new ObjectBatch(ObjectId(7), Chain(2, "again"))]);
        Reopen();
        Assert.Equal(40, Journal.Objects.Count);
        Assert.Equal(Enumerable.Range(0, 40).Select(ObjectId), Journal.Objects.Select(o => o.ObjectId));
        Assert.Equal(Chain(2, "of 7").Concat(Chain(2, "again")).Select(e => e.Entry), Journal.Names(ObjectId(7)));
        Assert.All(Journal.Objects, o => Assert.Equal(o.EntryCount, Journal.Names(o.ObjectId).Length));
    }

    [Fact]
    public void The_store_can_hold_the_same_entry_in_two_objects()
    {
        var entry = Entry("shared");
        Journal.Append([new(ObjectId(1), [entry]), new(ObjectId(2), [entry])]);
        Reopen();
        Assert.Equal(Journal.Names(ObjectId(1)), Journal.Names(ObjectId(2)));
        Assert.True(Journal.TryReadPayload(ObjectId(2), entry.Entry, out _));
    }

    [Fact]
    public void A_failed_commit_stores_none_of_its_entries()
    {
        var chain = Chain(3);
        Journal.Append(ObjectId(1), chain[0]);
        var orphan = Entry("orphan", ObjectId(99));
        var thrown = Assert.Throws<JournalException>(() => Journal.Append([new(ObjectId(1), [chain[1]]), new(ObjectId(2), [Entry("new")]), new(ObjectId(1), [orphan])]));
        Assert.Equal(JournalFault.MissingPredecessor, thrown.Fault);
        Assert.Equal([chain[0].Entry], Journal.Names(ObjectId(1)));
        Assert.Equal((ObjectId(1), 1L), Assert.Single(Journal.Objects.Select(o => (o.ObjectId, o.EntryCount))));

        // What was rolled back can be stored later, and is not taken for known.
        Assert.Throws<JournalException>(() => Journal.Append(ObjectId(1), chain[2]));
        Journal.Append(ObjectId(1), chain[1], chain[2]);
        Reopen();
        Assert.Equal(chain.Select(e => e.Entry), Journal.Names(ObjectId(1)));
        Assert.Equal((ObjectId(1), 3L), Assert.Single(Journal.Objects.Select(o => (o.ObjectId, o.EntryCount))));
    }

    [Fact]
    public void Each_commit_updates_the_stored_list_of_the_latest_entries_of_its_objects()
    {
        var root = Entry("root");
        var left = Entry("left", root.Entry);
        var right = Entry("right", root.Entry);
        var merge = Entry("merge", left.Entry, right.Entry);
        Journal.Append(ObjectId(1), root);
        Assert.Equal(Position.Of(root.Entry), FrontierOf(1));
        Journal.Append([new(ObjectId(1), [left]), new(ObjectId(2), [root]), new(ObjectId(1), [right, left])]);
        Assert.Equal(Position.Of(left.Entry, right.Entry), FrontierOf(1));
        Reopen();
        Assert.Equal(Position.Of(left.Entry, right.Entry), FrontierOf(1));
        Assert.Equal(Position.Of(root.Entry), FrontierOf(2));
        Assert.Throws<JournalException>(() => Journal.Append([new(ObjectId(1), [merge]), new(ObjectId(2), [Entry("orphan", ObjectId(99))])]));
        Assert.Equal(Position.Of(left.Entry, right.Entry), FrontierOf(1));
        Journal.Append(ObjectId(1), merge);
        Reopen();
        Assert.Equal(Position.Of(merge.Entry), FrontierOf(1));
    }

    [Fact]
    public void A_list_of_too_many_concurrent_latest_entries_is_not_stored_until_they_are_merged_and_the_index_is_read()
    {
        var heads = Enumerable.Range(0, FrontierCodec.HashesMax + 1).Select(i => Entry($"head {i}")).ToArray();
        Journal.Append(ObjectId(1), heads[..^1]);
        Assert.Equal(Position.Of([.. heads[..^1].Select(h => h.Entry)]), FrontierOf(1));
        Journal.Append(ObjectId(1), heads[^1]);
        Assert.Null(FrontierOf(1));
        Reopen();
        Assert.Null(FrontierOf(1));
        var merge = Entry("merge", [.. heads.Select(h => h.Entry)]);
        Journal.Append(ObjectId(1), merge);
        Assert.Equal(merge.Entry, Journal.ReadIndex(ObjectId(1)).Last().Header.Hash);
        Assert.Equal(Position.Of(merge.Entry), FrontierOf(1));
        Reopen();
        Assert.Equal(Position.Of(merge.Entry), FrontierOf(1));
    }

    [Fact]
    public void Contains_is_true_only_for_the_stored_entries_of_that_object()
    {
        var chain = Chain(3);
        Journal.Append(ObjectId(1), chain[0], chain[1]);
        Reopen();
        Assert.True(Journal.Contains(ObjectId(1), chain[1].Entry));
        Assert.False(Journal.Contains(ObjectId(1), chain[2].Entry));
        Assert.False(Journal.Contains(ObjectId(2), chain[0].Entry));
    }

    private Position? FrontierOf(int number) => Journal.Objects.Single(o => o.ObjectId == ObjectId(number)).Frontier;

    [Fact]
    public void An_entry_is_refused_if_its_predecessor_is_stored_only_in_another_object()
    {
        var chain = Chain(2);
        Journal.Append(ObjectId(1), chain[0]);
        Assert.Equal(JournalFault.MissingPredecessor, Assert.Throws<JournalException>(() => Journal.Append(ObjectId(2), chain[1])).Fault);
    }

    [Fact]
    public void Large_payloads_and_large_or_empty_tags_are_read_back_unchanged()
    {
        var large = Entry(new string('\u00e4', 400_000));
        var bare = Entry("bare", large.Entry) with { Tags = default };
        var wide = Entry("wide", bare.Entry) with { Tags = new byte[100_000] };
        Journal.Append(ObjectId(1), large, bare, wide);
        Reopen();
        foreach (var entry in new[] { large, bare, wide })
        {
            Assert.True(Journal.TryReadPayload(ObjectId(1), entry.Entry, out var payload));
            Assert.True(payload.Span.SequenceEqual(entry.Payload.Span));
        }
        Assert.Equal([large.Tags.ToArray(), [], wide.Tags.ToArray()], Journal.ReadIndex(ObjectId(1)).Select(e => e.Tags.ToArray()));
    }

    [Fact]
    public void An_entry_may_have_a_thousand_predecessors()
    {
        var heads = Enumerable.Range(0, 1000).Select(i => Entry($"head {i}")).ToArray();
        var merge = Entry("merge", [.. heads.Select(h => h.Entry)]);
        Journal.Append(ObjectId(1), [.. heads, merge]);
        Reopen();
        Assert.Equal(merge.Header.PrevEntryHashes, Journal.ReadIndex(ObjectId(1)).Last().Header.PrevEntryHashes);
    }

    [Fact]
    public void The_store_copies_the_payload_buffer_of_the_caller()
    {
        var buffer = "{\"text\":\"a\"}"u8.ToArray();
        var entry = Entry("a") with { Payload = buffer };
        Journal.Append(ObjectId(1), entry);
        buffer.AsSpan().Clear();
        Assert.True(Journal.TryReadPayload(ObjectId(1), entry.Entry, out var payload));
        Assert.Equal("{\"text\":\"a\"}", Encoding.UTF8.GetString(payload.Span));
    }

    [Fact]
    public void Twenty_thousand_entries_are_read_back_and_verified()
    {
        var chain = Chain(20_000);
        foreach (var part in chain.Chunk(1000)) Journal.Append(ObjectId(1), part);
        Reopen();
        Assert.Equal(chain.Select(e => e.Entry), Journal.Names(ObjectId(1)));
        var reports = new List<long>();
        var verified = Journal.VerifyAll(new Listed(reports));
        Assert.Equal((20_000, chain.Sum(e => (long)e.Payload.Length)), (verified.Entries, verified.PayloadBytes));
        Assert.Empty(verified.NewlyQuarantined);
        Assert.Equal(20_000, reports[^1]);
    }

    [Fact]
    public async Task Concurrent_readers_see_only_complete_commits()
    {
        var chain = Chain(3000);
        Journal.Append(ObjectId(1), chain[0]);
        using var done = new CancellationTokenSource();
        var readers = Enumerable.Range(0, 3).Select(_ => Task.Run(() =>
        {
            int rounds = 0;
            while (!done.IsCancellationRequested || rounds == 0)
            {
                var names = Journal.Names(ObjectId(1));
                Assert.Equal(1, names.Length % 10);
                Assert.True(Journal.TryReadPayload(ObjectId(1), names[^1], out var payload));
                Assert.True(payload.Span.SequenceEqual(chain[names.Length - 1].Payload.Span));
                rounds++;
            }
        })).ToArray();
        foreach (var part in chain.Skip(1).Take(2990).Chunk(10)) Journal.Append(ObjectId(1), part);
        await done.CancelAsync();
        await Task.WhenAll(readers);
        Assert.Equal(2991, Journal.Names(ObjectId(1)).Length);
    }

    [Fact]
    public void Abandoning_an_index_enumeration_does_not_block_later_writes()
    {
        Journal.Append(ObjectId(1), [.. Chain(10)]);
        Assert.Equal(Chain(1)[0].Entry, Journal.ReadIndex(ObjectId(1)).First().Header.Hash);
        Journal.Append(ObjectId(1), [.. Chain(10, "more")]);
        Assert.Equal(20, Journal.Names(ObjectId(1)).Length);
    }

    [Fact]
    public void Settings_are_kept_replaced_listed_and_removed()
    {
        Assert.False(Journal.TryGetSetting("name/a", out _));
        Journal.PutSetting("name/b", "2"u8.ToArray());
        Journal.PutSetting("name/a", "1"u8.ToArray());
        Journal.PutSetting("other", Array.Empty<byte>());
        Journal.PutSetting("name/b", "3"u8.ToArray());
        Reopen();
        Assert.True(Journal.TryGetSetting("name/b", out var value));
        Assert.Equal("3", Encoding.UTF8.GetString(value.Span));
        Assert.True(Journal.TryGetSetting("other", out var empty));
        Assert.Equal(0, empty.Length);
        Assert.Equal(["name/a", "name/b"], Journal.Settings("name/").Select(s => s.Key));
        Journal.PutSetting("name/a", null);
        Assert.Equal(["name/b"], Journal.Settings("name/").Select(s => s.Key));
    }

    private sealed class Listed(List<long> reports) : IProgress<long>
    {
        public void Report(long value) => reports.Add(value);
    }

    [Fact]
    public void A_dropped_object_is_gone_and_can_be_stored_again_without_affecting_other_objects()
    {
        var chain = Chain(3);
        Journal.Append([new(ObjectId(1), chain), new(ObjectId(2), chain)]);
        Journal.Drop(ObjectId(2));
        Journal.Drop(ObjectId(3));   // never was
        Reopen();
        Assert.Equal(ObjectId(1), Assert.Single(Journal.Objects).ObjectId);
        Assert.Empty(Journal.ReadIndex(ObjectId(2)));
        Assert.False(Journal.TryReadPayload(ObjectId(2), chain[0].Entry, out _));
        Assert.Equal(0, Journal.BytesOf(ObjectId(2)));
        Assert.Equal(JournalFault.MissingPredecessor, Assert.Throws<JournalException>(() => Journal.Append(ObjectId(2), chain[1])).Fault);
        Assert.Equal(chain.Select(e => e.Entry), Journal.Names(ObjectId(1)));

        Journal.Append(ObjectId(2), [.. chain[..2]]);
        Journal.Drop(ObjectId(1));
        Journal.Append(ObjectId(4), [.. chain]);
        Reopen();
        Assert.Equal([ObjectId(2), ObjectId(4)], Journal.Objects.Select(o => o.ObjectId));
        Assert.Equal(chain[..2].Select(e => e.Entry), Journal.Names(ObjectId(2)));
        Assert.Equal(5, Journal.VerifyAll().Entries);
        Assert.Empty(Journal.Quarantine);
    }

    [Fact]
    public void Dropping_an_object_during_a_read_does_not_quarantine_the_entries_of_the_next_object()
    {
        Journal.Append(ObjectId(1), [.. Chain(5)]);
        using var reading = Journal.ReadIndex(ObjectId(1)).GetEnumerator();
        Assert.True(reading.MoveNext());
        Journal.Drop(ObjectId(1));
        Journal.Append(ObjectId(2), [.. Chain(5, "of another")]);
        while (reading.MoveNext()) { }
        Assert.Empty(Journal.Quarantine);
        Assert.Equal(5, Journal.Names(ObjectId(2)).Length);
    }

    [Fact]
    public void An_object_that_was_acquired_and_never_written_is_not_listed()
    {
        Journal.Acquire(ObjectId(1));
        Assert.Empty(Journal.Objects);
        Reopen();
        Assert.Empty(Journal.Objects);
    }

    [Fact]
    public void BytesOf_counts_stored_entries_but_not_duplicate_or_failed_appends()
    {
        Assert.Equal(0, Journal.BytesOf(ObjectId(1)));
        var chain = Chain(20);
        long least = chain.Sum(e => e.Payload.Length + e.Tags.Length);
        Journal.Append(ObjectId(1), [.. chain]);
        long bytes = Journal.BytesOf(ObjectId(1));
        Assert.InRange(bytes, least + (20 * 100), least + (20 * 500));
        Journal.Append(ObjectId(1), [.. chain]);
        Assert.Throws<JournalException>(() => Journal.Append(ObjectId(1), Entry("orphan", ObjectId(99))));
        Assert.Equal(bytes, Journal.BytesOf(ObjectId(1)));
        Reopen();
        Assert.Equal(bytes, Journal.BytesOf(ObjectId(1)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_callers_lose_no_entry_and_no_setting()
    {
        const int writers = 3, writes = 20;
        var journal = Journal;
        var chains = Enumerable.Range(0, writers).Select(writer => Chain(writes, $"writer {writer}")).ToArray();
        var callers = new List<Action>();
        foreach (int writer in Enumerable.Range(0, writers))
        {
            callers.Add(() => AppendAndRead(writer));
            callers.Add(() => PutSettings(writer));
        }
        using var start = new Barrier(callers.Count);
        await Task.WhenAll(callers.Select(OnOwnThread));

        Reopen();
        Assert.Empty(Journal.Quarantine);
        Assert.Equal(writers * writes, Journal.Settings("concurrent/").Count);
        for (int writer = 0; writer < writers; writer++) Assert.Equal(chains[writer].Select(e => e.Entry), Journal.Names(ObjectId(writer)));

        Task OnOwnThread(Action caller) => Task.Factory.StartNew(() =>
        {
            start.SignalAndWait();
            caller();
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        void AppendAndRead(int writer)
        {
            int neighbour = (writer + 1) % writers;
            foreach (var entry in chains[writer])
            {
                journal.Append(ObjectId(writer), entry);
                Assert.True(journal.TryReadPayload(ObjectId(writer), entry.Entry, out _));
                var stored = journal.Names(ObjectId(neighbour));
                Assert.Equal(chains[neighbour].Take(stored.Length).Select(e => e.Entry), stored);
            }
        }

        void PutSettings(int writer)
        {
            for (int i = 0; i < writes; i++) journal.PutSetting($"concurrent/{writer}/{i}", new byte[] { 1 });
        }
    }
}
