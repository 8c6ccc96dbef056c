using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Tests.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Tests.Telemetry;

public sealed class ActorTreeTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_actor_tree_shows_the_state_of_each_actor_and_the_peer_of_each_session()
    {
        await using var alice = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var list = await alice.Objects.CreateAsync<SetHandle>();
        await using var bob = await HhsNode.StartAsync(new HhsSettings { Peers = [alice.Address()] });
        await bob.OpenAsync<SetHandle>(list.Id);

        var tree = alice.Actors()!;
        Assert.Equal("Running", tree.Phase);
        Assert.Equal(["audiences", "awaited", "discovery", "introductions", "journal", "mesh", "objects"], tree.Children.Select(c => c.Name));
        Assert.All(All(tree), actor => Assert.NotNull(actor.Age));   // one without has not told what it is for
        var session = Assert.Single(alice.Actors("mesh")!.Children);
        Assert.Equal("Open", session.Phase);
        Assert.StartsWith($"{bob.KeyId.Short} from ", session.About, StringComparison.Ordinal);

        Assert.Equal("Syncing", Assert.Single(alice.Actors($"objects/{NameOf(list)[..8]}")!.Children).Phase);
        Assert.Null(alice.Actors("objects/nothing"));
        Assert.Contains(alice.Actors("/")!.Children, child => child.Name == "user");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_actor_tree_lists_the_busiest_actors_and_counts_the_others()
    {
        await using var node = await HhsNode.StartAsync(new HhsSettings());
        SetHandle[] lists = await Task.WhenAll(Enumerable.Range(0, 30).Select(i => node.Objects.CreateTypeScriptSetAsync(new() { Seed = $"{i}" })));
        Assert.Equal((31, 5), node.Actors("objects", most: 5) is { } objects ? (objects.ChildCount, objects.Children.Count) : default);

        // Nobody is asked: one that is busy is seen to be.
        using var busy = new ManualResetEventSlim();
        var first = lists[7].Object.AskAsync<bool>(new Wait(busy));
        Task[] others = [.. Enumerable.Range(0, 20).Select(_ => lists[7].ContentsAsync())];
        await Eventually.Holds(() => Assert.Single(node.Actors("objects", most: 1)!.Children) is { Waiting: 20 } it && it.Name == NameOf(lists[7]), "the others wait for it");
        busy.Set();
        await Task.WhenAll([first, .. others]);
    }

    private sealed record Wait(ManualResetEventSlim For) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            For.Wait();
            return true;
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_actor_tree_shows_the_restart_count_of_an_actor()
    {
        using var store = new FaultyJournal();
        await using var node = await HhsNode.StartAsync(new HhsSettings { Store = store });
        var list = await node.Objects.CreateAsync<SetHandle>();
        (store.DiskFull, store.FullForNow) = (true, true);
        await Assert.ThrowsAsync<HhsException>(() => list.AddAsync("bread"));
        await Eventually.Holds(() => node.Actors($"objects/{NameOf(list)}") is { Restarts: 1, Phase: "Open" }, "the object has begun anew");
    }

    private static string NameOf(SetHandle list) => list.Id.ToString().Replace('/', '_').Replace('+', '-');

    private static IEnumerable<ActorInfo> All(ActorInfo actor) => actor.Children.SelectMany(All).Prepend(actor);
}
