namespace Hhs.Model.Dag;

/// <summary>The entries without successors in a log that grows, by number and by name. Both are kept in order, since there can be tens of thousands.</summary>
internal sealed class TipSet
{
    private readonly List<int> _entries = [];   // ascending
    private readonly HashSet<ContentHash> _changes = [];   // names that came or went since the position was last asked for
    private Position _position = Position.Empty;

    /// <summary>The entries, ascending.</summary>
    public int[] Entries => [.. _entries];

    /// <summary>Their names. Whoever never asks need not give any.</summary>
    public Position Position
    {
        get
        {
            if (_changes.Count > 0) _position = _position.Change(_changes);
            _changes.Clear();
            return _position;
        }
    }

    /// <summary>The log has another entry.</summary>
    /// <param name="entry">Its number.</param>
    /// <param name="prev">Its predecessors.</param>
    /// <param name="names">The log, where names are asked for.</param>
    public void Add(int entry, ReadOnlySpan<int> prev, DagLog? names = null)
    {
        if (prev.Length > Few)
        {
            RemoveAll([.. prev], names);
        }
        else
        {
            foreach (int tip in prev)
            {
                int at = _entries.BinarySearch(tip);
                if (at < 0) continue;
                _entries.RemoveAt(at);
                Change(tip, names);
            }
        }
        _entries.Add(entry);
        Change(entry, names);
    }

    private void RemoveAll(HashSet<int> joined, DagLog? names) => _entries.RemoveAll(tip => joined.Contains(tip) && Change(tip, names));

    // What comes and goes in between changes nothing.
    private bool Change(int entry, DagLog? names)
    {
        if (names?.HashOf(entry) is { } name && !_changes.Add(name)) _changes.Remove(name);
        return true;
    }

    private const int Few = 8;
}
