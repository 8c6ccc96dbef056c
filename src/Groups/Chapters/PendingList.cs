namespace Hhs.Groups;

/// <summary>An entry that waits for a seal. <c>Number</c> rises in the order of arrival. <c>From</c> is the connection that brought it, if any.</summary>
internal sealed record Pending(long Number, GroupEntry Entry, Protocols.PeerId? From);

/// <summary>Entries that wait for a seal, in the order of their arrival. They are kept in the diary or the outbox, so a restart loses none.</summary>
internal sealed class PendingList(Diary diary, Note kind)
{
    private readonly Dictionary<ContentHash, Pending> _byId = [];
    private readonly SortedSet<Pending> _inOrder = new(Comparer<Pending>.Create((one, other) => one.Number.CompareTo(other.Number)));
    private readonly Dictionary<KeyId, (int Count, long Bytes)> _byAuthor = [];

    public int Count => _byId.Count;

    public long Bytes { get; private set; }

    /// <summary>The number of the entry that was added last.</summary>
    public long LastNumber { get; private set; }

    public IEnumerable<GroupEntry> Entries => _inOrder.Select(pending => pending.Entry);

    public bool Has(ContentHash id) => _byId.ContainsKey(id);

    public GroupEntry? Find(ContentHash id) => _byId.GetValueOrDefault(id)?.Entry;

    public (int Count, long Bytes) ShareOf(KeyId author) => _byAuthor.GetValueOrDefault(author);

    public IEnumerable<Pending> After(long number) =>
        number >= LastNumber ? [] : _inOrder.GetViewBetween(new(number + 1, null!, null), new(LastNumber, null!, null));

    /// <summary>Returns the entries that the diary has. The owner adds those that still fit, and then calls <see cref="ForgetOthers"/>.</summary>
    public IEnumerable<GroupEntry> Stored(ContentHash group) => diary.All(kind).Select(note => GroupEntry.ReadStored(group, note.Value));

    public void ForgetOthers()
    {
        foreach (var (id, _) in diary.All(kind).Where(note => !Has(note.Key))) diary.RemoveLater(kind, id);
    }

    public void Add(GroupEntry entry, Protocols.PeerId? from)
    {
        var pending = new Pending(++LastNumber, entry, from);
        _byId.Add(entry.Id, pending);
        _inOrder.Add(pending);
        Charge(entry, 1);

        // An own transaction is in the outbox already, and encrypting it again after a start gives the same entry.
        bool isOwnTransaction = from is null && entry.Body is ChapterEntry.Transaction;
        if (!isOwnTransaction && !diary.Has(kind, entry.Id)) diary.Put(kind, entry.Id, entry.Bytes);
    }

    /// <summary>Removes an entry that a chapter's stored block has. A start finds that it no longer fits, so the diary need not hurry.</summary>
    public bool RemoveSealed(ContentHash id)
    {
        diary.RemoveLater(kind, id);
        return Remove(id);
    }

    public bool Remove(ContentHash id)
    {
        if (!_byId.Remove(id, out var pending)) return false;
        _inOrder.Remove(pending);
        Charge(pending.Entry, -1);
        diary.Remove(kind, id);
        return true;
    }

    private void Charge(GroupEntry entry, int sign)
    {
        var (count, bytes) = ShareOf(entry.Author);
        Bytes += sign * entry.Bytes.Length;
        if (count + sign == 0) _byAuthor.Remove(entry.Author);
        else _byAuthor[entry.Author] = (count + sign, bytes + (sign * entry.Bytes.Length));
    }
}
