namespace Hhs.Model;

/// <summary>
/// The heads of a growing log, which are its entries without successors, both as entry numbers and as hashes.
/// Both lists are kept sorted incrementally, because sorting tens of thousands of heads after each change would be slow.
/// </summary>
internal sealed class TipSet
{
    private readonly List<int> _entries = [];   // The entry numbers are in ascending order.
    private readonly HashSet<ContentHash> _changes = [];   // The hashes that were added or removed since Position was last read.
    private Position _position = Position.Empty;

    /// <summary>A copy of the heads' entry numbers, in ascending order.</summary>
    public int[] Entries => [.. _entries];

    /// <summary>The hashes of the log's heads. They are correct only if no call of <see cref="Add"/> has passed null as its <c>log</c> argument.</summary>
    public Position Position
    {
        get
        {
            if (_changes.Count > 0) _position = _position.SymmetricDifference(_changes);
            _changes.Clear();
            return _position;
        }
    }

    /// <summary>Makes a new entry a head, and removes its predecessors from the heads.</summary>
    /// <param name="entry">The new entry's number.</param>
    /// <param name="prev">The numbers of its predecessors.</param>
    /// <param name="log">The log that supplies hashes, or null if <see cref="Position"/> is never read.</param>
    public void Add(int entry, ReadOnlySpan<int> prev, DagLog? log = null)
    {
        if (prev.Length > BulkRemoveThreshold)
        {
            RemoveAll([.. prev], log);
        }
        else
        {
            foreach (int tip in prev)
            {
                // Most entries follow the newest head, and the library's search is slow in a browser.
                int at = _entries.Count > 0 && _entries[^1] == tip ? _entries.Count - 1 : _entries.BinarySearch(tip);
                if (at < 0) continue;
                _entries.RemoveAt(at);
                RecordChange(tip, log);
            }
        }
        _entries.Add(entry);
        RecordChange(entry, log);
    }

    private void RemoveAll(HashSet<int> predecessors, DagLog? log) => _entries.RemoveAll(tip => predecessors.Contains(tip) && RecordChange(tip, log));

    // Records that a head was added or removed. An addition and a later removal cancel out. Always returns true, for use in RemoveAll.
    private bool RecordChange(int entry, DagLog? log)
    {
        if (log?.HashOf(entry) is { } hash && !_changes.Add(hash)) _changes.Remove(hash);
        return true;
    }

    private const int BulkRemoveThreshold = 8;
}
