using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The merge of a form's text. Each letter stands for a line.</summary>
[Trait("Category", "Long")]
public sealed class MergeLinesTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task Changes_of_different_lines_merge_and_a_choice_decides_only_the_lines_that_both_have_changed()
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var sources = await Site.StartAsync(folder: Checkout.At("src/Tab/wwwroot"));
        await page.GoToAsync($"{sources.Address}blank.html");
        await page.EvaluateExpressionAsync("import('/group-app/merge-lines.js').then(module => { window.mergeLines = module.mergeLines; })");
        (string Base, string Mine, string Theirs, string? Choice, string? Merged)[] cases =
        [
            ("ab", "Ab", "aB", null, "AB"), ("abc", "bc", "abcd", null, "bcd"), ("abc", "aBc", "aBcd", null, "aBcd"), ("ab", "axb", "aB", null, "axB"),
            ("abc", "aXc", "aYc", null, null), ("abc", "ac", "aBc", null, null), ("a", "ax", "ay", null, null), ("", "x", "y", null, null),
            ("abcde", "AbXde", "abYdE", "mine", "AbXdE"), ("abcde", "AbXde", "abYdE", "theirs", "AbYdE"), ("abcde", "AbXde", "abYdE", "both", "AbYXdE"),
            ("abcd", "aXd", "abyCd", "theirs", "abyCd"), ("", "x", "y", "both", "yx"), ("ab", "aX", "AY", "both", "AYX"),
        ];
        foreach (var (start, mine, theirs, choice, merged) in cases)
        {
            Assert.Equal(merged, await page.EvaluateFunctionAsync<string?>(
                "(texts, choice) => mergeLines(...texts.map(text => [...text].join('\\n')), choice)?.replaceAll('\\n', '') ?? null",
                (string[])[start, mine, theirs], choice));
        }

        // Beyond the bound of the comparison, distant changes count as one, so they conflict instead of merging.
        const string MergesLines = """
            count => {
              const lines = Array.from({ length: count }, (_, index) => `line ${index}`);
              const edited = (...changed) => lines.map((line, index) => changed.includes(index) ? 'changed' : line).join('\n');
              return mergeLines(edited(), `${edited(0)}\nlast`, edited(5)) === `${edited(0, 5)}\nlast`;
            }
            """;
        Assert.True(await page.EvaluateFunctionAsync<bool>(MergesLines, 1999));
        Assert.False(await page.EvaluateFunctionAsync<bool>(MergesLines, 2000));
    }
}
