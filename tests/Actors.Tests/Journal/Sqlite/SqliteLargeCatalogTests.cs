using Hhs.Actors.Journal;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal;

/// <summary>The contract once more, on a store that reads its objects on demand, as a large one does.</summary>
public sealed class SqliteLargeCatalogTests : DatabaseContract
{
    private readonly ScratchStore _store = new();

    protected override IJournal Open() => SqliteJournal.Open(_store.Path, OnDemand);

    public override void Dispose()
    {
        base.Dispose();
        _store.Dispose();
    }

    [Fact]
    public void Objects_that_were_not_read_at_opening_can_be_read_extended_dropped_and_listed()
    {
        using var scratch = new ScratchStore();
        var chain = Chain(3);
        using (var first = scratch.Open())
        {
            for (int number = 1; number <= 4; number++) first.Append(ObjectId(number), chain[0], chain[1]);
        }

        using var journal = SqliteJournal.Open(scratch.Path, OnDemand);
        Assert.True(journal.TryGetSummary(ObjectId(1), out var summary));
        Assert.Equal([chain[1].Entry], summary.Frontier!);
        journal.Append(ObjectId(2), chain[2]);
        journal.Drop(ObjectId(3));
        Assert.False(journal.TryGetSummary(ObjectId(3), out _));
        Assert.Equal([(ObjectId(1), 2L), (ObjectId(2), 3L), (ObjectId(4), 2L)], journal.Objects.Select(each => (each.ObjectId, each.EntryCount)));
    }

    [Fact]
    public async Task Settings_that_many_threads_write_at_once_are_each_stored_when_the_call_returns()
    {
        var journal = Journal;
        await Task.WhenAll(Enumerable.Range(0, 8).Select(thread => Task.Run(() =>
        {
            for (int i = 0; i < 20; i++)
            {
                journal.PutSetting($"name/{thread}/{i}", new byte[] { 1 });
                Assert.True(journal.TryGetSetting($"name/{thread}/{i}", out _));
            }
        })));
    }

    private static readonly SqliteOptions OnDemand = new() { PreloadedObjects = 0 };
}
