using Hhs.Browser.Tests.Chromium;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The rows and options on the command line of <see cref="GroupScenario"/>.</summary>
internal sealed class GroupOptions(string[] words)
{
    /// <summary>The chosen rows, in the order in which they must run.</summary>
    public string[] Rows => words.Any(AllRows.Contains) ? [.. AllRows.Where(words.Contains)] : AllRows;

    /// <summary>True if the previous release is left out.</summary>
    public bool IsAlone => words.Contains("--alone");

    public int Guests => int.TryParse(ValueOf("--guests=") ?? "60", out int guests) ? guests : 0;

    /// <summary>The folder that keeps the apps' stores after the run, or null.</summary>
    public string? Stores => ValueOf("--stores=");

    /// <summary>Returns the reason why the scenario cannot run, or null.</summary>
    public string? FindError(int posts)
    {
        if (words.FirstOrDefault(word => !IsKnown(word)) is { } unknown)
            return $"unknown '{unknown}': use {string.Join(", ", AllRows)}, --alone, --guests=NUMBER or --stores=FOLDER";
        if (posts < GroupScreen.PageSize) return $"POSTS must be at least {GroupScreen.PageSize}";
        if (Guests is < 2 or > 900) return "--guests must be from 2 to 900";
        if (Directory.Exists(Stores)) return $"{Stores} exists: name a new folder";
        if (Rows.Any(PageRows.Contains) && Site.Folder is null) return "pages need 'dotnet publish src/Tab -c Release -o artifacts/tab'";
        bool needsRelease = !IsAlone && Rows.Any(row => row is "sync" or "app" or "memory");
        return needsRelease && !Directory.Exists(PreviousRelease.Folder) ? "build the previous release with .ci/released, or pass --alone" : null;
    }

    private static bool IsKnown(string word) => AllRows.Contains(word) || word.Split('=', 2) is ["--alone"] or ["--guests" or "--stores", not ""];

    private string? ValueOf(string prefix) => words.LastOrDefault(word => word.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    // "sealer" is the last of the pages, because it changes the devices that the others share.
    private static readonly string[] PageRows = ["visit", "sync", "jazz", "map", "unsealed", "seals", "sealer"];
    private static readonly string[] AllRows = [.. PageRows, "app", "memory"];
}
