using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>A store that outlives its process. It loads logs quickly, keeps track of damage, and erases a recovery phrase securely.</summary>
/// <remarks>Source of the members for the recovery phrase: docs/protocol/private.md.</remarks>
internal interface IPersistentJournal : IJournal
{
    /// <summary>Reads an object's log from one consistent snapshot, for loading the object.</summary>
    /// <remarks>
    /// It works like <see cref="IJournal.ReadIndex"/>. A store that packs entries into blocks returns the blocks without unpacking them,
    /// and quarantines damaged blocks before the call returns.
    /// </remarks>
    StoredLog ReadLog(ContentHash objectId) => new(StoredLogData.Empty, ReadIndex(objectId));

    /// <summary>Reads a payload like <see cref="IJournal.TryReadPayload"/>. The entry's index in the log is a hint where to search first.</summary>
    bool TryReadPayload(ContentHash objectId, ContentHash entry, long number, out ReadOnlyMemory<byte> payload) => TryReadPayload(objectId, entry, out payload);

    /// <summary>Returns the hash of the entry at an index of the log. Null if there is none, or if the store would have to read the whole log.</summary>
    ContentHash? FindEntryAt(ContentHash objectId, int number) => null;

    /// <summary>Returns the number of the object's records in <see cref="IJournal.Quarantine"/>, without any I/O if the object has none.</summary>
    /// <remarks>The count must be cheap, because it is part of an object's status, which is read often.</remarks>
    int CountQuarantined(ContentHash objectId);

    /// <summary>Raised on any thread with the id of an object whose entries were quarantined. The handler must not use the store.</summary>
    /// <remarks>Only the stores of pages and apps raise it.</remarks>
    event Action<ContentHash>? EntriesLost
    {
        add { }
        remove { }
    }

    /// <summary>The key file that is needed to decrypt the recovery phrase in the store. Null if the store has no folder for such a file.</summary>
    IKeyFile? RecoveryKey { get; set; }

    /// <summary>The snapshots of private objects. Null if the store has no place for them.</summary>
    ISnapshotStore? Snapshots { get; set; }

    /// <summary>Replaces a setting only if it still has the expected value. A store that several processes share does this atomically.</summary>
    /// <param name="name">The setting's name.</param>
    /// <param name="before">The expected value, or null if the setting must not exist.</param>
    /// <param name="value">The new value.</param>
    /// <returns>False if the setting had another value. The cause can be the caller's own write, if its response was lost.</returns>
    bool TryReplaceSetting(string name, byte[]? before, byte[] value)
    {
        // This default implementation does not compare with `before`.
        // It is for stores that only one process uses, where callers hold a lock, so the setting cannot have changed.
        PutSetting(name, value);
        return true;
    }

    /// <summary>Erases earlier values of <see cref="StoreKeys.Person"/> from the store's files. It can be interrupted and repeated.</summary>
    /// <exception cref="JournalException">Some old values may remain, for example because the disk is full.</exception>
    void EraseOldValues();
}
