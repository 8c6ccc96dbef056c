using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>Inviting to a private collection and joining it, through a relay.</summary>
[Trait("Category", "Long")]
public sealed class InvitationTests : SharingUsers
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task One_call_on_each_side_shares_a_private_map_and_each_app_may_close_right_after_its_call(bool isNode)
    {
        var (ann, bob, eve) = (await FounderAsync(isNode), await UserAsync("Bob", isNode), await UserAsync("Eve", isNode));
        string invitation = await ann.Forum.InviteAsync(MemberRight.Write);
        await ann.App.DisposeAsync();

        await bob.Forum.JoinAsync(invitation);

        Assert.Equal("hello", await bob.Forum.GetAsync("welcome"));
        var person = await bob.Devices.PersonIdAsync();
        var member = Assert.Single(await (await bob.GroupAsync()).MembersAsync(), one => one.Person == person);
        Assert.Equal((MemberRight.Write, 1), (member.Right, member.Devices.Count));
        await bob.App.DisposeAsync();
        Assert.Contains("used up", await RefusalAsync(eve.Forum.JoinAsync(invitation)), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_private_list_and_a_private_log_are_shared_like_a_map()
    {
        var (ann, bob) = ((HhsPeer)(await UserAsync("Ann")).App, (HhsPeer)(await UserAsync("Bob")).App);
        var (list, log) = (bob.List<string>("list", isPrivate: true), bob.Log<string>("log", isPrivate: true));
        await ann.List<string>("list", isPrivate: true).ToListAsync();
        await ann.Log<string>("log", isPrivate: true).CountAsync();
        Assert.True(await ann.SyncAsync(Hang.Wait, Cancel));

        await list.JoinAsync(await ann.List<string>("list", isPrivate: true).InviteAsync(MemberRight.Read));
        await log.JoinAsync(await ann.Log<string>("log", isPrivate: true).InviteAsync(MemberRight.Write));

        Assert.Contains("may not write", await RefusalAsync(list.AddAsync("bread")), StringComparison.Ordinal);
        await log.AppendAsync("hello");
        Assert.Equal($"{await bob.Devices.PersonIdAsync()}", Assert.Single(await log.ReadAsync()).Author);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_is_not_returned_before_the_relay_has_it()
    {
        var (ann, bob) = (await FounderAsync(), await UserAsync("Bob"));
        var group = await ann.GroupAsync();
        string plain = await group.InviteAsync();
        ann.Line.Hold();

        var inviting = ann.Forum.InviteAsync(MemberRight.Write);

        await Eventually.Holds(async () => (await group.LinksAsync()).Count == 1, "the invitation is stored");
        var peer = ((HhsPeer)ann.App).Opened;
        var impatient = new InvitationDelivery(peer, peer) { Timeout = TimeSpan.Zero };
        Assert.Contains("would not work yet", await RefusalAsync(impatient.RunAsync(ObjectInvitations.Read(plain), Cancel)), StringComparison.Ordinal);
        Assert.False(inviting.IsCompleted);
        ann.Line.Release();
        string invitation = await inviting;
        await ann.App.DisposeAsync();
        await bob.Forum.JoinAsync(invitation);
        Assert.Equal("hello", await bob.Forum.GetAsync("welcome"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_to_a_new_map_waits_with_a_warning_for_a_slow_relay()
    {
        var (ann, bob) = (await UserAsync("Ann"), await UserAsync("Bob"));
        ann.Line.Hold();
        await ann.Forum.PutAsync("welcome", "hello");

        var inviting = ann.Forum.InviteAsync(MemberRight.Write);

        await Eventually.Holds(
            () => inviting.IsCompleted || Warnings.Any(warning => warning.Contains("to fetch", StringComparison.Ordinal)), "the app is warned");
        ann.Line.Release();
        await bob.Forum.JoinAsync(await inviting);
        Assert.Equal("hello", await bob.Forum.GetAsync("welcome"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_without_a_right_warns_the_inviter_and_tells_the_guest_that_it_gives_no_access()
    {
        var (ann, bob) = (await FounderAsync(), await UserAsync("Bob"));

        await bob.Forum.JoinAsync(await ann.Forum.InviteAsync());

        Assert.Contains(Warnings, warning => warning.Contains("gives no access", StringComparison.Ordinal));
        await (await bob.GroupAsync()).WhenSyncedAsync(Cancel);
        foreach (var call in (Task[])[bob.Forum.CountAsync(), bob.Forum.PutAsync("mine", "hello")])
            Assert.Equal(AccessErrors.NotAMember, (await Assert.ThrowsAsync<HhsException>(() => call)).Why);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_whose_invitation_has_reached_no_peer_says_what_it_waits_for()
    {
        var (ann, bob) = (await FounderAsync(), await UserAsync("Bob"));
        string unopened = await ann.Device.InviteAsync((await ann.GroupAsync()).Id, InvitationSecret.Create(default, null), Cancel);
        using var cancel = new CancellationTokenSource();

        var joining = ((HhsPeer)bob.App).JoinAsync(unopened, cancel.Token);

        await Eventually.Holds(() => Warnings.Any(warning => warning.Contains("inviter's device", StringComparison.Ordinal)), "the app is warned");
        await cancel.CancelAsync();
        var cancelled = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => joining);
        Assert.Contains("inviter's device", cancelled.Message, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_expired_invitation_is_refused_while_the_inviter_is_away_but_an_earlier_guest_may_open_it_again()
    {
        var ann = await FounderAsync();
        string invitation = await ann.Forum.InviteAsync(MemberRight.Write, uses: 10, expires: TimeSpan.FromDays(7));
        var id = (await ann.GroupAsync()).Id;
        await ann.App.DisposeAsync();
        var clock = new ShiftedClock();
        var (bob, eve) = (await UserAsync("Bob", isNode: true, clock), await UserAsync("Eve", isNode: true, clock));
        await bob.Forum.JoinAsync(invitation);

        clock.Days = 8;

        Assert.Contains("has expired", await RefusalAsync(eve.Forum.JoinAsync(invitation)), StringComparison.Ordinal);
        await (await ((HhsNode)eve.App).FollowAsync(id)).WhenSyncedAsync(Cancel);
        Assert.Contains("has expired", await RefusalAsync(((HhsNode)eve.App).JoinAsync(invitation)), StringComparison.Ordinal);
        await bob.Forum.JoinAsync(invitation);
        Assert.Equal(2, (await (await bob.GroupAsync()).MembersAsync()).Count);
    }

    [Fact]
    public void An_invitation_expires_at_its_time_and_never_without_one()
    {
        var now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);
        var link = InvitationSecret.Create(now, TimeSpan.FromSeconds(14.5));

        Assert.Null(InvitationSecret.WhyExpired(link, now.AddSeconds(14.9)));
        Assert.Equal(RejectCode.InvalidOperation, InvitationSecret.WhyExpired(link, now.AddSeconds(15))?.Code);
        Assert.Null(InvitationSecret.WhyExpired(InvitationSecret.Create(now, null), DateTimeOffset.MaxValue));
        Assert.Null(InvitationSecret.WhyExpired(InvitationSecret.Create(now, TimeSpan.MaxValue), DateTimeOffset.MaxValue));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task SyncAsync_sends_the_writes_to_an_object_that_was_joined_without_a_name()
    {
        var (ann, bob) = (await FounderAsync(), await UserAsync("Bob"));
        var app = (HhsPeer)bob.App;
        var record = new RecordHandle(await app.JoinAsync(await ann.Forum.InviteAsync(MemberRight.Write)));
        for (int i = 0; i < 20; i++) await record.SetAsync($"field {i}", new string('x', 50_000));

        Assert.True(await app.SyncAsync(Hang.Wait, Cancel));

        var last = (await record.Object.StatusAsync()).Frontier;
        await app.DisposeAsync();
        var group = await ann.GroupAsync();
        await Eventually.Holds(async () => !last.Except(await group.LogAsync().Select(entry => entry.Hash).ToListAsync()).Any(), "Ann has all");
    }

    private sealed class ShiftedClock : TimeProvider
    {
        public int Days { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(Days);
    }
}
