using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Relay;

/// <summary>A real relay posts to the test's push service.</summary>
public sealed class RelayPushTests : IDisposable
{
    private readonly LoopbackPushService _service = new();
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("hhs-push-");

    public void Dispose()
    {
        _service.Dispose();
        _data.Delete(recursive: true);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_seals_while_its_push_service_hangs_and_after_a_restart_notifies_with_the_same_key_and_follows_no_redirect()
    {
        var settings = new HhsSettings { DataDirectory = _data.FullName, Relay = new() { Enabled = true, Push = _service.Settings } };
        LoopbackPushService.Request hanging;
        await using (var relay = await HhsNode.StartAsync(settings with { Listen = [new("ws://127.0.0.1:0")] }))
        {
            await using var ann = await HhsNode.StartAsync(new() { Peers = [relay.Address()] });
            await using var bob = await HhsNode.StartAsync(new());
            var club = await ann.Groups.OpenAsync<Club>("club", Rules);
            await bob.Groups.JoinAsync<Club>("club", await club.InviteAsync(MemberRight.Read));
            Assert.Equal("on", await _service.SubscribeAsync(await bob.OpenAsync(club.Id), "/bob"));

            await club.Map(maps => maps.Posts).PutAsync("first", new("The outing is cancelled."));
            hanging = await _service.NextAsync();
            Assert.True(await (await club.TransactAsync((maps, tx) => tx.Put(maps.Posts, "second", new("It rains.")))).WhenFinalAsync());
        }

        // No member is there to wake the group.
        _service.ForgetRequests();
        await using var restarted = await HhsNode.StartAsync(settings);
        var repeated = await _service.NextAsync();
        Assert.Equal(("/bob", hanging.RelayKey), (repeated.Path, repeated.RelayKey));
        await repeated.AnswerAsync(307, $"Location: {_service.Origin}/elsewhere");
        Assert.Equal("/bob", (await _service.NextAsync()).Path);
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_plain_relay_and_a_sealing_device_offer_no_notifications(bool hasRelay)
    {
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        await using var ann = await HhsNode.StartAsync(new() { Peers = hasRelay ? [relay.Address()] : [] });
        var club = await ann.Groups.OpenAsync<Club>("club", Rules);
        Assert.Equal("notOffered", (await LoopbackPushService.SetAsync(await ann.OpenAsync(club.Id), null)).State);
    }

    private sealed record Post(string Text);

    private sealed record Club(MapMember<Post> Posts);

    private const string Rules = """{ "maps": { "Posts": { "add": {} } } }""";
}
