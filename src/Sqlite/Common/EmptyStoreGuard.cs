using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>
/// Refuses to open a store file of 0 bytes, which means that a full disk or a cloud sync has destroyed the data.
/// SQLite would silently create a new store in such a file.
/// </summary>
/// <remarks>
/// A crash while a store is being created also leaves 0 bytes, but loses no data.
/// To tell the two cases apart, a marker file exists beside the store until its creation is complete.
/// </remarks>
internal static class EmptyStoreGuard
{
    /// <summary>
    /// Refuses a store file that has lost its data. If the store does not exist yet, creates a marker file that means "still being created".
    /// </summary>
    /// <remarks>The caller holds the store's lock.</remarks>
    /// <exception cref="JournalException">The store file is empty and has no marker, so its data was lost.</exception>
    public static void BeforeOpening(string path)
    {
        if (File.Exists(path + NewSuffix)) return;
        var file = new FileInfo(RealPath.Resolve(path));
        if (file is { Exists: true, Length: 0 }) throw JournalFaults.Of(JournalFault.NotADatabase, path, "it has 0 bytes, so all that it held is gone");
        if (!file.Exists) IgnoreFileErrors(() => File.WriteAllBytes(path + NewSuffix, []));
    }

    /// <summary>Deletes the marker file that shows that the store is still being created. Call this once the store has opened.</summary>
    public static void AfterOpening(string path)
    {
        if (File.Exists(path + NewSuffix)) IgnoreFileErrors(() => File.Delete(path + NewSuffix));
    }

    private static void IgnoreFileErrors(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignored: opening the store will hit the same file error, and SQLite's message names the cause.
        }
    }

    /// <summary>The suffix of the marker file that exists beside a store while the store is being created.</summary>
    internal const string NewSuffix = ".new";
}
