using System.Reflection;
using Hhs.Actors.Journal;
using SQLitePCL;

namespace Hhs.Sqlite;

/// <summary>Chooses the native SQLite libraries of all stores, once for the process.</summary>
/// <remarks>
/// Any library of the app can replace SQLitePCLRaw's global provider, and a connection that reaches another native library crashes the process.
/// So a store keeps its provider, and calls it directly. Freezing the provider instead would silently turn off a cipher that the app sets later.
/// </remarks>
internal static class SqliteLibrary
{
    private static ISQLite3Provider? _plain;
    private static ISQLite3Provider? _withCipher;

    /// <summary>Returns the library for plain stores: the app's provider at the first call, or else the bundled one.</summary>
    /// <exception cref="JournalException">The library is missing, or does not run on this system.</exception>
    internal static ISQLite3Provider Load() => LoadOnce(ref _plain, AdoptGlobalProvider);

    /// <summary>Returns SQLite3MC if the app has it, even if the global provider is another one. Otherwise returns the library for plain stores.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    internal static ISQLite3Provider LoadWithCipher() => LoadOnce(ref _withCipher, FindCipherProvider);

    private static ISQLite3Provider LoadOnce(ref ISQLite3Provider? provider, Func<ISQLite3Provider> load)
    {
        try
        {
            return LazyInitializer.EnsureInitialized(ref provider, load);
        }
        catch (Exception failure) when (failure is DllNotFoundException or BadImageFormatException)
        {
            string message = "SQLite's native library e_sqlite3 cannot be loaded. Ship it beside the program, for this system and processor. "
                + $"On Linux, it needs musl, or glibc 2.28 or newer (2.34 for the SQLite3MC bundle). {failure.Message}";
            throw new JournalException(JournalFault.InputOutput, message, failure);
        }
    }

    private static ISQLite3Provider AdoptGlobalProvider()
    {
        // Replacing the app's provider would pass its open connections to another library, and could turn off its encryption.
        if (!HasProvider()) Batteries_V2.Init();
        return (ISQLite3Provider)typeof(raw).GetProperty("Provider", BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static)!.GetValue(null)!;
    }

    private static ISQLite3Provider FindCipherProvider()
    {
        var plain = Load();
        var type = Type.GetType("SQLitePCL.SQLite3Provider_sqlite3mc, SQLite3MC.PCLRaw.provider");
        if (type is null) return plain;
        try
        {
            var provider = (ISQLite3Provider)Activator.CreateInstance(type)!;
            _ = provider.sqlite3_libversion_number();
            return provider;
        }
        catch (DllNotFoundException)
        {
            return plain;   // The app may have linked the cipher under another name.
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
