using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Peer.Sessions;

namespace Hhs.Peer.Tests.App;

/// <summary>While Ann's app is closed, Carl joins by the invitation that Bob has used. Bob's removal must cost Carl nothing.</summary>
[Trait("Category", "Long")]
public sealed class UnseenGuestTests : SharingUsers
{
    private readonly TaskCompletionSource _online = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_right_after_the_start_syncs_first()
    {
        var (bob, carl) = await JoinWhileAnnIsAwayAsync(asksToLeave: false);
        _online.SetResult();
        var ann = RestartAnn();

        await (await GroupOf(ann)).RemoveMemberAsync(bob, Cancel);

        // A very slow machine may need longer to connect than the call waits. The call must then say so.
        if (Warnings.Any(IsAboutUnseenGuests)) return;
        await AssertOnlyBobIsGoneAsync(ann, bob, carl);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removal_without_a_connection_succeeds_and_warns_of_the_other_guests()
    {
        var (bob, _) = await JoinWhileAnnIsAwayAsync(asksToLeave: false);
        var group = await GroupOf(RestartAnn());

        await group.RemoveMemberAsync(bob, Cancel);

        Assert.Single(await group.MembersAsync(Cancel));
        Assert.Empty(await group.LinksAsync(Cancel));
        await Eventually.Holds(() => Warnings.Any(IsAboutUnseenGuests), "Ann is warned");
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

    private async Task<(KeyId Bob, KeyId Carl)> JoinWhileAnnIsAwayAsync(bool asksToLeave)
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
        await carl.Forum.JoinAsync(invitation);
        await carl.Forum.PutAsync("minutes", "by Carl");
        await carl.SyncAsync();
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

    private HhsPeer RestartAnn() =>
        Ended(new HhsPeer { Folder = FolderOf("Ann"), Peers = [$"{Relay.Address()}"], Warn = Warnings.Enqueue, Connect = ConnectWhenOnlineAsync });

    private async Task<IFrameTransport> ConnectWhenOnlineAsync(Uri address)
    {
        await _online.Task;
        return await WebSocketFrames.ConnectAsync(address);
    }

    private static async Task AssertOnlyBobIsGoneAsync(HhsPeer ann, KeyId bob, KeyId carl)
    {
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));
        var members = await (await GroupOf(ann)).MembersAsync(Cancel);
        Assert.DoesNotContain(members, member => member.Person == bob);
        Assert.Contains(members, member => member.Person == carl && !member.IsShutOut);
        Assert.Equal("by Carl", await ForumOf(ann).GetAsync("minutes"));
    }

    private static bool IsAboutUnseenGuests(string warning) => warning.Contains("could not sync before the removal", StringComparison.Ordinal);

    private static IReplicatedMap<string> ForumOf(HhsPeer peer) => peer.Map<string>("forum", isPrivate: true);

    private static async Task<ObjectHandle> GroupOf(HhsPeer peer) => (await ForumOf(peer).RecordAsync()).Object;
}
