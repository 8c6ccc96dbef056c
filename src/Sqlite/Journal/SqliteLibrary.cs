using SQLitePCL;

namespace Hhs.Actors.Journal;

/// <summary>Loads the native SQLite library, which the store shares with all other users of SQLitePCLRaw in the process.</summary>
internal static class SqliteLibrary
{
    private static volatile bool _isLoaded;

    /// <summary>Loads the bundled library, unless the app has set a provider of its own.</summary>
    /// <exception cref="JournalException">The library is missing, or does not run on this system.</exception>
    internal static void Load()
    {
        if (_isLoaded) return;
        try
        {
            // Replacing the app's provider would pass its open connections to another library, and could turn off its encryption.
            if (!HasProvider()) Batteries_V2.Init();
            _isLoaded = true;
        }
        catch (Exception failure) when (failure is DllNotFoundException or BadImageFormatException)
        {
            string message = "SQLite's native library e_sqlite3 cannot be loaded. Ship it beside the program, for this system and processor. "
                + $"On Linux, it needs musl, or glibc 2.28 or newer (2.34 for the SQLite3MC bundle). {failure.Message}";
            throw new JournalException(JournalFault.InputOutput, message, failure);
        }
    }

    // SQLitePCLRaw has no property for this. Without a provider, each call throws a plain Exception.
    private static bool HasProvider()
    {
        try
        {
            return raw.sqlite3_libversion_number() > 0;
        }
        catch (Exception failure) when (failure.GetType() == typeof(Exception))
        {
            return false;
        }
    }
}
