namespace Hhs.Model;

/// <summary>Lists the entries of a private object that are about rights and keys. Most entries have only content, and change no right.</summary>
internal sealed class PlainEntryIndex(PrivateObject obj)
{
    private readonly DagLog _log = obj.Scope.Log;
    private readonly Tag _tag = obj.PlainEntries.Tags[0];
    private readonly List<int> _entries = [];
    private int _seenEntries;

    /// <summary>The number of such entries in the log.</summary>
    public int Count
    {
        get
        {
            if (_seenEntries < _log.Count) CatchUp();
            return _entries.Count;
        }
    }

    /// <summary>Returns the number of an entry in the log. These numbers ascend with the index, which must be below <see cref="Count"/>.</summary>
    public int this[int index] => _entries[index];

    /// <summary>Returns true if the entry is about rights or keys.</summary>
    public bool Contains(int entry) => Count > 0 && entry <= _entries[^1] && _entries.BinarySearch(entry) >= 0;

    /// <summary>Returns the number of such entries in the history of a version.</summary>
    public int CountIn(DagVersion version)
    {
        if (!_log.TryFindPostings(obj.PlainEntries, out var terms)) return 0;
        int count = 0;
        for (int chain = 0; chain < terms[0].ChainCount; chain++) count += _log.CountIncluded(terms[0], chain, version);
        return count;
    }

    /// <summary>Returns true if at most so many such entries arrived up to the newest head of a version. The version then has no more of them.</summary>
    public bool HasAtMost(int count, DagVersion version) => count == Count || version.IsEmpty || version.Tips[^1] < _entries[count];

    private void CatchUp()
    {
        // The search visits all listed entries again, so it pays only after many new entries.
        if (_log.Count - _seenEntries > _entries.Count + SearchedEntriesMin)
        {
            _entries.AddRange(_log.EntriesWith(_tag).Skip(_entries.Count));
            _seenEntries = _log.Count;
        }
        for (; _seenEntries < _log.Count; _seenEntries++)
        {
            // An entry with only content has one tag, which names its author.
            if (_log.TagsOf(_seenEntries) is { Count: > 1 } tags && tags.Contains(_tag)) _entries.Add(_seenEntries);
        }
    }

    private const int SearchedEntriesMin = 8;
}
