using Akka.Actor;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Tests.Node;

/// <summary>Handles of objects whose peers are away: had at once, filled when a peer comes.</summary>
public sealed class FollowingHandlesTests
{
    private static readonly HhsSettings Listening = new() { Listen = [new Uri("ws://127.0.0.1:0")] };

    // Many tries end before the peer comes.
    private static readonly HhsSettings Impatient = new() { Objects = new() { FetchTimeout = TimeSpan.FromMilliseconds(200), AwaitedMax = 2 } };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task FollowAsync_returns_a_handle_before_the_object_arrives_and_its_first_change_has_the_contents()
    {
        await using var writer = await HhsNode.StartAsync(Listening);
        var set = await writer.Objects.CreateAsync<SetHandle>();
        await set.AddAsync("bread");

        await using var reader = await HhsNode.StartAsync(Impatient);
        var copy = await reader.FollowAsync<SetHandle>(set.Id);
        Assert.Equal(set.Id, (await Assert.ThrowsAsync<ObjectNotHereException>(() => copy.ContentsAsync())).Id);
        Assert.Contains("not here yet", (await Assert.ThrowsAsync<ObjectNotHereException>(() => copy.AddAsync("milk"))).Message, StringComparison.Ordinal);
        Assert.Equal("", copy.Object.TypeId);
        await using var changes = copy.ChangesAsync(Cancel).GetAsyncEnumerator(Cancel);
        var first = changes.MoveNextAsync();

        reader.Peers.Add(writer.Address());
        Assert.True(await first);
        Assert.Equal<Literal>(["bread"], changes.Current.Added);
        Assert.Equal(NativeSetType.Id, copy.Object.TypeId);
        await copy.AddAsync("milk");
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal<Literal>(["milk"], changes.Current.Added);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task FollowAsync_fetches_the_object_although_nobody_waits_for_it()
    {
        await using var writer = await HhsNode.StartAsync(Listening);
        var text = await writer.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "Hello");
        await using var reader = await HhsNode.StartAsync(Impatient);
        var copy = await reader.FollowAsync<TextHandle>(text.Id);
        reader.Peers.Add(writer.Address());
        await Eventually.Holds(async () => (await reader.Objects.ListAsync()).Any(o => o.Id == text.Id), "it is stored");
        await copy.WhenHereAsync(Cancel);
        await Eventually.Holds(async () => await copy.TextAsync() == "Hello", "all of it is here");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_handle_from_FollowAsync_reports_the_current_contents_as_its_first_change_for_each_object_type()
    {
        await using var node = await HhsNode.StartAsync(new());
        var counter = await node.CounterAsync("counter", initial: 5);
        Assert.Equal(5, (await FirstOf((await node.FollowAsync<CounterHandle>(counter.Id)).ChangesAsync(Cancel))).Total);
        var register = await node.Objects.CreateAsync<RegisterHandle>();
        await register.SetAsync("x");
        Assert.Equal((Literal)"x", (await FirstOf((await node.FollowAsync<RegisterHandle>(register.Id)).ChangesAsync(Cancel))).After.Value);
        var record = await node.Objects.CreateAsync<RecordHandle>();
        await record.SetAsync("name", "ann");
        Assert.Equal(["name"], (await FirstOf((await node.FollowAsync<RecordHandle>(record.Id)).ChangesAsync(Cancel))).Fields);
        var list = await node.Objects.CreateAsync<SequenceHandle>();
        await list.InsertAsync(0, "a", "b");
        Assert.Equal<Literal>(["a", "b"],
            Assert.Single((await FirstOf((await node.FollowAsync<SequenceHandle>(list.Id)).ChangesAsync(Cancel))).Splices).Inserted);
        var text = await node.Objects.CreateAsync<TextHandle>();
        await text.InsertAsync(0, "Hello");
        Assert.Equal("Hello", Assert.Single((await FirstOf((await node.FollowAsync<TextHandle>(text.Id)).ChangesAsync(Cancel))).Splices).Inserted);
        var grow = await node.GrowSetAsync("growset", ["a"]);
        Assert.Single((await FirstOf((await node.FollowAsync<GrowSetHandle>(grow.Id)).ChangesAsync(Cancel))).Added);
        var log = await node.Objects.CreateAsync<LogHandle>();
        await log.AppendAsync("first");
        Assert.Equal((Literal)"first", Assert.Single((await FirstOf((await node.FollowAsync<LogHandle>(log.Id)).ChangesAsync(Cancel))).Added).Record.Value);
        var space = await node.Objects.CreateAsync<SpaceHandle>();
        var member = await space.AddCounterAsync("stock");
        Assert.Contains(member.Id, (await FirstOf((await node.FollowAsync<SpaceHandle>(space.Id)).ChangesAsync(Cancel))).Members);
        var caps = await node.CapabilitiesAsync("team", new Dictionary<string, string[]> { ["vote"] = ["creator"] });
        var delta = await FirstOf((await node.FollowAsync<CapabilitiesHandle>(caps.Id)).Object.ChangesAsync<ObjectDelta>(new ObjectMessages.Changes(), Cancel));
        Assert.False(delta.IsEmpty);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Properties_of_a_transaction_space_from_FollowAsync_throw_until_it_has_arrived_from_a_peer()
    {
        await using var writer = await HhsNode.StartAsync(Listening);
        var space = await writer.Objects.CreateAsync<SpaceHandle>();
        await using var reader = await HhsNode.StartAsync(Impatient);
        var copy = await reader.FollowAsync<SpaceHandle>(space.Id);
        Assert.Throws<ObjectNotHereException>(() => copy.HasFinality);
        reader.Peers.Add(writer.Address());
        await copy.WhenHereAsync(Cancel);
        Assert.True(copy.HasFinality);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Following_an_object_of_another_type_fails_at_once_or_when_the_object_arrives()
    {
        await using var writer = await HhsNode.StartAsync(Listening);
        var counter = await writer.Objects.CreateAsync<CounterHandle>();
        string expected = $"object {counter.Id} is a counter, not a set";
        Assert.Equal(expected, (await Assert.ThrowsAsync<HhsException>(() => writer.FollowAsync<SetHandle>(counter.Id))).Message);

        await using var reader = await HhsNode.StartAsync(Impatient);
        var copy = await reader.FollowAsync<SetHandle>(counter.Id);
        reader.Peers.Add(writer.Address());
        Assert.Equal(expected, (await Assert.ThrowsAsync<HhsException>(() => copy.WhenHereAsync(Cancel))).Message);
        Assert.Equal(expected, (await Assert.ThrowsAsync<HhsException>(() => FirstOf(copy.ChangesAsync(Cancel)))).Message);
        await Assert.ThrowsAsync<HhsException>(() => copy.ContentsAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task FollowAsync_refuses_to_wait_for_more_missing_objects_than_AwaitedMax()
    {
        await using var node = await HhsNode.StartAsync(Impatient);
        var (one, two, three) = (ContentHash.Of([1]), ContentHash.Of([2]), ContentHash.Of([3]));
        await node.FollowAsync(one);
        await node.FollowAsync(two);
        await node.FollowAsync(two);
        var refused = await Assert.ThrowsAsync<HhsException>(() => node.FollowAsync(three));
        Assert.Equal(RejectCode.OverLimit, refused.Why.Code);
        Assert.Contains("hhs.objects.awaited-max", refused.Message, StringComparison.Ordinal);
        node.Objects.Unfollow(one);
        await node.FollowAsync(three);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Waiting_for_peers_can_be_cancelled()
    {
        await using var node = await HhsNode.StartAsync(new());
        var unknown = ContentHash.Of([1]);
        using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => node.OpenAsync<SetHandle>(unknown, soon.Token));
        var copy = await node.FollowAsync<SetHandle>(unknown);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => copy.WhenHereAsync(soon.Token));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => FirstOf(copy.ChangesAsync(soon.Token)));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Handles_of_a_stopped_node_throw_ObjectDisposedException(bool isInSystemOfApp)
    {
        using var app = isInSystemOfApp ? ActorSystem.Create("app", LogProbe.Config) : null;
        var node = app is null ? await HhsNode.StartAsync(new()) : await HhsNode.StartInAsync(app, new());
        var set = await node.Objects.CreateAsync<SetHandle>();
        await using var changes = set.ChangesAsync(Cancel).GetAsyncEnumerator(Cancel);
        var next = changes.MoveNextAsync();
        await set.AddAsync("bread");
        await node.DisposeAsync();
        while (true)
        {
            // The first change may have been told before.
            if (await Record.ExceptionAsync(async () => await next) is { } ended)
            {
                Assert.IsType<ObjectDisposedException>(ended);
                break;
            }
            next = changes.MoveNextAsync();
        }
        Assert.Contains("node has been stopped", (await Assert.ThrowsAsync<ObjectDisposedException>(() => set.AddAsync("milk"))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => FirstOf(set.ChangesAsync(Cancel)));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => node.Objects.CreateAsync<SetHandle>());
    }

    private static async Task<T> FirstOf<T>(IAsyncEnumerable<T> changes)
    {
        await foreach (var change in changes) return change;
        throw new InvalidOperationException("the changes have ended");
    }
}
