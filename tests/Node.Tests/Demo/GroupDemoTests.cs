namespace Hhs.Node.Tests.Demo;

public sealed class GroupDemoTests
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task In_the_group_demo_each_promise_holds_and_the_relay_has_only_the_open_notice_as_plain_text()
    {
        var demo = await HhsProcess.RunAsync("demo", "group", "--json");

        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        Assert.Equal(3, demo.Json[0].GetProperty("cheat").GetProperty("refusals").GetArrayLength());
        Assert.Equal([GroupVerdict.Notice], demo.Json[0].GetProperty("foundAtRelay").EnumerateArray().Select(text => text.GetString()));
    }

    [Fact]
    public void The_group_verdict_is_good_only_if_each_promise_holds()
    {
        Booking won = new("Bob", [true, true]), lost = new("Eve", [false, false]);
        var good = new GroupVerdict(new("cheats", "No.", ["No.", "Posts: No."]), [won, lost], new(true, false, "removed"), [GroupVerdict.Notice], 9);
        Assert.Null(good.Fault);
        GroupVerdict[] bad =
        [
            good with { Cheat = good.Cheat with { Refusals = ["No.", null] } },
            good with { Bookings = [won with { Counts = [true, false] }, lost] },
            good with { Bookings = [won, lost with { Counts = [false, true] }] },
            good with { Removal = good.Removal with { DoesAnnRead = false } },
            good with { Removal = good.Removal with { DoesEveRead = true } },
            good with { Removal = good.Removal with { EvesRefusal = null } },
            good with { FoundAtRelay = [] },
            good with { FoundAtRelay = [GroupVerdict.Notice, "a post"] },
            good with { RecordsAtRelay = 0 },
        ];
        Assert.All(bad, verdict => Assert.NotNull(verdict.Fault));
    }
}
