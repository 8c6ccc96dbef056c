using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Rules;

/// <summary>The rules of a group bind Ann, who owns it, and her guest Bob. They meet at a relay.</summary>
[Trait("Category", "Long")]
public sealed class SharedRulesTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task No_member_edits_or_removes_the_post_of_another_or_posts_under_another_name()
    {
        var (ann, bob) = await FoundAsync();
        await ann.TransactAsync((t, tx) => tx.Put(t.Posts, "welcome", new(ann.Me, "hello")));
        await Eventually.Holds(async () => (await bob.ReadAsync(t => t.Posts)).Count == 1, "the post has arrived");

        await RefusedAsync(bob, "Edit only your own text.", (t, tx) => tx.Set(t.Posts, "welcome", post => post.Text, "go away"));
        await RefusedAsync(bob, "Ask a moderator.", (t, tx) => tx.Remove(t.Posts, "welcome"));
        await RefusedAsync(bob, "Post in your own name.", (t, tx) => tx.Put(t.Posts, "p", new(ann.Me, "I resign")));
        await RefusedAsync(bob, "Edit only your own text.", (t, tx) => tx.Remove(t.Posts, "welcome").Put(t.Posts, "welcome", new(bob.Me, "mine")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_member_pays_from_the_own_account_but_takes_no_time_of_another_and_cannot_go_below_zero()
    {
        var (ann, bob) = await FoundAsync();
        await ann.TransactAsync((t, tx) => tx.Put(t.Accounts, ann.Me, new(120)).Put(t.Accounts, bob.Me, new(120)));
        await Eventually.Holds(async () => (await bob.ReadAsync(t => t.Accounts)).Count == 2, "the accounts have arrived");

        var payment = await bob.TransactAsync(Pay(bob.Me, ann.Me, 60));
        await RefusedAsync(bob, "Spend only your own time.", Pay(ann.Me, bob.Me, 100));
        await RefusedAsync(bob, "Not enough time.", Pay(bob.Me, ann.Me, 61));
        await RefusedAsync(bob, "Time is only moved.", (t, tx) => tx.Increment(t.Accounts, bob.Me, account => account.Minutes, 1));

        Assert.True(await payment.WhenFinalAsync(Cancel));
        var final = await bob.ReadFinalAsync(t => t.Accounts);
        Assert.Equal((180, 60), (final[ann.Me].Minutes, final[bob.Me].Minutes));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_reader_reads_the_rules_and_is_told_that_no_change_is_allowed()
    {
        var (_, bob) = await FoundAsync(MemberRight.Read);

        Assert.Equal(Town.Rules, await bob.RulesAsync());
        Assert.Equal("The author may not write.", await bob.WhyRefusedAsync((t, tx) => tx.Put(t.Posts, "p", new(bob.Me, "hello"))));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_vote_changes_the_rules()
    {
        var (ann, bob) = await FoundAsync();
        string amended = Town.Rules.Replace("after.by == author\"", "after.by == author && size(after.text) <= 5\"", StringComparison.Ordinal);
        await ann.TransactAsync((t, tx) => tx.Put(t.Proposals, "short", new(amended)));
        await ann.TransactAsync(VoteOf(ann));
        var tooEarly = await Assert.ThrowsAsync<TransactionRefusedException>(() => ann.SetRulesAsync(amended, "short"));
        Assert.Equal("Two members must vote for this text.", tooEarly.Message);
        await RefusedAsync(ann, "Vote once.", VoteOf(ann));

        await Eventually.Holds(async () => (await bob.ReadAsync(t => t.Votes)).Count == 1, "Ann's vote has arrived");
        await bob.TransactAsync(VoteOf(bob));
        Assert.True(await (await bob.SetRulesAsync(amended, "short")).WhenFinalAsync(Cancel));

        await Eventually.Holds(async () => await ann.RulesAsync() == amended, "Ann has the new rules");
        await RefusedAsync(ann, "Post in your own name.", (t, tx) => tx.Put(t.Posts, "p", new(ann.Me, "too long")));

        static Action<Town, Transaction> VoteOf(IGroup<Town> voter) =>
            (t, tx) => tx.Put(t.Votes, "short" + voter.Me, new()).Increment(t.Proposals, "short", proposal => proposal.Votes, 1);
    }

    private static Action<Town, Transaction> Pay(string from, string to, long minutes) => (t, tx) =>
        tx.Increment(t.Accounts, from, account => account.Minutes, -minutes).Increment(t.Accounts, to, account => account.Minutes, minutes);

    private static async Task RefusedAsync(IGroup<Town> writer, string reason, Action<Town, Transaction> build)
    {
        Assert.Equal(reason, await writer.WhyRefusedAsync(build));
        Assert.Equal(reason, (await Assert.ThrowsAsync<TransactionRefusedException>(() => writer.TransactAsync(build))).Message);
    }

    private async Task<(IGroup<Town> Ann, IGroup<Town> Bob)> FoundAsync(MemberRight right = MemberRight.Write)
    {
        var relay = await RelayAsync();
        var ann = await Start("ann", relay).Groups.OpenAsync<Town>("town", Town.Rules);
        return (ann, await Start("bob", relay).Groups.JoinAsync<Town>("town", await ann.InviteAsync(right)));
    }
}
