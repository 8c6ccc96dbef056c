namespace Hhs.EntityFrameworkCore;

/// <summary>Combines the reports of one or more families.</summary>
internal static class RestoreReports
{
    public static RestoreReport Combine(IReadOnlyList<(string Family, RestoreReport Report)> parts)
    {
        var reports = parts.Select(part => part.Report).ToList();
        var causes = reports.Select(report => report.Cause).OfType<string>().ToList();
        return new()
        {
            PausedAt = reports.Min(report => report.PausedAt),
            Cause = causes.Count == 0 ? null : string.Join("; ", causes),
            IsComplete = reports.TrueForAll(report => report.IsComplete),
            LostWrites = parts.SelectMany(part => part.Report.LostWrites.Select(write => write with { Family = part.Family })).ToArray(),
            ForgottenScopes = reports.SelectMany(report => report.ForgottenScopes).Distinct().ToArray(),
            DifferingRows = parts.SelectMany(part => part.Report.DifferingRows.Select(row => row with { Family = part.Family })).ToArray(),
            OmittedCount = reports.Sum(report => report.OmittedCount),
        };
    }
}
