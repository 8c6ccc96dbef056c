using Hhs.Model.Packing;

namespace Hhs.Model.Types.Sealed;

/// <summary>The entries of an encrypted log that are not read yet, and the events for which entries wait.</summary>
internal sealed class ContentWaits
{
    private readonly HashSet<int> _unread = [];
    private readonly Dictionary<string, HashSet<int>> _unreadByAuthor = [];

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

    public IReadOnlyCollection<int> UnreadBy(string author) => _unreadByAuthor.GetValueOrDefault(author) ?? [];

    public void AddUnread(int entry, string author)
    {
        _unread.Add(entry);
        if (!_unreadByAuthor.TryGetValue(author, out var entries)) _unreadByAuthor.Add(author, entries = []);
        entries.Add(entry);
    }

    public void RemoveUnread(int entry, string author)
    {
        _unread.Remove(entry);
        _unreadByAuthor[author].Remove(entry);
        ForContent.Signal(entry);
    }

    public void Save(SnapshotWriter writer)
    {
        writer.WriteInt(_unreadByAuthor.Count);
        foreach (var (author, entries) in _unreadByAuthor)
        {
            writer.WriteString(author);
            writer.WriteInts([.. entries]);
        }
        writer.WriteInts([.. Ready]);
        ForKey.Save(writer);
        ForContent.Save(writer);
        ForHistory.Save(writer);
    }

    public void Restore(SnapshotReader reader)
    {
        for (int authors = reader.ReadInt(); authors > 0; authors--)
        {
            string author = reader.ReadString();
            foreach (int entry in reader.ReadInts()) AddUnread(entry, author);
        }
        foreach (int entry in reader.ReadInts()) Ready.Add(entry);
        ForKey.Restore(reader);
        ForContent.Restore(reader);
        ForHistory.Restore(reader);
    }
}
