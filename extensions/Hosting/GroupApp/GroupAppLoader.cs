namespace Hhs.Hosting;

/// <summary>The first script of a group's page, and the content security policy that lets it run.</summary>
/// <param name="Element">The script's HTML element.</param>
/// <param name="Policy">The page's policy, or the empty string for none.</param>
internal sealed record GroupAppLoader(string Element, string Policy)
{
    /// <summary>Puts the script into the page if possible, so that the stored screen waits for no further request.</summary>
    /// <param name="files">The files of the app and the library.</param>
    /// <param name="ownPolicy">The app's own policy, or null. It cannot know the script's hash, so the script then stays a file.</param>
    public static GroupAppLoader Of(GroupAppFiles files, string? ownPolicy)
    {
        var asFile = new GroupAppLoader($"""<script type="module" src="{Path}"></script>""", ownPolicy ?? DefaultPolicy(""));
        if (ownPolicy is not null || (files.FindOwn(Path) ?? files.FindInLibrary(Path)) is not { } file) return asFile;

        // A browser hashes the script after its HTML parser has replaced the line ends.
        string code = file.ReadText().Replace("\r\n", "\n", StringComparison.Ordinal);
        if (ChangedByParser.Any(text => code.Contains(text, StringComparison.OrdinalIgnoreCase))) return asFile;
        return new($"""<script type="module">{code}</script>""", DefaultPolicy($" 'sha256-{GroupAppFile.Of(code).Hash}'"));
    }

    // A script in the page can read the group and the user's keys. Pictures, styles and connections stay free, because apps and invitations name other sites.
    private static string DefaultPolicy(string loaderSource) => $"script-src 'self' 'wasm-unsafe-eval'{loaderSource}; object-src 'none'; base-uri 'none'";

    private const string Path = "group-app-loader.js";
    private static readonly string[] ChangedByParser = ["</script", "<!--", "\r", "\0"];
}
