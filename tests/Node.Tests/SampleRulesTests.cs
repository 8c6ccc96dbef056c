namespace Hhs.Node.Tests;

public sealed class SampleRulesTests
{
    [Theory]
    [InlineData("samples/Association/rules.json", "samples/Association/rules.cases.json")]
    [InlineData("samples/Coop/wwwroot/rules.json", "samples/Coop/rules.cases.json")]
    public async Task The_rules_of_a_sample_pass_their_cases(string rules, string cases)
    {
        var outcome = await InProcess.RunAsync(["rules", "test", Procedure.PathOf(rules), Procedure.PathOf(cases)]);
        Assert.True(outcome.Code == ExitCode.Ok, outcome.Output + outcome.Errors);
        Assert.Matches(@"\b[1-9]\d* passed, 0 failed", outcome.Output);
    }
}
