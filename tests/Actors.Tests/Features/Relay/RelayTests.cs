using Akka.Actor;
using Hhs.Actors.Audiences;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Actors.Tests.Audiences;
using Hhs.Actors.Tests.Hostile;
using Hhs.Actors.Tests.Mesh;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;
using Hhs.Protocols;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Relay;

public sealed class RelayTests : IAsyncLifetime
{
    private static readonly TypeRegistry None = new();

    private readonly MeshNet _net = new();
    private readonly string _folders = Directory.CreateTempSubdirectory("hhs-relay").FullName;
    private readonly RelayClock _clock = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        Directory.Delete(_folders, recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_devices_that_are_never_online_together_sync_through_a_relay_that_does_not_know_the_object_type()
    {
        var relay = await Start(types: None);
        ContentHash id;
        await using (var alice = await Client(relay, "alice"))
        {
            var set = await MeshNet.NewSet(alice, "s");
            await set.AddAsync("from alice");
            id = set.Id;
            await HasAll(relay, id, 2);
        }
        await using (var bob = await Client(relay, "bob"))
        {
            var copy = await bob.OpenAsync<SetHandle>(id);
            await Eventually.Holds(() => copy.ContainsAsync("from alice"), "bob has what alice wrote");
            await copy.AddAsync("from bob");
            await HasAll(relay, id, 3);
        }
        await using var again = await Client(relay, "alice");
        var hers = await again.OpenAsync<SetHandle>(id);
        await Eventually.Holds(() => hers.ContainsAsync("from bob"), "alice has what bob wrote");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_stops_hosting_an_object_that_its_operator_deletes()
    {
        var relay = await Start(types: None);
        ContentHash id;
        await using (var alice = await Client(relay, "alice"))
        {
            id = (await MeshNet.NewSet(alice, "s")).Id;
            await HasAll(relay, id, 1);
        }
        await relay.Objects.DropAsync(id);
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Count == 0 && relay.Journal.Settings("relay/").Count == 0,
            "nothing of it is left");
        Assert.Empty(await relay.Objects.ListAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_does_not_forward_an_invalid_operation_of_a_known_type()
    {
        var relay = await Start(listen: "ws://127.0.0.1:0");
        var log = new LogProbe(relay.System);
        var alice = await Client(relay);
        var set = await MeshNet.NewSet(alice, "s");
        await HasAll(relay, set.Id, 1);
        await using var liar = await RawPeer.JoinedAsync(Web(relay), set.Id);
        var bad = InventedLog.Entry(Literal.Map.Of(("action", "nonsense")), Position.Of([set.Id]));
        await liar.AnnounceAsync(bad.Hash);
        await liar.ShowAsync(bad);
        await log.Says("InvalidOperation");
        await set.AddAsync("good");
        await HasAll(relay, set.Id, 2);
        Assert.Equal(2, (await set.Object.StatusAsync()).Entries);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_enforces_the_object_quota_per_key_before_and_after_a_restart()
    {
        string folder = Path.Combine(_folders, "relay");
        var settings = new RelaySettings { Quotas = new() { ObjectsPerKeyMax = 2 } };
        var (alice, bob) = (MeshNet.NewKey(), MeshNet.NewKey());
        IEnumerable<ContentHash> hosted;
        await using (var relay = await Start(settings, folder: folder))
        {
            var log = new LogProbe(relay.System);
            var node = await Client(relay, key: alice);
            for (int i = 0; i < 3; i++) await MeshNet.NewSet(node, $"of alice {i}");
            await log.Says("is not hosted for");
            var set = await MeshNet.NewSet(await Client(relay, key: bob), "of bob");
            await HasAll(relay, set.Id, 1);
            var objects = await relay.Peers.HostedAsync();
            Assert.Equal(2, objects.Count(o => o.Owner == alice.KeyId));
            Assert.All(objects, o => Assert.Equal(relay.Journal.BytesOf(o.Id), o.Bytes));
            hosted = objects.Select(o => o.Id);
        }
        await using var again = await Start(settings, folder: folder);
        var later = new LogProbe(again.System);
        Assert.Equal(hosted, (await again.Peers.HostedAsync()).Select(o => o.Id));
        await MeshNet.NewSet(await Client(again, key: alice), "of alice, later");
        await later.Says("is not hosted for");
        Assert.Equal(hosted, (await again.Peers.HostedAsync()).Select(o => o.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_peer_that_is_not_allowed_cannot_distinguish_a_relay_from_an_ordinary_node()
    {
        var alice = MeshNet.NewKey();
        var relay = await Start(new() { Allow = [alice.KeyId] }, listen: "ws://127.0.0.1:0");
        var hosted = await MeshNet.NewSet(await Client(relay, key: alice), "hosted");
        await HasAll(relay, hosted.Id, 1);
        await using var plain = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Mesh = MeshNet.Quick }, LogProbe.Config);
        var transcripts = new List<string>();
        foreach (var (node, topic) in new[] { (relay, hosted.Id), (relay, ContentHash.Of("unknown"u8)), (plain, hosted.Id) })
        {
            var open = await MeshNet.NewSet(node, "open");
            await using var prober = await RawPeer.JoinedAsync(Web(node), open.Id);
            transcripts.Add(string.Join('\n', await AudienceTests.Probe(prober, open.Id.ToString(), topic.ToString())));
            await using var original = await RawPeer.AsOriginalAsync(Web(node));
            await original.SendMuxAsync(new MuxFrame.Interest(topic.ToString()));
            Assert.Equal(new MuxFrame.Reject(topic.ToString()), await original.NextMuxAsync());
            await original.IsClosedAsync();
        }
        Assert.Contains("Reject", transcripts[0], StringComparison.Ordinal);
        Assert.Single(transcripts.Distinct());
        Assert.Equal([hosted.Id], (await relay.Peers.HostedAsync()).Select(o => o.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_flood_of_requests_for_nonexistent_objects_stays_within_the_relay_quota_and_leaves_no_records()
    {
        var relay = await Start(new() { FetchesPerKeyMax = 8, Quotas = new() { ObjectsMax = 40, ObjectsPerKeyMax = 15 } }, listen: "ws://127.0.0.1:0", fetchTimeout: TimeSpan.FromMilliseconds(200));
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async flooder =>
        {
            int count = flooder == 0 ? 300 : 30;
            await using var peer = await RawPeer.WithChannelAsync(Web(relay));
            for (int i = 0; i < count; i++) await peer.SendMuxAsync(new MuxFrame.Interest($"{ContentHash.Of(BitConverter.GetBytes((flooder * 1000) + i))}"));
            var rejected = new HashSet<string>();
            int most = 0;
            while (rejected.Count < count)
            {
                if (await peer.NextMuxAsync() is not MuxFrame.Reject(var topic)) continue;
                rejected.Add(topic);
                if (rejected.Count % 10 == 0) most = Math.Max(most, (await relay.Peers.HostedAsync()).Count);
            }
            Assert.InRange(most, 0, 40);
        }));
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Count == 0, "what could not be fetched takes no place");
        Assert.Empty(relay.Journal.Settings("relay/"));
        var set = await MeshNet.NewSet(await Client(relay), "honest");
        await HasAll(relay, set.Id, 1);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_drops_an_unused_object_after_the_retention_time_and_hosts_it_again_on_request()
    {
        var relay = await Start(new() { SweepEvery = TimeSpan.FromMilliseconds(5), Quotas = new() { Retain = TimeSpan.FromDays(90) } });
        var log = new LogProbe(relay.System);
        var alice = await Client(relay);
        var used = await MeshNet.NewSet(alice, "used");
        ContentHash unused;
        await using (var bob = await Client(relay, "bob"))
        {
            unused = (await MeshNet.NewSet(bob, "unused")).Id;
            await HasAll(relay, unused, 1);
            await HasAll(relay, used.Id, 1);
        }
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Count(o => o.Users > 0) == 1, "Bob has gone");
        await _clock.JumpAsync(relay.Journal, days: 365);   // A jump counts as one day.
        await _clock.RunAsync(relay.Journal, days: 88);
        Assert.Contains(unused, (await relay.Peers.HostedAsync()).Select(o => o.Id));
        await _clock.RunAsync(relay.Journal, days: 2);
        await Eventually.Holds(async () => !await MeshNet.Has(relay, unused), "it is dropped");
        await log.Says($"WarningLevel Object {unused} is dropped");
        await Eventually.Holds(() => relay.Journal.Settings("relay/").Count == 1, "and its record");
        Assert.Equal([used.Id], (await relay.Peers.HostedAsync()).Select(o => o.Id));
        await MeshNet.Syncs(used, await alice.OpenAsync<SetHandle>(used.Id), "the other is not");
        await using var again = await Client(relay, "bob");
        await HasAll(relay, unused, 1);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_keeps_a_users_index_of_encrypted_objects_longer_than_other_unused_objects()
    {
        var relay = await Start(new() { SweepEvery = TimeSpan.FromMilliseconds(5), Quotas = new() { Retain = TimeSpan.FromDays(90) } });
        ContentHash diary, home;
        await using (var lost = await Client(relay, "lost"))
        {
            diary = (await lost.Objects.CreateAsync<TextHandle>(isPrivate: true)).Id;
            await lost.PrivateIndex.UpdateAsync();
            home = lost.PrivateIndex.Home.Id!.Value;
            await Eventually.Holds(async () => await MeshNet.Has(relay, diary) && await MeshNet.Has(relay, home), "both are hosted");
        }
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).All(o => o.Users == 0), "the device has gone");
        await Eventually.Holds(async () =>
        {
            await _clock.RunAsync(relay.Journal, days: 91);   // again, should news of a last use come late
            return (await relay.Peers.HostedAsync()).All(o => o.Id != diary);
        }, "the diary is dropped");
        Assert.Equal([home], (await relay.Peers.HostedAsync()).Select(o => o.Id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_resumes_an_interrupted_fetch_and_removes_its_record_if_no_peer_has_the_object()
    {
        var (journal, id, owner) = (new MemoryJournal(), ContentHash.Of("asked for"u8), MeshNet.NewKey().KeyId);
        journal.PutSetting($"relay/{id}", System.Text.Encoding.UTF8.GetBytes($"{owner} 1700000000"));
        journal.PutSetting("relay/no id", new byte[] { 1 });
        await using var relay = await _net.StartAsync("relay", new HhsSettings
        {
            Relay = new() { Enabled = true, Quotas = new() { Retain = TimeSpan.FromDays(100_000) } }, Store = journal, Clock = _clock, Objects = new() { FetchTimeout = TimeSpan.FromSeconds(2) },
        });
        Assert.Equal((id, owner, 1), (await relay.Peers.HostedAsync()).Select(o => (o.Id, o.Owner, o.Users)).Single());
        Assert.Single(journal.Settings("relay/"));
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Count == 0, "it takes no place any more");
        Assert.Empty(journal.Settings("relay/"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_stops_syncing_an_object_over_the_size_quota_and_keeps_syncing_others()
    {
        var relay = await Start(new() { Quotas = new() { ObjectBytesMax = 20_000 } });
        using var inbox = Inbox.Create(relay.System);
        relay.System.EventStream.Subscribe(inbox.Receiver, typeof(RelayProtocol.Stopped));
        var alice = await Client(relay);
        var (large, small) = (await MeshNet.NewSet(alice, "large"), await MeshNet.NewSet(alice, "small"));
        await HasAll(relay, large.Id, 1);
        await large.AddAsync(new string('x', 30_000));
        Assert.Equal(large.Id, Assert.IsType<RelayProtocol.Stopped>(inbox.Receive(Eventually.Patience)).Id);
        await Eventually.Holds(async () => (await large.Object.ProgressAsync()) is { Peers: 0, Unheard: 0 }, "nobody takes the object any more");
        await large.AddAsync("more");
        await small.AddAsync("more");
        await HasAll(relay, small.Id, 2);
        await HasAll(relay, large.Id, 2);
        Assert.Equal(RelayStop.ObjectBytes, (await relay.Peers.HostedAsync()).Single(o => o.Id == large.Id).Stopped);
        await Eventually.Holds(async () => (await NoRoom(alice)).SequenceEqual([new(large.Id, RelayLimit.Growth)]), "Alice is told why");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_full_relay_hosts_the_index_of_encrypted_objects_and_the_smallest_objects_and_tells_the_device_which_it_refused()
    {
        var sets = new List<ContentHash>();
        ContentHash diary, home;
        await using (var offline = await _net.StartAsync("offline", new HhsSettings { DataDirectory = Path.Combine(_folders, "phone") }))
        {
            var text = await offline.Objects.CreateAsync<TextHandle>(isPrivate: true);
            for (int i = 0; i < 8; i++) await text.InsertAsync(0, "a");
            await offline.PrivateIndex.UpdateAsync();
            (diary, home) = (text.Id, offline.PrivateIndex.Home.Id!.Value);
            foreach (int elements in new[] { 4, 5, 0, 6, 1, 3 })
            {
                var set = await MeshNet.NewSet(offline, $"of {elements}");
                for (int i = 0; i < elements; i++) await set.AddAsync($"{i}");
                sets.Add(set.Id);
            }
        }
        var relay = await Start(new() { Quotas = new() { ObjectsPerKeyMax = 3 } });
        var phone = await Client(relay, "phone");
        await Eventually.Holds(async () => (await NoRoom(phone)).Count == 5, "five objects are refused");
        Assert.Equal(new[] { home, sets[2], sets[4] }.Order(), (await relay.Peers.HostedAsync()).Select(o => o.Id));
        Assert.Equal(new[] { diary, sets[0], sets[1], sets[3], sets[5] }.Order(), (await NoRoom(phone)).Select(refused => refused.Id).Order());
        Assert.All(await NoRoom(phone), refused => Assert.Equal(RelayLimit.ObjectsPerKey, refused.Limit));
        Assert.Equal((phone.KeyId, RelayLimit.ObjectsPerKey), (await relay.Peers.HostingAsync()).Refused.Select(one => (one.Key, one.Limit)).Single());

        await phone.Objects.DropAsync(sets[0]);
        await Eventually.Holds(async () => (await NoRoom(phone)).Count == 4, "a dropped object is missed no more");
        await HasAll(relay, sets[2], 1);
        await phone.Objects.DropAsync(sets[2]);
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync()).Single(o => o.Id == sets[2]).Users == 0, "the relay is done with it");
        await relay.Objects.DropAsync(sets[2]);
        await Eventually.Holds(async () => (await NoRoom(phone)).Count == 3, "the free place is taken");
    }

    private static async Task<IReadOnlyList<MeshProtocol.RefusedObject>> NoRoom(HhsNode node) =>
        [.. (await node.Peers.ListAsync()).SelectMany(peer => peer.NoRoomFor)];

    [Fact(Timeout = Hang.Test)]
    public async Task The_permissions_object_of_a_hosted_object_counts_toward_the_quota_of_the_same_key()
    {
        var relay = await Start(new() { Quotas = new() { ObjectsPerKeyMax = 1 } });
        var log = new LogProbe(relay.System);
        var (node, roomy) = (await _net.StartAsync("client", new() { Mesh = MeshNet.Quick with { OfferAgainEvery = TimeSpan.FromMilliseconds(100) } }), await Start(name: "roomy"));
        var caps = await node.CapabilitiesAsync("caps", new Dictionary<string, string[]> { ["write"] = ["creator"] });
        await node.Peers.OfferToAsync(caps.Id, new Audience.Keys([]));
        var notes = await node.Objects.CreateAsync<LogHandle>("notes", authority: caps.Require(("append", "write")));
        node.Peers.Add(relay.Address());   // not before it is settled what is offered
        node.Peers.Add(roomy.Address());
        await log.Says($"{caps.Id} is not hosted for");
        Assert.False(await MeshNet.Has(relay, caps.Id));

        // The other has room. It asks whoever has the log for what the log is judged by, and takes the log's entries then.
        await notes.Object.AdvanceReferenceAsync();
        await node.Peers.OfferToAsync(caps.Id, new Audience.Keys([roomy.KeyId]));
        await HasAll(roomy, notes.Id, 2);
        Assert.All(await roomy.Peers.HostedAsync(), o => Assert.Equal(node.KeyId, o.Owner));
        Assert.Equal(2, (await roomy.Peers.HostedAsync()).Count);
    }

    /// <summary>Clients of different relays meet, and go on when the one relay is gone.</summary>
    [Fact(Timeout = Hang.Test)]
    public async Task Relays_that_are_peers_of_each_other_host_the_same_objects()
    {
        var (one, other) = (await Start(), await Start(name: "other"));
        one.Peers.Add(other.Address());
        other.Peers.Add(one.Address());
        var alice = await Client(one);
        var set = await MeshNet.NewSet(alice, "s");
        await HasAll(other, set.Id, 1);
        Assert.Equal(alice.KeyId, (await one.Peers.HostedAsync()).Single().Owner);
        Assert.Equal(one.KeyId, (await other.Peers.HostedAsync()).Single().Owner);   // it hosts for whoever asked it
        var bob = await Client(other);
        var copy = await bob.OpenAsync<SetHandle>(set.Id);
        await MeshNet.Syncs(set, copy, "over two relays");
        await one.DisposeAsync();
        await copy.AddAsync("later");
        await HasAll(other, set.Id, 4);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_relay_hosts_the_object_of_a_peer_that_runs_the_TypeScript_version(bool isFirst)
    {
        var relay = await Start(listen: "ws://127.0.0.1:0");
        var create = SetPayloads.Create(new SetOptions { Seed = "of an original" });
        var id = Entry.Make(create, Position.Empty).Hash;
        await using var original = await RawPeer.AsOriginalAsync(Web(relay));
        if (isFirst)
        {
            await original.SendMuxAsync(new MuxFrame.Interest(id.ToString()));
            Assert.Equal(new MuxFrame.Accept(id.ToString()), await original.NextMuxAsync());
        }
        else
        {
            // It has pooled the connection of another object, and says nothing but what it has.
            var other = await MeshNet.NewSet(relay, "of the operator");
            await (await (await Client(relay)).FollowAsync(other.Id)).WhenHereAsync();   // until sessions know of it
            await original.SendMuxAsync(new MuxFrame.Interest(other.Id.ToString()));
            Assert.Equal(new MuxFrame.Accept(other.Id.ToString()), await original.NextMuxAsync());
            await original.SendTextAsync($"{{\"type\":\"new-frontier\",\"dagId\":\"{id}\",\"frontier\":[\"{id}\"]}}", id.ToString());
        }
        await original.NextAsync<SyncMessage.InitRequest>();
        var answer = new JsonBuffer();
        new SyncMessage.InitResponse(id, create).Write(answer);
        await original.SendMuxAsync(new MuxFrame.TopicData(id.ToString(), answer.Written.ToArray()));
        await HasAll(relay, id, 1);
        Assert.Equal(original.Identity.KeyId, (await relay.Peers.HostedAsync()).Single().Owner);
    }

    private Task<HhsNode> Start(RelaySettings? relay = null, TypeRegistry? types = null, string? folder = null, string? listen = null, TimeSpan? fetchTimeout = null, string name = "relay")
    {
        var settings = new HhsSettings
        {
            Relay = (relay ?? new()) with { Enabled = true }, Types = types ?? TypeRegistry.BuiltIn, DataDirectory = folder, Clock = _clock,
            Objects = new() { FetchTimeout = fetchTimeout ?? TimeSpan.FromSeconds(5) },
        };
        return _net.StartAsync(name, settings, listen);
    }

    private Task<HhsNode> Client(HhsNode relay, string? folder = null, SecretKey? key = null) => _net.StartAsync($"client {Guid.NewGuid():N}".Replace(" ", "-", StringComparison.Ordinal), new HhsSettings
    {
        Peers = [new(relay.KeyId.Hash, relay.Peers.Listening.Single(l => l.Scheme == "mem"))],
        Identity = key, DataDirectory = folder is null ? null : Path.Combine(_folders, folder),
        Mesh = MeshNet.Quick with { OfferAgainEvery = TimeSpan.FromMilliseconds(100) },
    });

    private static Uri Web(HhsNode node) => node.Peers.Listening.Single(l => l.Scheme == "ws");

    private static Task HasAll(HhsNode node, ContentHash id, int entries) =>
        Eventually.Holds(async () => (await node.Objects.ListAsync()).Any(o => o.Id == id && o.Entries == entries), $"the relay has {entries} entries");
}
