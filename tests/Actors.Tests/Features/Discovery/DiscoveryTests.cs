using System.Collections.Concurrent;
using Akka.Actor;
using Hhs.Actors.Discovery;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Mesh;
using Hhs.Model.Hashing;
using Hhs.Protocols.Swarm;

namespace Hhs.Actors.Tests.Discovery;

public sealed class DiscoveryTests : IAsyncLifetime
{
    private readonly MeshNet _net = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _net.DisposeAsync();

    [Fact]
    public async Task Nodes_without_configured_peers_find_each_other_through_a_discovery_source()
    {
        var directory = new Directory();
        var one = await Start("one", directory);
        var set = await MeshNet.NewSet(one, "s");
        await directory.Carries(one, set.Id);
        var other = await Start("other", directory);
        var copy = await other.OpenAsync<SetHandle>(set.Id);
        await MeshNet.Syncs(set, copy, "found");
        Assert.Single(await one.Peers.ListAsync());
    }

    [Fact]
    public async Task A_second_object_syncs_over_the_existing_connection()
    {
        var directory = new Directory();
        var one = await Start("one", directory);
        var first = await MeshNet.NewSet(one, "first");
        var second = await MeshNet.NewSet(one, "second");
        await directory.Carries(one, first.Id, second.Id);
        var other = await Start("other", directory);
        await MeshNet.Syncs(first, await other.OpenAsync<SetHandle>(first.Id), "first");
        await MeshNet.Syncs(second, await other.OpenAsync<SetHandle>(second.Id), "second");
        Assert.Single(await one.Peers.ListAsync());
        Assert.Single(await other.Peers.ListAsync());
    }

    [Fact]
    public async Task A_connection_made_for_one_object_does_not_reveal_other_objects()
    {
        // Each says so in its log as soon as it is asked for one object that it does not have.
        HhsSettings Telling(HhsSettings settings) => settings with { Mesh = MeshNet.Quick with { DeclinedTopicsMax = 1 } };
        var directory = new Directory();
        var one = await Start("one", directory, Telling);
        var log = new LogProbe(one.System);
        var shared = await MeshNet.NewSet(one, "shared");
        var other = await Start("other", new Directory(), Telling);
        var otherLog = new LogProbe(other.System);
        var own = await MeshNet.NewSet(other, "of the other alone");
        var alsoOwn = await MeshNet.NewSet(one, "of the one alone");
        var copy = await MeshNet.NewSet(other, "shared");
        directory.Add(shared.Id, other);   // from here on the one dials, and asks for what is there
        await MeshNet.Syncs(shared, copy, "shared");
        Assert.DoesNotContain(log.Since(0).Concat(otherLog.Since(0)), l => l.Contains("unavailable topics", StringComparison.Ordinal));
        Assert.False(await MeshNet.Has(one, own.Id));
        Assert.False(await MeshNet.Has(other, alsoOwn.Id));
    }

    [Fact]
    public async Task Unreachable_or_wrong_addresses_from_peer_discovery_do_not_prevent_syncing_with_a_valid_peer()
    {
        var directory = new Directory();
        var one = await Start("one", directory);
        var set = await MeshNet.NewSet(one, "s");
        directory.Add(set.Id, MeshNet.NewKey().KeyId, "mem://nobody", "xyz://unknown.scheme", "no address", "mem://one");
        directory.Add(set.Id, one);
        var other = await Start("other", directory);
        var copy = await other.OpenAsync<SetHandle>(set.Id);
        await MeshNet.Syncs(set, copy, "among wrong ones");
    }

    [Fact]
    public async Task A_discovery_source_of_lower_priority_is_asked_when_the_first_finds_too_few_peers()
    {
        Directory near = new(), far = new();
        var one = await Start("one", new Directory());
        var set = await MeshNet.NewSet(one, "s");
        far.Add(set.Id, one);
        var other = await Start("other", near);
        other.Peers.AddDiscovery(far.Source(other), 7);
        var copy = await other.OpenAsync<SetHandle>(set.Id);
        await MeshNet.Syncs(set, copy, "found by the second source");
        Assert.Contains(set.Id, near.Asked);
    }

