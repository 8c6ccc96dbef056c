namespace Hhs.Sqlite;

/// <summary>The heads that repairs have taken from an object in a device's store. Once they are all back, the object is whole again.</summary>
/// <remarks>
/// A quarantined record normally ends when its entry arrives again. That never happens if the damage has hit the entry's hash.
/// A node's operator can clear such a record, but an app would warn for ever. All methods run in the caller's transaction, and skip a node's store.
/// </remarks>
internal static class LostHeads
{
    /// <summary>Records the heads that an object had before a repair, and no longer has.</summary>
    internal static void Add(SqliteSession writer, SqliteObject before, Position? remaining)
    {
        if (!writer.IsDeviceStore || before.Frontier is not { } heads || remaining is not { } kept) return;
        foreach (var head in heads.Except(kept))
        {
            writer["INSERT INTO lost_head VALUES (?, ?)"].Bind(before.Hash.ToBytes()).Bind(head.ToBytes()).Run();
        }
    }

    /// <summary>Notes that an entry is no longer missing. Returns true if it was the object's last lost head.</summary>
    internal static bool Remove(SqliteSession writer, ContentHash objectId, ContentHash entry)
    {
        if (!writer.IsDeviceStore) return false;
        writer["DELETE FROM lost_head WHERE object = ? AND entry = ?"].Bind(objectId.ToBytes()).Bind(entry.ToBytes()).Run();
        if (writer.QueryNumber("SELECT changes()") == 0) return false;
        return writer["SELECT COUNT(*) FROM lost_head WHERE object = ?"].Bind(objectId.ToBytes()).First() == 0;
    }

    /// <summary>Forgets the heads of the objects that have no quarantined records.</summary>
    internal static void Prune(SqliteSession writer)
    {
        if (writer.IsDeviceStore) writer["DELETE FROM lost_head WHERE object NOT IN (SELECT object FROM quarantine)"].Run();
    }
}
