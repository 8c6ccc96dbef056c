using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Replicas;
using static Hhs.Cluster.Tests.Leasing.LeasedCluster;

namespace Hhs.Cluster.Tests.Leasing;

/// <summary>The database decides which node forms the cluster, and which nodes go on.</summary>
[Collection(PostgresCollection.Name)]
[Trait("Category", "Long")]
public sealed class LeaseTests(SharedPostgres postgres)
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Either_of_two_nodes_goes_on_alone_when_the_other_dies(int victim)
    {
        await using var cluster = new LeasedCluster(postgres);
        var nodes = await cluster.StartAllAsync(2, ShortLease);

        Kill(nodes[victim]);

        await UpAsync(nodes[1 - victim]);
        Assert.Equal(AddressOf(nodes[1 - victim]), cluster.Lease.HolderAddress);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Of_two_nodes_that_cannot_reach_each_other_only_the_holder_of_the_lease_goes_on()
    {
        await using var cluster = new LeasedCluster(postgres);

        var (holder, lowest) = await SplitAsync(cluster, LongLease);

        await lowest.System.WhenTerminated.WaitAsync(Hang.Wait);
        await UpAsync(holder);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_that_cannot_reach_the_holder_of_the_lease_is_not_ready_even_before_it_is_removed()
    {
        await using var cluster = new LeasedCluster(postgres);

        var (holder, lowest) = await SplitAsync(cluster, $"{LongLease}, akka.cluster.split-brain-resolver.stable-after = 1h");

        await Eventually.Holds(async () => await lowest.WhyNotReadyAsync() is { } why && why.Contains("lease", StringComparison.Ordinal), "it is not ready");
        Assert.Null(await holder.WhyNotReadyAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_minority_must_end_even_if_it_holds_the_lease()
    {
        await using var cluster = new LeasedCluster(postgres);
        // The test asks in place of the resolver, which could see the two failures one by one.
        var nodes = await cluster.StartAllAsync(3, $"{LongLease}, akka.cluster.split-brain-resolver.stable-after = 1h");
        var lease = new ResolverLease(null!, (ExtendedActorSystem)nodes[0].System);

        Kill(nodes[1]);
        Kill(nodes[2]);

        await Eventually.Holds(async () => !await lease.Acquire(), "the resolver is told to end this side");
        Assert.Equal(AddressOf(nodes[0]), cluster.Lease.HolderAddress);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_nodes_that_start_at_once_form_one_cluster()
    {
        await using var cluster = new LeasedCluster(postgres);

        // Each is its own only seed, so only the lease can bring them together.
        var nodes = await Task.WhenAll(cluster.StartAsync(0, [0], LongLease), cluster.StartAsync(1, [1], LongLease));

        await UpAsync(nodes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_second_seed_starts_alone_and_frees_the_lease_when_it_stops()
    {
        await using var cluster = new LeasedCluster(postgres);
        var second = await cluster.StartAsync(1, [0, 1], LongLease);
        await UpAsync(second);
        Assert.Equal(AddressOf(second), cluster.Lease.HolderAddress);

        await second.DisposeAsync();

        Assert.Equal(LeaseRecord.Free, cluster.Lease);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_node_on_a_copy_of_the_database_forms_a_cluster_and_does_not_dial_the_holder_in_the_copy()
    {
        using var original = new TcpListener(IPAddress.Loopback, 0);
        original.Start();
        await using var cluster = new LeasedCluster(postgres) { Lease = LeaseRecord.Of($"akka.tcp://hhs@{original.LocalEndpoint}#1", 7) };

        await UpAsync(await cluster.StartAsync(0, [0], ShortLease));

        Assert.False(original.Pending());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_cluster_on_the_same_store_ends()
    {
        await using var cluster = new LeasedCluster(postgres);
        var first = await cluster.StartAsync(0, [0], LongLease);
        await UpAsync(first);

        // Akka itself forms a cluster if a node is its own only seed.
        var second = await cluster.StartAsync(1, [1], LongLease, above: $"akka.cluster.seed-nodes = [\"akka.tcp://hhs@{cluster.Place(1)}\"]");

        await second.System.WhenTerminated.WaitAsync(Hang.Wait);
        await UpAsync(first);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task During_an_outage_of_the_database_a_majority_removes_a_dead_holder_and_then_takes_the_lease()
    {
        await using var cluster = new LeasedCluster(postgres);
        var nodes = await cluster.StartAllAsync(3, LongLease);
        cluster.Database.GoAway();

        Kill(nodes[0]);

        await Eventually.Holds(() => nodes[1..].All(node => Akka.Cluster.Cluster.Get(node.System).State.Members.Count == 2), "the dead node is removed");
        cluster.Database.ComeBack();
        await Eventually.Holds(() => cluster.Lease.HolderAddress != AddressOf(nodes[0]), "the lease has moved");
        await UpAsync(nodes[1..]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task One_of_two_nodes_waits_for_the_database_when_the_other_dies_during_an_outage()
    {
        await using var cluster = new LeasedCluster(postgres);
        var nodes = await cluster.StartAllAsync(2, ShortLease);
        cluster.Database.GoAway();

        Kill(nodes[0]);

        // The pauses between that many attempts add up to several times the lease's timeout.
        await Eventually.Holds(() => cluster.Database.TurnedAway > 25, "the outage has lasted");
        cluster.Database.ComeBack();
        await UpAsync(nodes[1]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_nodes_go_on_after_one_fault_has_cut_them_off_from_each_other_and_from_the_database()
    {
        await using var cluster = new LeasedCluster(postgres);
        var nodes = await cluster.StartAllAsync(2, LongLease);
        cluster.Database.GoAway();
        // A read that was already answered could still decide the split. So the split begins when both nodes have noticed the outage.
        await Eventually.Holds(() => nodes.All(node => node.Journal.Database!.OutageReason is not null), "both nodes wait for the database");
        foreach (var node in nodes) Pulse.Stops(node.System);
        await Eventually.Holds(() => nodes.All(HasQuestion), "both resolvers wait for the lease");

        foreach (var node in nodes) Pulse.Resumes(node.System);
        await Eventually.Holds(() => nodes.All(node => Akka.Cluster.Cluster.Get(node.System).State.Unreachable.IsEmpty), "the network has healed");
        cluster.Database.ComeBack();

        await Eventually.Holds(() => !nodes.Any(HasQuestion), "the questions have ended");
        var third = await cluster.StartAsync(2, [0], LongLease);
        await UpAsync([.. nodes, third]);

        // The new resolvers work.
        await HeardAsync([.. nodes, third]);
        Kill(third);
        await UpAsync(nodes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_unchanged_lease_is_not_reported_while_the_database_serves_only_reads()
    {
        await using var cluster = new LeasedCluster(postgres) { Lease = LeaseRecord.Of("b#1", 7) };
        postgres.Server.Sql(
            $"""
            SET search_path = {cluster.Schema};
            CREATE SEQUENCE refusals;
            CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS
                'BEGIN PERFORM nextval(''refusals''); RAISE read_only_sql_transaction; END';
            CREATE TRIGGER refuse BEFORE UPDATE ON setting EXECUTE FUNCTION refuse()
            """);

        var read = new LeaseStore(cluster.Journal).ReadAsync(last: cluster.Lease.ToBytes());

        await Eventually.Holds(() => read.IsCompleted || postgres.Server.Sql($"SELECT last_value > 2 FROM {cluster.Schema}.refusals") is true, "it tries");
        Assert.False(read.IsCompleted);
        postgres.Server.Sql($"DROP TRIGGER refuse ON {cluster.Schema}.setting");
        Assert.Equal(LeaseRecord.Of("b#1", 7), LeaseRecord.Parse(await read));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_lease_actor_in_the_same_system_continues_the_counter_and_decides_the_open_split()
    {
        await using var cluster = new LeasedCluster(postgres);
        var nodes = await cluster.StartAllAsync(2, LongLease);
        cluster.Database.GoAway();
        await Eventually.Holds(() => nodes[0].Journal.Database!.OutageReason is not null, "the holder waits for the database");
        Kill(nodes[1]);
        await Eventually.Holds(() => HasQuestion(nodes[0]), "the resolver waits for the lease");

        var first = await ActorLookup.FindAsync(nodes[0].System, "/user/hhs/objects/lease");
        await first!.GracefulStop(Hang.Wait);
        var renewed = cluster.Lease = LeaseRecord.Of(cluster.Lease.Holder, 1_000_000);
        var journal = nodes[0].Journal;
        nodes[0].System.ActorOf(Props.Create(() => new LeaseActor(journal, TimeSpan.FromSeconds(1))));
        cluster.Database.ComeBack();

        await UpAsync(nodes[0]);
        await Eventually.Holds(() => cluster.Lease != renewed, "the lease is renewed");
        Assert.True(cluster.Lease.Counter > renewed.Counter);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task With_a_strategy_that_the_app_sets_last_the_first_seed_forms_the_cluster_without_a_lease()
    {
        await using var cluster = new LeasedCluster(postgres);

        await UpAsync(await cluster.StartAsync(0, [0], LongLease, above: "akka.cluster.split-brain-resolver.active-strategy = keep-oldest"));

        Assert.Equal(LeaseRecord.Free, cluster.Lease);
    }

    private static bool HasQuestion(HhsNode node) => NodeLease.Of(node.System).Question is not null;

    // Starts two nodes, and lets each take the other for unreachable. Without the lease, the node with the lowest address would go on.
    private static async Task<(HhsNode Holder, HhsNode Lowest)> SplitAsync(LeasedCluster cluster, string own)
    {
        var holder = await cluster.StartAsync(1, [1], own);
        await UpAsync(holder);
        var lowest = await cluster.StartAsync(0, [1], own);
        await UpAsync(holder, lowest);
        await HeardAsync(holder, lowest);
        Pulse.Stops(holder.System);
        Pulse.Stops(lowest.System);
        return (holder, lowest);
    }
}
