using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Protocols;

namespace Hhs.Actors.Tests.Passivation;

/// <summary>The registry of an app's server, which looks objects up in the store.</summary>
public sealed class OnDemandObjectTests
{
    private static readonly ContentHash Unknown = ContentHash.Of([1]);

    [Fact]
    public async Task A_stored_object_that_was_never_listed_announces_its_heads_without_being_loaded()
    {
        await using var host = await StartAsync(3, new());
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, Unknown);
        session.Join(host.Sleepers, host.Ids[1]);
        Assert.Equal(host.FrontierOf(host.Ids[1]), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
        Assert.Equal(0, host.CountAwake());
        Assert.IsType<ObjectProtocol.Refused>(await host.Say(Unknown, ObjectProtocol.GetStatus.Instance));
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_session_that_switches_too_late_to_an_activated_object_still_hears_of_its_change()
    {
        await using var host = await StartAsync(1, new() { PassivateAfter = TimeSpan.FromMilliseconds(20) });
        var id = host.Ids[0];
        var session = new FakeSession(host.System, "session-1");
        session.Join(host.Sleepers, id);
        await session.HearsAsync<SyncMessage.NewFrontier>();
        session.Announce(host.Sleepers, id, [.. host.FrontierOf(id)]);
        await host.Say(id, new ObjectProtocol.Apply(new SetMessages.Add("missed")));
        var channel = await host.WokenAsync(id);
        await Eventually.Holds(async () => await host.FindAsync(id) is null, "the object is unloaded");

        session.Move(id, host.Sleepers, channel);
        session.Move(id, channel, host.Sleepers);
        Assert.Equal(host.FrontierOf(id), (await session.HearsAsync<SyncMessage.NewFrontier>()).Frontier);
    }

    [Fact]
    public async Task A_logged_in_device_whose_writes_are_not_stored_keeps_activating_objects_beyond_WakesPerPeerMax()
    {
        await using var host = await StartAsync(3, new() { WakesPerPeerMax = 1 });
        var session = new FakeSession(host.System, "session-1") { IsLogin = true };
        foreach (var id in host.Ids)
        {
            session.Join(host.Sleepers, id);
            session.Announce(host.Sleepers, id, Unknown);
        }
        await Eventually.Holds(() => host.CountAwake() == 3, "all objects are active");
    }

    private static async Task<SleepingHost> StartAsync(int objects, ObjectSettings settings)
    {
        var host = new SleepingHost(objects, settings, isOnDemand: true);
        host.Sleepers = (await host.Mesh.NextAsync<MeshProtocol.SetStoredChannel>()).Channel;
        return host;
    }
}
