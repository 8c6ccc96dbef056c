using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>One change of the rows. <c>From</c> is -1 for an insertion, and <c>To</c> is -1 for a removal. Equal indexes change a row in place.</summary>
internal readonly record struct LiveEdit<T>(int From, int To, LiveEntry<T> Entry);

/// <summary>
/// The background copy of a live list's items, in display order. It also records each edit, so that the UI thread can repeat it.
/// A <see cref="LiveSource{T}"/> changes it off the UI thread.
/// </summary>
/// <param name="shown">The entries that the view has at the start.</param>
internal sealed class LiveOrder<T>(IEnumerable<LiveEntry<T>> shown)
{
    private readonly List<LiveEdit<T>> _edits = [];
    private List<LiveEntry<T>> _entries = [.. shown];
    private bool _isReplaced;

    public int Count => _entries.Count;

    public LiveEntry<T> this[int index] => _entries[index];

    public int IndexOf(LiveEntry<T> entry) => _entries.IndexOf(entry);

    public int BinarySearch(LiveEntry<T> entry, IComparer<LiveEntry<T>> comparer) => _entries.BinarySearch(entry, comparer);

    /// <summary>Puts an entry at the index <paramref name="to"/>. It replaces the entry at <paramref name="from"/>, which is -1 for a new key.</summary>
    public void Place(int from, int to, LiveEntry<T> entry)
    {
        _edits.Add(new(from, to, entry));
        if (from == to)
        {
            _entries[to] = entry;
            return;
        }
        if (from >= 0) _entries.RemoveAt(from);
        _entries.Insert(to, entry);
    }

    public void RemoveAt(int index)
    {
        _edits.Add(new(index, -1, _entries[index]));
        _entries.RemoveAt(index);
    }

    /// <summary>Replaces all entries. A small difference is recorded as single edits. The cost grows with the number of entries.</summary>
    public void ReplaceAll(List<LiveEntry<T>> wanted)
    {
        var unmatched = _entries.ToDictionary(entry => entry.Key, StringComparer.Ordinal);
        var changed = new List<(int Index, LiveEntry<T>? Old)>();
        for (int index = 0; index < wanted.Count; index++)
        {
            unmatched.Remove(wanted[index].Key, out var old);
            if (old != wanted[index]) changed.Add((index, old));
        }
        if (unmatched.Count + changed.Count <= LiveRows<T>.SingleEventsMax)
        {
            foreach (var gone in unmatched.Values) RemoveAt(IndexOf(gone));
            // Put each new or changed entry right after the entry that precedes it in `wanted`.
            // That is enough as long as the unchanged entries keep their relative order.
            foreach (var (index, old) in changed) PlaceAfter(index == 0 ? null : wanted[index - 1], old, wanted[index]);
        }
        _isReplaced |= !_entries.SequenceEqual(wanted);
        _entries = wanted;
    }

    /// <summary>Adds the changes since the last call to an update that the view has not taken yet.</summary>
    public void MergeInto(LiveUpdate<T> update)
    {
        if (_isReplaced || update.Edits.Count + _edits.Count > PendingEditsMax)
        {
            update.Snapshot = [.. _entries];
            update.Edits.Clear();
        }
        else update.Edits.AddRange(_edits);
        _edits.Clear();
        _isReplaced = false;
    }

    private void PlaceAfter(LiveEntry<T>? predecessor, LiveEntry<T>? old, LiveEntry<T> entry)
    {
        int from = old is null ? -1 : IndexOf(old);
        int to = predecessor is null ? 0 : IndexOf(predecessor) + 1;
        Place(from, from >= 0 && from < to ? to - 1 : to, entry);
    }

    // If more edits than this are waiting for the UI thread, they are replaced by one copy of the whole list. This bounds memory use while the UI is blocked.
    private const int PendingEditsMax = 1000;
}
