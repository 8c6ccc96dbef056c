using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Tests.Contracts;

/// <summary>What a store promises that several nodes share: whoever acquired an object last is the only one who can write it.</summary>
/// <remarks>Two nodes, each with the store open.</remarks>
public abstract class FencingContract
{
    protected abstract IJournal Old { get; }

    protected abstract IJournal New { get; }

    [Fact]
    public void A_writer_cannot_append_to_an_object_after_another_node_has_acquired_it()
    {
        var chain = Chain(4);
        var older = Old.Acquire(ObjectId(1));
        Append(Old, older, chain[0]);
        var newer = New.Acquire(ObjectId(1));
        Assert.True(newer.CompareTo(older) > 0);
        Fenced(() => Append(Old, older, chain[1]));
        Append(New, newer, chain[1], chain[2]);
        Fenced(() => Append(Old, older, Entry("fork", chain[0].Entry)));
        Assert.Equal(chain[..3].Select(e => e.Entry), Old.Names(ObjectId(1)));

        // It may come back, by acquiring and reading anew.
        var newest = Old.Acquire(ObjectId(1));
        Append(Old, newest, chain[3]);
        Fenced(() => Append(New, newer, Entry("late", chain[2].Entry)));
        Assert.Equal(chain.Select(e => e.Entry), New.Names(ObjectId(1)));
    }

    [Fact]
    public void The_logs_of_a_group_have_one_writer_and_are_dropped_with_the_group()
    {
        var older = new GroupStore(Old, ObjectId(1));
        for (byte number = 0; number < 3; number++) older.Append("log", new[] { number });
        Old.Append(older.Prepare(older.Take()));
        var newer = new GroupStore(New, ObjectId(1));
        older.Append("log", new byte[] { 8 });
        Fenced(() => Old.Append(older.Prepare(older.Take())));

        Assert.Equal(3, newer.Append("log", new byte[] { 9 }));
        New.Append(newer.Prepare(newer.Take()));
        var reopened = new GroupStore(New, ObjectId(1));
        Assert.Equal([0, 1, 2, 9], Enumerable.Range(0, reopened.CountOf("log")).Select(position => (int)reopened.Read("log", position).Span[0]));
        Assert.Empty(New.VerifyAll().NewlyQuarantined);
        GroupLogs.DropWithLogs(New, ObjectId(1));
        Assert.Empty(New.ObjectsFrom(0));
    }

    [Fact]
    public void A_former_owner_of_a_group_that_begins_a_log_stores_nothing_and_leaves_the_new_owners_log_of_that_name_alone()
    {
        var (older, newer) = OwnersOfOneGroup();
        newer.Append("next", new byte[] { 1 });
        Commit(newer, New);
        older.Append("next", new byte[] { 8 });
        Fenced(() => Commit(older, Old));

        newer.Append("next", new byte[] { 2 });
        Commit(newer, New);
        var reopened = OpenGroup(New);
        Assert.Equal([1, 2], Enumerable.Range(0, reopened.CountOf("next")).Select(position => (int)reopened.Read("next", position).Span[0]));
    }

    [Theory]
    [InlineData("first"), InlineData("next")]
    public void A_former_owner_of_a_group_deletes_no_log_of_the_new_owner(string log)
    {
        var (older, newer) = OwnersOfOneGroup();
        newer.Append("next", new byte[] { 1 });
        Commit(newer, New);
        older.Append(log, new byte[] { 8 });
        older.Drop(log);
        Assert.True(Record.Exception(() => Commit(older, Old)) is null or JournalException { Fault: JournalFault.Fenced });

        Assert.Equal(["first", "next"], OpenGroup(New).Logs);
    }

    [Fact]
    public void The_owner_of_a_group_drops_a_log_that_a_former_owner_has_acquired_late()
    {
        var (_, newer) = OwnersOfOneGroup();
        Old.Acquire(newer.IdOf("first"));
        newer.Drop("first");
        Commit(newer, New);

        Assert.Empty(GroupLogs.Of(New, ObjectId(1)));
        Assert.Empty(New.Objects);
    }

