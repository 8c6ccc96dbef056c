using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>Spaces are written and read through the node that does not have them, as through the one that has.</summary>
public sealed class SpaceTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;

    private HhsNode Here => _cluster[0];

    public async ValueTask InitializeAsync() => _cluster = await TestCluster.OfAsync(2);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Transactions_write_and_read_every_object_type_hosted_on_another_cluster_node()
    {
        var space = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SpaceHandle>(seed));
        var counter = await space.AddCounterAsync("counter", 5);
        var grow = await space.AddGrowSetAsync("grow", ["first"]);
        var list = await space.AddListAsync("list");
        var log = await space.AddLogAsync("log");
        var record = await space.AddRecordAsync("record");
        var register = await space.AddRegisterAsync("register");
        var set = await space.AddSetAsync("set", ["old"]);
        var text = await space.AddTextAsync("text");
        Assert.Equal([counter, grow, list, log, record, register, set, text], await space.MembersAsync());

        var done = await space.TransactAsync(tx => tx
            .Require(grow.Has("first"), record.IsFree(12), counter.AtLeast(1))
            .Increment(counter, 2).Add(grow, "second").Insert(list, -1, "x", "y").Append(log, "line").Set(record, 12, "ann").Set(register, "v")
            .Add(set, "new").Remove(set, "old").Insert(text, 0, "hello"));
        Assert.True(done.IsLive);
        Assert.Equal(["counter", "grow", "list", "log", "record", "register", "set", "set", "text"], done.Account.Operations.Select(op => op.Member.Name));
        var then = (await space.ReadAsync()).Version;
        await space.TransactAsync(tx => tx.Delete(text, 0, 4).Delete(list, 0, 1).Clear(register));

        var now = await space.ReadAsync();
        Assert.Equal((7, "o"), ((int)now.ValueOf(counter), now.TextOf(text)));
        Assert.Null(now.ValueOf(register));
        Assert.Equal<Literal>(["y"], now.ItemsOf(list));
        Assert.Equal<Literal>(["new"], now.ElementsOf(set));
        Assert.Equal((Literal)"line", Assert.Single(now.RecordsOf(log)).Value);
        Assert.True(now.Has(grow, "second") && !now.Has(grow, "third") && now.ElementsOf(grow).Count == 2);
        Assert.Equal(((Literal)"ann", null), (now.ValueOf(record, 12), now.ValueOf(record, 13)));
        Assert.Equal("12", Assert.Single(now.FieldsOf(record)).Name);
        Assert.Equal((Literal)"v", (await space.ReadAtAsync(then, register)).ValueOf(register));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Refusals_and_outcomes_of_transactions_arrive_intact_from_another_node()
    {
        var space = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SpaceHandle>(seed));
        var seats = await space.AddRecordAsync("seats");
        var taken = await space.TransactAsync(tx => tx.Require(seats.IsFree(1)).Set(seats, 1, "ann"));
        var refused = await Assert.ThrowsAsync<TransactionRefusedException>(() => space.TransactAsync(tx => tx.Require(seats.IsFree(1)).Set(seats, 1, "bob")));
        Assert.Equal(seats.IsFree(1), refused.FailedCondition);
        Assert.IsType<SettledReason.ConditionFails>(refused.Reason);

        await using var fates = taken.FatesAsync(TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);
        var next = fates.MoveNextAsync();
        await space.SealAsync();
        Assert.True(await next);
        Assert.True(Assert.IsType<TransactionFate.Final>(fates.Current).Account.IsFinal);
        Assert.Empty(await space.ReviewAsync());
        Assert.Empty(await space.ConflictsAsync());
        Assert.Empty(await space.EquivocationsAsync());
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Finalizing_transactions_through_all_cluster_nodes_never_conflicts_even_when_their_data_moves_to_another_node()
    {
        var space = await ElsewhereAsync(seed => Here.Objects.CreateAsync<SpaceHandle>(seed));
        await SealThroughAllAsync();
        await _cluster.LeaveAsync(_cluster[1]);
        await SealThroughAllAsync();
        Assert.Empty(await space.ContradictingSealsAsync());
        Assert.Empty(await space.EquivocationsAsync());

        Task SealThroughAllAsync() => Task.WhenAll(
            _cluster.Nodes.SelectMany(node => Enumerable.Range(0, 10).Select(async _ => await (await node.OpenAsync<SpaceHandle>(space.Id)).SealAsync())));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task Permissions_hosted_on_another_cluster_node_can_be_granted_and_required_in_transactions()
    {
        var space = await ElsewhereAsync(seed => Here.SpaceAsync(seed, options => options with
        {
            Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["sell"] = ["creator"] },
            Requires = new Dictionary<string, string> { ["transact"] = "sell" },
        }));
        var stranger = SecretKey.Generate(SystemRandom.Instance);
        await space.Capabilities.AddIdentityAsync(stranger.PublicKey);
        await space.Capabilities.GrantAsync(stranger.KeyId, "sell");
        Assert.True(await space.Capabilities.HasAsync(stranger.KeyId, "sell"));
        Assert.Equal("sell", Assert.Single(space.Create.Requires).Value);
        Assert.True(space.Create.IsCreator(Here.KeyId.ToString()));
        var stock = await space.AddCounterAsync("stock", 1);
        await space.TransactAsync(tx => tx.Require(stock.AtLeast(1), space.Holds(stranger.KeyId, "sell")).Decrement(stock));
        Assert.Equal(0, (await space.ReadAsync(stock)).ValueOf(stock));
    }

    private async Task<SpaceHandle> ElsewhereAsync(Func<string, Task<SpaceHandle>> create)
    {
        for (int seed = 0; ; seed++)
        {
            var made = await create($"seed {seed}");
            if (await TestCluster.HasAsync(_cluster[1], made.Id)) return made;
        }
    }
}
