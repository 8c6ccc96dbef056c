using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Set;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Tests.Passivation;

/// <summary>Objects asleep and awake; every message of mesh and sessions is said by hand, so each order is the test's own.</summary>
public sealed class PassivatedObjectTests
{
    private static readonly ObjectSettings Patient = new() { PassivateAfter = TimeSpan.FromHours(1) };
    private static readonly ObjectSettings Hasty = new() { PassivateAfter = TimeSpan.FromMilliseconds(20) };
    private static readonly ContentHash Unknown = CanonicalHash("nobody has it");

    [Fact]
    public async Task At_startup_all_objects_announce_their_latest_entries_without_being_loaded()
    {
        await using var host = await new SleepingHost(200, Patient).StartedAsync();
        var session = new FakeSession(host.System, "session-1");
        foreach (var id in host.Ids) session.Join(host.Sleepers, id);
        foreach (var id in host.Ids)
        {
            var told = await session.HearsAsync<SyncMessage.NewFrontier>();
            Assert.Equal((id, host.FrontierOf(id)), (told.DagId, told.Frontier));
        }
        foreach (var id in host.Ids) session.Announce(host.Sleepers, id, [.. host.FrontierOf(id)]);   // the same: nothing to do
        session.Send(host.Sleepers, host.Ids[7], new SyncMessage.InitRequest(host.Ids[7]));
        await host.WokenAsync(host.Ids[7]);
        Assert.DoesNotContain(host.Mesh.TakeAll(), m => m is MeshProtocol.OpenTopic);
        Assert.Equal(201, session.Released);
    }

    [Fact]
    public async Task A_device_that_was_sent_a_log_hears_the_frontier_only_if_the_object_has_grown_since_the_read()
    {
        await using var host = await new SleepingHost(2, Patient).StartedAsync();
        var (same, grown) = (host.Ids[0], host.Ids[1]);
        var session = new FakeSession(host.System, "session-1") { IsLogin = true };

        session.Join(host.Sleepers, same, sentHeads: host.FrontierOf(same));
        session.Join(host.Sleepers, grown, sentHeads: Position.Of(grown));

        var told = await session.HearsAsync<SyncMessage.NewFrontier>();
        Assert.Equal((grown, host.FrontierOf(grown)), (told.DagId, told.Frontier));
    }

    [Fact]
    public async Task A_large_object_is_loaded_only_for_a_device_that_joins_with_other_heads()
    {
        await using var host = await new SleepingHost(2, Patient, sync: SyncSettings.Default with { NativeStageEntries = 2 }).StartedAsync();
        var (same, other) = (host.Ids[0], host.Ids[1]);
        var session = new FakeSession(host.System, "session-1") { IsLogin = true };

        session.Join(host.Sleepers, same, peerHeads: host.FrontierOf(same));
        session.Announce(host.Sleepers, same, [.. host.FrontierOf(same), same]);
        session.Join(host.Sleepers, other, peerHeads: Position.Of(other));

        Assert.Equal(host.FrontierOf(same), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
        await host.WokenAsync(other);
        Assert.Equal(1, host.CountAwake());
    }

    [Fact]
    public async Task A_local_request_wakes_an_unloaded_idle_object_with_its_stored_contents()
    {
        await using var host = await new SleepingHost(3, Patient).StartedAsync();
        Assert.True(await host.Has(host.Ids[1], "element 1"));
        Assert.False(await host.Has(host.Ids[1], "element 2"));
        Assert.Equal(3, Assert.IsType<ObjectProtocol.Status>(await host.Say(host.Ids[1], ObjectProtocol.GetStatus.Instance)).Entries);
        Assert.IsType<ObjectProtocol.Refused>(await host.Say(Unknown, ObjectProtocol.GetStatus.Instance));
    }

    [Fact]
    public async Task Announcing_an_unknown_entry_wakes_the_object_which_fetches_it_and_answers_messages_in_order()
    {
        await using var host = await new SleepingHost(2, Patient).StartedAsync();
        var id = host.Ids[0];
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, id);
        session.Announce(host.Sleepers, id, Unknown);
        var channel = await host.WokenAsync(id);

        // A question to the old channel; the session moves; a later one comes to the new channel, first.
        session.Send(host.Sleepers, id, Question(id, "first"));
        session.Join(channel, id, before: host.Sleepers);
        session.Send(channel, id, Question(id, "second"));
        session.Leave(host.Sleepers, id, next: channel);
        Assert.Equal([Unknown], (await session.HearsAsync<SyncMessage.HeaderRequest>()).Start);
        Assert.Equal("first", (await session.HearsAsync<SyncMessage.PayloadResponseMeta>()).RequestId);
        Assert.Equal("second", (await session.HearsAsync<SyncMessage.PayloadResponseMeta>()).RequestId);
        await Eventually.Holds(() => session.Released == 3, "all messages are released");
    }

