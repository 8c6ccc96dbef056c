using System.Text.Json;

namespace Hhs.Node.Tests.Demo;

/// <summary>People who write to a space.</summary>
internal enum Person
{
    Ann,   // made the space, and seals
    Bob,
    Cyd,
}

/// <summary>Something that people do to members of their own in a space, while they are apart.</summary>
internal abstract class SpaceScenario
{
    /// <summary>The members that it needs, as <c>hhs member</c> takes them: each begins with its name.</summary>
    public abstract IReadOnlyList<string> Members { get; }

    /// <summary>The options of each <c>hhs tx</c> that a person runs while apart, in two parts, between which a process may be killed.</summary>
    public abstract IReadOnlyList<string> Apart(Person who, int part);

    /// <summary>What holds on every node at any time.</summary>
    public abstract void Always(SpaceDump account);

    /// <summary>What has come of it when all have met; <paramref name="authorOf"/> tells whose an entry is.</summary>
    public abstract void Met(SpaceDump account, Func<SpaceEntry, Person> authorOf);

    /// <summary>The entries that do, or would have done, something to a member of this scenario, in the settled order.</summary>
    public IEnumerable<SpaceEntry> Own(SpaceDump account) =>
        account.Entries.Where(e => Members.Any(member => e.ArgumentsOf(member.Split(' ')[0]).Any()));

    protected IEnumerable<SpaceEntry> Transactions(SpaceDump account) => Own(account).Where(e => e.Action == "transact");

    protected static string? Held(SpaceDump account, string register)
    {
        Assert.Equal(0, account.Shown.GetProperty("conflicts").GetInt32());
        var value = SpaceDump.ValueOf(account.Shown, register)!.Value;
        return value.ValueKind == JsonValueKind.Null ? null : value.GetString();
    }

    protected static long? Total(SpaceDump account, string counter) => SpaceDump.TotalOf(account.Shown, counter);
}

/// <summary>One seat and two offline buyers: one ticket, and one review item with the winner named.</summary>
internal sealed class OneSeatTwoBuyers : SpaceScenario
{
    public override IReadOnlyList<string> Members => ["seat register"];

    public override IReadOnlyList<string> Apart(Person who, int part) =>
        who != Person.Ann && part == 0 ? [$"--require 'seat absent' --do 'seat set {who}' --on-conflict review"] : [];

    public override void Always(SpaceDump account)
    {
        var live = Transactions(account).Where(e => e.IsLive).ToList();
        Assert.InRange(live.Count, 0, 1);
        Assert.Equal(live.Count == 0 ? null : live[0].ArgumentsOf("seat set").Single(), Held(account, "seat"));
    }

    public override void Met(SpaceDump account, Func<SpaceEntry, Person> authorOf)
    {
        var tickets = Transactions(account).ToList();
        var winner = Assert.Single(tickets, t => t.IsLive);
        var loser = Assert.Single(tickets, t => t.Fate == "pending");
        Assert.Equal([winner.Entry], loser.Winners);
        Assert.Equal(0, loser.Failed);
        Assert.NotEqual(authorOf(winner), authorOf(loser));
    }
}

/// <summary>Stock that never goes below zero under concurrent sales.</summary>
internal sealed class StockNeverNegative : SpaceScenario
{
    public override IReadOnlyList<string> Members => [$"stock counter --initial {Initial}"];

    // Each could sell all alone, and together they want more than there is.
    public override IReadOnlyList<string> Apart(Person who, int part) => who == Person.Ann ? [] : [Sale, Sale];

    public override void Always(SpaceDump account)
    {
        long stock = Initial;
        foreach (var entry in Own(account))
        {
            if (entry.IsLive) stock += entry.AddedTo("stock");
            else if (entry.Action == "transact") Assert.Equal(0, stock);   // void where it cannot be done, and only there
            Assert.InRange(stock, 0, Initial);
        }
        Assert.Equal(stock, Total(account, "stock"));
    }

    public override void Met(SpaceDump account, Func<SpaceEntry, Person> authorOf)
    {
        Assert.Equal(0, Total(account, "stock"));
        Assert.Equal(8 - Initial, Transactions(account).Count(t => t.Fate == "void"));
        Assert.All(Transactions(account).Where(t => !t.IsLive), t => Assert.NotEqual(0, t.WinnerCount));
    }

    private const int Initial = 5;
    private const string Sale = "--require 'stock atLeast 1' --do 'stock add -1'";
}

