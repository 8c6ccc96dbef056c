using System.Security.Cryptography;
using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Tells from the first 16 bytes of a database whether it is encrypted, and with which key.</summary>
/// <remarks>
/// <para>
/// SQLite gives the same error for a wrong key, a plain file and a damaged first page, and it changes side files while it tries.
/// So the cipher's salt, which a raw key does not need, holds a fingerprint of the key and a checksum of that fingerprint.
/// A valid checksum with another fingerprint means a wrong key, and an invalid checksum means damage.
/// </para>
/// <para>Read no database that this process has open. On Unix, closing any handle of a file releases SQLite's locks on it.</para>
/// </remarks>
internal static class StoreHeader
{
    /// <summary>Returns the salt for a key. It is part of the stored format.</summary>
    internal static byte[] SaltFor(ReadOnlySpan<byte> key) => WithChecksum(HMACSHA256.HashData(key, "hhs-actors/store-key/1"u8).AsSpan(0, FingerprintBytes));

    /// <summary>Returns whether the file is a SQLite database without encryption.</summary>
    internal static bool IsPlain(string path) => Read(path).AsSpan().SequenceEqual("SQLite format 3\0"u8);

    /// <summary>Returns whether the file is an encrypted store.</summary>
    internal static bool IsEncrypted(string path) => IsSalt(Read(path));

    /// <summary>Throws unless the database is missing, empty or fits the key. It changes no file.</summary>
    /// <param name="path">The database.</param>
    /// <param name="cipher">The key, or null if the store should be plain.</param>
    internal static void Check(string path, StoreCipher? cipher)
    {
        byte[] header = Read(path);
        if (cipher is null)
        {
            if (IsSalt(header)) throw KeyMissing(path);
            return;
        }
        if (header.Length == 0 || header.AsSpan().SequenceEqual(cipher.Salt)) return;
        if (IsSalt(header)) throw WrongKey(path);
        if (IsPlain(path)) throw NotEncrypted(path);
        // SQLite rolls back a store whose creation a power failure has interrupted.
        if (File.Exists(path + EmptyStoreGuard.NewSuffix)) return;
        // If only the salt is damaged, the rest of the page still proves the key, and a repair can save the store.
        if (!Decrypts(path, cipher)) throw JournalFaults.Of(JournalFault.NotADatabase, path, "its first page is damaged");
    }

    /// <summary>Returns the error for a plain store that is opened with a key.</summary>
    internal static JournalException NotEncrypted(string path) => new(
        JournalFault.NotEncrypted,
        $"HhsPeer.StoreKey is set, but {path} is not encrypted, and was not changed. "
            + "Open the folder without StoreKey, or set OldStoreKeys = [null] to encrypt it.");

    private static JournalException KeyMissing(string path) => new(
        JournalFault.KeyMissing,
        $"{path} is encrypted, and was not changed. Set HhsPeer.StoreKey to its key. The app also needs the package SQLite3MC.PCLRaw.bundle.");

    private static JournalException WrongKey(string path) => new(
        JournalFault.WrongKey,
        $"{path} is encrypted with another key, and was not changed. Set HhsPeer.StoreKey to its current key, "
            + "or add that key to OldStoreKeys to replace it. If that key is lost, delete the folder and sync again.");

    private static bool Decrypts(string path, StoreCipher cipher)
    {
        try
        {
            using var session = new SqliteSession(path, SessionMode.ReadOnly, CacheKibibytes, salvage: true, immutable: true, cipher);
            return session.QueryNumber("PRAGMA application_id") == SqliteSchema.ApplicationId;
        }
        catch (JournalException e) when (e.Fault == JournalFault.Corrupt)
        {
            return false;
        }
    }

    private static bool IsSalt(byte[] header) => header.Length == Bytes && header.AsSpan().SequenceEqual(WithChecksum(header.AsSpan(0, FingerprintBytes)));

    private static byte[] WithChecksum(ReadOnlySpan<byte> fingerprint) => [.. fingerprint, .. SHA256.HashData(fingerprint).AsSpan(0, Bytes - FingerprintBytes)];

    private static byte[] Read(string path)
    {
        if (!File.Exists(path)) return [];
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            byte[] header = new byte[Bytes];
            return header[..file.ReadAtLeast(header, Bytes, throwOnEndOfStream: false)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var fault = e switch
            {
                IOException failure when StoreLock.IsHeldElsewhere(failure) => JournalFault.Locked,
                IOException => JournalFault.InputOutput,
                _ => JournalFault.Unwritable,
            };
            throw JournalFaults.Of(fault, path, e.Message.TrimEnd('.'), e);
        }
    }

    private const int Bytes = 16;
    private const int FingerprintBytes = 12;
    private const int CacheKibibytes = 64;
}
