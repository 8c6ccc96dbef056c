using Hhs.Actors.Journal;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

public sealed class SqliteJournalTests : DatabaseContract
{
    private readonly ScratchStore _store = new();

    protected override IJournal Open() => _store.Open();

    public override void Dispose()
    {
        base.Dispose();
        _store.Dispose();
    }

    [Fact]
    public void A_full_store_refuses_the_commit_whole_and_stays_readable()
    {
        using var scratch = new ScratchStore();
        using var journal = SqliteJournal.Open(scratch.Path, bytesMax: 256 << 10);
        journal.Append(ObjectId(1), Entry("first"));
        var big = Enumerable.Range(0, 100).Select(i => Entry(new string((char)('a' + i % 26), 10_000) + i)).ToArray();
        Assert.Equal(JournalFault.Full, Assert.Throws<JournalException>(() => journal.Append(ObjectId(1), big)).Fault);
        Assert.Equal([Entry("first").Entry], journal.Names(ObjectId(1)));
        journal.Append(ObjectId(1), Entry("second"));
        Assert.Equal(2, journal.Names(ObjectId(1)).Length);
    }

    [Fact]
    public void Single_entries_are_stored_in_order_whether_appended_inline_or_by_a_normal_commit()
    {
        using var scratch = new ScratchStore();
        JournalEntry[] chain = [.. Chain(20)];
        using (var journal = scratch.Open())
        {
            foreach (var entry in chain)
            {
                var alone = new ObjectBatch(ObjectId(1), [entry]);
                if (!journal.TryAppendInline(alone)) journal.Append([alone]);
            }
        }
        using var again = scratch.Open();
        Assert.Equal(chain.Select(entry => entry.Entry), again.Names(ObjectId(1)));
    }

    [Fact]
    public void TryAppendInline_declines_an_entry_with_a_missing_predecessor_and_also_the_next_entry_after_a_failed_append()
    {
        using var scratch = new ScratchStore();
        using var journal = scratch.Open();
        journal.Append(ObjectId(1), Entry("first"));
        JournalEntry[] chain = [.. Chain(3)];
        var orphan = new ObjectBatch(ObjectId(1), [chain[2]]);
        Assert.False(journal.TryAppendInline(orphan));
        Assert.Throws<JournalException>(() => journal.Append([orphan]));
        Assert.False(journal.TryAppendInline(new(ObjectId(1), [Entry("second")])));   // until it has taken a write
        Assert.Equal([Entry("first").Entry], journal.Names(ObjectId(1)));
    }

    [Fact]
    public void The_space_of_a_dropped_object_is_used_again()
    {
        using var scratch = new ScratchStore();
        using var journal = SqliteJournal.Open(scratch.Path, bytesMax: 1 << 20);
        for (int round = 0; round < 10; round++)
        {
            journal.Append(ObjectId(round), [.. Enumerable.Range(0, 50).Select(i => Entry(new string((char)('a' + round), 10_000) + i))]);
            journal.Drop(ObjectId(round));
        }
        Assert.Empty(journal.Objects);
    }
}
