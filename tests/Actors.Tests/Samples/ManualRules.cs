namespace Hhs.Actors.Tests.Samples;

/// <summary>Reads the texts of rules that the manual shows, so that the samples run with those.</summary>
internal static class ManualRules
{
    private static readonly string[] Pages = ["docs/peer-to-peer/rules.md", "docs/reference/rules.md"];

    /// <summary>Returns the one text that declares a map.</summary>
    public static string With(string map)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root!.FullName, "Hhs.Actors.sln"))) root = root.Parent;
        return Pages.SelectMany(page => File.ReadAllText(Path.Combine(root.FullName, page)).Split("```json").Skip(1))
            .Select(rest => rest.Split("```")[0])
            .Single(block => block.Contains($"\"{map}\": {{ \"fields\"", StringComparison.Ordinal));
    }
}
