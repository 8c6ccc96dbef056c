using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>The log messages about restored tables. They contain no values of rows, because those can be personal data.</summary>
internal static partial class RestoreLog
{
    [LoggerMessage(140, LogLevel.Error, "The sync of '{Family}' is paused, because its tables were restored from an older copy: {Cause}. " + Instructions)]
    public static partial void Paused(ILogger log, string family, string? cause);

    [LoggerMessage(141, LogLevel.Warning, "The restored tables lack {Count} saved writes to '{Name}'. They are in the report, and in HhsWrite with Outcome 2.")]
    public static partial void LostWrites(ILogger log, int count, string name);

    [LoggerMessage(142, LogLevel.Warning, "The history of '{Name}' was forgotten after the backup, so some lost writes cannot be listed. "
        + "The rows that differ from the restored tables are in the report, and in HhsWrite with Outcome 3.")]
    public static partial void ForgottenHistory(ILogger log, string name);

    [LoggerMessage(143, LogLevel.Information, "The sync of '{Family}' has resumed. Devices now get the rows of the restored tables.")]
    public static partial void Resumed(ILogger log, string family);

    [LoggerMessage(144, LogLevel.Warning, "The saved writes of '{Family}' cannot be compared with the tables now. This will be tried again. "
        + FailureLog.Advice)]
    public static partial void CannotFollow(ILogger log, string family, Exception error);

    public const string Instructions = "Devices keep their rows, and their writes wait. "
        + "1. Read the lost writes with RowSync.RestoreReportAsync, or in the table HhsWrite where Outcome is 2 or 3. "
        + "2. Call RowSync.ResumeAsync, or set PausedAt to NULL in the table HhsScope. Devices then get the restored rows. "
        + "3. Enter the lost work again.";
}
