using System.Reflection;
using Hhs.Actors.Journal;
using Hhs.Actors.Tests.Journal.Postgres;
using Hhs.Cluster.Placement;

namespace Hhs.Cluster.Tests;

/// <summary>The first node on a new store gives it a name. A node that reads another name than the others ends.</summary>
[Trait("Category", "Long")]
public sealed class StoreNameTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_slow_node_keeps_the_name_that_another_node_has_given_the_store_meanwhile()
    {
        using var store = postgres.Open(SharedPostgres.NewSchema());
        var journal = DispatchProxy.Create<IPersistentJournal, NamedAfterRead>();
        ((NamedAfterRead)journal).Store = store;
        await using var cluster = await TestCluster.OfAsync(1);
        var read = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);

        cluster[0].System.ActorOf(NodeCompatibilityActor.Props(journal, name =>
        {
            read.SetResult(name);
            return new("key", name, Shards: 1, Messages: 1);
        }));

        Assert.Equal("07", await read.Task);
    }

    public class NamedAfterRead : DispatchProxy
    {
        public IJournal Store { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            object? result = targetMethod!.Invoke(Store, args);
            if (targetMethod.Name == nameof(IJournal.TryGetSetting) && result is false) Store.PutSetting(StoreKeys.ClusterStore, new byte[] { 7 });
            return result;
        }
    }
}
