namespace Hhs.Actors.Journal;

/// <summary>A persistent store, which must be able to erase a recovery phrase securely. Source: docs/protocol/private.md.</summary>
internal interface IRecoveryPhraseStore : IJournal
{
    /// <summary>The key file that is needed to decrypt the recovery phrase in the store. Null if the store has no folder for such a file.</summary>
    IKeyFile? RecoveryKey { get; set; }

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

/// <summary>
/// A small key file outside the store, which can be destroyed independently of the database. Its methods throw <see cref="JournalException"/>.
/// </summary>
internal interface IKeyFile
{
    /// <summary>The file's name, for messages.</summary>
    string Name { get; }

    /// <summary>Returns the file's bytes, or an empty array if the file is missing. The result is truncated if the file is far too long.</summary>
    byte[] Read();

    /// <summary>Replaces the file's contents. They are durable when the call returns.</summary>
    void Write(byte[] key);

    /// <summary>Overwrites, flushes and deletes the file. A missing file is no error.</summary>
    void Erase();
}
