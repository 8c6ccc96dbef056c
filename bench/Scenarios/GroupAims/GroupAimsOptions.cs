using Hhs.Browser.Tests.Chromium;

namespace Hhs.Bench.GroupAims;

/// <summary>The sizes, rows and options on the command line of <see cref="GroupAimsScenario"/>. <c>Writes</c> counts those of one round.</summary>
internal sealed record GroupAimsOptions(int Posts, int Members, int Online, int Writes, int Rounds, string[] Words)
{
    public string[] Rows => Words.Any(AllRows.Contains) ? [.. AllRows.Where(Words.Contains)] : AllRows;

    /// <summary>The folder that keeps the groups' histories for later runs, or null.</summary>
    public string? Histories => ClubHistories.FolderIn(Words);

    /// <summary>True if the measured relays and apps keep tiered compilation. They then start sooner, but their times vary more.</summary>
    public bool IsTiered => Words.Contains(TieredOption);

    /// <summary>The guests of a history in which their number is not the subject.</summary>
    public int UsualGuests => Math.Min(Members, 60);

    /// <summary>Returns the reason why the scenario cannot run, or null.</summary>
    public string? FindError()
    {
        if (Words.FirstOrDefault(word => !AllRows.Contains(word) && word != TieredOption && word != ClubHistories.Option + Histories) is { } unknown)
            return $"unknown '{unknown}': use {string.Join(", ", AllRows)}, {TieredOption} or {ClubHistories.Option}FOLDER";
        if (Posts < GroupScreen.PageSize) return $"POSTS must be at least {GroupScreen.PageSize}";
        if (Members is < 2 or > 2_000) return "MEMBERS must be from 2 to 2000";
        if (Online < 1 || Writes < 1 || Rounds < 1) return "ONLINE, WRITES and ROUNDS must be at least 1";
        bool hasPages = Rows.Any(row => row is "visit" or "removal" or "sync");
        return hasPages && Site.Folder is null ? "pages need 'dotnet publish src/Tab -c Release -o artifacts/tab'" : null;
    }

    private const string TieredOption = "--tiered";

    private static readonly string[] AllRows = ["final", "relay", "write", "visit", "removal", "sync"];
}
