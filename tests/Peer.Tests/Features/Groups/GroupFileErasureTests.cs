using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Actors.Tests.Relay;
using Hhs.Groups;
using Hhs.Replicas;
using static Hhs.Replicas.GroupAttachmentMessages;

namespace Hhs.Peer.Tests.Groups;

/// <summary>The files of deleted items leave the devices and the relay when a group drops its past, and all others stay.</summary>
public sealed class GroupFileErasureTests : Albums
{
    [Fact(Timeout = Hang.Test)]
    public async Task No_folder_has_a_removed_members_photo_after_an_owner_has_forgotten_and_closed_her_app()
    {
        var relay = await StoringRelayAsync();
        var (ann, bob, eve) = (Start("ann", relay), Start("bob", relay), Start("eve", relay));
        var ofAnn = await OpenAlbumAsync(ann);
        var (ofBob, ofEve) = (await AdmitAsync(ofAnn, bob), await AdmitAsync(ofAnn, eve));
        var (kept, erased) = (await PublishAsync(bob, ofBob, "kept"), await PublishAsync(eve, ofEve, "erased"));
        var (ofKept, ofErased) = (await TracesOfAsync(bob, kept), await TracesOfAsync(eve, erased));
        await Task.WhenAll(HasAsync(ann, kept), HasAsync(ann, erased), HasAsync(bob, erased));
        await bob.DisposeAsync();
        Assert.True(FolderHas("bob", ofErased));

        await ofAnn.RemoveAsync(ofEve.Me, cancel: Cancel);
        await DeleteAsync(ofAnn, "erased");
        await BeginToForgetAsync(ann, ofAnn);
        await ann.DisposeAsync();
        await Eventually.Holds(async () => !await HostsAsync(relay, erased), "the relay has dropped the file without the owner");

        // Eve's device still has her item, and offers its file.
        Assert.NotEqual(TransferOutcome.Whole, (await eve.Opened.AttachmentPeers.OfferAsync(erased.Id, relay.KeyId, Cancel)).Outcome);
        foreach (string name in new[] { "ann", "bob" })
        {
            await using var device = Start(name, relay);
            var album = await OpenAlbumAsync(device);
            await Eventually.Holds(() => WithReplicaAsync(device, album, HasForgotten), $"{name} and the relay have forgotten");
        }
        await relay.DisposeAsync();

        Assert.All(["relay", "ann", "bob"], name => Assert.Equal((true, false), (FolderHas(name, ofKept), FolderHas(name, ofErased))));

        static bool HasForgotten(GroupReplica replica) =>
            replica.Parts.Dropper is { ForgottenAt: not null, HasForgotten: true } && replica.Sync.Peers is [{ Status.Erasure: Erasure.Done }];
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_that_is_a_members_device_too_erases_the_files_that_it_hosts()
    {
        var relay = await StoringRelayAsync();
        var (ann, eve) = (Start("ann", relay), Start("eve", relay));
        var ofAnn = await OpenAlbumAsync(ann);
        await relay.Groups.JoinAsync<Album>("album", await ofAnn.InviteAsync(MemberRight.Read, cancel: Cancel), Cancel);
        var (ofEve, erased) = (await AdmitAsync(ofAnn, eve), await AddAsync(eve));
        await Eventually.Holds(() => HostsAsync(relay, erased), "the relay hosts the file");
        await FinalAsync(PutAsync(ofEve, "erased", new(erased)));
        var (kept, traces) = (await PublishAsync(eve, ofEve, "kept"), await TracesOfAsync(eve, erased));
        await HasAsync(ann, erased);

        await DeleteAsync(ofAnn, "erased");
        await ForgetAsync(ann, ofAnn);

        Assert.Equal(kept.Size, (await relay.Attachments.StatusAsync(kept, Cancel)).Here);
        await relay.DisposeAsync();
        Assert.False(FolderHas("relay", traces));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_cannot_erase_a_live_file_by_forgetting_it_in_a_group_of_her_own()
    {
        var relay = await RelayAsync();
        var (ann, eve) = (Start("ann", relay), Start("eve", relay));
        var (ofAnn, trap) = (await OpenAlbumAsync(ann), await OpenAlbumAsync(eve, "trap"));
        var ofEve = await AdmitAsync(ofAnn, eve);
        var (annsFile, evesFile) = (await PublishAsync(ann, ofAnn, "ann"), await PublishAsync(eve, ofEve, "eve"));
        var (outside, dead) = (await AddAsync(ann), await PublishAsync(eve, trap, "dead"));
        await Eventually.Holds(() => HostsAsync(relay, outside), "the relay has a file of no group");
        await FinalAsync(PutAsync(trap, "1", new(annsFile)));
        await FinalAsync(PutAsync(trap, "2", new(evesFile)));
        await FinalAsync(PutAsync(trap, "3", new(outside)));
        await ann.DisposeAsync();

        foreach (string key in new[] { "1", "2", "3", "dead" }) await DeleteAsync(trap, key);
        var isHosted = new List<bool>();
        await ForgetAsync(eve, trap);

        foreach (var file in new[] { annsFile, evesFile, outside, dead }) isHosted.Add(await HostsAsync(relay, file));
        Assert.Equal([true, true, true, false], isHosted);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_file_that_a_private_collection_needs_too_returns_to_the_relay()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var ofAnn = await OpenAlbumAsync(ann);
        var file = await PublishAsync(bob, await AdmitAsync(ofAnn, bob), "shared");
        await bob.Map("todos", App.TodoJson.Default.Todo, isPrivate: true).PutAsync("print", new("Print", Photo: file), Cancel);
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        await bob.DisposeAsync();
        await HasAsync(ann, file);
        await DeleteAsync(ofAnn, "shared");
        await ForgetAsync(ann, ofAnn);
        Assert.False(await HostsAsync(relay, file));

        await OpenAlbumAsync(Start("bob", relay));

        await Eventually.Holds(() => HostsAsync(relay, file), "Bob has uploaded the file again");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_copy_keeps_a_file_that_only_the_relay_has_when_the_old_group_erases_it(bool isSealedByRelay)
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Ended(new HhsPeer { Folder = FolderOf("ann"), Peers = [$"{relay.Address()}"], FetchMax = 0 }), Start("bob", relay));
        var ofAnn = await OpenAlbumAsync(ann);
        var film = await PublishAsync(bob, await AdmitAsync(ofAnn, bob), "film");
        await bob.DisposeAsync();
        await Eventually.Holds(async () => (await ofAnn.ReadFinalAsync(all => all.Photos, Cancel)).Count == 1, "Ann has the item");
        await ann.Groups.CopyAsync("album", "copy", isSealedByRelay ? null : $"{ann.KeyId}", Cancel);

        await DeleteAsync(ofAnn, "film");
        await ofAnn.ForgetAsync(Cancel);

        Assert.Equal((true, 0), (await HostsAsync(relay, film), (await ann.Attachments.StatusAsync(film, Cancel)).Here));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_erasure_names_the_files_that_the_relay_may_not_delete()
    {
        var relay = await RelayAsync();
        var (ann, sam) = (Start("ann", relay), Start("sam", relay));
        var (album, file) = (await OpenAlbumAsync(ann), await AddAsync(sam));
        await Eventually.Holds(() => HostsAsync(relay, file), "the relay has Sam's file");
        Assert.DoesNotContain(await album.ForgetAsync(Cancel), sentence => sentence.Contains("keeps some files", StringComparison.Ordinal));
        await FinalAsync(PutAsync(album, "foreign", new(file)));
        await DeleteAsync(album, "foreign");

        Assert.Contains(await album.ForgetAsync(Cancel), sentence => sentence.Contains("keeps some files", StringComparison.Ordinal));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(true), InlineData(false)]
    public async Task A_stale_device_does_not_bring_an_erased_photo_back_to_a_restored_relay(bool comesFirst)
    {
        var relay = await StoringRelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        await AdmitAsync(await OpenAlbumAsync(ann), bob);
        await StopAsync();
        CopyFolder("relay", "backup");
        relay = await StoringRelayAsync();
        (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var (ofAnn, photo) = (await OpenAlbumAsync(ann), await PublishAsync(bob, await OpenAlbumAsync(bob), "photo"));
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        await bob.DisposeAsync();
        await HasAsync(ann, photo);
        await DeleteAsync(ofAnn, "photo");
        await ofAnn.ForgetAsync(Cancel);

        // After a further erasure, Ann's device no longer remembers the photo.
        await PutAsync(ofAnn, "later", new());
        await ofAnn.ForgetAsync(Cancel);
        await StopAsync();
        CopyFolder("backup", "relay");
        relay = await StoringRelayAsync();

        await VisitAsync(comesFirst ? "bob" : "ann");
        Assert.Equal(comesFirst, await HostsAsync(relay, photo));
        await VisitAsync(comesFirst ? "ann" : "bob");

        await Eventually.Holds(async () => !await HostsAsync(relay, photo), "the relay is without the photo");

        async Task VisitAsync(string name)
        {
            var device = Start(name, relay);
            await OpenAlbumAsync(device);
            Assert.True(await device.SyncAsync(Hang.Wait, Cancel));
        }

        async Task StopAsync()
        {
            foreach (var host in new IAsyncDisposable[] { ann, bob, relay }) await host.DisposeAsync();
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_neither_offers_a_file_to_a_removed_members_node_nor_asks_it_for_one()
    {
        var relay = await RelayAsync();
        var eve = await NodeAsync("eve", relay);
        var ann = Ended(new HhsPeer { Folder = FolderOf("ann"), Peers = [$"{relay.Address()}", $"{eve.Address()}"] });
        var ofAnn = await OpenAlbumAsync(ann);
        var ofEve = await eve.Groups.JoinAsync<Album>("album", await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await Eventually.Holds(async () => (await ofAnn.MembersAsync(Cancel)).Count == 2, "Ann knows of Eve");
        await ofAnn.RemoveAsync(ofEve.Me, cancel: Cancel);
        await Eventually.Holds(() => WithReplicaAsync(ann, ofAnn, replica => replica.Sync.Peers.Count(peer => peer.IsHeard) == 2), "both are connected");
        var (file, group) = (await PublishAsync(ann, ofAnn, "later"), await ann.FollowAsync(ofAnn.Id, Cancel));

        var offers = await Task.WhenAll(new[] { relay, eve }.Select(node => group.AskAsync<Offer>(new PrepareOffer(file.Id, node.KeyId), null, Cancel)));

        Assert.Equal([Offer.Allowed, Offer.Denied], offers);
        Assert.Equal([$"{relay.KeyId}"], await group.AskAsync<string[]>(new FindTrusted([$"{eve.KeyId}", $"{relay.KeyId}"]), null, Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_has_missed_dropped_chapters_returns_with_its_writes_and_photos()
    {
        var relay = await RelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var ofAnn = await OpenAlbumAsync(ann);
        var ofBob = await AdmitAsync(ofAnn, bob);
        var old = await PublishAsync(bob, ofBob, "old");
        await HasAsync(ann, old);
        bob.Opened.SetOnline(false);
        var unsent = await AddAsync(bob);
        await PutAsync(ofBob, "unsent", new(unsent));
        await PutAsync(ofBob, "again", new(old));
        await bob.DisposeAsync();

        await DeleteAsync(ofAnn, "old");
        var ofBase = await PublishAsync(ann, ofAnn, "base");
        await ForgetAsync(ann, ofAnn);
        Assert.Equal((false, 0), (await HostsAsync(relay, old), (await ann.Attachments.StatusAsync(old, Cancel)).Here));
        await ann.DisposeAsync();

        bob = Start("bob", relay);
        ofBob = await OpenAlbumAsync(bob);
        await HasAsync(bob, ofBase);
        await Eventually.Holds(async () => await HostsAsync(relay, unsent) && await HostsAsync(relay, old), "the relay has Bob's files");
        Assert.True(await bob.SyncAsync(Hang.Wait, Cancel));
        Assert.Empty(await ofBob.ReviewAsync(cancel: Cancel));
        await bob.DisposeAsync();

        ann = Start("ann", relay);
        ofAnn = await OpenAlbumAsync(ann);
        await Task.WhenAll(HasAsync(ann, unsent), HasAsync(ann, old));
        Assert.Equal(["again", "base", "unsent"], (await ofAnn.ReadAsync(all => all.Photos, Cancel)).Keys.Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_relay_frees_deleted_files_at_an_ordinary_drop_and_keeps_those_of_a_quiet_group()
    {
        var (clock, store) = (new RelayClock(), new MemoryJournal());
        var relay = Ended(await HhsNode.StartAsync(new()
        {
            Store = store, Clock = clock, Listen = [new("ws://127.0.0.1:0")],
            Relay = new() { Enabled = true, SweepEvery = TimeSpan.FromMilliseconds(5), Quotas = new() { Retain = TimeSpan.FromDays(90) } },
        }));
        var (ann, eve) = (Start("ann", relay), Start("eve", relay));
        var ofAnn = await OpenAlbumAsync(ann);
        var ofEve = await AdmitAsync(ofAnn, eve);
        var deleted = await PublishAsync(eve, ofEve, "deleted");
        await eve.DisposeAsync();

        // Sam is no member, so only the item can keep that file.
        var sam = Start("sam", relay);
        var (kept, stray) = (await AddAsync(sam), await AddAsync(sam));
        await Eventually.Holds(async () => await HostsAsync(relay, kept) && await HostsAsync(relay, stray), "the relay has Sam's files");
        await sam.DisposeAsync();
        await PutAsync(ofAnn, "kept", new(kept));
        await FinalAsync(DeleteAsync(ofAnn, "deleted"));

        // The removal of a manager causes a base without "now".
        await ofAnn.SetRightAsync(ofEve.Me, MemberRight.Manage, cancel: Cancel);
        await ofAnn.RemoveAsync(ofEve.Me, cancel: Cancel);
        await Eventually.Holds(() => WithReplicaAsync(ann, ofAnn, replica => replica.Roster.Bases.Count == 2), "the base is sealed");
        for (int day = 0; day < 31; day++)
        {
            Assert.True(day > 28 || await HostsAsync(relay, deleted));
            clock.Jump(days: 1);
            await FinalAsync(PutAsync(ofAnn, $"{day}", new()));
        }
        await Eventually.Holds(() => !store.Contains(deleted.Id, deleted.Id), "the relay has dropped the deleted item's file");
        await ann.DisposeAsync();
        await Eventually.Holds(async () => (await relay.Peers.HostedAsync(Cancel)).All(hosted => hosted.Users == 0), "Ann has left");

        await clock.RunAsync(store, days: 125);

        await Eventually.Holds(() => !store.Contains(stray.Id, stray.Id), "the file of no group has expired");
        Assert.True(await HostsAsync(relay, kept));
    }
}
