using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The examples of docs/peer-to-peer/rules.md, docs/peer-to-peer/transactions.md and docs/reference/rules.md, with their rules.</summary>
[Trait("Category", "Long")]
public sealed class RulesSample
{
    record Post(string By, string Text, string? ReplyTo = null);
    record Account(long Minutes);
    record Moderator;
    record Town(MapMember<Post> Posts, MapMember<Account> Accounts, MapMember<Moderator> Moderators);

    record Invite(string Role);
    record Notice(string Text);
    record Newsroom(MapMember<Invite> Invites, MapMember<Notice> Notices);

    record Voter;
    record Motion(string To, long Votes);
    record Vote(string To, long Count = 1);
    record Council(MapMember<Voter> Voters, MapMember<Motion> Motions, MapMember<Vote> Votes);

    [Fact(Timeout = Hang.Test)]
    public async Task Bob_may_not_remove_Anns_post()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        var town = await ann.Groups.OpenAsync<Town>("town", ManualRules.With("Moderators"));
        var bobsTown = await bob.Groups.JoinAsync<Town>("town", await town.InviteAsync(MemberRight.Write));

        var posts = town.Map(t => t.Posts);
        string key = await posts.AddAsync(new Post(town.Me, "Who mends bicycles?"));
        var mine = await posts.Where(post => post.By == town.Me).ToListAsync();
        Assert.Single(mine);

        await Eventually.Holds(async () => (await bobsTown.ReadAsync(t => t.Posts)).ContainsKey(key), "Bob has the post");
        string? why = await bobsTown.WhyRefusedAsync((t, tx) => tx.Remove(t.Posts, key));   // "Ask a moderator.", so hide the button
        Assert.Equal("Ask a moderator.", why);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Of_two_payments_that_overdraw_an_account_the_one_that_reaches_the_sealer_second_is_rolled_back()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var phone = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var town = await ann.Groups.OpenAsync<Town>("town", ManualRules.With("Moderators"));
        string me = town.Me, bobsId = "bob", cysId = "cy";
        await town.TransactAsync((t, tx) => tx.Put(t.Accounts, me, new(120)).Put(t.Accounts, bobsId, new(120)).Put(t.Accounts, cysId, new(120)));
        await ann.PrivateIndex.UpdateAsync();                        // otherwise a background task publishes the name
        await phone.Devices.AddAsync((await ann.Devices.WordsAsync())!);
        var phonesTown = await phone.Groups.OpenAsync<Town>("town");
        await Eventually.Holds(async () => (await phonesTown.ReadFinalAsync(t => t.Accounts)).Count == 3, "the phone has the accounts");

        phone.Peers.Block(ann.KeyId);
        await Eventually.Holds(async () => (await phone.Peers.ListAsync()).Count == 0, "the phone is offline");
        var second = await phonesTown.TransactAsync((t, tx) => tx
            .Increment(t.Accounts, me, a => a.Minutes, -100).Increment(t.Accounts, cysId, a => a.Minutes, 100));
        var payment = await town.TransactAsync((t, tx) => tx
            .Increment(t.Accounts, me, a => a.Minutes, -100).Increment(t.Accounts, bobsId, a => a.Minutes, 100));

        bool isPaid = await payment.WhenFinalAsync();                // false if it was rolled back
        var balances = await town.ReadFinalAsync(t => t.Accounts);   // what a payee trusts
        Assert.Equal((true, 220), (isPaid, balances[bobsId].Minutes));

        phone.Peers.Unblock(ann.KeyId);
        Assert.False(await second.WhenFinalAsync());
        Assert.Equal("Not enough time.", Assert.Single(await phonesTown.ReviewAsync()).Reason);
        foreach (var lost in await phonesTown.ReviewAsync())     // WatchReviewAsync follows the list
        {
            Console.WriteLine(lost.Reason);                      // Not enough time.
            if (lost.Account.IsFinal) await lost.DismissAsync(); // or RetryAsync
        }
        Assert.Empty(await phonesTown.ReviewAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_carries_the_role_that_is_stored_under_its_id()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        var town = await ann.Groups.OpenAsync<Newsroom>("town", ManualRules.With("Invites"));
        string invitation = await town.InviteAsync(MemberRight.Write);
        string link = Assert.Single(await town.LinksAsync()).Link;
        await town.Map(t => t.Invites).PutAsync(link, new("editor"));

        var bobsTown = await bob.Groups.JoinAsync<Newsroom>("town", invitation);
        await Eventually.Holds(async () => (await bobsTown.ReadAsync(t => t.Invites)).Count == 1, "Bob has the role");
        var notice = new Notice("Market on Friday");
        await bobsTown.Map(t => t.Notices).AddAsync(notice);
        var refused = await Assert.ThrowsAsync<TransactionRefusedException>(() => town.Map(t => t.Notices).AddAsync(notice));
        Assert.Equal("Only editors publish.", refused.Message);

        await town.Map(t => t.Invites).RemoveAsync(link);
        await Eventually.Holds(async () => (await bobsTown.ReadAsync(t => t.Invites)).Count == 0, "Bob has lost the role");
        await Assert.ThrowsAsync<TransactionRefusedException>(() => bobsTown.Map(t => t.Notices).AddAsync(notice));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Two_votes_change_the_rules_and_the_owners_vote_alone_does_not()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        string rules = ManualRules.With("Motions"), newRules = rules.Replace(">= 2", ">= 3", StringComparison.Ordinal);
        var town = await ann.Groups.OpenAsync<Council>("town", rules);
        var bobsTown = await bob.Groups.JoinAsync<Council>("town", await town.InviteAsync(MemberRight.Write));
        string me = town.Me, bobsId = bobsTown.Me;

        await town.TransactAsync((t, tx) => tx.Put(t.Voters, me, new()).Put(t.Voters, bobsId, new()));
        await town.TransactAsync((t, tx) => tx.Put(t.Motions, "open", new(To: newRules, Votes: 0)));
        await town.TransactAsync((t, tx) => tx.Put(t.Votes, me, new(To: newRules, Count: 1)).Increment(t.Motions, "open", m => m.Votes, 1));
        string? why = await town.WhyRefusedAsync((t, tx) => tx.Put(t.Votes, me, new(newRules)).Increment(t.Motions, "open", m => m.Votes, 1));
        Assert.Equal("Count each vote once.", why);
        var refused = await Assert.ThrowsAsync<TransactionRefusedException>(() => town.SetRulesAsync(newRules));
        Assert.Equal("Two voters must agree to this text.", refused.Message);

        await Eventually.Holds(async () => (await bobsTown.ReadAsync(t => t.Votes)).Count == 1, "Bob has Ann's vote");
        await bobsTown.TransactAsync((t, tx) => tx.Put(t.Votes, bobsId, new(newRules)).Increment(t.Motions, "open", m => m.Votes, 1));
        await Eventually.Holds(async () => (await town.ReadAsync(t => t.Votes)).Count == 2, "Ann has Bob's vote");
        await town.SetRulesAsync(newRules);                          // after Bob has voted, too
        await town.TransactAsync((t, tx) => tx.Remove(t.Motions, "open").Remove(t.Votes, me).Remove(t.Votes, bobsId));
        Assert.Equal(newRules, await town.RulesAsync());
    }
}
