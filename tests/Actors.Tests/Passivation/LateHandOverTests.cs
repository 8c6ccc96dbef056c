using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types.Set;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Actors.Tests.Passivation;

/// <summary>On a busy node, the steps of a session's switch between an object and the passivation actor can arrive very late.</summary>
public sealed class LateHandOverTests
{
    [Fact]
    public async Task A_write_is_stored_although_the_hand_over_of_its_session_arrives_after_the_timeout()
    {
        await using var host = await new SleepingHost(1, new()).StartedAsync();
        var (id, session) = (host.Ids[0], new FakeSession(host.System, "session-1") { IsLogin = true });
        host.Keep(id);
        var channel = await host.WokenAsync(id);

        // This join has no pending hand-over, like one whose hand-over has timed out.
        session.Join(channel, id);
        channel.Tell(new PassivationProtocol.HandedOver(id.ToString(), session.Peer, []));
        session.Push(channel, id, Entry.Make(SetPayloads.Add("written"), host.FrontierOf(id)));

        await Eventually.Holds(() => host.LogOf(id).Count == 4, "the write is stored");
    }

    [Fact]
    public async Task An_object_is_unloaded_although_a_hand_over_arrives_after_its_session_has_ended()
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var id = host.Ids[0];
        var keeper = host.Keep(id);
        var channel = await host.WokenAsync(id);

        channel.Tell(new PassivationProtocol.HandedOver(id.ToString(), new("session-1"), []));
        host.System.Stop(keeper);

        await host.LeavesAsync(id);
    }

    [Fact]
    public async Task A_device_of_a_server_that_lists_its_objects_hears_of_a_change_although_its_session_switches_too_late()
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var (id, session) = (host.Ids[0], new FakeSession(host.System, "session-1") { IsLogin = true });
        session.Join(host.Sleepers, id);
        await session.HearsAsync<SyncMessage.NewFrontier>();
        session.Announce(host.Sleepers, id, [.. host.FrontierOf(id)]);
        await Eventually.Holds(() => session.Released == 1, "the announcement is processed");
        await host.Say(id, new ObjectProtocol.Apply(new SetMessages.Add("missed")));
        var channel = await host.WokenAsync(id);
        await Eventually.Holds(async () => await host.FindAsync(id) is null, "the object is unloaded");

        session.Move(id, host.Sleepers, channel);
        session.Move(id, channel, host.Sleepers);

        Assert.Equal(host.FrontierOf(id), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
    }

    [Fact]
    public async Task A_device_that_joins_with_equal_heads_while_its_object_is_being_unloaded_is_told_the_servers_heads()
    {
        await using var host = await new SleepingHost(1, new()).StartedAsync();
        var (id, session) = (host.Ids[0], new FakeSession(host.System, "session-1") { IsLogin = true });
        host.Sleepers.Tell(new PassivationProtocol.Woken(id));
        session.Join(host.Sleepers, id);
        session.Announce(host.Sleepers, id, [.. host.FrontierOf(id)]);

        host.Sleepers.Tell(new PassivationProtocol.Asleep([new(id, host.LogOf(id).Count, host.FrontierOf(id))]));

        Assert.Equal(host.FrontierOf(id), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
    }

    [Theory]
    [InlineData(true, false), InlineData(true, true), InlineData(false, false)]
    public async Task A_peer_with_equal_heads_that_joins_a_leaving_sync_actor_is_told_the_heads(bool isLogin, bool hasJoinedBefore)
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var id = host.Ids[0];
        var (slow, session) = (new FakeSession(host.System, "slow"), new FakeSession(host.System, "session-1") { IsLogin = isLogin });
        var keeper = host.Keep(id);
        var channel = await host.WokenAsync(id);
        slow.Join(channel, id);   // The actor stays until this session has switched.
        if (hasJoinedBefore) session.Join(channel, id);
        if (hasJoinedBefore) await session.HearsAsync<SyncMessage.NewFrontier>();
        host.System.Stop(keeper);
        await host.LeavesAsync(id);

        if (hasJoinedBefore) session.Leave(channel, id);
        session.Join(channel, id);
        session.Announce(channel, id, [.. host.FrontierOf(id)]);
        session.Move(id, channel, host.Sleepers);
        slow.Move(id, channel, host.Sleepers);

        Assert.Equal(host.FrontierOf(id), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
    }

    [Fact]
    public async Task A_device_that_is_in_sync_gets_no_message_when_its_object_is_unloaded()
    {
        await using var host = await new SleepingHost(1, Hasty).StartedAsync();
        var (id, session) = (host.Ids[0], new FakeSession(host.System, "session-1") { IsLogin = true });
        var keeper = host.Keep(id);
        var channel = await host.WokenAsync(id);
        session.Join(channel, id);
        session.Announce(channel, id, [.. host.FrontierOf(id)]);
        host.System.Stop(keeper);
        await host.LeavesAsync(id);

        session.Move(id, channel, host.Sleepers);
        var later = new FakeSession(host.System, "later") { IsLogin = true };
        later.Join(host.Sleepers, id);
        await later.HearsAsync<SyncMessage.NewFrontier>();

        Assert.Equal(1, await CountMessagesAsync(host, session));   // Only the greeting of the join.
    }

    [Theory]
    [InlineData(true, 1, 1), InlineData(true, 2, 2), InlineData(false, 2, 1)]
    public async Task An_unloaded_object_answers_equal_heads_only_if_a_device_repeats_them(bool isLogin, int announcements, int messages)
    {
        await using var host = await new SleepingHost(1, new(), sync: SyncSettings.Default with { RetellEvery = TimeSpan.Zero }).StartedAsync();
        var (id, session) = (host.Ids[0], new FakeSession(host.System, "session-1") { IsLogin = isLogin });
        session.Join(host.Sleepers, id);

        for (int i = 0; i < announcements; i++) session.Announce(host.Sleepers, id, [.. host.FrontierOf(id)]);

        Assert.Equal(messages, await CountMessagesAsync(host, session));
    }

    private static async Task<int> CountMessagesAsync(SleepingHost host, FakeSession session)
    {
        foreach (var actor in new[] { host.Sleepers, session.Probe.Ref }) await actor.Ask<ActorIdentity>(new Identify(null), Eventually.Patience);
        return session.Probe.TakeAll().Count;
    }

    private static readonly ObjectSettings Hasty = new() { PassivateAfter = TimeSpan.FromMilliseconds(20) };
}
