namespace Hhs.Fuzz.Tests;

public class ParserTests
{
    public static TheoryData<string> Rows => [.. Parsers.All.Select(parser => parser.Name)];

    [Theory]
    [Trait("Category", "Long")]
    [MemberData(nameof(Rows))]
    public void Each_parser_accepts_or_refuses_fuzzed_input_without_crashing(string row) => Run(row, seed: 1, share: 0.05);

    [Theory]
    [Trait("Category", "Long"), Trait("Category", "Release")]
    [MemberData(nameof(Rows))]
    public void Each_parser_accepts_or_refuses_fuzzed_input_without_crashing_in_a_long_run(string row) => Run(row, seed: 2, share: 0.5);

    // As many inputs each time, whatever the machine: see Parser.Pace.
    private static void Run(string row, int seed, double share)
    {
        var parser = Parsers.Named(row);
        var fuzzing = new Fuzzing(parser, seed);
        var found = fuzzing.Begin();
        Assert.True(parser.Seeds().Any() && fuzzing.Taken > 0 || found is not null, "no input to begin with is read");
        for (int i = (int)(parser.Pace * share); i > 0 && found is null; i--) found = fuzzing.Next();
        Assert.True(found is null, found?.Shrunk().ToString());
    }
}
