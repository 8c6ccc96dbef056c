using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The manual's rules for roles by invitation, and for a vote on the rules.</summary>
[Trait("Category", "Long")]
public sealed class VotingSample
{
    record Invite(string Role);
    record Notice(string Text);
    record Newsroom(MapMember<Invite> Invites, MapMember<Notice> Notices);

    record Voter;
    record Motion(string To, long Votes);
    record Vote(string To, long Count = 1);
    record Council(MapMember<Voter> Voters, MapMember<Motion> Motions, MapMember<Vote> Votes);

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_carries_the_role_that_is_stored_under_its_id()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        await using var bob = await HhsNode.StartAsync(new());
        var town = await ann.Groups.OpenAsync<Newsroom>("town", ManualRules.With("Invites"));
        string invitation = await town.InviteAsync(MemberRight.Write);
        var link = Assert.Single(await town.LinksAsync()).Link;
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
