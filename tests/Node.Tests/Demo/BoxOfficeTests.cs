using System.Text.Json;

namespace Hhs.Node.Tests.Demo;

public sealed class BoxOfficeTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task The_box_office_demo_accounts_for_every_lost_sale_when_offline_offices_sell_the_same_seats()
    {
        int seed = Random.Shared.Next(1_000_000);
        var demo = await HhsProcess.RunAsync("demo", "box-office", "--seats", "12", "--seed", $"{seed}", "--json");
        Assert.True(demo.Code == 0, $"seed {seed}: {demo.Errors}{demo.Output}");
        var result = demo.Json[0];
        Assert.Equal(seed, result.GetProperty("seed").GetInt32());
        var offices = result.GetProperty("offices").EnumerateArray().ToList();
        Assert.Equal(3, offices.Count);
        Assert.All(offices, o => Assert.Equal(6, o.GetProperty("sold").GetInt32()));

        // Every loss is listed, with who won and what was done about it, and the rest adds up.
        var losses = result.GetProperty("losses").EnumerateArray().ToList();
        Assert.True(losses.Count >= 6, $"seed {seed}: 18 sales of 12 seats, and {losses.Count} lost");
        Assert.Equal(losses.Count, offices.Sum(o => Number(o, "retried") + Number(o, "moved") + Number(o, "givenUp")));
        Assert.Equal(18 - offices.Sum(o => Number(o, "givenUp")), offices.Sum(o => Number(o, "atLast")));

        static int Number(JsonElement office, string name) => office.GetProperty(name).GetInt32();
    }

    [Fact]
    public void The_sales_audit_of_the_box_office_demo_reports_no_problem_for_consistent_sales()
    {
        var ledger = Ledger("0", [("1", "ann"), ("2", "bob")],
            Sale("ann", "1", withProgramme: true), Sale("bob", "2", withProgramme: false), Sale("cyd", "2", withProgramme: false, fate: "void"));
        Assert.Empty(ledger.Problems);
        Assert.Equal([false, false, true], ledger.Sales.Select(s => s.IsLost));
        Assert.Equal([true, false, false], ledger.Sales.Select(s => s.TakesProgramme));
    }

    [Fact]
    public void The_sales_audit_of_the_box_office_demo_finds_a_seat_that_is_sold_twice() =>
        Assert.Contains("seat 1 was sold to ann and to bob",
            Ledger("1", [("1", "ann")], Sale("ann", "1", withProgramme: false), Sale("bob", "1", withProgramme: false)).Problems);

    [Fact]
    public void The_sales_audit_of_the_box_office_demo_reports_a_negative_stock_of_programmes() =>
        Assert.Contains(Ledger("-1", [("1", "ann"), ("2", "bob")], Sale("ann", "1", withProgramme: true), Sale("bob", "2", withProgramme: true)).Problems,
            p => p.Contains("-1 programmes", StringComparison.Ordinal));

    [Fact]
    public void The_sales_audit_of_the_box_office_demo_reports_stock_and_seats_that_do_not_match_the_sales()
    {
        Assert.Contains("the stock is 1, and by the sales 0", Ledger("1", [("1", "ann")], Sale("ann", "1", withProgramme: true)).Problems);
        Assert.Contains("seat 1 is held by bob, and was sold to ann", Ledger("1", [("1", "bob")], Sale("ann", "1", withProgramme: false)).Problems);
        Assert.Contains("0 seats are held, and 1 were sold", Ledger("1", [], Sale("ann", "1", withProgramme: false)).Problems);
    }

    private static SpaceEntry Sale(string owner, string seat, bool withProgramme, string fate = "live")
    {
        string[] programme = withProgramme ? ["stock add -1"] : [];
        return new($"entry of {owner}", "transact", owner, fate, Final: false, Why: null, Failed: null, Transaction: null,
            Operations: [$"seats set {seat}={owner}", .. programme], Winners: [], WinnerCount: 0, Lost: []);
    }

    private static BoxOfficeLedger Ledger(string stock, (string Seat, string Owner)[] held, params SpaceEntry[] entries)
    {
        object[] members = [new { name = "seats", value = held.ToDictionary() }, new { name = "stock", value = stock }];
        return new(new(entries, JsonSerializer.SerializeToElement(new { members, conflicts = 0 })), programmes: 1);
    }
}