    [Fact]
    public void IsLatest_tells_a_writer_that_another_node_has_since_acquired_the_object()
    {
        var older = Old.Acquire(ObjectId(1));
        Append(Old, older, Entry("a"));
        Assert.True(((IServerStore)Old).IsLatest(ObjectId(1), older));
        var newer = New.Acquire(ObjectId(1));
        Assert.False(((IServerStore)Old).IsLatest(ObjectId(1), older));
        Assert.True(((IServerStore)New).IsLatest(ObjectId(1), newer));
    }

    [Fact]
    public void Acquiring_an_object_again_on_the_same_node_makes_appends_under_the_earlier_ownership_fail()
    {
        var older = Old.Acquire(ObjectId(1));
        var newer = Old.Acquire(ObjectId(1));
        Fenced(() => Append(Old, older, Entry("a")));
        Append(Old, newer, Entry("a"));
    }

    [Fact]
    public void An_earlier_owner_of_an_object_cannot_append_even_if_the_new_owner_has_not_written_anything_yet()
    {
        var older = Old.Acquire(ObjectId(1));
        var newer = New.Acquire(ObjectId(1));
        Fenced(() => Append(Old, older, Entry("a")));
        Append(New, newer, Entry("b"));
        Assert.Equal([Entry("b").Entry], Old.Names(ObjectId(1)));
    }

    [Fact]
    public void A_commit_of_many_objects_is_refused_whole_if_another_node_has_taken_over_one_of_them()
    {
        var first = Old.Acquire(ObjectId(1));
        var second = Old.Acquire(ObjectId(2));
        New.Acquire(ObjectId(2));
        var thrown = Assert.Throws<JournalException>(() => Old.Append([new(ObjectId(1), [Entry("a")], first), new(ObjectId(2), [Entry("b")], second)]));
        Assert.Equal(JournalFault.Fenced, thrown.Fault);
        Assert.Contains(ObjectId(2).ToString(), thrown.Message, StringComparison.Ordinal);
        Assert.Empty(Old.Objects);
        Assert.Empty(New.Names(ObjectId(1)));
        Old.Append([new(ObjectId(1), [Entry("a")], first)]);
    }

    [Fact]
    public void A_former_owner_cannot_delete_an_object_and_ownership_acquired_before_a_deletion_stays_invalid()
    {
        var older = Old.Acquire(ObjectId(1));
        Append(Old, older, Entry("a"));
        var newer = New.Acquire(ObjectId(1));
        Fenced(() => Old.Drop(ObjectId(1)));
        New.Drop(ObjectId(1));
        Fenced(() => Append(Old, older, Entry("b")));
        Fenced(() => Append(New, newer, Entry("b")));
        Append(New, New.Acquire(ObjectId(1)), Entry("c"));
        Fenced(() => Append(Old, older, Entry("b")));
        Assert.Equal([Entry("c").Entry], Old.Names(ObjectId(1)));
    }

    protected static void Append(IJournal journal, Epoch epoch, params JournalEntry[] entries) => journal.Append([new(ObjectId(1), entries, epoch)]);

    protected static void Fenced(Action write) => Assert.Equal(JournalFault.Fenced, Assert.Throws<JournalException>(write).Fault);

    // The group has the log "first", and has moved from the old node to the new one.
    private (GroupStore Older, GroupStore Newer) OwnersOfOneGroup()
    {
        var older = OpenGroup(Old);
        older.Append("first", new byte[] { 0 });
        Commit(older, Old);
        return (older, OpenGroup(New));
    }

    private static GroupStore OpenGroup(IJournal journal)
    {
        var epoch = journal.Acquire(ObjectId(1));
        return new(journal, ObjectId(1), () =>
        {
            if (!((IServerStore)journal).IsLatest(ObjectId(1), epoch)) throw new JournalException(JournalFault.Fenced, "the group has another owner");
        });
    }

    private static void Commit(GroupStore store, IJournal journal)
    {
        var changes = store.Take();
        journal.Append(store.Prepare(changes));
        store.Finish(changes);
    }
}
