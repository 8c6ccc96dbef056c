using Hhs.Actors.Node;
using Hhs.Actors.Tests;

namespace Hhs.Peer.Tests.Groups;

/// <summary>An upgraded space has texts that its group may have erased, so a relay does not keep it.</summary>
public sealed class UpgradedSpaceExpiryTests : Towns
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_upgraded_space_expires_on_a_relay_that_keeps_the_owners_other_objects()
    {
        await ExtractAppsAsync();
        var relay = Ended(await HhsNode.StartAsync(new()
        {
            DataDirectory = FolderOf("relay"), Clock = Clock, Listen = [new("ws://127.0.0.1:0")],
            Relay = new() { Enabled = true, SweepEvery = TimeSpan.FromMilliseconds(5) },
        }));
        var (ann, bob) = (StartStored("ann", relay), StartStored("bob", relay));

        // The minutes have the space's owner and one of its members.
        var minutes = await ann.TextAsync("minutes", isPrivate: true, Cancel);
        await minutes.Object.AddMemberAsync(await bob.Devices.CardAsync(Cancel), MemberRight.Write, Cancel);
        var space = (await SpaceOfAsync(ann)).Id;
        await UpgradeAsync(ann);
        await SyncAllAsync(ann);
        foreach (var device in new[] { ann, bob }) await device.DisposeAsync();
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync(Cancel)).All(hosted => hosted.Users == 0), "both have left");
        Assert.True(relay.Journal.Contains(space, space));

        await Clock.RunAsync(relay.Journal, days: 95);

        await Eventually.Holds(() => !relay.Journal.Contains(space, space), "the space has expired");
        Assert.Contains(minutes.Object.Id, (await relay.Peers.HostedAsync(Cancel)).Select(hosted => hosted.Id));
    }
}
