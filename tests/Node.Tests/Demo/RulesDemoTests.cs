using Hhs.Node.Demo;

namespace Hhs.Node.Tests.Demo;

public sealed class RulesDemoTests
{
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task In_the_rules_demo_each_device_refuses_the_modified_app_and_the_relay_has_only_the_open_notice_as_plain_text()
    {
        var demo = await HhsProcess.RunAsync("demo", "rules", "--json");
        Assert.True(demo.Code == 0, demo.Errors + demo.Output);
        var result = demo.Json[0];
        var refusals = result.GetProperty("attempts").EnumerateArray().SelectMany(attempt => attempt.GetProperty("refusals").EnumerateArray()).ToArray();
        Assert.Equal(6, refusals.Length);
        Assert.All(refusals[..3], why => Assert.Contains("Edit only your own text.", why.GetString(), StringComparison.Ordinal));
        Assert.All(refusals[3..], why => Assert.Contains("Spend only your own hours.", why.GetString(), StringComparison.Ordinal));
        Assert.Equal([RulesVerdict.Notice], result.GetProperty("foundAtRelay").EnumerateArray().Select(text => text.GetString()));
    }

    [Fact]
    public void The_rules_verdict_is_good_only_if_each_promise_holds()
    {
        var attempt = new RuleAttempt("cheats", "No.", ["No.", "Posts: No."]);
        var good = new RulesVerdict([attempt], IsPostIntact: true, IsPaymentFinal: true, [RulesVerdict.Notice]);
        Assert.Null(good.Fault);
        RulesVerdict[] bad =
        [
            good with { Attempts = [attempt with { Refusals = ["No.", null] }] },
            good with { Attempts = [attempt with { Refusals = ["No.", "another reason"] }] },
            good with { IsPostIntact = false },
            good with { IsPaymentFinal = false },
            good with { FoundAtRelay = [] },
            good with { FoundAtRelay = [RulesVerdict.Notice, "a post"] },
        ];
        Assert.All(bad, verdict => Assert.NotNull(verdict.Fault));
    }
}
