using Hhs.Actors;

namespace Hhs.Fuzz.Tests;

/// <summary>The check that keeps Akka's parser from running for ever lets pass what that one reads.</summary>
public class HoconTests
{
    [Fact]
    public void The_shipped_HOCON_files_pass_the_syntax_precheck() =>
        Assert.All(Directory.EnumerateFiles(Path.Join(AppContext.BaseDirectory, "Hocon")), file => Assert.Null(HoconPrecheck.FindError(File.ReadAllText(file))));

    [Theory]
    [InlineData("a = [x=y, x:y, \"*\", \"\"\"}\"\"\", ${b}, {c = 1, d : [2]}] # }\nb = ${?HOME}\n}")]
    [InlineData("a { b = \"\\\"}\" } // [ * ]\nc = [\n  1 # *\n  2\n]\nd = 1")]
    public void HOCON_lists_with_strings_substitutions_and_comments_pass_the_syntax_precheck(string text) => Assert.Null(HoconPrecheck.FindError(text));

    [Theory]
    [InlineData("a = 1\nb = [ \"x\" }\nc = 2", "line 2: '}'")]
    [InlineData("a = [*]", "line 1: '*'")]
    [InlineData("# [\n\na = [ x = y ]", "line 3: '='")]
    public void A_HOCON_syntax_precheck_error_names_the_line_and_the_unexpected_character(string text, string saying) =>
        Assert.StartsWith(saying, HoconPrecheck.FindError(text), StringComparison.Ordinal);
}
