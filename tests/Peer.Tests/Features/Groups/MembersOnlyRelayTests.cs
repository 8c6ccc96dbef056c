using System.Text.RegularExpressions;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Peer.Tests.Attachments;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>A relay that carries only its operator's groups. Ann has the operator's link, Bob is a member, and Eve is a stranger or is removed.</summary>
public sealed class MembersOnlyRelayTests : Towns
{
    private HhsNode _relay = null!;

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_stores_files_and_her_phrase_alone_finds_the_group_on_a_restored_relay()
    {
        await StartRelayAsync();
        var (ann, ofAnn) = await FoundAsync();
        var bob = await ConnectAsync("bob");
        await bob.TextAsync("notes", isPrivate: true, Cancel);
        await RefusalAsync(bob);
        var ofBob = await AdmitAsync(ofAnn, bob.Groups);
        Assert.Equal(TransferOutcome.Whole, (await OfferFileAsync(bob)).Outcome);
        await FinalAsync(PostAsync(ofBob, "hello"));
        await Eventually.Holds(() => bob.Connections is [{ IsConnected: true, Trouble: null }], "Bob's refused objects are stored");
        await SyncAllAsync(bob);
        var (words, lost) = ((await bob.Devices.WordsAsync(Cancel))!, bob.KeyId);
        foreach (var stopped in new IAsyncDisposable[] { ann, bob, _relay }) await stopped.DisposeAsync();

        CopyFolder("relay", "restored");
        await StartRelayAsync("restored");
        await _relay.Peers.ResumeSealingAsync(Cancel);
        var phone = await ConnectAsync("phone");
        Assert.Contains(ofAnn.Id, await phone.Devices.AddAsync(words, Cancel));
        var club = await phone.Groups.OpenAsync<Club>("club", cancel: Cancel);
        await ShowsAsync(club, "hello");
        Assert.Equal(TransferOutcome.Whole, (await OfferFileAsync(phone)).Outcome);

        // The lost device has uploaded the home object, which must outlive its removal.
        await phone.Devices.RemoveAsync(words, lost, Cancel);
        await SyncAllAsync(phone);
        bob = await ConnectAsync("bob");
        await FileIsRefusedAsync(bob);
        Assert.Equal(bob.KeyId, (await _relay.Peers.HostedAsync(Cancel)).Single(hosted => hosted.Id == HomeOf(phone)).Owner);

        // It returns with a new key in the roster, and connects with its old one.
        await bob.Devices.AddAsync(words, Cancel);
        await FinalAsync(PostAsync(await bob.Groups.OpenAsync<Club>("club", cancel: Cancel), "back"));
        Assert.Equal(TransferOutcome.Whole, (await OfferFileAsync(bob)).Outcome);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stranger_stores_nothing_even_if_her_own_object_names_a_member()
    {
        await StartRelayAsync();
        var (ann, ofAnn) = await FoundAsync();
        await SyncAllAsync(ann);
        var eve = await ConnectAsync("eve");
        var own = await OpenAsync(eve.Groups);
        await PostAsync(own, "spam");
        await eve.Opened.SetAllowListAsync((await eve.TextAsync("public", cancel: Cancel)).Id, null);
        var notes = await eve.TextAsync("notes", isPrivate: true, Cancel);
        await notes.Object.AddMemberAsync(await ann.Devices.CardAsync(Cancel), MemberRight.Write, cancel: Cancel);

        await RefusalAsync(eve, objects: 4);
        await FileIsRefusedAsync(eve);
        await StoresAsync(ofAnn.Id, HomeOf(ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_member_loses_her_own_room_and_stores_nothing_more_while_her_files_stay()
    {
        await StartRelayAsync();
        var (ann, ofAnn) = await FoundAsync();
        var eve = await ConnectAsync("eve");
        var ofEve = await AdmitAsync(ofAnn, eve.Groups);
        var notes = await eve.TextAsync("notes", isPrivate: true, Cancel);
        var (file, _) = await OfferFileAsync(eve);
        await StoresAsync(ofAnn.Id, HomeOf(ann), HomeOf(eve), notes.Id, file);

        await ofAnn.RemoveAsync(ofEve.Me, cancel: Cancel);
        await StoresAsync(ofAnn.Id, HomeOf(ann), file);
        await WhenAsync(ofEve, status => status.Access == MemberAccess.Ended);
        await eve.DisposeAsync();
        eve = await ConnectAsync("eve");

        await RefusalAsync(eve);
        await FileIsRefusedAsync(eve);
        await StoresAsync(ofAnn.Id, HomeOf(ann), file);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_members_own_room_takes_no_group_and_only_a_few_small_objects()
    {
        await StartRelayAsync();
        var (ann, ofAnn) = await FoundAsync();
        var bob = await ConnectAsync("bob");
        await AdmitAsync(ofAnn, bob.Groups);
        await StoresAsync(ofAnn.Id, HomeOf(ann), HomeOf(bob));

        var own = await bob.Groups.OpenAsync<Club>("own", Rules, cancel: Cancel);
        for (int number = 0; number < RelayAdmission.MemberObjectsMax; number++) await bob.TextAsync($"text-{number}", isPrivate: true, Cancel);
        await Eventually.Holds(() => TroubleOf(bob).Contains("2 objects: your own objects have used up", StringComparison.Ordinal), "Bob is told why");
        await Eventually.Holds(async () => (await HostedAsync()).Length == 2 + RelayAdmission.MemberObjectsMax, "Bob's room is full");
        Assert.DoesNotContain(own.Id, await HostedAsync());

        var large = await ann.LogAsync("large", cancel: Cancel);
        await large.Object.WhenSyncedAsync(Cancel);
        for (int number = 0; number < 100; number++) await large.AppendAsync(new string('x', RelayAdmission.MemberBytesMax / 80), Cancel);
        await Eventually.Holds(async () => (await _relay.Peers.HostedAsync(Cancel)).Any(hosted => hosted.Stopped is not null), "Ann's log is stopped");
        await FinalAsync(PostAsync(ofAnn, "still final"));
    }

    [Theory(Timeout = Hang.Test), InlineData(false), InlineData(true)]
    public async Task Waiting_for_the_sync_of_an_object_beyond_a_members_quota_fails_and_names_the_quota(bool isNode)
    {
        await StartRelayAsync();
        var (_, ofAnn) = await FoundAsync();
        var node = isNode ? Ended(await HhsNode.StartAsync(new() { Peers = [_relay.Address()] })) : null;
        var app = isNode ? null : await ConnectAsync("bob");
        await AdmitAsync(ofAnn, node?.Groups ?? app!.Groups);
        await Eventually.Holds(async () => (await HostedAsync()).Length == 3, "the relay has the group and both homes");
        for (int number = 1; number < RelayAdmission.MemberObjectsMax; number++) await CreateAsync($"text-{number}");
        await Eventually.Holds(async () => (await _relay.Peers.HostedAsync(Cancel)).Count(hosted => hosted.Bytes > 0) == 2 + RelayAdmission.MemberObjectsMax,
            "Bob's room is full");

        var refused = await CreateAsync("one too many");
        await Eventually.Holds(async () => isNode ? (await node!.Peers.ListAsync(Cancel)).Any(peer => peer.NoRoomFor.Count > 0) : TroubleOf(app!) != "",
            "the relay has refused it");

        var failure = await Assert.ThrowsAsync<HhsException>(() => refused.WhenSyncedAsync(Cancel));
        Assert.Contains("a member's quota", failure.Message, StringComparison.Ordinal);

        async Task<ObjectHandle> CreateAsync(string name) =>
            (await (node?.TextAsync(name, isPrivate: true, cancel: Cancel) ?? app!.TextAsync(name, isPrivate: true, Cancel))).Object;
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_link_lets_a_device_bring_groups_for_an_hour_and_only_a_few_devices_at_a_time()
    {
        await StartRelayAsync();
        var (late, replaced) = (await ConnectAsync("late"), await ConnectAsync("replaced"));
        await _relay.Peers.AdmitGroupsOfAsync(late.KeyId, Cancel);
        Clock.Jump(days: 1);
        var club = await OpenAsync(late.Groups);
        await RefusalAsync(late);

        await _relay.Peers.AdmitGroupsOfAsync(late.KeyId, Cancel);
        await FinalAsync(PostAsync(club, "admitted afterwards"));

        await _relay.Peers.AdmitGroupsOfAsync(replaced.KeyId, Cancel);
        for (byte number = 0; number < RelayAdmission.FoundersMax; number++) await _relay.Peers.AdmitGroupsOfAsync(new(ContentHash.Of([number])), Cancel);
        await OpenAsync(replaced.Groups);
        await RefusalAsync(replaced);
        await StoresAsync(club.Id, HomeOf(late));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_owner_with_the_link_moves_the_group_to_an_empty_relay_and_the_members_follow()
    {
        await StartRelayAsync();
        var (ann, bob) = (await ConnectAsync("ann"), await ConnectAsync("bob"));
        await _relay.Peers.AdmitGroupsOfAsync(ann.KeyId, Cancel);
        var ofAnn = await ann.Groups.OpenAsync<Town>("town", TownRules, cancel: Cancel);
        var ofBob = await bob.Groups.JoinAsync<Town>("town", await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await FinalAsync(PostAsync(ofBob, "before"));
        await HasFinalAsync(ofAnn, "before");
        foreach (var stopped in new IAsyncDisposable[] { ann, bob, _relay }) await stopped.DisposeAsync();

        await StartRelayAsync("next");
        (ann, bob) = (await ConnectAsync("ann"), await ConnectAsync("bob"));
        ofBob = await GroupAsync(bob.Groups);
        var photo = await bob.Attachments.AddAsync(new MemoryStream(new byte[2_000]), "photo.jpg", cancel: Cancel);
        await ofBob.TransactAsync((all, tx) => tx.Put(all.Posts, "photo", new(ofBob.Me, "while refused", photo)), Cancel);
        await RefusalAsync(bob);
        Assert.Equal(TransferOutcome.Silent, (await bob.Opened.AttachmentPeers.OfferAsync(photo.Id, _relay.KeyId, Cancel)).Outcome);
        await _relay.Peers.AdmitGroupsOfAsync(ann.KeyId, Cancel);
        await (await GroupAsync(ann.Groups)).TakeOverAsync($"{_relay.KeyId}", cancel: Cancel);

        await HasFinalAsync(ofBob, "before", "photo");
        await StoresAsync(ofAnn.Id, HomeOf(ann), HomeOf(bob), photo.Id);
        await Eventually.Holds(async () => (await bob.Attachments.StatusAsync(photo, Cancel)).IsElsewhere, "the relay has the refused photo");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_earlier_space_takes_new_members_and_upgrades_without_the_link_and_then_lets_nobody_in()
    {
        await ExtractAppsAsync();
        await StartRelayAsync();
        var (ann, bob, cy) = (await ConnectAsync("ann"), await ConnectAsync("bob"), await ConnectAsync("cy"));
        Assert.Equal(TransferOutcome.Whole, (await OfferFileAsync(bob)).Outcome);
        await InviteAsync(ann, cy);
        await Eventually.Holds(async () => (await HostedAsync()).Contains(HomeOf(cy)), "the relay stores the new member's home");

        await UpgradeAsync(ann);
        var group = await GroupAsync(ann.Groups);
        await HasFinalAsync(group, "first", "beach", "unsent of bob");
        await group.RemoveAsync(await PersonOfAsync(bob), cancel: Cancel);

        await Eventually.Holds(async () => !(await HostedAsync()).Contains(HomeOf(bob)), "the relay has dropped Bob's home");
        await FileIsRefusedAsync(bob);
        Assert.Equal([("group", 4), ("upgraded space", 0)], (await _relay.Peers.AdmittedAsync(Cancel)).Select(one => (one.Kind, one.Members)).Order());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_upgraded_space_takes_only_a_few_more_writes()
    {
        await ExtractAppsAsync();
        await StartRelayAsync();
        await using (var offline = StartStored("bob", relay: null))
        {
            var copy = await SpaceOfAsync(offline);
            for (int number = 0; number < 70; number++) await copy.ApplyAsync(new EarlierWrite($"{number}", RelayAdmission.MemberBytesMax / 70), Cancel);
        }
        await UpgradeAsync(await ConnectAsync("ann"));
        await Eventually.Holds(async () => (await _relay.Peers.AdmittedAsync(Cancel)).Any(one => one.Kind == "upgraded space"), "the relay has noticed");

        var space = (await SpaceOfAsync(await ConnectAsync("bob"))).Id;

        await Eventually.Holds(async () => (await _relay.Peers.HostedAsync(Cancel)).Any(one => one.Id == space && one.Stopped is not null), "it is stopped");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_strangers_earlier_space_brings_few_groups_and_nothing_of_her_stays_once_the_operator_drops_them()
    {
        await ExtractAppsAsync();
        Directory.Move(FolderOf("ann"), FolderOf("eve"));
        await StartRelayAsync();
        var (ann, ofAnn) = await FoundAsync();
        var eve = await ConnectAsync("eve");
        for (int number = 0; number < SpaceUpgrades.GroupsMax; number++)
            await FinalAsync(PostAsync(await eve.Groups.OpenAsync<Club>($"club-{number}", Rules, cancel: Cancel), "spam"));
        await OpenAsync(eve.Groups);
        await RefusalAsync(eve, objects: 1);

        var hers = (await _relay.Peers.AdmittedAsync(Cancel)).Where(one => one.Id != ofAnn.Id).ToList();
        Assert.Equal(1 + SpaceUpgrades.GroupsMax, hers.Count);
        foreach (var one in hers) Assert.True(await _relay.Peers.RevokeAsync(one.Id, Cancel));
        await StoresAsync(ofAnn.Id, HomeOf(ann));
        foreach (var stopped in new IAsyncDisposable[] { eve, _relay }) await stopped.DisposeAsync();

        await StartRelayAsync();
        await RefusalAsync(await ConnectAsync("eve"));
        await StoresAsync(ofAnn.Id, HomeOf(ann));
    }

    private async Task StartRelayAsync(string folder = "relay") => _relay = Ended(await HhsNode.StartAsync(new()
    {
        DataDirectory = FolderOf(folder), Listen = [new("ws://127.0.0.1:0")], Clock = Clock, Relay = new() { Enabled = true, MembersOnly = true },
    }));

    private async Task<HhsPeer> ConnectAsync(string name)
    {
        var device = StartStored(name, _relay);
        await device.OpenAsync(Cancel);
        return device;
    }

    private async Task<(HhsPeer Ann, IGroup<Club> Club)> FoundAsync()
    {
        var ann = await ConnectAsync("ann");
        await _relay.Peers.AdmitGroupsOfAsync(ann.KeyId, Cancel);
        return (ann, await OpenAsync(ann.Groups));
    }

    private static ContentHash HomeOf(HhsPeer device) => device.Opened.PrivateIndex.Home.Id!.Value;

    private static string TroubleOf(HhsPeer device) => device.Connections.FirstOrDefault(peer => peer.IsConnected)?.Trouble ?? "";

    private static Task RefusalAsync(HhsPeer device, int? objects = null) => Eventually.Holds(
        () => Regex.IsMatch(TroubleOf(device), $"{objects} objects?: the relay carries only its operator's groups"), "the device says why it is refused");

    private async Task<ContentHash[]> HostedAsync() => [.. (await _relay.Peers.HostedAsync(Cancel)).Select(hosted => hosted.Id)];

    private Task StoresAsync(params ContentHash[] ids) => Eventually.Holds(async () =>
    {
        var stored = _relay.Runtime.Ready.Journal.ReplicatedObjects().Select(summary => summary.ObjectId);
        return ids.ToHashSet().SetEquals(stored) && ids.ToHashSet().SetEquals(await HostedAsync());
    }, $"the relay stores exactly these {ids.Length} objects");

    private async Task FileIsRefusedAsync(HhsPeer device)
    {
        var (file, outcome) = await OfferFileAsync(device);
        Assert.Equal(TransferOutcome.Silent, outcome);
        Assert.DoesNotContain(file, await HostedAsync());
    }

    private async Task<(ContentHash Id, TransferOutcome Outcome)> OfferFileAsync(HhsPeer device)
    {
        await Eventually.Holds(() => device.Connections.Any(peer => peer.IsConnected), "the device is connected");
        var file = await Unkept.FilesOf(device.Opened).AddAsync(new MemoryStream(Guid.NewGuid().ToByteArray()), "photo.jpg", cancel: Cancel);
        return (file.Id, (await device.Opened.AttachmentPeers.OfferAsync(file.Id, _relay.KeyId, Cancel)).Outcome);
    }

    /// <summary>A write of an earlier release. An archive with enough of them would be too large.</summary>
    private sealed record EarlierWrite(string Key, int Bytes) : IMemberCommand
    {
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            var put = GroupPayloads.Put(Key, Literal.Map.Of(("text", new string('x', Bytes))));
            return members.Entries(SpacePayloads.Transact([], [("Posts", put)], isReviewed: false), [], on);
        }
    }
}
