using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>The key of an encrypted store. SQLite3 Multiple Ciphers, which the app brings, encrypts each page with ChaCha20-Poly1305.</summary>
/// <remarks>Every connection to the store needs it, including those that only check, copy or repair the file.</remarks>
internal sealed class StoreCipher
{
    private readonly byte[] _rawKey;

    /// <exception cref="JournalException">The process's SQLite cannot encrypt.</exception>
    internal StoreCipher(ReadOnlySpan<byte> key)
    {
        Salt = StoreHeader.SaltFor(key);
        // The prefix skips the slow derivation for passwords, which each new reading connection would repeat.
        _rawKey = [.. "raw:"u8, .. key, .. Salt];
        // A SQLite without a cipher ignores the key, and writes plain text. So ask before any file is touched.
        using var probe = new SqliteSession(SqliteSession.InMemory, SessionMode.ReadWriteCreate, cacheKibibytes: 64, cipher: this);
        Select(probe);
    }

    /// <summary>The first bytes of each database that this key encrypts.</summary>
    internal byte[] Salt { get; }

    /// <summary>Makes a new connection use the key. Call it before the first read.</summary>
    /// <param name="session">The connection.</param>
    /// <param name="readsDamagedPages">
    /// Whether pages with a wrong authentication tag are decrypted too. One wrong bit then costs one record, whose checksum fails, instead of a page.
    /// </param>
    internal void Apply(SqliteSession session, bool readsDamagedPages)
    {
        Select(session);
        session.Execute($"PRAGMA legacy = 0; PRAGMA hmac_check = {(readsDamagedPages ? 0 : 1)}");
        session.SetKey(_rawKey);
        // The cipher does not cover the temporary files of sorts and statement journals.
        session.Execute("PRAGMA temp_store = MEMORY");
    }

    // The cipher is named, because the app or a later bundle may have another default.
    private static void Select(SqliteSession session)
    {
        var answer = session[$"PRAGMA cipher = '{Name}'"];
        bool isSelected = answer.Step() && answer.Text(0) == Name;
        answer.Reset();
        if (isSelected) return;
        throw new JournalException(
            JournalFault.NoCipher,
            $"HhsPeer.StoreKey is set, but the app's SQLite ({SqliteLibrary.LoadWithCipher().GetNativeLibraryName()}) cannot encrypt the store. "
                + "Add the package SQLite3MC.PCLRaw.bundle to the app. "
                + "If it has the package, ship its native library sqlite3mc beside the program. On Linux, that needs glibc 2.34.");
    }

    private const string Name = "chacha20";
}
