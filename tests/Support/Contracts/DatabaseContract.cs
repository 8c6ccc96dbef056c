using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Replicas;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Tests.Contracts;

/// <summary>The contract of a journal that reads from a database, not from memory.</summary>
public abstract class DatabaseContract : JournalContract
{
    [Fact]
    public void Using_a_disposed_store_throws_ObjectDisposedException()
    {
        var journal = Open();
        journal.Append(ObjectId(1), Entry("first"));
        journal.Dispose();
        journal.Dispose();
        Assert.Throws<ObjectDisposedException>(() => journal.TryReadPayload(ObjectId(1), Entry("first").Entry, out _));
        Assert.Throws<ObjectDisposedException>(() => journal.Append(ObjectId(1), Entry("second")));
    }
}

/// <summary>The contract of a journal in a database that several nodes open at once.</summary>
public abstract class SharedDatabaseContract : DatabaseContract
{
    [Fact]
    public void Writes_of_another_node_to_the_shared_database_are_visible_at_once()
    {
        using var other = Open();
        var chain = Chain(3);
        Assert.Empty(Journal.Objects);
        other.Append(ObjectId(1), [.. chain]);
        Assert.Equal(chain.Select(e => e.Entry), Journal.Names(ObjectId(1)));
        other.Append(ObjectId(1), Entry("more", chain[2].Entry));
        Assert.True(Journal.Contains(ObjectId(1), Entry("more", chain[2].Entry).Entry));
        Assert.True(Journal.TryReadPayload(ObjectId(1), chain[1].Entry, out _));
        Assert.Equal(4, Assert.Single(Journal.Objects).EntryCount);
        Assert.Equal(other.BytesOf(ObjectId(1)), Journal.BytesOf(ObjectId(1)));
        other.PutSetting("name/a", "1"u8.ToArray());
        Assert.True(Journal.TryGetSetting("name/a", out _));
        Journal.PutSetting("name/b", "2"u8.ToArray());
        Assert.Equal(["name/a", "name/b"], other.Settings("name/").Select(s => s.Key));
    }

    [Fact]
    public void Many_settings_are_written_and_read_in_one_call_and_the_last_change_of_a_name_counts()
    {
        Journal.PutSetting("b", new byte[] { 1 });
        Journal.PutSettings([]);
        Journal.PutSettings([Change("c", 1), Change("b", null), Change("a", 1), Change("d", 1), Change("c", 2), Change("d", null), Change("e", null)]);
        var found = Journal.GetSettings(["a", "b", "c", "c", "d", "e"]);
        Assert.Equal(["a=1", "c=2"], found.Select(setting => $"{setting.Key}={setting.Value.Span[0]}").Order());
    }

    [Fact]
    public async Task Two_nodes_that_write_the_same_settings_in_opposite_orders_each_commit_a_whole_batch()
    {
        using var other = Open();
        string[] names = [.. Enumerable.Range(0, 200).Select(i => $"batch/{i}")];
        var journal = Journal;
        await Task.WhenAll(Task.Run(() => Write(journal, names, 1)), Task.Run(() => Write(other, [.. Enumerable.Reverse(names)], 2)));
        Assert.Single(Journal.Settings("batch/").Select(setting => setting.Value.Span[0]).Distinct());

        static void Write(IJournal journal, string[] names, byte value)
        {
            for (int round = 0; round < 10; round++) journal.PutSettings([.. names.Select(name => Change(name, value))]);
        }
    }

    [Fact]
    public void Summaries_show_the_writes_of_another_node_and_leave_out_objects_without_entries()
    {
        using var other = Open();
        var chain = Chain(3);
        other.Append(ObjectId(1), [.. chain]);
        other.Append(ObjectId(2), Entry("not asked for"));
        other.Acquire(ObjectId(3));
        var summary = Assert.Single(Journal.GetSummaries([ObjectId(1), ObjectId(3), ObjectId(4)])).Value;
        Assert.Equal((ObjectId(1), 3L, chain[2].Entry), (summary.ObjectId, summary.EntryCount, summary.Frontier!.Single()));
        Assert.True(Journal.TryGetSummary(ObjectId(2), out _));
        Assert.False(Journal.TryGetSummary(ObjectId(3), out _));
    }

    [Fact]
    public void After_releasing_an_object_a_node_sees_what_the_next_owner_writes()
    {
        using var other = Open();
        var chain = Chain(2);
        Journal.Append(ObjectId(1), chain[0]);
        ((IServerStore)Journal).Release(ObjectId(1));
        other.Append(ObjectId(1), chain[1]);
        Assert.Equal(other.BytesOf(ObjectId(1)), Journal.BytesOf(ObjectId(1)));
        Assert.True(Journal.Contains(ObjectId(1), chain[1].Entry));
    }

    private static KeyValuePair<string, ReadOnlyMemory<byte>?> Change(string name, byte? value) =>
        value is { } one ? new(name, new[] { one }) : new(name, null);
}
