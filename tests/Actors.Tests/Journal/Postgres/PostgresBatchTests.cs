using Hhs.Actors.Journal;
using Hhs.Replicas;
using Hhs.Tests.Contracts;
using static Hhs.Tests.Contracts.SampleLog;

namespace Hhs.Actors.Tests.Journal.Postgres;

[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class PostgresBatchTests(SharedPostgres shared)
{
    private readonly string _schema = SharedPostgres.NewSchema();

    [Fact]
    public void Whole_logs_are_read_together_without_the_large_and_the_damaged_ones()
    {
        using IBatchJournal journal = shared.Open(_schema);
        var chain = Chain(3);
        journal.Append(ObjectId(1), [.. chain]);
        journal.Append(ObjectId(2), Entry("alone"));
        journal.Append(ObjectId(3), [.. Chain(4)]);
        journal.Append(ObjectId(4), Entry("damaged"));
        DamageLastPayload();
        var sizes = journal.GetSizes([ObjectId(1), ObjectId(5)]);
        Assert.Equal(journal.BytesOf(ObjectId(1)), Assert.Single(sizes).Value);

        var logs = journal.ReadLogs([.. Enumerable.Range(1, 5).Select(ObjectId)], sizes[ObjectId(1)]);

        Assert.Equal(2, logs.Count);
        Assert.Equal(chain.Select(Describe), logs[ObjectId(1)].Select(Describe));
        Assert.Equal(Describe(Entry("alone")), Describe(Assert.Single(logs[ObjectId(2)])));
    }

    [Fact]
    public void A_block_of_payloads_has_the_requested_one_and_its_small_intact_neighbours()
    {
        using IBatchJournal journal = shared.Open(_schema);
        var chain = Chain(IBatchJournal.BlockEntries + 10);
        journal.Append(ObjectId(1), [.. chain]);
        DamageLastPayload();
        var asked = chain[IBatchJournal.BlockEntries + 3];

        var block = journal.ReadPayloadsAround(ObjectId(1), asked.Entry, payloadBytesMax: 1000);

        Assert.Equal(chain.Skip(IBatchJournal.BlockEntries).SkipLast(1).Select(entry => entry.Entry).ToHashSet(), block.Select(one => one.Entry).ToHashSet());
        Assert.Equal(asked.Payload.ToArray(), Assert.Single(journal.ReadPayloadsAround(ObjectId(1), asked.Entry, payloadBytesMax: 1)).Payload.ToArray());
    }

    [Fact]
    public void Fencing_many_objects_refuses_their_writers_next_commit_and_creates_no_object()
    {
        using IBatchJournal writer = shared.Open(_schema), successor = shared.Open(_schema);
        var chain = Chain(2);
        var epoch = writer.Acquire(ObjectId(1));
        writer.Append([new(ObjectId(1), [chain[0]], epoch)]);

        Assert.Equal(ObjectId(1), Assert.Single(successor.FenceWriters([ObjectId(1), ObjectId(2)])));

        Assert.Equal(JournalFault.Fenced, Assert.Throws<JournalException>(() => writer.Append([new(ObjectId(1), [chain[1]], epoch)])).Fault);
        Assert.Empty(successor.GetSizes([ObjectId(2)]));
    }

    private void DamageLastPayload() =>
        shared.Server.Sql($"UPDATE {_schema}.payload SET body = 'x' WHERE place = (SELECT max(place) FROM {_schema}.payload)");

    private static string Describe(JournalEntry entry) => $"{entry.Entry} {Convert.ToHexString(entry.Payload.Span)} {Convert.ToHexString(entry.Tags.Span)}";
}
