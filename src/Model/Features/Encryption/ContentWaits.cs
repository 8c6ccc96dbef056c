namespace Hhs.Model;

/// <summary>The entries of an encrypted log that are not read yet, and the events for which entries wait.</summary>
internal sealed class ContentWaits
{
    private readonly HashSet<int> _unread = [];

    public ContentWaits() => (ForKey, ForContent, ForHistory) = (new(Ready), new(Ready), new(Ready));

    /// <summary>The entries that wait for a key or for another entry, or that only a newer release can read.</summary>
    public IReadOnlyCollection<int> Unread => _unread;

    /// <summary>The entries whose wait has ended.</summary>
    public SortedSet<int> Ready { get; } = [];

    /// <summary>Waits until this device has the key of an epoch.</summary>
    public WaitList<ContentHash> ForKey { get; }

    /// <summary>Waits until an entry is appended or skipped.</summary>
    public WaitList<int> ForContent { get; }

    /// <summary>Waits until an entry's whole history is appended or skipped.</summary>
    public WaitList<int> ForHistory { get; }

    public bool IsUnread(int entry) => _unread.Contains(entry);

    public void AddUnread(int entry) => _unread.Add(entry);

    public void RemoveUnread(int entry)
    {
        _unread.Remove(entry);
        ForContent.Signal(entry);
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInts([.. _unread]);
        writer.WriteInts([.. Ready]);
        ForKey.Save(writer);
        ForContent.Save(writer);
        ForHistory.Save(writer);
    }

    public void Restore(SnapshotReader reader)
    {
        foreach (int entry in reader.ReadInts()) _unread.Add(entry);
        foreach (int entry in reader.ReadInts()) Ready.Add(entry);
        ForKey.Restore(reader);
        ForContent.Restore(reader);
        ForHistory.Restore(reader);
    }
}
