namespace Hhs.Actors.Journal;

/// <summary>Refuses a store file of 0 bytes, which a full disk or a cloud folder can leave. SQLite would silently create a new store in it.</summary>
/// <remarks>A crash during the creation of a store also leaves 0 bytes. So a marker file exists beside the store until the creation is complete.</remarks>
internal static class EmptyStoreGuard
{
    /// <summary>Creates the marker file if the store does not exist yet. The caller holds the store's lock.</summary>
    /// <exception cref="JournalException">The store file is empty and has no marker, so its data was lost.</exception>
    public static void BeforeOpening(string path)
    {
        if (File.Exists(path + NewSuffix)) return;
        var file = new FileInfo(RealPath.Resolve(path));
        if (file is { Exists: true, Length: 0 }) throw JournalFaults.Of(JournalFault.NotADatabase, path, "it has 0 bytes, so all that it held is gone");
        if (!file.Exists) IgnoreFileErrors(() => File.WriteAllBytes(path + NewSuffix, []));
    }

    /// <summary>Deletes the marker file, because the store has been created.</summary>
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
            // SQLite will run into the same error, and its message names the cause.
        }
    }

    /// <summary>The suffix of the marker file's name.</summary>
    internal const string NewSuffix = ".new";
}
