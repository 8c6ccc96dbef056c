using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Groups;

/// <summary>The samples of docs/peer-to-peer/groups.md and docs/peer-to-peer/members.md.</summary>
public sealed class GroupsSample
{
    record Loan(string By);
    record Club(MapMember<Loan> Loans);

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_borrows_a_tool_through_a_relay_and_her_loan_outlasts_her_removal_until_it_is_erased()
    {
        string rules = """{ "maps": { "Loans": { "add": { "Borrow for yourself.": "after.by == author" }, "remove": {} } } }""";
        await using var relay = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = true } });
        await using var ann = await HhsNode.StartAsync(new() { Peers = [relay.Address()] });
        await using var bob = await HhsNode.StartAsync(new());

        var club = await ann.Groups.OpenAsync<Club>("club", rules);   // founds the group at the first start
        string invitation = await club.InviteAsync(MemberRight.Write, uses: 20, expires: TimeSpan.FromDays(7));

        var joined = await bob.Groups.JoinAsync<Club>("club", invitation);
        var loan = await joined.TransactAsync((maps, tx) => tx.Put(maps.Loans, "drill", new Loan(By: joined.Me)));
        bool isMine = await loan.WhenFinalAsync();   // false if somebody was faster
        await Eventually.Holds(async () => (await club.MembersAsync()).Count == 2, "Ann has learned of Bob");

        await club.SetRightAsync(joined.Me, MemberRight.Manage);
        await club.RemoveAsync(joined.Me);

        Assert.True(isMine);
        Assert.Equal(club.Me, Assert.Single(await club.MembersAsync()).Person);
        Assert.Equal($"{relay.KeyId}", (await club.StatusAsync()).Sealer);
        await Eventually.Holds(async () => (await club.ReadFinalAsync(maps => maps.Loans)).GetValueOrDefault("drill")?.By == joined.Me, "Ann has the loan");

        await club.Map(maps => maps.Loans).RemoveAsync("drill");
        foreach (string limit in await club.ForgetAsync()) Console.WriteLine(limit);

        Assert.Empty(await club.ReadFinalAsync(maps => maps.Loans));
    }
}