    [Fact]
    public async Task Discovery_connects_only_to_the_target_number_of_peers()
    {
        var directory = new Directory();
        var many = new List<HhsNode>();
        for (int i = 0; i < 6; i++) many.Add(await Start($"n{i}", new Directory()));
        var sets = await Task.WhenAll(many.Select(n => MeshNet.NewSet(n, "s")));
        foreach (var node in many) directory.Add(sets[0].Id, node);
        var seeker = await Start("seeker", directory, s => s with { Discovery = s.Discovery with { Swarm = s.Discovery.Swarm with { TargetPeers = 2 } } });
        var copy = await seeker.OpenAsync<SetHandle>(sets[0].Id);
        await MeshNet.PeerCount(seeker, 2);
        await copy.AddAsync("x");
        await Eventually.Holds(async () => (await Task.WhenAll(sets.Select(s => s.ContainsAsync("x")))).Count(has => has) == 2, "two have it");
        Assert.Equal(2, (await seeker.Peers.ListAsync()).Count);
    }

    [Fact]
    public async Task Discovery_replaces_a_lost_peer_with_another()
    {
        var directory = new Directory();
        var first = await Start("first", new Directory());
        var set = await MeshNet.NewSet(first, "s");
        directory.Add(set.Id, first);
        var seeker = await Start("seeker", directory);
        var copy = await seeker.OpenAsync<SetHandle>(set.Id);
        await MeshNet.PeerCount(seeker, 1);
        await first.DisposeAsync();
        var second = await Start("second", new Directory());
        var again = await MeshNet.NewSet(second, "s");
        directory.Add(set.Id, second);
        await MeshNet.Syncs(again, copy, "with the one that took its place");
    }

    [Fact]
    public async Task An_object_in_passive_mode_triggers_no_peer_discovery_but_syncs_with_a_peer_that_dials_in()
    {
        var directory = new Directory();
        var one = await Start("one", new Directory());
        var set = await MeshNet.NewSet(one, "s");
        directory.Add(set.Id, one);
        var shy = await Start("shy", directory);
        shy.Peers.SetMode(set.Id, TopicMode.Passive);
        var copy = await MeshNet.NewSet(shy, "s");
        var marker = await MeshNet.NewSet(shy, "marker");
        await Eventually.Holds(() => directory.Asked.Contains(marker.Id), "the active object is looked for");
        Assert.DoesNotContain(set.Id, directory.Asked);
        one.Peers.Add(shy.Address());
        await MeshNet.Syncs(set, copy, "let in");
        Assert.DoesNotContain(set.Id, directory.Asked);
    }

    [Fact]
    public async Task With_PoolReuse_a_peer_discovered_for_one_object_is_also_asked_for_other_objects()
    {
        var hub = await Start("hub", new Directory());
        var first = await MeshNet.NewSet(hub, "first");
        var directory = new Directory();
        directory.Add(first.Id, hub);   // and nothing is known of the second
        var second = await MeshNet.NewSet(hub, "second");
        var node = await Start("node", directory, s => s with { Discovery = s.Discovery with { PoolReuse = true } });
        await MeshNet.Syncs(first, await node.OpenAsync<SetHandle>(first.Id), "first");
        await MeshNet.Syncs(second, await node.OpenAsync<SetHandle>(second.Id), "second");
    }

    [Fact]
    public async Task Discovery_sources_are_told_all_active_objects_and_no_dormant_ones()
    {
        var directory = new Directory();
        var node = await Start("node", directory);
        var sets = new List<SetHandle>();
        for (int i = 0; i < 50; i++) sets.Add(await MeshNet.NewSet(node, $"{i}"));
        await directory.Carries(node, [.. sets.Select(s => s.Id)]);
        node.Peers.SetMode(sets[7].Id, TopicMode.Dormant);
        await Eventually.Holds(() => directory.Carried.TryGetValue(node, out var carried) && carried.Count == 49 && !carried.Contains(sets[7].Id), "what is dormant is not announced");
    }

