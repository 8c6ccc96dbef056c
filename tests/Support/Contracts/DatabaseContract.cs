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
}
