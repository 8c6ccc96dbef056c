using System.Runtime.Versioning;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer;

/// <summary>Refuses a folder that does not fit <see cref="HhsPeer.StoreKey"/>, before a migration, a repair or SQLite can change a file in it.</summary>
/// <param name="files">The folder.</param>
/// <param name="cipher">The key, or null if the app has set none.</param>
[UnsupportedOSPlatform("browser")]
internal sealed class StoreKeyCheck(DeviceFiles files, StoreCipher? cipher)
{
    /// <summary>Returns the key that opens the folder now: the app's key or an old one. Null means that the store is plain.</summary>
    /// <param name="marker">The locked file <see cref="DeviceFiles.Marker"/>, or null if it does not exist.</param>
    /// <param name="oldKeys">The value of <see cref="HhsPeer.OldStoreKeys"/>.</param>
    /// <exception cref="JournalException">The key is wrong or missing, or the folder has plain data.</exception>
    public StoreCipher? FindKey(IStoreFile? marker, IReadOnlyList<byte[]?> oldKeys)
    {
        try
        {
            Run(marker);
            return cipher;
        }
        catch (JournalException refused) when (refused.Fault == JournalFault.NotEncrypted)
        {
            if (oldKeys.Contains(null) && HasPlainStore(marker)) return null;
            throw;
        }
        catch (JournalException refused) when (IsOtherKey(refused))
        {
            foreach (var old in oldKeys.OfType<byte[]>().Select(key => new StoreCipher(key)))
            {
                if (new StoreKeyCheck(files, old).Fits(marker)) return old;
            }
            throw;
        }
    }

    // With a damaged salt, every key but the right one finds no database.
    private static bool IsOtherKey(JournalException refused) => refused.Fault is JournalFault.WrongKey or JournalFault.NotADatabase;

    private bool Fits(IStoreFile? marker)
    {
        try
        {
            Run(marker);
            return true;
        }
        catch (JournalException refused) when (IsOtherKey(refused))
        {
            return false;
        }
    }

    // Leftovers alone are no store. They may be the user's last copy, which a change of the key would delete.
    private bool HasPlainStore(IStoreFile? marker)
    {
        if (File.Exists(files.Database)) return StoreHeader.IsPlain(files.Database);
        return StoreHeader.IsPlain(files.Repaired) || (marker is not null && HasOldStore(marker));
    }

    private void Run(IStoreFile? marker)
    {
        StoreHeader.Check(files.Database, cipher);
        StoreHeader.Check(files.Repaired, cipher);
        if (cipher is null) return;
        if (marker is not null && HasOldStore(marker)) throw File.Exists(files.Database) ? Leftover(files.Marker) : StoreHeader.NotEncrypted(files.Marker);
        if (PlainLeftovers().FirstOrDefault() is { } plain) throw Leftover(plain);
    }

    // Beside a database, a short file with other content is a damaged marker.
    private bool HasOldStore(IStoreFile marker)
    {
        if (marker.Length > FolderMarker.Text.Length) return true;
        return marker.Length >= RecordFraming.FileHeaderBytes && !FolderMarker.IsIn(marker) && !File.Exists(files.Database);
    }

    // A migration or a repair of a plain store leaves copies, which remain if the user deletes only the database.
    private IEnumerable<string> PlainLeftovers() =>
        ((string[])[files.Draft, files.RepairDraft, files.DamagedDatabase]).Where(StoreHeader.IsPlain)
            .Concat(((string[])[files.OldPieces, files.DamagedCopy]).Where(File.Exists))
            .Concat(LogsOfEarlierStore());

    // The header of a write-ahead log does not show whether it is encrypted. Without a database, one that was set aside is from an earlier store.
    private string[] LogsOfEarlierStore() =>
        File.Exists(files.Database) || !Directory.Exists(files.Folder) ? [] : Directory.GetFiles(files.Folder, $"{DeviceFiles.DatabaseName}-wal.foreign*");

    private static JournalException Leftover(string path) => new(
        JournalFault.NotEncrypted,
        $"HhsPeer.StoreKey is set, but {path} is a part of an earlier store, and is not encrypted. Move {Path.GetFileName(path)}* out of the folder.");
}
