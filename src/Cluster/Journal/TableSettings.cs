namespace Hhs.Cluster;

/// <summary>Settings that all nodes of the store share, stored as rows of the <see cref="SharedTable"/>.</summary>
internal sealed class TableSettings(SharedTable table, StreamCommitter committer)
{
    /// <summary>Reads the current value of a setting. Returns false if the setting does not exist.</summary>
    internal bool TryGet(string name, out ReadOnlyMemory<byte> value)
    {
        table.Refresh();
        byte[]? bytes = table.Find(SettingPrefix + name);
        value = bytes;
        return bytes is not null;
    }

    /// <summary>Stores a setting. A null value removes the setting.</summary>
    internal void Put(string name, ReadOnlyMemory<byte>? value) => committer.Put(SettingPrefix + name, value?.ToArray());

    /// <summary>Stores and removes settings in one commit.</summary>
    internal void Put(IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>?>> changes)
    {
        SharedTable.Change[] rows = [.. changes.Select(change => new SharedTable.Change(SettingPrefix + change.Key, change.Value?.ToArray()))];
        if (rows.Length > 0) committer.Put(rows);
    }

    /// <summary>Returns the current settings whose names start with a prefix.</summary>
    internal IReadOnlyList<KeyValuePair<string, ReadOnlyMemory<byte>>> List(string prefix)
    {
        table.Refresh();
        return [.. table.Rows(SettingPrefix + prefix).Select(r => new KeyValuePair<string, ReadOnlyMemory<byte>>(r.Key[SettingPrefix.Length..], r.Value))];
    }

    /// <summary>Replaces a setting atomically if it still has the value <paramref name="before"/>. Returns false otherwise.</summary>
    internal bool TryReplace(string name, byte[]? before, byte[] value)
    {
        SharedTable.Change[] changes = [new(SettingPrefix + name, value)];
        bool isStored = false;
        table.Refresh();
        committer.Commit(() =>
        {
            // Build the event first, so that it gets its sequence number before the value is compared.
            // If the table changes after that, the other change uses up the number. This write then fails and is retried.
            var addition = table.Prepare(changes);
            byte[]? current = table.Find(SettingPrefix + name);
            bool isExpected = before is null
                ? current is null
                : current is not null && current.AsSpan().SequenceEqual(before);
            return new(isExpected ? [addition] : [], [], () =>
            {
                isStored = true;
                table.OnStored(addition, changes);
            });
        });
        return isStored;
    }

    private const string SettingPrefix = "s/";
}
