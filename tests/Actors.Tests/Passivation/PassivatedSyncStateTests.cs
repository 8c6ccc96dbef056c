using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Set;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Passivation;

/// <summary>An object that wakes knows the peers that have the same, although they do not say so again.</summary>
public sealed class PassivatedSyncStateTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task An_unloaded_idle_object_that_has_the_same_latest_entries_as_its_peer_reports_synced_each_time_it_wakes()
    {
        var store = new MemoryJournal();
        await using var bob = await HhsNode.StartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        var (same, differing) = (new SetOptions { Seed = "the same" }, new SetOptions { Seed = "differing" });
        await using (var before = await HhsNode.StartAsync(new() { Store = store }))
            foreach (var options in (SetOptions[])[same, differing]) await before.Objects.CreateTypeScriptSetAsync(options);
        var id = (await bob.Objects.CreateTypeScriptSetAsync(same)).Id;
        var other = await bob.Objects.CreateTypeScriptSetAsync(differing);
        await other.AddAsync("news");

        var drowsy = new HhsSettings { Store = store, Peers = [bob.Address()], Objects = new() { PassivateAfter = TimeSpan.FromSeconds(2) } };
        await using var ann = await HhsNode.StartAsync(drowsy);
        await PassivatingNodeTests.InStep(ann, bob, other.Id, 2);   // so the two have greeted each other
        for (int times = 0; times < 2; times++)
        {
            await PassivatingNodeTests.Asleep(ann, id);
            var woken = await ann.OpenAsync(id, Cancel);
            await Eventually.Holds(async () => await woken.ProgressAsync(Cancel) is { IsSynced: true, Untaken: 0 }, "it knows that Bob has the same");
        }
    }

    [Fact]
    public void A_peer_counts_as_in_sync_only_if_the_version_that_it_last_announced_matched()
    {
        var (id, peers) = (ContentHash.Of("object"u8), new AgreeingPeers());
        PeerId silent = new("silent"), same = new("same"), ahead = new("ahead");
        foreach (var peer in (PeerId[])[silent, same, ahead]) peers.MarkUnknown(id, peer);
        foreach (var peer in (PeerId[])[same, ahead]) peers.MarkAgreeing(id, peer);
        peers.MarkUnknown(id, ahead);
        peers.OnActivated(id, Position.Of(id));
        Assert.Equal((null, Position.Of(id), null), (peers.OnPeerLeft(id, silent), peers.OnPeerLeft(id, same), peers.OnPeerLeft(id, ahead)));
    }
}
