namespace Hhs.Actors.Journal;

/// <summary>A store that outlives its process, and so has to take care of a recovery phrase. Source: docs/protocol/private.md.</summary>
internal interface IKeepsPhrase : IJournal
{
    /// <summary>The file with the second half of the phrase; null where the store has no folder to keep one in.</summary>
    IKeyFile? RecoveryKey { get; set; }

    /// <summary>Writes a setting only if it is still as it was read. A store that several processes share does it in one step.</summary>
    /// <param name="name">The setting.</param>
    /// <param name="before">Its value when it was read; null if there was none.</param>
    /// <param name="value">Its new value.</param>
    /// <returns>False if the setting was different. That can be the caller's own write, whose answer was lost.</returns>
    bool TryReplaceSetting(string name, byte[]? before, byte[] value)
    {
        PutSetting(name, value);   // one process has the store, and its callers take turns
        return true;
    }

    /// <summary>Erases earlier values of <see cref="StoreKeys.Person"/> from the store's files. It can be interrupted and repeated.</summary>
    /// <exception cref="JournalException">Some may be left, such as for lack of room.</exception>
    void EraseOldValues();
}

/// <summary>A small file outside the store, which can be destroyed without the help of a database. Errors: <see cref="JournalException"/>.</summary>
internal interface IKeyFile
{
    /// <summary>Its name, for messages.</summary>
    string Name { get; }

    /// <summary>Its bytes; none if it is not there. A file that is far too long is cut off.</summary>
    byte[] Read();

    /// <summary>Replaces its bytes; durable when the call returns.</summary>
    void Write(byte[] key);

    /// <summary>Overwrites it, flushes it and removes it. A missing file is no error.</summary>
    void Erase();
}
