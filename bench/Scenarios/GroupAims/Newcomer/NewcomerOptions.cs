using Hhs.Browser.Tests.Chromium;

namespace Hhs.Bench.GroupAims;

/// <summary>The sizes, rows and options on the command line of <see cref="NewcomerScenario"/>. <c>Since</c> counts the posts after the base.</summary>
internal sealed record NewcomerOptions(int Posts, int Members, int Since, int Rounds, string[] Words)
{
    /// <summary>The folder that keeps the groups' histories for later runs, or null.</summary>
    public string? Histories => ClubHistories.FolderIn(Words);

    /// <summary>The folder of another commit's benchmark, or null.</summary>
    public string? Other => Words.LastOrDefault(word => word.StartsWith(OtherOption, StringComparison.Ordinal))?[OtherOption.Length..];

    public bool Has(string row) => Words.Contains(row) || !Words.Any(AllRows.Contains);

    /// <summary>Returns the reason why the scenario cannot run, or null.</summary>
    public string? FindError()
    {
        if (Words.Except([.. AllRows, ClubHistories.Option + Histories, OtherOption + Other]).FirstOrDefault() is { } unknown)
            return $"unknown '{unknown}': use {string.Join(", ", AllRows)}, {OtherOption}FOLDER or {ClubHistories.Option}FOLDER";
        if (Posts < GroupScreen.PageSize) return $"POSTS must be at least {GroupScreen.PageSize}";
        if (Members is < 2 or > 2_000) return "MEMBERS must be from 2 to 2000";
        if (Since < 1 || Since > SinceMax) return $"SINCE must be from 1 to {SinceMax}";
        if (Rounds < 1) return "ROUNDS must be at least 1";
        if (Has("jazz") && !Has("page")) return "the row jazz needs the row page";
        return Has("page") && Site.Folder is null ? "pages need 'dotnet publish src/Tab -c Release -o artifacts/tab'" : null;
    }

    /// <summary>The most posts after a base with which the newcomer's own post does not cause the next base.</summary>
    public int SinceMax => Enumerable.Range(1, Posts / 2).Last(since => since + 1 < Groups.BaseRenewal.WorkFor(Posts - since + Members));

    private const string OtherOption = "--other=";

    private static readonly string[] AllRows = ["page", "jazz", "app"];
}
