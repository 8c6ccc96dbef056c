using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Identity;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Links that let people into a private object, over real connections.</summary>
public sealed class LinkTests
{
    private static readonly HhsSettings Listening = new() { Listen = [new Uri("ws://127.0.0.1:0")] };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact(Timeout = Hang.Test)]
    public async Task A_single_use_access_invitation_lets_the_first_guest_read_and_write_and_refuses_the_second()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new());
        await using var eve = await HhsNode.StartAsync(new());
        var hers = await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel);
        await hers.AddAsync("bread");
        string invitation = await hers.Object.InviteAsync(MemberRight.Write, cancel: Cancel);
        Assert.Equal((MemberRight.Write, 1, 0), (await hers.Object.LinksAsync(Cancel)) is [var link] ? (link.Right, link.Uses, link.Used) : default);

        var joined = await bob.JoinAsync(invitation, Cancel);
        Assert.Equal(hers.Object.TypeId, joined.TypeId);
        var his = await bob.FollowAsync<SetHandle>(joined.Id, Cancel);
        Assert.True(await his.ContainsAsync("bread"));
        await his.AddAsync("milk");
        await Eventually.Holds(() => hers.ContainsAsync("milk"), "she reads what he wrote");
        Assert.Equal(joined.Id, (await bob.JoinAsync(invitation, Cancel)).Id);   // once more is once
        Assert.Empty(await hers.Object.LinksAsync(Cancel));

        Assert.Contains("not open any more", (await Assert.ThrowsAsync<HhsException>(() => eve.JoinAsync(invitation, Cancel))).Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HhsException>(() => eve.JoinAsync(invitation[..^1] + (invitation[^1] == 'A' ? 'B' : 'A'), Cancel));
        await hers.AddAsync("a present");
        await Eventually.Holds(() => his.ContainsAsync("a present"), "he reads what comes");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_joins_through_a_relay_alone_and_cannot_write_with_a_read_invitation()
    {
        await using var relay = await HhsNode.StartAsync(Listening);
        string invitation;
        await using (var ann = await HhsNode.StartAsync(Listening with { Peers = [relay.Address()] }))
        {
            var diary = await ann.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
            await diary.InsertAsync(0, "zebras");
            invitation = await diary.Object.InviteAsync(MemberRight.Read, uses: 2, cancel: Cancel);
            await relay.FollowAsync(diary.Id, Cancel);
            await Eventually.Holds(async () => await diary.Object.ProgressAsync(Cancel) is { IsSynced: true, Untaken: 0 }, "the relay has it");
        }
        await using var bob = await HhsNode.StartAsync(new() { Peers = [relay.Address()] });
        var copy = await bob.FollowAsync<TextHandle>((await bob.JoinAsync(invitation, Cancel)).Id, Cancel);
        Assert.Equal("zebras", await copy.TextAsync());
        Assert.Contains("may not write", (await Assert.ThrowsAsync<HhsException>(() => copy.InsertAsync(0, "no "))).Message, StringComparison.Ordinal);
        Assert.Equal(1, Assert.Single(await copy.Object.LinksAsync(Cancel)).Used);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Removing_a_member_revokes_the_invitations_that_the_member_created_or_used()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(Listening);
        var hers = (await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel)).Object;
        var his = await bob.JoinAsync(await hers.InviteAsync(MemberRight.Write, uses: 5, cancel: Cancel), Cancel);
        await hers.InviteAsync(MemberRight.Read, cancel: Cancel);
        await Eventually.Holds(async () => (await hers.MembersAsync(Cancel)).Count == 2, "she has heard of him");
        await hers.AddMemberAsync(await bob.Devices.CardAsync(Cancel), MemberRight.Manage, Cancel);
        await Eventually.Holds(async () => (await his.MembersAsync(Cancel)).Any(member => member.Right == MemberRight.Manage), "he manages");
        await his.InviteAsync(MemberRight.Write, cancel: Cancel);
        await Eventually.Holds(async () => (await hers.LinksAsync(Cancel)).Count == 3, "she knows of his link");

        var person = (await hers.MembersAsync(Cancel)).Single(member => member.Right == MemberRight.Manage).Person;
        await hers.RemoveMemberAsync(person, Cancel);
        var left = Assert.Single(await hers.LinksAsync(Cancel));
        Assert.Equal((MemberRight.Read, false), (left.Right, left.OpenedBy == person));
        await hers.CloseLinkAsync(left.Link, Cancel);
        Assert.Empty(await hers.LinksAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_who_used_a_concurrently_revoked_invitation_loses_membership_after_syncing()
    {
        await using var relay = await HhsNode.StartAsync(Listening);
        await using var ann = await HhsNode.StartAsync(Listening with { Peers = [relay.Address()] });
        await using var bob = await HhsNode.StartAsync(new() { Peers = [relay.Address()] });
        var hers = (await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel)).Object;
        string invitation = await hers.InviteAsync(MemberRight.Write, cancel: Cancel);
        await relay.FollowAsync(hers.Id, Cancel);
        await Eventually.Holds(async () => await hers.ProgressAsync(Cancel) is { IsSynced: true, Untaken: 0 }, "the relay has it");
        var link = Assert.Single(await hers.LinksAsync(Cancel)).Link;
        ann.Peers.Block(relay.KeyId);
        await Eventually.Holds(async () => (await ann.Peers.ListAsync(Cancel)).Count == 0, "she is apart");

        bob.Peers.Block(ann.KeyId);
        var his = await bob.JoinAsync(invitation, Cancel);
        await hers.CloseLinkAsync(link, Cancel);
        ann.Peers.Unblock(relay.KeyId);
        ann.Peers.Add(relay.Address());
        await Eventually.Holds(async () => (await his.MembersAsync(Cancel)).Count == 1, "he has heard of the closing");
        Assert.Contains("not open any more", (await Assert.ThrowsAsync<HhsException>(() => bob.JoinAsync(invitation, Cancel))).Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_map_that_joins_by_an_access_invitation_can_be_read_and_written()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new());
        var hers = await ann.MapAsync<string>("notes", isPrivate: true, cancel: Cancel);
        await hers.PutAsync("a", "bread", Cancel);
        var his = await bob.MapAsync<string>("notes", isPrivate: true, cancel: Cancel);
        await his.JoinAsync(await (await hers.RecordAsync(Cancel)).Object.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await foreach (var change in his.ChangesAsync(withAll: true, Cancel))
        {
            Assert.Equal(("a", "bread"), (change.Key, change.Item));
            break;
        }
        await his.PutAsync("b", "milk", Cancel);
        await Eventually.Holds(async () => await hers.GetAsync("b", Cancel) == "milk", "she has his item");
        await Eventually.Holds(() => Task.FromResult(bob.Device.Entrance.Pending.Count == 0), "the link is forgotten");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_joined_by_a_revoked_invitation_fails_with_the_reason_until_a_new_invitation_is_used()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        await using var bob = await HhsNode.StartAsync(new());
        var shared = (await (await ann.MapAsync<string>("notes", isPrivate: true, cancel: Cancel)).RecordAsync(Cancel)).Object;
        string closed = await shared.InviteAsync(MemberRight.Write, cancel: Cancel);
        await shared.CloseLinkAsync(KeyId.Parse((await shared.AllInvitationsAsync(Cancel)).Links.Single().Link), Cancel);
        var notes = await bob.MapAsync<string>("notes", isPrivate: true, cancel: Cancel);
        var refused = await Assert.ThrowsAsync<HhsException>(() => notes.JoinAsync(closed, Cancel));
        Assert.Contains("used up or revoked", refused.Message, StringComparison.Ordinal);
        await Eventually.Holds(() => bob.Device.Entrance.Pending.Count == 0, "the link is refused");
        Assert.Contains("used up or revoked", (await Assert.ThrowsAsync<HhsException>(() => notes.CountAsync(Cancel))).Message, StringComparison.Ordinal);

        await bob.JoinAsync(await shared.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        Assert.Equal(0, await notes.CountAsync(Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_expired_access_invitation_is_revoked_only_after_syncing_with_a_peer()
    {
        await using var ann = await HhsNode.StartAsync(Listening);
        var hers = (await ann.Objects.CreateAsync<SetHandle>(isPrivate: true, cancel: Cancel)).Object;
        await hers.InviteAsync(MemberRight.Write, expires: TimeSpan.FromDays(7), cancel: Cancel);
        var times = new AccessInvitationTimes(ann.Journal);
        var ends = new AccessInvitationExpiry(ann.Journal, hers.Host, ann.KeyUpkeep.Notes);
        var later = DateTimeOffset.UtcNow + TimeSpan.FromDays(8);
        await ends.CheckAsync(later, TimeSpan.Zero, Cancel);
        Assert.Single(await hers.LinksAsync(Cancel));   // somebody may have come in time, and nobody was there to say so
        await using var relay = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        await (await relay.FollowAsync(hers.Id, Cancel)).WhenSyncedAsync(Cancel);
        await hers.WhenSyncedAsync(Cancel);
        await ends.CheckAsync(DateTimeOffset.UtcNow, TimeSpan.Zero, Cancel);
        KeyId link = Assert.Single(await hers.LinksAsync(Cancel)).Link;
        Assert.NotNull(times.Of(hers.Id, link));
        await ends.CheckAsync(later, Hang.Wait, Cancel);
        Assert.Empty(await hers.LinksAsync(Cancel));
        Assert.Null(times.Of(hers.Id, link));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => hers.InviteAsync(MemberRight.Manage, cancel: Cancel));
        await Assert.ThrowsAsync<HhsException>(async () =>
            await (await ann.Objects.CreateAsync<SetHandle>()).Object.InviteAsync(MemberRight.Read, cancel: Cancel));
    }
}
