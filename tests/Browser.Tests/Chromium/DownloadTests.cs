namespace Hhs.Browser.Tests.Chromium;

/// <summary>The published files contain nothing that concerns only the developer.</summary>
public sealed class DownloadTests
{
    [Fact]
    public void The_published_assemblies_have_no_debug_symbols()
    {
        Assert.SkipWhen(Site.Folder is null, NotBuilt);
        string[] assemblies = Directory.GetFiles(Path.Combine(Site.Folder!, "_framework"), "Hhs.*.wasm");

        Assert.NotEmpty(assemblies);
        // An assembly with symbols names their file, even if they are embedded.
        Assert.All(assemblies, path => Assert.Equal(-1, File.ReadAllBytes(path).AsSpan().IndexOf(".pdb\0"u8)));
    }

    [Fact]
    public void The_bundle_reads_its_own_address_only_where_webpack_does_not_write_the_path_of_the_build_machine()
    {
        Assert.SkipWhen(Site.Folder is null, NotBuilt);
        Assert.SkipWhen(Site.Libraries is null, Site.NoLibraries);   // then there may be no npm, and so no bundle
        var code = File.ReadLines(Path.Combine(Site.Folder!, "hhs.js")).Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal));

        string use = Assert.Single(code, line => line.Contains("import.meta", StringComparison.Ordinal));
        Assert.Contains("new URL(/* webpackIgnore: true */ samePlace, import.meta.url)", use, StringComparison.Ordinal);
    }

    private const string NotBuilt = "the tab's files are not built: dotnet publish src/Tab -c Release -o artifacts/tab";
}
