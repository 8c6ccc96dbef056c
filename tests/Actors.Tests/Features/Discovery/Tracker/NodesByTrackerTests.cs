using System.Collections.Concurrent;
using Akka.Actor.Dsl;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Tests.Tracker;

public sealed class NodesByTrackerTests
{
    [Fact]
    public async Task Nodes_that_know_only_a_discovery_tracker_find_each_other_by_the_id_of_an_object()
    {
        await using var bench = new TrackerBench();
        var tracker = await bench.TrackAsync();
        await using var one = await StartAsync(tracker);
        await using var two = await StartAsync(tracker);
        var set = await one.Objects.CreateTypeScriptSetAsync(new() { Seed = "found by its id" });
        await set.AddAsync("bread");
        await tracker.Holds(1);
        var copy = await two.OpenAsync<SetHandle>(set.Id);
        await Eventually.Holds(() => copy.ContainsAsync("bread"), "what the one wrote reaches the other");
        await tracker.Holds(2);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Discovery_learns_of_an_unencrypted_object_only_once_it_is_shared_or_a_peer_has_asked_for_it()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        var carried = new ConcurrentQueue<IReadOnlyCollection<ContentHash>>();
        var source = ann.System.ActorOf(dsl => dsl.Receive<DiscoveryProtocol.Carried>((message, _) => carried.Enqueue(message.Topics)));
        ann.Peers.AddDiscovery(source, priority: 1);
        var (diary, invited, asked) = (await ann.TextAsync("diary"), await ann.TextAsync("invited"), await ann.Objects.CreateAsync<TextHandle>());

        await invited.Object.InviteAsync();
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        await bob.OpenAsync(asked.Id);

        await Eventually.Holds(() => carried.Any(ids => ids.Contains(invited.Id) && ids.Contains(asked.Id)), "both are announced");
        Assert.DoesNotContain(diary.Id, carried.SelectMany(ids => ids));
    }

    /// <summary>Who made the object is not at the tracker, and may be gone: what a relay hosts is found at the relay.</summary>
    [Fact]
    public async Task An_object_that_a_relay_hosts_is_found_through_the_discovery_tracker()
    {
        await using var bench = new TrackerBench();
        var tracker = await bench.TrackAsync();
        await using var relay = await StartAsync(tracker, new() { Enabled = true });
        ContentHash id;
        await using (var maker = await HhsNode.StartAsync(new HhsSettings { Peers = [relay.Address()] }))
        {
            var set = await maker.Objects.CreateTypeScriptSetAsync(new() { Seed = "hosted" });
            await set.AddAsync("bread");
            id = set.Id;
            await Eventually.Holds(async () => (await relay.Objects.ListAsync()).Any(o => o.Id == id && o.Entries == 2), "the relay has it");
        }
        await tracker.Holds(1);
        await using var two = await StartAsync(tracker);
        var copy = await two.OpenAsync<SetHandle>(id);
        await Eventually.Holds(() => copy.ContainsAsync("bread"), "it is found at the relay");
    }

    private static Task<HhsNode> StartAsync(RunningTracker tracker, RelaySettings? relay = null) =>
        HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")], Trackers = [tracker.Pinned], Relay = relay ?? new() });
}
