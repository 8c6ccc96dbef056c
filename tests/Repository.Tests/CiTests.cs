using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Repository.Tests;

/// <summary>The verdict of <c>.ci/run</c>, and the coverage of the nightly workflow.</summary>
public sealed class CiTests
{
    [Theory, OwnSamples]
    [InlineData("true", 9, "9 passed, 0 failed, 1 skipped", "passes")]
    [InlineData("false", 7, "7 passed, 2 failed, 1 skipped", "fails")]
    [InlineData("false", 9, "9 passed, 1 failed, 1 skipped", "fails")]
    public void The_verdict_counts_failed_tests_and_steps(string command, int passed, string verdict, string outcome)
    {
        Platform.NeedsLinux("the scripts use GNU timeout");
        using var checkout = new ScriptCheckout("functions.sh");
        checkout.Write("tests/A.Tests/TestResults/a.trx", $"<Counters total=\"10\" executed=\"9\" passed=\"{passed}\" />\n");
        string[] output = checkout.Run($"mkdir extensions; source .ci/functions.sh; step 0 {command} 2>&1; report && echo passes || echo fails");
        Assert.Equal([verdict, outcome], output[^2..]);
    }

    [Fact]
    [Refuses("tests/Simulation.Tests/Peers/Plan.cs", "const int FirstWithMore = 2_000_000_000;")]
    public void The_nightly_workflow_has_each_range_of_seeds()
    {
        int[] starts = [0, .. Numbers("tests/Simulation.Tests/Peers/Plan.cs", @"const int FirstWith\w+ = ([\d_]+);").Some().Order()];
        Assert.Equal(starts, Numbers(Nightly, @"first: (\d+)").Select(seed => starts.Last(start => start <= seed)));
    }

    [Fact]
    [Refuses("tests/New.Tests/Slow.cs", "[Trait(\"Category\", \"Release\")]")]
    public void The_nightly_workflow_has_each_suite_with_release_tests()
    {
        var suites = Repository.TestSources.Where(file => Repository.Read(file).Contains("\"Category\", \"Release\"", StringComparison.Ordinal))
            .Select(file => string.Join('/', file.Split('/')[..2])).Distinct().Some();
        Assert.All(suites, suite => Assert.Contains($"- {suite}", Repository.Read(Nightly), StringComparison.Ordinal));
    }

    private static IEnumerable<int> Numbers(string file, string pattern) =>
        Regex.Matches(Repository.Read(file), pattern).Select(match => int.Parse(match.Groups[1].Value.Replace("_", ""), CultureInfo.InvariantCulture));

    private const string Nightly = ".github/workflows/nightly.yml";
}
