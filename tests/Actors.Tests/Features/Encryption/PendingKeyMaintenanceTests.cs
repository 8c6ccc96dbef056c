using Akka.Actor;
using Akka.Event;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Nodes that end while they owe a key or a closing, and do it after their next start although nobody writes.</summary>
public sealed class PendingKeyMaintenanceTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_encryption_key_requested_before_a_restart_is_handed_out_whether_the_object_is_unloaded_or_opened(bool sleeps)
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), carol = await OfflineDevice.StartAsync();
        var id = await ann.OweKeyAsync(carol);
        long before = ann.Entries(id);
        if (!sleeps) ann.MarkAsTended(id);
        await ann.RestartAsync(new());
        if (!sleeps) await ann.Node.OpenAsync(id, Cancel);
        await Eventually.Holds(() => ann.Entries(id) > before, "Ann has answered");
        await carol.HearAsync(id, ann);
        Assert.Equal("zebras", await carol.ReadAsync(id));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_object_is_marked_once_its_encryption_key_maintenance_is_done_and_deleting_it_removes_the_mark()
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), carol = await OfflineDevice.StartAsync();
        var id = await ann.OweKeyAsync(carol);
        Assert.False(await ann.Node.KeyUpkeep.MaintainAsync(Cancel));
        Assert.False(ann.Store.TryGetSetting(StoreKeys.UpkeepDone + id, out _));
        Assert.True(await ann.Node.KeyUpkeep.MaintainAsync(Cancel));
        Assert.True(ann.Store.TryGetSetting(StoreKeys.UpkeepDone + id, out _));
        await ann.Node.Objects.DropAsync(id, Cancel);
        await ann.Node.KeyUpkeep.MaintainAsync(Cancel);
        Assert.False(ann.Store.TryGetSetting(StoreKeys.UpkeepDone + id, out _));
        Assert.False(ann.Store.Contains(id, id));
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_single_use_invitation_that_was_used_twice_is_closed_after_a_restart_and_a_sync_and_both_guests_are_logged()
    {
        await using OfflineDevice ann = await OfflineDevice.StartAsync(), bob = await OfflineDevice.StartAsync(), eve = await OfflineDevice.StartAsync();
        var id = (await ann.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Id;
        var link = await ann.OpenLinkAsync(id, new(MemberRight.Write, Uses: 1, Expires: null, For: null));
        foreach (var guest in (OfflineDevice[])[bob, eve]) await guest.ComeInAsync(id, link, ann);
        await ann.HearAsync(id, bob, eve);
        ann.MarkAsTended(id);   // nothing happens before somebody listens
        await bob.RestartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });   // A closing waits for a sync.
        await ann.RestartAsync(new() { Peers = [bob.Node.Address()] });
        var inbox = Inbox.Create(ann.Node.System);
        ann.Node.System.EventStream.Subscribe(inbox.Receiver, typeof(Warning));

        var diary = await ann.Node.OpenAsync(id, Cancel);
        string? said = null;
        while (said?.Contains("more people", StringComparison.Ordinal) != true) said = ((Warning)await inbox.ReceiveAsync(Hang.Wait)).Message.ToString();
        Assert.All([bob.Person, eve.Person], person => Assert.Contains(person.ToString(), said, StringComparison.Ordinal));
        await Eventually.Holds(async () => !(await diary.AllInvitationsAsync(Cancel)).Find(link.KeyId)!.IsOpen, "it is closed");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_second_device_closes_an_expired_invitation_although_the_object_is_unloaded_everywhere()
    {
        await using OfflineDevice laptop = await OfflineDevice.StartAsync(), peer = await OfflineDevice.StartAsync();
        await using var phone = await OfflineDevice.StartAsync(laptop);
        var diary = (await laptop.Node.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel)).Object;
        await diary.AddMemberAsync(phone.CardText, cancel: Cancel);
        var link = await laptop.OpenLinkAsync(diary.Id, new(MemberRight.Write, Uses: 1, Expires: TimeSpan.FromDays(7), For: null));
        await (await laptop.Node.OpenAsync(laptop.Node.PrivateIndex.Home.Id!.Value, Cancel)).AddMemberAsync(phone.CardText, cancel: Cancel);
        await phone.HearAsync(laptop.Node.PrivateIndex.Home.Id!.Value, laptop);
        foreach (var device in (OfflineDevice[])[phone, peer]) await device.HearAsync(diary.Id, laptop);

        long before = peer.Entries(diary.Id);
        await peer.RestartAsync(new() { Listen = [new Uri("ws://127.0.0.1:0")] });
        phone.MarkAsTended(diary.Id);
        await phone.RestartAsync(new() { Peers = [peer.Node.Address()], Clock = new Later(TimeSpan.FromDays(8)) });
        await Eventually.Holds(() => peer.Entries(diary.Id) > before, "the phone has written");   // nothing here wakes the object before
        var copy = await peer.Node.OpenAsync(diary.Id, Cancel);
        await Eventually.Holds(async () => !(await copy.AllInvitationsAsync(Cancel)).Find(link.KeyId)!.IsOpen, "the peer has heard of the closing");
        await Eventually.Holds(async () => (await phone.Node.KeyUpkeep.Notes.LinksAsync()).Count == 0, "the note has gone from home");
    }

    private sealed class Later(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
    }
}
