using System.Security.Cryptography;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Identity;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>While Ann's app is closed, Carl joins by the invitation that Bob has used. Bob's removal must cost Carl nothing.</summary>
[Trait("Category", "Long")]
public sealed class UnseenGuestTests : SharingUsers
{
    private readonly TaskCompletionSource _online = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private User _carl = null!;

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_right_after_the_start_removes_nobody_else()
    {
        var (bob, carl) = await JoinWhileAnnIsAwayAsync(asksToLeave: false);
        _online.SetResult();
        var ann = RestartAnn();

        await (await GroupOf(ann)).RemoveMemberAsync(bob, Cancel);

        await AssertOnlyBobIsGoneAsync(ann, bob, carl);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_without_a_connection_removes_nobody_else()
    {
        var (bob, carl) = await JoinWhileAnnIsAwayAsync(asksToLeave: false);
        var ann = RestartAnn();
        var group = await GroupOf(ann);

        await group.RemoveMemberAsync(bob, Cancel);
        await ForumOf(ann).PutAsync("secret", "not for Bob");

        Assert.Single(await group.MembersAsync(Cancel));
        Assert.Empty(await group.LinksAsync(Cancel));
        _online.SetResult();
        await AssertOnlyBobIsGoneAsync(ann, bob, carl);
        await _carl.ReadsAsync("secret");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Revoking_an_invitation_during_a_download_ejects_no_guest()
    {
        string scan = Convert.ToBase64String(RandomNumberGenerator.GetBytes(2 * HeldDownload.FrameBytesMax));
        var (_, carl) = await JoinWhileAnnIsAwayAsync(asksToLeave: false, bobsItem: scan);
        var group = await GroupOf(RestartAnn(async address => new HeldDownload(await WebSocketFrames.ConnectAsync(address), _online.Task)));
        await Eventually.Holds(async () => await group.ProgressAsync(Cancel) is { Peers: > 0, IsSynced: false }, "the download has begun");

        var closing = group.CloseLinkAsync(Assert.Single(await group.LinksAsync(Cancel)).Link, Cancel);
        Assert.DoesNotContain(await group.MembersAsync(Cancel), member => member.Person == carl);
        _online.SetResult();
        await closing;

        Assert.Contains(await group.MembersAsync(Cancel), member => member.Person == carl);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_member_cannot_return_by_an_invitation_for_several_people_that_she_has_only_seen()
    {
        var ann = await FounderAsync();
        var eve = await GuestAsync(ann, "Eve");
        string posted = await ann.Forum.InviteAsync(MemberRight.Write, uses: 50), personal = await ann.Forum.InviteAsync(MemberRight.Write);

        await (await ann.GroupAsync()).RemoveMemberAsync(await eve.Devices.PersonIdAsync(), Cancel);
        await ann.Forum.PutAsync("secret", "not for Eve");
        await ann.SyncAsync();

        var (alias, dave) = (await UserAsync("Eve's other name"), await UserAsync("Dave"));
        Assert.Contains("revoked", await RefusalAsync(alias.Forum.JoinAsync(posted)), StringComparison.Ordinal);
        await dave.Forum.JoinAsync(personal);
        await dave.ReadsAsync("secret");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stored_request_to_leave_waits_until_the_app_has_connected_and_synced()
    {
        var (bob, carl) = await JoinWhileAnnIsAwayAsync(asksToLeave: true);
        var ann = RestartAnn();
        var group = await GroupOf(ann);

        Assert.False(await ann.Opened.Device.Maintenance.MaintainAsync(Cancel));
        Assert.Equal(2, (await group.MembersAsync(Cancel)).Count);

        _online.SetResult();
        await Eventually.Holds(async () => (await group.MembersAsync(Cancel)).All(member => member.Person != bob), "Bob is removed");
        await AssertOnlyBobIsGoneAsync(ann, bob, carl);
    }

    private async Task<(KeyId Bob, KeyId Carl)> JoinWhileAnnIsAwayAsync(bool asksToLeave, string? bobsItem = null)
    {
        var ann = await FounderAsync();
        var (bob, carl) = (await UserAsync("Bob"), await UserAsync("Carl"));
        string invitation = await ann.Forum.InviteAsync(MemberRight.Write, uses: 50);
        await bob.Forum.JoinAsync(invitation);
        await ann.SeesRightAsync(bob, MemberRight.Write);
        await ann.SyncAsync();
        await ann.App.DisposeAsync();
        var bobsId = await bob.Devices.PersonIdAsync();
        if (asksToLeave) await StoreRequestToLeaveAsync(bob, bobsId);
        if (bobsItem is not null)
        {
            await bob.Forum.PutAsync("scan", bobsItem);
            await bob.SyncAsync();
        }
        await carl.Forum.JoinAsync(invitation);
        await carl.Forum.PutAsync("minutes", "by Carl");
        await carl.SyncAsync();
        _carl = carl;
        return (bobsId, await carl.Devices.PersonIdAsync());
    }

    // The import stands for a download that the end of the app has interrupted.
    private async Task StoreRequestToLeaveAsync(User bob, KeyId bobsId)
    {
        var group = await bob.GroupAsync();
        await group.RemoveMemberAsync(bobsId, Cancel);
        await using var ann = RestartAnn();
        await GroupOf(ann);
        await ((IPersonHost)ann.Opened).ImportAsync(group.Id, await group.LogAsync(Cancel).ToListAsync(Cancel));
    }

    private HhsPeer RestartAnn(Connect? connect = null) =>
        Ended(new HhsPeer { Folder = FolderOf("Ann"), Peers = [$"{Relay.Address()}"], Warn = Warnings.Enqueue, Connect = connect ?? ConnectWhenOnlineAsync });

    private async Task<IFrameTransport> ConnectWhenOnlineAsync(Uri address)
    {
        await _online.Task;
        return await WebSocketFrames.ConnectAsync(address);
    }

    private static async Task AssertOnlyBobIsGoneAsync(HhsPeer ann, KeyId bob, KeyId carl)
    {
        await Eventually.Holds(() => ann.Connections.Any(state => state.IsConnected), "Ann has reached the relay");
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        var members = await (await GroupOf(ann)).MembersAsync(Cancel);
        Assert.DoesNotContain(members, member => member.Person == bob);
        await Eventually.Holds(
            async () => (await (await GroupOf(ann)).MembersAsync(Cancel)).Any(member => member.Person == carl && !member.IsShutOut), "Carl gets keys");
        Assert.Equal("by Carl", await ForumOf(ann).GetAsync("minutes"));
    }

    private static IReplicatedMap<string> ForumOf(HhsPeer peer) => peer.Map<string>("forum", isPrivate: true);

    private static async Task<ObjectHandle> GroupOf(HhsPeer peer) => (await ForumOf(peer).RecordAsync()).Object;

    /// <summary>A connection that receives a large frame only after a task has completed.</summary>
    private sealed class HeldDownload(IFrameTransport inner, Task released) : IFrameTransport
    {
        public const int FrameBytesMax = 8_000;

        public Task SendAsync(ReadOnlyMemory<byte> frame) => inner.SendAsync(frame);

        public async Task<byte[]?> ReceiveAsync()
        {
            byte[]? frame = await inner.ReceiveAsync();
            if (frame?.Length > FrameBytesMax) await released;
            return frame;
        }

        public void Close(string reason) => inner.Close(reason);
    }
}