    [Fact]
    public async Task Entries_pushed_to_an_unloaded_idle_object_wake_it_and_are_not_requested_again()
    {
        await using var host = await new SleepingHost(2, Patient).StartedAsync();
        var id = host.Ids[0];
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, id);
        var first = Entry.Make(SetPayloads.Add("pushed first"), host.FrontierOf(id));
        var second = Entry.Make(SetPayloads.Add("pushed second"), [first.Hash]);
        session.Push(host.Sleepers, id, first);
        session.Push(host.Sleepers, id, second);
        session.Move(id, host.Sleepers, await host.WokenAsync(id));
        await Eventually.Holds(async () => await host.Has(id, "pushed first") && await host.Has(id, "pushed second"), "both are there");
        Assert.DoesNotContain(session.Probe.TakeAll().OfType<MeshProtocol.SendOnTopic>(), m => SyncMessage.TryDecode(m.Message.Span, out var said, out _) && said is SyncMessage.HeaderRequest);

        session.Push(host.Sleepers, host.Ids[1], Entry.Make(SetPayloads.Add("element 0"), [host.Ids[1]]));   // is there: no reason to wake
        await Eventually.Holds(() => session.Released == 3, "all messages are released");
        Assert.DoesNotContain(host.Mesh.TakeAll(), m => m is MeshProtocol.OpenTopic open && open.Topic == host.Ids[1]);
    }

    [Fact]
    public async Task A_peer_that_is_behind_is_told_the_latest_entries_again_and_reloads_an_idle_object_only_with_a_request()
    {
        await using var host = await new SleepingHost(2, Patient).StartedAsync();
        var id = host.Ids[0];
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, id);
        await session.HearsAsync<SyncMessage.NewFrontier>();
        await Eventually.Holds(
            () =>
            {
                session.Announce(host.Sleepers, id, id);   // it has the create entry alone
                return session.Probe.TakeAll().Any(m => m is MeshProtocol.SendOnTopic);
            },
            "it is told again");
        Assert.DoesNotContain(host.Mesh.TakeAll(), m => m is MeshProtocol.OpenTopic);

        session.Send(host.Sleepers, id, new SyncMessage.HeaderRequest("r", id, [.. host.FrontierOf(id)], [id], MaxHeaders: 100, AutoPayload: true));
        session.Move(id, host.Sleepers, await host.WokenAsync(id));
        Assert.Equal(2, (await session.HearsAsync<SyncMessage.HeaderResponseMeta>()).HeaderCount);
    }

    [Fact]
    public async Task A_TypeScript_peer_reloads_an_idle_unloaded_object_by_starting_to_sync_it()
    {
        await using var host = await new SleepingHost(2, Patient).StartedAsync();
        var session = new FakeSession(host.System, "session-1", PeerKind.Original);
        session.Join(host.Sleepers, host.Ids[1]);
        var channel = await host.WokenAsync(host.Ids[1]);
        Assert.DoesNotContain(session.Probe.TakeAll(), m => m is MeshProtocol.SendOnTopic);
        session.Move(host.Ids[1], host.Sleepers, channel);
        Assert.Equal(host.FrontierOf(host.Ids[1]), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
    }

    [Fact]
    public async Task Requests_that_arrive_while_an_idle_object_is_being_unloaded_are_answered_after_the_object_wakes_again()
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var id = host.Ids[0];
        var keeper = host.Keep(id);   // until the session has joined
        var channel = await host.WokenAsync(id);
        var session = new FakeSession(host.System, "session-1");
        session.Join(channel, id);
        await session.HearsAsync<SyncMessage.NewFrontier>();
        host.System.Stop(keeper);
        await host.LeavesAsync(id);

        // It has let go of its topic, and waits for the session. Now a local question and a peer's come.
        var asked = host.Has(id, "element 0");
        host.Keep(id);
        session.Send(channel, id, Question(id, "late"));
        await Task.Yield();
        Assert.False(asked.IsCompleted);
        session.Move(id, channel, host.Sleepers);
        Assert.True(await asked);
        var successor = await host.WokenAsync(id);
        Assert.NotEqual(channel, successor);
        session.Move(id, host.Sleepers, successor);
        Assert.Equal("late", (await session.HearsAsync<SyncMessage.PayloadResponseMeta>()).RequestId);
    }

    [Fact]
    public async Task A_peer_request_sent_to_the_stopped_sync_actor_of_an_unloaded_object_is_still_answered()
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var id = host.Ids[0];
        Assert.True(await host.Has(id, "element 1"));
        var channel = await host.WokenAsync(id);
        await host.LeavesAsync(id);
        await Eventually.Holds(async () => await host.FindAsync(id) is null, "the object sleeps");

        // A session that has not heard of it yet.
        var session = new FakeSession(host.System, "session-1");
        session.Join(channel, id);
        session.Send(channel, id, Question(id, "late"));
        session.Move(id, channel, host.Sleepers);
        await host.WokenAsync(id);
        host.Keep(id);
        Assert.True(await host.Has(id, "element 1"));
        session.Move(id, host.Sleepers, (await host.FindAsync(id, "/gossip"))!);
        Assert.Equal("late", (await session.HearsAsync<SyncMessage.PayloadResponseMeta>()).RequestId);
    }

    [Fact]
    public async Task An_object_with_a_subscriber_or_a_dependent_object_is_not_unloaded_when_idle()
    {
        await using var host = await new SleepingHost(3, Hasty).StartedAsync();
        var subscriber = new Probe(host.System, "subscriber");
        host.Objects.Tell(new ObjectsProtocol.ToObject(host.Ids[0], new ObjectProtocol.Subscribe(new SetMessages.Changes())), subscriber.Ref);
        var follower = new Probe(host.System, "follower");
        host.Objects.Tell(new ObjectsProtocol.Follow(host.Ids[1]), follower.Ref);
        for (int i = 0; i < 10; i++)   // the third sleeps and wakes ten times meanwhile
        {
            Assert.True(await host.Has(host.Ids[2], "element 0"));
            while (await host.Mesh.NextAsync<MeshProtocol.OpenTopic>() is var open && !(open.Topic == host.Ids[2] && open.Channel.Equals(host.Sleepers)))
                Assert.False(open.Topic != host.Ids[2] && open.Channel.Equals(host.Sleepers));
        }
        host.System.Stop(subscriber.Ref);
        await host.LeavesAsync(host.Ids[0]);
        host.System.Stop(follower.Ref);
        await host.LeavesAsync(host.Ids[1]);
    }

    [Fact]
    public async Task Beyond_ActiveMax_the_least_recently_used_object_is_unloaded_first()
    {
        await using var host = await new SleepingHost(6, Patient with { ActiveMax = 3 }).StartedAsync();
        foreach (int i in new[] { 0, 1, 2, 0 }) Assert.True(await host.Has(host.Ids[i], "element 0"));
        Assert.True(await host.Has(host.Ids[3], "element 0"));   // what is used here wakes at once
        await host.LeavesAsync(host.Ids[1]);
        Assert.True(await host.Has(host.Ids[4], "element 0"));
        await host.LeavesAsync(host.Ids[2]);
    }

    [Fact]
    public async Task One_peer_can_reload_at_most_WakesPerPeerMax_idle_objects_by_announcing_new_entries()
    {
        await using var host = await new SleepingHost(300, Patient with { WakesPerPeerMax = 10 }).StartedAsync();
        var session = new FakeSession(host.System, "session-1");
        foreach (var id in host.Ids)
        {
            session.Join(host.Sleepers, id);
            session.Announce(host.Sleepers, id, Unknown);
        }
        session.Send(host.Sleepers, host.Ids[299], Question(host.Ids[299], "q"));
        var woken = new List<ContentHash>();
        while (woken.Count < 11) woken.Add((await host.Mesh.NextAsync<MeshProtocol.OpenTopic>()).Topic);
        Assert.Equal(host.Ids.Take(10).Append(host.Ids[299]).Order(), woken.Order());   // they wake side by side

        // The next ones wake when those before have got what was announced: here, by a write of our own.
        Assert.IsType<ObjectProtocol.Applied>(await host.Say(host.Ids[0], new ObjectProtocol.Apply(new SetMessages.Add("x"))));
        Assert.Equal(host.Ids[10], (await host.Mesh.NextAsync<MeshProtocol.OpenTopic>()).Topic);
    }

    [Fact]
    public async Task A_peer_that_wakes_an_object_and_never_sends_the_announced_entries_gets_penalty_points()
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var id = host.Ids[0];
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, id);
        session.Announce(host.Sleepers, id, Unknown);
        var keeper = host.Keep(id);
        var channel = await host.WokenAsync(id);
        session.Move(id, host.Sleepers, channel);
        var asked = await session.HearsAsync<SyncMessage.HeaderRequest>();
        host.System.Stop(keeper);
        session.Send(channel, id, new SyncMessage.HeaderResponseMeta(asked.RequestId, HeaderCount: 0, Complete: true, PayloadCount: 0));
        await host.LeavesAsync(id);
        session.Move(id, channel, host.Sleepers);
        while (!(await session.Probe.NextAsync<MeshProtocol.Charge>()).Why.Detail.Contains("never supplied", StringComparison.Ordinal)) { }
    }

    [Fact]
    public async Task Peers_cannot_make_a_node_have_more_than_ActiveMax_idle_objects_reloaded_at_once()
    {
        await using var host = await new SleepingHost(100, Patient with { ActiveMax = 8 }).StartedAsync();
        for (int p = 0; p < 6; p++)
        {
            var session = new FakeSession(host.System, $"session-{p}");
            foreach (var id in host.Ids)
            {
                session.Join(host.Sleepers, id);
                if (p % 2 == 0) session.Announce(host.Sleepers, id, Unknown);
                else session.Push(host.Sleepers, id, Entry.Make(SetPayloads.Add($"pushed {p}"), host.FrontierOf(id)));
            }
        }
        host.Keep(host.Ids[99]);   // what is used here wakes beyond the bound, and would each time that it had made room
        Assert.True(await host.Has(host.Ids[99], "element 0"));
        var asker = new FakeSession(host.System, "session-9");
        for (int i = 90; i < 99; i++) asker.Send(host.Sleepers, host.Ids[i], Question(host.Ids[i], "q"));

        // Those that nobody needs make room for the next within a second or two: the bound is on how many are awake at one time.
        int most = 0;
        for (int woken = 0; woken < 30 || most < 6; woken++)
        {
            await host.Mesh.NextAsync<MeshProtocol.OpenTopic>();
            most = Math.Max(most, host.CountAwake());
        }
        Assert.InRange(most, 6, 8);
    }

    [Fact]
    public async Task Closing_a_connection_cancels_its_queued_reloads_of_idle_objects_so_that_another_peer_is_served()
    {
        await using var host = await new SleepingHost(30, Patient with { WakesPerPeerMax = 2 }).StartedAsync();
        var session = new FakeSession(host.System, "session-1");
        foreach (var id in host.Ids)
        {
            session.Join(host.Sleepers, id);
            session.Announce(host.Sleepers, id, Unknown);
        }
        for (int i = 0; i < 2; i++) await host.Mesh.NextAsync<MeshProtocol.OpenTopic>();
        foreach (var id in host.Ids) session.Leave(host.Sleepers, id);
        host.System.Stop(session.Probe.Ref);
        var other = new FakeSession(host.System, "session-2");
        other.Join(host.Sleepers, host.Ids[29]);
        other.Announce(host.Sleepers, host.Ids[29], Unknown);
        Assert.Equal(host.Ids[29], (await host.Mesh.NextAsync<MeshProtocol.OpenTopic>()).Topic);
    }

    [Fact]
    public async Task An_unloaded_idle_object_is_deleted_without_being_loaded_and_can_be_created_again()
    {
        await using var host = await new SleepingHost(2, Patient).StartedAsync();
        var (id, other) = (host.Ids[0], host.Ids[1]);
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, id);
        await session.HearsAsync<SyncMessage.NewFrontier>();
        Assert.Equal(new ObjectsProtocol.Dropped(id), await host.Objects.Ask(new ObjectsProtocol.Drop(id), Eventually.Patience, TestContext.Current.CancellationToken));
        Assert.False(host.Stores(id));
        var closed = await host.Mesh.NextAsync<MeshProtocol.CloseTopic>();
        Assert.Equal((id, host.Sleepers), (closed.Topic, closed.Channel));
        Assert.IsType<ObjectProtocol.Refused>(await host.Say(id, ObjectProtocol.GetStatus.Instance));

        // What a session says before it has heard of that wakes nothing, nor answers anything.
        session.Send(host.Sleepers, id, Question(id, "late"));
        session.Leave(host.Sleepers, id);
        await Eventually.Holds(() => session.Released == 1, "its message is released");
        Assert.True(await host.Has(other, "element 0"));
        Assert.DoesNotContain(host.Mesh.TakeAll(), m => m is MeshProtocol.OpenTopic open && open.Topic == id);
        Assert.DoesNotContain(session.Probe.TakeAll(), m => m is MeshProtocol.SendOnTopic);
        Assert.True(host.Stores(other));

        var made = await host.Objects.Ask(new ObjectsProtocol.Create((Literal.Map)SetPayloads.Create(new SetOptions { Seed = "set 0" })), Eventually.Patience, TestContext.Current.CancellationToken);
        Assert.Equal(new ObjectProtocol.Applied(id), made);
        Assert.Equal(1, Assert.IsType<ObjectProtocol.Status>(await host.Say(id, ObjectProtocol.GetStatus.Instance)).Entries);
    }

    private static SyncMessage Question(ContentHash id, string requestId) => new SyncMessage.PayloadRequest(requestId, id, [id]);

    private static ContentHash CanonicalHash(string text) => CanonicalJson.Hash(text);
}
