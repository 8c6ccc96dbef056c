namespace Hhs.Browser.Tests;

/// <summary>The files of the repository.</summary>
internal static class Checkout
{
    public static string At(string path)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root!.FullName, "Hhs.Actors.sln"))) root = root.Parent;
        return Path.Combine(root.FullName, path);
    }

    /// <summary>The blocks of code in a language that a document has.</summary>
    public static string[] Samples(string document, string language) =>
        [.. File.ReadAllText(At(document)).Split($"```{language}\n").Skip(1).Select(block => block.Split("```")[0])];
}
