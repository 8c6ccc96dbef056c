namespace Hhs.Actors.Journal;

/// <summary>Guard against a store file of 0 bytes, as a full disk or a cloud folder leaves it. SQLite would make a new store in it.</summary>
/// <remarks>A crash while the store is first made leaves 0 bytes, too. So a mark lies beside the file until the store is made.</remarks>
internal static class EmptyStore
{
    /// <summary>Marks a store that is not there yet as new. The caller has the store's lock.</summary>
    /// <exception cref="JournalException">The store was there, and is empty now.</exception>
    public static void BeforeOpening(string path)
    {
        if (File.Exists(path + NewSuffix)) return;
        var file = new FileInfo(RealPath.Of(path));
        if (file is { Exists: true, Length: 0 }) throw JournalFaults.Of(JournalFault.NotADatabase, path, "it has 0 bytes, so all that it held is gone");
        if (!file.Exists) Try(() => File.WriteAllBytes(path + NewSuffix, []));
    }

    /// <summary>The store is made.</summary>
    public static void AfterOpening(string path)
    {
        if (File.Exists(path + NewSuffix)) Try(() => File.Delete(path + NewSuffix));
    }

    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // SQLite meets the same fault, and its message names the cause.
        }
    }

    /// <summary>Ending of the mark's name.</summary>
    internal const string NewSuffix = ".new";
}
