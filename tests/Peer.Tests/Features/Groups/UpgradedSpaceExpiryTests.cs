using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;

namespace Hhs.Peer.Tests.Groups;

/// <summary>An upgraded space has texts that its group may have erased, so a relay does not keep it.</summary>
public sealed class UpgradedSpaceExpiryTests : Towns
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_upgraded_space_expires_on_a_relay_that_keeps_the_owners_other_objects()
    {
        var clock = new RelayClock();
        var relay = Ended(await HhsNode.StartAsync(new()
        {
            Clock = clock, Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true, SweepEvery = TimeSpan.FromMilliseconds(5) },
        }));
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var ofAnn = await ann.RuledSpaceAsync<Town>("town", TownRules, Cancel);
        await InviteAsync(ofAnn, bob);

        // The minutes have the same owner and members as the space.
        var minutes = await ann.TextAsync("minutes", isPrivate: true, Cancel);
        await minutes.Object.AddMemberAsync(await bob.Devices.CardAsync(Cancel), MemberRight.Write, Cancel);
        var space = (await ObjectOfAsync(ofAnn)).Id;
        await UpgradeAsync(ann);
        await SyncAllAsync(ann);
        foreach (var device in new[] { ann, bob }) await device.DisposeAsync();
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync(Cancel)).All(hosted => hosted.Users == 0), "both have left");
        Assert.True(relay.Journal.Contains(space, space));

        await clock.RunAsync(relay.Journal, days: 95);

        await Eventually.Holds(() => !relay.Journal.Contains(space, space), "the space has expired");
        Assert.Contains(minutes.Object.Id, (await relay.Peers.HostedAsync(Cancel)).Select(hosted => hosted.Id));
    }
}
