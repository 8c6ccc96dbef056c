using Hhs.Actors.Journal;

namespace Hhs.Blazor;

/// <summary>Words the errors of a store in a browser. The scripts return an error as <c>NAME: MESSAGE</c>, because an exception loses its name.</summary>
internal static class BrowserErrors
{
    /// <summary>Whether the unique index of turn-database.js has refused a commit, because another turn has claimed the store.</summary>
    public static bool IsTakeover(string error) => error.StartsWith("ConstraintError", StringComparison.Ordinal);

    public static JournalException OfOpening(string folder, string error)
    {
        var fault = error.Split(':')[0] switch
        {
            "DataError" or "NotFoundError" or "NotReadableError" => JournalFault.Corrupt,
            "NoModificationAllowedError" or "TimeoutError" => JournalFault.Locked,
            "QuotaExceededError" => JournalFault.Full,
            "VersionError" => JournalFault.NewerSchema,
            _ => JournalFault.Unwritable,
        };
        return new(fault, $"The browser cannot open the store '{folder}' ({error}).{AdviceFor(fault)}");
    }

    /// <summary>Explains the failure of a journal to read its files.</summary>
    public static JournalException OfJournal(string folder, JournalException failure)
    {
        // No other program writes this database, so a file of another kind is a damaged one.
        bool isForeign = failure.Fault == JournalFault.ForeignSchema;
        var (fault, advice) = isForeign ? (JournalFault.Corrupt, AdviceFor(JournalFault.Corrupt)) : (failure.Fault, "");
        return new(fault, $"The browser cannot open the store '{folder}' ({failure.Message}).{advice}", failure);
    }

    public static JournalException OfErasing(string folder, string error) =>
        new(JournalFault.Unwritable, $"The browser cannot delete the store '{folder}' ({error}). Clear this site's data in the browser's settings.");

    private static string AdviceFor(JournalFault fault) => fault switch
    {
        JournalFault.Corrupt => " Clear this site's data in the browser's settings, and sync again.",
        JournalFault.Full => " Free some space, and try again.",
        JournalFault.NewerSchema => " A newer release of the app has used it: close all tabs of this site, and open it again.",
        JournalFault.Unwritable => " The page needs https or localhost, and a browser that lets it store data.",
        _ => "",
    };
}
