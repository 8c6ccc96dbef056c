using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>The further devices of a person who has joined a private collection by an invitation.</summary>
[Trait("Category", "Long")]
public sealed class GuestDeviceTests : SharingUsers
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_guest_recovers_from_the_relay_alone_if_the_phrase_was_on_the_device_at_the_join_or_typed_later(bool isTypedLater)
    {
        var (ann, phone) = (await FounderAsync(), await UserAsync("phone"));
        string words = (await phone.Devices.WordsAsync())!;
        if (isTypedLater) await phone.Devices.ForgetWordsAsync();
        await phone.Forum.JoinAsync(await ann.Forum.InviteAsync(MemberRight.Write));
        if (isTypedLater) await phone.Devices.AddAsync(words);
        var forum = (await phone.GroupAsync()).Id;
        await phone.SyncAsync();
        await phone.App.DisposeAsync();
        await ann.SyncAsync();   // This closes the invitation, and changes the key.
        await ann.Forum.PutAsync("later", "news");
        await ann.SyncAsync();
        await ann.App.DisposeAsync();

        var next = await RecoveredAsync("next", words, forum);

        await next.ReadsAsync("later");
        await next.Forum.PutAsync("back", "again");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_who_recovers_without_a_key_is_told_so_and_gets_it_by_the_next_sync_of_a_member()
    {
        var (ann, phone) = (await FounderAsync(), await UserAsync("phone"));
        string words = (await phone.Devices.WordsAsync())!;
        await phone.Devices.ForgetWordsAsync();
        await phone.Forum.JoinAsync(await ann.Forum.InviteAsync(MemberRight.Write));
        var forum = (await phone.GroupAsync()).Id;
        await phone.SyncAsync();
        await phone.App.DisposeAsync();
        await ann.App.DisposeAsync();

        var next = await RecoveredAsync("next", words, forum);

        Assert.Equal(AccessErrors.NoKeyYet, (await Assert.ThrowsAsync<HhsException>(() => next.Forum.CountAsync())).Why);
        await next.SyncAsync();
        ann = await UserAsync("Ann");
        await ann.SyncAsync();
        await ann.App.DisposeAsync();
        await next.ReadsAsync("welcome");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_on_the_device_that_has_the_phrase_admits_the_other_devices()
    {
        var ann = await FounderAsync();
        var (phone, laptop) = await TwoDevicesAsync();

        await phone.Forum.JoinAsync(await ann.Forum.InviteAsync(MemberRight.Write));

        await phone.SyncAsync();
        await laptop.SyncAsync();
        await laptop.ReadsAsync("welcome");
        await laptop.Forum.PutAsync("mine", "hello");
        await ann.ReadsAsync("mine");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Without_the_phrase_a_second_device_joins_by_the_same_invitation_while_that_has_a_use_left(int uses)
    {
        var ann = await FounderAsync();
        var (phone, laptop) = await TwoDevicesAsync();
        await phone.Devices.ForgetWordsAsync();
        string invitation = await ann.Forum.InviteAsync(MemberRight.Write, uses);
        await ann.App.DisposeAsync();
        await phone.Forum.JoinAsync(invitation);

        var joining = laptop.Forum.JoinAsync(invitation);

        if (uses == 1)
        {
            Assert.Contains("type your recovery phrase", await RefusalAsync(joining), StringComparison.Ordinal);
            return;
        }
        await joining;
        Assert.Equal("hello", await laptop.Forum.GetAsync("welcome"));
        await laptop.Forum.PutAsync("mine", "hello");
        await phone.ReadsAsync("mine");
        var guest = Assert.Single(await (await phone.GroupAsync()).MembersAsync(), member => member.Right == MemberRight.Write);
        Assert.Equal((2, false), (guest.Devices.Count, guest.IsExtra));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_device_that_has_the_phrase_joins_by_an_invitation_that_another_device_of_its_user_has_used_up()
    {
        var ann = await FounderAsync();
        var (phone, laptop) = await TwoDevicesAsync();
        string invitation = await ann.Forum.InviteAsync(MemberRight.Write);
        await ann.App.DisposeAsync();
        await laptop.Forum.JoinAsync(invitation);

        await phone.Forum.JoinAsync(invitation);

        Assert.Equal("hello", await phone.Forum.GetAsync("welcome"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revoked_device_stops_listing_its_objects_and_the_revoking_one_explains_why_to_check_a_joined_object()
    {
        var phone = await GuestAsync(await FounderAsync(), "phone");
        string words = (await phone.Devices.WordsAsync())!;
        var forum = (await phone.GroupAsync()).Id;
        await phone.SyncAsync();
        var next = await RecoveredAsync("next", words, forum);
        var lost = (await phone.Devices.ListAsync()).Single(device => device.IsThis).Key;
        var index = phone.Device.PrivateIndex;

        await next.Devices.RemoveAsync(words, lost);
        await Eventually.Holds(async () => (await index.Home.ReadAsync()).Devices.IsRemoved(lost), "the phone has its revocation");

        Assert.Null(await Record.ExceptionAsync(() => index.Home.UpdateAsync()));
        Assert.Null(await Record.ExceptionAsync(() => index.Home.RemoveObjectAsync(forum)));
        await Eventually.Holds(() => Warnings.Any(text => text.Contains("'forum' was created or joined on", StringComparison.Ordinal)), "it warns");
    }

    // The phone has the recovery phrase.
    private async Task<(User Phone, User Laptop)> TwoDevicesAsync()
    {
        var phone = await UserAsync("phone");
        var notes = await ((HhsPeer)phone.App).TextAsync("notes", isPrivate: true);
        await notes.InsertAsync(0, "mine");
        await phone.SyncAsync();
        var laptop = await RecoveredAsync("laptop", (await phone.Devices.WordsAsync())!, notes.Id);
        await laptop.SyncAsync();
        await phone.SyncAsync();
        return (phone, laptop);
    }

    // A busy machine can exceed the time that the recovery waits for the relay, and the manual then says to repeat it.
    private async Task<User> RecoveredAsync(string name, string words, ContentHash id)
    {
        var user = await UserAsync(name);
        await Eventually.Holds(async () => (await user.Devices.AddAsync(words)).Contains(id), "the object is recovered");
        return user;
    }
}
