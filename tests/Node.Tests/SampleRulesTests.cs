namespace Hhs.Node.Tests;

public sealed class CoopRulesTests
{
    [Fact]
    public async Task The_rules_of_the_coop_sample_pass_their_cases()
    {
        string rules = Procedure.PathOf("samples/Coop/wwwroot/rules.json"), cases = Procedure.PathOf("samples/Coop/rules.cases.json");
        var outcome = await InProcess.RunAsync(["rules", "test", rules, cases]);
        Assert.True(outcome.Code == ExitCode.Ok, outcome.Output + outcome.Errors);
        Assert.Matches(@"\b[1-9]\d* passed, 0 failed", outcome.Output);
    }
}