/// <summary>Transfers between two accounts: nothing is made or lost, and no account is overdrawn.</summary>
internal sealed class ConservedTransfers : SpaceScenario
{
    public override IReadOnlyList<string> Members => ["left counter --initial 50", "right counter --initial 50"];

    // The second transfers are possible only after the first: without them they fall too.
    public override IReadOnlyList<string> Apart(Person who, int part) => (who, part) switch
    {
        (Person.Bob, 0) => [Transfer("left", "right", 40)],
        (Person.Cyd, 0) => [Transfer("left", "right", 45)],
        (Person.Bob, 1) => [Transfer("right", "left", 20)],
        (Person.Cyd, 1) => [Transfer("right", "left", 95)],
        _ => [],
    };

    public override void Always(SpaceDump account)
    {
        long[] totals = [50, 50];
        foreach (var entry in Transactions(account))
        {
            long[] after = [totals[0] + entry.AddedTo("left"), totals[1] + entry.AddedTo("right")];
            Assert.Equal(entry.IsLive, after.All(total => total >= 0));
            if (entry.IsLive) totals = after;
        }
        Assert.Equal(100, totals.Sum());
        Assert.Equal(totals[0], Total(account, "left"));
        Assert.Equal(totals[1], Total(account, "right"));
    }

    public override void Met(SpaceDump account, Func<SpaceEntry, Person> authorOf)
    {
        Assert.Equal(4, Transactions(account).Count());
        Assert.Contains(Transactions(account), t => t.IsLive);
        Assert.Contains(Transactions(account), t => !t.IsLive && t.WinnerCount > 0);
    }

    private static string Transfer(string from, string to, int amount) =>
        $"--require '{from} atLeast {amount}' --do '{from} add -{amount}' --do '{to} add {amount}'";
}

/// <summary>A rename that requires the old name: one of two happens, and what was built on the other falls with it.</summary>
internal sealed class RenameOfTheOldName : SpaceScenario
{
    public override IReadOnlyList<string> Members => ["name register --initial draft"];

    public override IReadOnlyList<string> Apart(Person who, int part)
    {
        string old = part == 0 ? "draft" : $"{who} 1";
        return who == Person.Ann ? [] : [$"--require 'name is {old}' --do 'name set {who} {part + 1}'"];
    }

    public override void Always(SpaceDump account)
    {
        var live = Transactions(account).Where(e => e.IsLive).ToList();
        Assert.Equal(live.Count == 0 ? "draft" : live[^1].ArgumentsOf("name set").Single(), Held(account, "name"));
        Assert.InRange(live.Select(e => e.Author).Distinct().Count(), 0, 1);
    }

    public override void Met(SpaceDump account, Func<SpaceEntry, Person> authorOf)
    {
        var renames = Transactions(account).ToList();
        Assert.Equal(4, renames.Count);
        var winner = authorOf(renames.First(r => r.IsLive));
        Assert.All(renames, r => Assert.Equal(authorOf(r) == winner ? "live" : "void", r.Fate));
        // The second of the loser had counted on the first.
        var fallen = renames.Where(r => !r.IsLive).ToList();
        Assert.Equal([fallen[0].Entry], fallen[1].Lost);
        Assert.Equal($"{winner} 2", Held(account, "name"));
    }
}

/// <summary>A purchase concurrent with the revoke of the right to it is void, and the revoke is named.</summary>
internal sealed class RevokeDuringPurchase : SpaceScenario
{
    public const string Capability = "buy";
    public const string Purchase = "--require 'ticket absent' --do 'ticket set Cyd' --on-conflict review";

    public override IReadOnlyList<string> Members => [$"ticket register --require set={Capability}"];

    /// <summary>The revoke, which is ann's, once it is written.</summary>
    public string? Revoke { get; set; }

    public override IReadOnlyList<string> Apart(Person who, int part) => who == Person.Cyd && part == 0 ? [Purchase] : [];

    public override void Always(SpaceDump account)
    {
        bool isRevoked = account.Entries.Any(e => e.Entry == Revoke);
        var purchases = Transactions(account).ToList();
        Assert.All(purchases, p => Assert.Equal(!isRevoked, p.IsLive));
        Assert.Equal(purchases.Count > 0 && !isRevoked ? "Cyd" : null, Held(account, "ticket"));
    }

    public override void Met(SpaceDump account, Func<SpaceEntry, Person> authorOf)
    {
        var purchase = Assert.Single(Transactions(account));
        Assert.Equal("pending", purchase.Fate);
        Assert.Contains(Capability, purchase.Why, StringComparison.Ordinal);
        Assert.Equal([Revoke!], purchase.Winners);
    }
}
