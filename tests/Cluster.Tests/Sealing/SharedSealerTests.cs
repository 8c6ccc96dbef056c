using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Groups;
using GroupLogs = Hhs.Replicas.GroupLogs;

namespace Hhs.Cluster.Tests.Sealing;

/// <summary>The nodes of a relay that seals a group run in this process, and share a store in PostgreSQL.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class SharedSealerTests(SharedPostgres postgres) : IDisposable
{
    private readonly string _schema = SharedPostgres.NewSchema();
    private readonly List<IJournal> _stores = [];

    /// <summary>A paused node soon learns that it was removed. These two nodes never learn of each other, so only the store can stop a seal.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task Two_nodes_that_both_believe_that_they_seal_a_group_cause_no_fork()
    {
        await using var one = await TestCluster.OfAsync(1, AsRelay);
        await using var ann = await Tally.FoundAsync(one[0].Address());
        await using var other = await TestCluster.OfAsync(1, settings => AsRelay(settings) with { Identity = one.Identity });
        await other[0].OpenAsync(ann.Group.Id, Cancel);
        await using var bob = await ann.AdmitAsync(other[0].Address());

        foreach (var member in new[] { ann, bob, ann, bob }) await await member.WriteAsync();
        await Tally.AssertOneHistoryAsync(ann, bob);
    }

    /// <summary>The older node keeps the quotas, and the younger one runs the group.</summary>
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_full_group_says_so_and_frees_room_by_itself_even_if_the_reports_of_its_smaller_size_are_lost(bool areReportsLost)
    {
        var loss = new MessageLoss();
        await using var cluster = await TestCluster.OfAsync(2, AsRelay, LossySerializer.ConfigOf(loss));
        await cluster.ReadyAsync();
        await using var ann = await FoundOnAsync(cluster[1]);
        await using var bob = await ann.AdmitAsync(cluster[0].Address());
        var id = ann.Group.Id;
        var firstLogs = GroupLogs.Of(_stores[1], id).Where(log => log.Name.Split('/')[0] is "chapter" or "base").ToArray();

        // The group stays full until the relay can store the new base.
        Task waiting;
        using (StoreTrap.AtNewLog(postgres.Server, id, "base/", _schema))
        {
            while (GroupLogs.BytesOf(_stores[1], id, GroupLogs.Of(_stores[1], id)) <= BytesMax)
                Assert.True(await (await bob.WritePageAsync()).WhenFinalAsync(Cancel));
            await bob.Group.WatchStatusAsync(Cancel).FirstAsync(status => status.Troubles is [{ Kind: GroupTroubleKind.Full }], Cancel);
            waiting = await bob.WriteAsync();
            if (areReportsLost) loss.Ignored = ["RelayDeskProtocol.Grew"];
        }
        await Eventually.Holds(() => !GroupLogs.Of(_stores[1], id).Intersect(firstLogs).Any(), "the relay has dropped the first chapter and base");
        if (areReportsLost)
        {
            // The group answers after its report, and the next question takes the report's way.
            await (await cluster[1].OpenAsync(id, Cancel)).StatusAsync(Cancel);
            Assert.True(await CountedBytesAsync() > BytesMax);
            loss.Ignored = [];
        }

        await waiting.WaitAsync(Eventually.Patience, Cancel);
        Assert.InRange(await CountedBytesAsync(), 1, BytesMax / 2);
        await Tally.AssertOneHistoryAsync(ann, bob);

        async Task<long> CountedBytesAsync() => (await cluster[1].Peers.HostedAsync(Cancel)).Single(hosted => hosted.Id == id).Bytes;
    }

    public void Dispose()
    {
        foreach (var store in _stores) store.Dispose();
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private HhsSettings AsRelay(HhsSettings settings)
    {
        _stores.Add(postgres.Open(_schema));
        return settings with { Store = _stores[^1], Relay = new() { Enabled = true, Quotas = new() { ObjectBytesMax = BytesMax } } };
    }

    // A group's id decides on which node it runs.
    private static async Task<Tally> FoundOnAsync(HhsNode node)
    {
        while (true)
        {
            var founder = await Tally.FoundAsync(node.Address());
            if (await TestCluster.HasAsync(node, founder.Group.Id)) return founder;
            await founder.DisposeAsync();
        }
    }

    private const int BytesMax = 400_000;
}
