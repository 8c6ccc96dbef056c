using Hhs.Actors.Collections;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Replicas;

namespace Hhs.Cluster.Tests;

/// <summary>The rules of a group in a cluster: one of its two nodes has the group, and the other one asks it.</summary>
[Trait("Category", "Long")]
public sealed class GroupRulesTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Both_nodes_enforce_the_rules_and_read_final_items()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        var all = await Task.WhenAll(cluster.Nodes.Select(node => node.Groups.OpenAsync<Bank>("bank", Rules)));
        string me = all[0].Me;
        await all[0].TransactAsync((bank, tx) => tx.Put(bank.Accounts, me, new(2)));

        foreach (var banks in all)
        {
            var outcome = await banks.TransactAsync(Spend(1));
            Assert.True(await outcome.WhenFinalAsync());
            Assert.True(await banks.IsFinalAsync(bank => bank.Accounts, me));
            Assert.Equal(await banks.ReadAsync(bank => bank.Accounts), await banks.ReadFinalAsync(bank => bank.Accounts));
            Assert.Equal("Not enough time.", await banks.WhyRefusedAsync(Spend(5)));
            var refused = await Assert.ThrowsAsync<TransactionRefusedException>(() => banks.TransactAsync(Spend(5)));
            Assert.Equal(new SettledReason.RuleFails("Accounts", me, "Not enough time."), refused.Reason);
            await banks.SetRulesAsync(await banks.RulesAsync() + " ");
        }
        foreach (var node in cluster.Nodes)
        {
            var plain = await node.SpaceAsync<Diary>("diary");
            await plain.TransactAsync((diary, tx) => tx.Put(diary.Days, "a", new(DateTime.UnixEpoch)));

            // The rules would refuse the property that this class adds.
            var newer = await node.Groups.OpenAsync<NewBank>("bank");
            await newer.TransactAsync((bank, tx) => tx.Put(bank.Accounts, me, new(7)).Set(bank.Accounts, me, account => account.Minutes, 8));
            await newer.Map(bank => bank.Accounts).PutAsync(me, new(0));
        }
        await all[1].WatchStatusAsync().FirstAsync(status => status.Unsealed == 0);
        Assert.Equal(0, await all[1].ReadFinalAsync((bank, final) => final.ItemOf(bank.Accounts, me)!.Minutes));

        Action<Bank, Transaction> Spend(long minutes) => (bank, tx) => tx.Increment(bank.Accounts, me, account => account.Minutes, -minutes);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task On_both_nodes_a_counter_starts_from_its_default_and_setting_it_has_a_precondition()
    {
        await using var cluster = await TestCluster.OfAsync(2);
        List<(long Likes, int Conditions)> results = [];
        foreach (var node in cluster.Nodes)
        {
            var wall = await node.Groups.OpenAsync<Wall>("wall", """{ "maps": { "Posts": { "fields": { "likes": "int?" }, "add": {}, "edit": {} } } }""");
            string key = await wall.Map(w => w.Posts).AddAsync(new());
            await wall.TransactAsync((w, tx) => tx.Remove(w.Posts.Record, $"{key}/likes"));

            await wall.TransactAsync((w, tx) => tx.Increment(w.Posts, key, post => post.Likes).Increment(w.Posts, key, post => post.Likes));
            long likes = (await wall.ReadAsync(w => w.Posts))[key].Likes;
            var set = await wall.TransactAsync((w, tx) => tx.Set(w.Posts, key, post => post.Likes, 1));
            results.Add((likes, set.Account.Require.Count));
        }
        Assert.Equal([(7, 1), (7, 1)], results);
    }

    private sealed record Post([Counter] long Likes = 5);

    private sealed record Wall(MapMember<Post> Posts);

    private sealed record Account(long Minutes);

    private sealed record Bank(MapMember<Account> Accounts);

    private sealed record Day(DateTime At);

    private sealed record Diary(MapMember<Day> Days);

    private sealed record NewAccount([Counter] long Minutes, bool IsClosed = false);

    private sealed record NewBank(MapMember<NewAccount> Accounts);

    private const string Rules = """
        { "amend": {},
          "maps": { "Accounts": { "fields": { "minutes": "int" }, "add": {}, "edit": {},
            "check": { "Use your own account.": "key == author", "Not enough time.": "after.minutes >= 0" } } } }
        """;
}