    /// <summary>A source may say what it likes: of one answer so many candidates are taken as a topic has room for.</summary>
    [Fact]
    public async Task No_more_than_CandidatesMax_candidates_of_one_discovery_answer_are_dialled()
    {
        var transport = new DialRecorder();
        var settings = new HhsSettings
        {
            Mesh = MeshNet.Quick with { DialsPerSecondMax = 1000 }, ExtraTransports = [transport],
            Discovery = new() { Swarm = SwarmSettings.Default with { CandidatesMax = 5, DialsMax = 5, RedialMin = TimeSpan.FromMilliseconds(10), RedialMax = TimeSpan.FromMilliseconds(10) } },
        };
        await using var node = await HhsNode.StartAsync(settings, LogProbe.Config);
        var candidates = Enumerable.Range(0, 10_000).Select(i => new SwarmCandidate(MeshNet.NewKey().KeyId, $"nobody://peer{i}")).ToList();
        node.Peers.AddDiscovery(node.System.ActorOf(Props.Create(() => new SaysItOnce(candidates))), 0);
        await MeshNet.NewSet(node, "s");
        await Eventually.Holds(() => transport.Dials.CountBy(d => d.To).Count(d => d.Value > 2) >= 5, "all that were taken have been dialled again and again");
        Assert.Equal(candidates.Take(5).Select(c => new Uri(c.Address)).ToHashSet(), transport.Dials.Select(d => d.To).ToHashSet());
    }

    private sealed class SaysItOnce : ReceiveActor
    {
        public SaysItOnce(IReadOnlyList<SwarmCandidate> candidates)
        {
            bool said = false;
            Receive<DiscoveryProtocol.Find>(find =>
            {
                if (!said) Sender.Tell(new DiscoveryProtocol.Found(find.Topic, candidates));
                said = true;
            });
        }
    }

    private async Task<HhsNode> Start(string name, Directory directory, Func<HhsSettings, HhsSettings>? change = null)
    {
        var settings = new HhsSettings
        {
            Discovery = new()
            {
                NextSourceAfter = TimeSpan.FromMilliseconds(50),
                Swarm = SwarmSettings.Default with { DiscoverEvery = TimeSpan.FromMilliseconds(100), DiscoverMax = TimeSpan.FromMilliseconds(400), RedialMin = TimeSpan.FromMilliseconds(20), RedialMax = TimeSpan.FromMilliseconds(200) },
            },
        };
        var node = await _net.StartAsync(name, change?.Invoke(settings) ?? settings);
        node.Peers.AddDiscovery(directory.Source(node), 0);
        return node;
    }

    /// <summary>Who has what, as somebody says who may be right.</summary>
    private sealed class Directory
    {
        private readonly ConcurrentDictionary<ContentHash, ConcurrentQueue<SwarmCandidate>> _known = new();

        public ConcurrentBag<ContentHash> Asked { get; } = [];

        public ConcurrentDictionary<HhsNode, IReadOnlyCollection<ContentHash>> Carried { get; } = new();

        public void Add(ContentHash topic, HhsNode node) => Add(topic, node.KeyId, node.Address().Endpoint.OriginalString);

        public void Add(ContentHash topic, Model.Identity.KeyId key, params string[] addresses)
        {
            foreach (string address in addresses) _known.GetOrAdd(topic, _ => []).Enqueue(new(key, address));
        }

        public IActorRef Source(HhsNode node) => node.System.ActorOf(Props.Create(() => new Listed(this, node)));

        public Task Carries(HhsNode node, params ContentHash[] topics) => Eventually.Holds(
            () => Carried.TryGetValue(node, out var carried) && topics.All(carried.Contains) && topics.All(t => _known.TryGetValue(t, out var known) && known.Any(c => c.KeyId == node.KeyId)), "the source knows what is carried");

        private sealed class Listed : ReceiveActor
        {
            public Listed(Directory directory, HhsNode node)
            {
                Receive<DiscoveryProtocol.Carried>(carried =>
                {
                    foreach (var topic in carried.Topics) if (!directory._known.TryGetValue(topic, out var known) || known.All(c => c.KeyId != node.KeyId)) directory.Add(topic, node);
                    directory.Carried[node] = carried.Topics;
                });
                Receive<DiscoveryProtocol.Find>(find =>
                {
                    directory.Asked.Add(find.Topic);
                    if (directory._known.TryGetValue(find.Topic, out var known)) Sender.Tell(new DiscoveryProtocol.Found(find.Topic, [.. known]));
                });
            }
        }
    }
}
