using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Model.Identity;
using Hhs.Model.Settling;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

/// <summary>People who share a space with rules through a relay. Some of them use a modified client.</summary>
[Trait("Category", "Long")]
public sealed class RuledSharingTests : SharingUsers
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_member_edits_or_removes_the_post_of_another_or_posts_under_another_name(bool isNode)
    {
        var ann = await FoundAsync(isNode);
        await ann.Town.TransactAsync((t, tx) => tx.Put(t.Posts, "welcome", new(ann.Id, "hello")));
        var eve = await JoinAsync(ann, "Eve", isNode: !isNode);
        await eve.SeesPostAsync("welcome");

        await RefusedEverywhereAsync(eve, ann, "Edit only your own text.", (t, tx) => tx.Set(t.Posts, "welcome", post => post.Text, "go away"));
        await RefusedEverywhereAsync(eve, ann, "Ask a moderator.", (t, tx) => tx.Remove(t.Posts, "welcome"));
        await RefusedEverywhereAsync(eve, ann, "Post in your own name.", (t, tx) => tx.Put(t.Posts, "p", new(ann.Id, "I resign")));
        await RefusedEverywhereAsync(eve, ann, "Edit only your own text.",
            (t, tx) => tx.Remove(t.Posts, "welcome").Put(t.Posts, "welcome", new(eve.Id, "mine")));

        foreach (var member in (Member[])[ann, eve]) Assert.Equal([new(ann.Id, "hello")], (await member.Town.ReadAsync(t => t.Posts)).Values);
        var review = await ann.Town.WatchReviewAsync(Cancel).FirstAsync(all => all.Count == 4, Cancel);
        Assert.Equal(["go away", "I resign", "mine"], review.SelectMany(lost => lost.ItemsOf(t => t.Posts).Values).Select(post => post.Text));
        Assert.All(review, lost => Assert.Equal((eve.Id, false), (lost.Account.Author, lost.IsOwn)));
        await Assert.ThrowsAsync<TransactionRefusedException>(() => review[0].DismissAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_pays_from_the_own_account_but_takes_no_time_of_another_and_cannot_go_below_zero()
    {
        var ann = await FoundAsync();
        var eve = await JoinAsync(ann, "Eve");
        await OpenAccountsAsync(ann, eve);

        var payment = await eve.Town.TransactAsync(Pay(eve.Id, ann.Id, 60));
        await RefusedEverywhereAsync(eve, ann, "Spend only your own time.", Pay(ann.Id, eve.Id, 100));
        await RefusedEverywhereAsync(eve, ann, "Not enough time.", Pay(eve.Id, ann.Id, 61));
        await RefusedEverywhereAsync(eve, ann, "Time is only moved.", (t, tx) => tx.Increment(t.Accounts, eve.Id, account => account.Minutes, 1));

        Assert.True(await payment.WhenFinalAsync(Cancel));
        var final = await eve.Town.ReadFinalAsync(t => t.Accounts);
        Assert.Equal((180, 60), (final[ann.Id].Minutes, final[eve.Id].Minutes));
        // Eve's last write of her account was rolled back, so only her own device withholds the mark.
        Assert.Equal((true, false), (await ann.Town.IsFinalAsync(t => t.Accounts, eve.Id), await eve.Town.IsFinalAsync(t => t.Accounts, eve.Id)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reply_to_a_post_that_was_removed_meanwhile_is_rolled_back_and_its_author_retries_it_later()
    {
        var ann = await FoundAsync();
        await ann.Town.TransactAsync((t, tx) => tx.Put(t.Posts, "p1", new(ann.Id, "Who mends bicycles?")));
        var bob = await JoinAsync(ann, "Bob");
        await bob.SeesPostAsync("p1");
        await bob.User.App.DisposeAsync();
        Assert.True(await (await ann.Town.TransactAsync((t, tx) => tx.Remove(t.Posts, "p1"))).WhenFinalAsync(Cancel));
        var reply = new Post(bob.Id, "I do.", "p1");

        await using (var offline = Offline("Bob"))
        {
            var copy = await offline.RuledSpaceAsync<Town>("town");
            Assert.True((await copy.TransactAsync((t, tx) => tx.Put(t.Posts, "p2", reply))).IsLive);
            Assert.False(await copy.IsFinalAsync(t => t.Posts, "p2"));
        }

        var town = await ((HhsPeer)(await UserAsync("Bob")).App).RuledSpaceAsync<Town>("town", Town.Rules);
        var lost = Assert.Single(await town.WatchReviewAsync(Cancel).FirstAsync(review => review.Count > 0, Cancel));
        Assert.Equal(("That post is gone.", true, reply), (lost.Reason, lost.IsOwn, lost.ItemsOf(t => t.Posts)["p2"]));
        Assert.Equal(lost.Reason, (await Assert.ThrowsAsync<TransactionRefusedException>(() => lost.RetryAsync())).Message);

        // The seal fixes the rollback, so the post's return cannot revive the reply.
        var space = await town.SpaceAsync();
        await Eventually.Holds(async () => (await space.ExplainAsync(lost.Entry)).IsFinal, "the rollback is final");
        await ann.Town.TransactAsync((t, tx) => tx.Put(t.Posts, "p1", new(ann.Id, "Who mends bicycles?")));
        await Eventually.Holds(async () => (await town.ReadFinalAsync(t => t.Posts)).ContainsKey("p1"), "the post is back");
        Assert.True(await (await lost.RetryAsync()).WhenFinalAsync(Cancel));
        Assert.Equal(reply, (await town.ReadFinalAsync(t => t.Posts))["p2"]);
        Assert.Empty(await town.ReviewAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task One_ban_ends_the_access_to_all_maps_and_the_relay_stores_no_plain_text()
    {
        var ann = await FoundAsync();
        var eve = await JoinAsync(ann, "Eve");
        await (await ann.GroupAsync()).RemoveMemberAsync(KeyId.Parse(eve.Id));
        await ann.Town.TransactAsync((t, tx) => tx.Put(t.Posts, "secret", new(ann.Id, "bicycles")).Put(t.Accounts, ann.Id, new(120)));
        await ann.User.SyncAsync();
        await eve.User.SyncAsync();

        await (await eve.GroupAsync()).AccessChangesAsync(Cancel).FirstAsync(status => status.Access == MemberAccess.Ended, Cancel);
        Assert.Equal((0, 0), await eve.Town.ReadAsync((t, now) => (now.ItemsOf(t.Posts).Count, now.ItemsOf(t.Accounts).Count)));
        Action<Town, Transaction> post = (t, tx) => tx.Put(t.Posts, "p", new(eve.Id, "still here"));
        Assert.Equal("The author may not write.", await eve.Town.WhyRefusedAsync(post));
        await Assert.ThrowsAnyAsync<HhsException>(() => eve.Town.TransactAsync(post));
        var stored = await (await Relay.OpenAsync((await ann.GroupAsync()).Id)).LogAsync(Cancel).Select(entry => $"{entry.Payload}").ToArrayAsync(Cancel);
        Assert.True(stored.Length > 3);
        Assert.All(stored, payload => Assert.DoesNotMatch("bicycles|Accounts|Ask a moderator", payload));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reader_reads_the_rules_and_is_told_that_no_change_is_allowed()
    {
        var ann = await FoundAsync();
        var bob = await JoinAsync(ann, "Bob", MemberRight.Read);

        Assert.Equal($"{await bob.User.Devices.PersonIdAsync()}", bob.Id);
        Assert.Equal(Town.Rules, await bob.Town.RulesAsync());
        Assert.Equal("The author may not write.", await bob.Town.WhyRefusedAsync((t, tx) => tx.Put(t.Posts, "p", new(bob.Id, "hello"))));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_second_device_of_the_owner_or_of_a_guest_who_became_a_manager_has_the_same_name_and_rights(bool isGuest)
    {
        var ann = await FoundAsync();
        var phone = isGuest ? await JoinAsync(ann, "phone") : ann;
        var group = await phone.GroupAsync();
        if (isGuest) await (await ann.GroupAsync()).SetMemberRightAsync(KeyId.Parse(phone.Id), MemberRight.Manage);
        await Eventually.Holds(async () => (await group.StatusAsync()).Access >= MemberAccess.Manage, "the phone may manage");
        await phone.Town.TransactAsync((t, tx) => tx.Put(t.Posts, "p", new(phone.Id, "from the phone")));
        await phone.User.SyncAsync();
        string words = (await phone.User.Devices.WordsAsync())!;

        var laptop = await UserAsync("laptop");
        await Eventually.Holds(async () => (await laptop.Devices.AddAsync(words)).Contains(group.Id), "the space is recovered");
        var town = await ((HhsPeer)laptop.App).RuledSpaceAsync<Town>("town");
        await Eventually.Holds(async () => (await CollectionObject.OrDefaultAsync(town.ReadAsync(t => t.Posts)))?.Count == 1, "the laptop reads the post");
        var outcome = await town.TransactAsync((t, tx) => tx.Set(t.Posts, "p", post => post.Text, "from the laptop").Put(t.Moderators, phone.Id, new()));

        Assert.Equal(phone.Id, await town.AuthorAsync());
        Assert.True(await outcome.WhenFinalAsync(Cancel));
        Assert.Equal("from the laptop", (await ann.Town.ReadAsync(t => t.Posts))["p"].Text);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_vote_changes_the_rules_and_an_app_with_the_old_text_is_warned()
    {
        var ann = await FoundAsync();
        var bob = await JoinAsync(ann, "Bob");
        string amended = Town.Rules.Replace("after.by == author\"", "after.by == author && size(after.text) <= 5\"", StringComparison.Ordinal);
        await ann.Town.TransactAsync((t, tx) => tx.Put(t.Proposals, "short", new(amended)));
        await ann.Town.TransactAsync(VoteOf(ann));
        var tooEarly = await Assert.ThrowsAsync<TransactionRefusedException>(() => ann.Town.SetRulesAsync(amended, "short"));
        Assert.Equal("Two members must vote for this text.", tooEarly.Message);
        await RefusedEverywhereAsync(ann, bob, "Vote once.", VoteOf(ann));

        await bob.Town.TransactAsync(VoteOf(bob));
        Assert.True(await (await bob.Town.SetRulesAsync(amended, "short")).WhenFinalAsync(Cancel));

        Assert.Equal(amended, await ann.Town.RulesAsync());
        await RefusedEverywhereAsync(ann, bob, "Post in your own name.", (t, tx) => tx.Put(t.Posts, "p", new(ann.Id, "too long")));
        await ((HhsPeer)ann.User.App).RuledSpaceAsync<Town>("town", Town.Rules);
        await Eventually.Holds(() => Warnings.Any(warning => warning.Contains("the space's rules count", StringComparison.Ordinal)), "the app is warned");

        static Action<Town, Transaction> VoteOf(Member voter) =>
            (t, tx) => tx.Put(t.Votes, "short" + voter.Id, new()).Increment(t.Proposals, "short", proposal => proposal.Votes, 1);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_who_restarts_before_the_space_has_arrived_creates_no_second_one_and_gets_it_later()
    {
        var ann = await FoundAsync();
        await ann.Town.TransactAsync((t, tx) => tx.Put(t.Posts, "welcome", new(ann.Id, "hello")));
        string invitation = await ann.Town.InviteAsync(MemberRight.Write);
        var id = (await ann.GroupAsync()).Id;
        await using (var first = Offline("Bob"))
        {
            using var giveUp = new CancellationTokenSource();
            var joining = first.JoinSpaceAsync<Town>("town", invitation, giveUp.Token);
            await Eventually.Holds(async () => await first.IdOfAsync("town") == id, "the name is stored");
            await giveUp.CancelAsync();
            await Record.ExceptionAsync(() => joining);
        }

        await using (var second = Offline("Bob"))
        {
            var waiting = await second.RuledSpaceAsync<Town>("town", Town.Rules);
            Assert.Equal(id, (await waiting.SpaceAsync()).Id);
            await Assert.ThrowsAsync<ObjectNotHereException>(() => waiting.Map(t => t.Posts).ToDictionaryAsync());
            await Assert.ThrowsAsync<ObjectNotHereException>(() => waiting.TransactAsync((t, tx) => tx.Put(t.Votes, "early", new())));
        }

        var bob = Start("Bob");
        var town = await bob.RuledSpaceAsync<Town>("town");
        Assert.Empty(await town.WatchReviewAsync(Cancel).FirstAsync(Cancel));
        await Eventually.Holds(async () => (await town.ReadAsync(t => t.Posts)).Count == 1, "the post has arrived");
        Assert.Equal(id, (await (await bob.JoinSpaceAsync<Town>("town", invitation)).SpaceAsync()).Id);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_join_replaces_an_own_space_only_while_that_has_no_transactions()
    {
        var ann = await FoundAsync();
        string invitation = await ann.Town.InviteAsync(MemberRight.Write);
        var bob = (HhsPeer)(await UserAsync("Bob")).App;
        var (unused, used) = (await bob.RuledSpaceAsync<Town>("town", Town.Rules), await bob.RuledSpaceAsync<Town>("mine", Town.Rules));
        await used.TransactAsync((t, tx) => tx.Put(t.Proposals, "p", new("text")));

        Assert.StartsWith("'mine' has 1 transactions of its own", await RefusalAsync(bob.JoinSpaceAsync<Town>("mine", invitation)), StringComparison.Ordinal);
        await bob.JoinSpaceAsync<Town>("town", invitation);

        Assert.Equal((await ann.GroupAsync()).Id, (await unused.SpaceAsync()).Id);
    }

    private static Action<Town, Transaction> Pay(string from, string to, long minutes) => (t, tx) =>
        tx.Increment(t.Accounts, from, account => account.Minutes, -minutes).Increment(t.Accounts, to, account => account.Minutes, minutes);

    private static async Task OpenAccountsAsync(Member manager, Member other)
    {
        await manager.Town.TransactAsync((t, tx) => tx.Put(t.Accounts, manager.Id, new(120)).Put(t.Accounts, other.Id, new(120)));
        await Eventually.Holds(async () => (await other.Town.ReadAsync(t => t.Accounts)).Count == 2, "the accounts have arrived");
    }

    // The writer's own device refuses the transaction. If a modified client writes it anyway, another device gives it the same reason.
    private static async Task RefusedEverywhereAsync(Member writer, Member other, string reason, Action<Town, Transaction> build)
    {
        Assert.Equal(reason, await writer.Town.WhyRefusedAsync(build));
        Assert.Equal(reason, (await Assert.ThrowsAsync<TransactionRefusedException>(() => writer.Town.TransactAsync(build))).Message);
        var entry = await Cheat.WriteAsync(writer.Town, build);
        var review = await other.Town.WatchReviewAsync(Cancel).FirstAsync(all => all.Any(lost => lost.Entry == entry), Cancel);
        var cheat = review.Single(lost => lost.Entry == entry);
        Assert.Equal((reason, reason), (cheat.Reason, Assert.IsType<SettledReason.RuleFails>(cheat.Account.Verdict.Reason).Reason));
    }

    // A peer without Peers would still dial the relay of its invitation.
    private HhsPeer Offline(string name) => new() { Folder = FolderOf(name), Warn = Warnings.Enqueue, Connect = _ => throw new IOException("no network") };

    private async Task<Member> FoundAsync(bool isNode = false)
    {
        var ann = await UserAsync("Ann", isNode);
        var town = ann.App is HhsPeer peer
            ? await peer.RuledSpaceAsync<Town>("town", Town.Rules)
            : await ((HhsNode)ann.App).RuledSpaceAsync<Town>("town", Town.Rules);
        return new(ann, town, await town.AuthorAsync());
    }

    private async Task<Member> JoinAsync(Member inviter, string name, MemberRight right = MemberRight.Write, bool isNode = false)
    {
        var guest = await UserAsync(name, isNode);
        string invitation = await inviter.Town.InviteAsync(right);
        var town = guest.App is HhsPeer peer
            ? await peer.JoinSpaceAsync<Town>("town", invitation)
            : await ((HhsNode)guest.App).JoinSpaceAsync<Town>("town", invitation);
        var group = await inviter.GroupAsync();
        await Eventually.Holds(async () => (await group.MembersAsync()).Count == 2, "the inviter has heard of the guest");
        return new(guest, town, await town.AuthorAsync());
    }

    private sealed record Member(User User, IRuledSpace<Town> Town, string Id)
    {
        public async Task<ObjectHandle> GroupAsync() => (await Town.SpaceAsync()).Object;

        public Task SeesPostAsync(string key) => Eventually.Holds(async () => (await Town.ReadAsync(t => t.Posts)).ContainsKey(key), $"'{key}' has arrived");
    }
}
