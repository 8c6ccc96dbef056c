using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The keys that have become unsaved, and those that no longer are. No key is in both lists.</summary>
internal sealed record UnsavedKeysChange(IReadOnlyList<string> Added, IReadOnlyList<string> Removed);

/// <summary>Follows the keys of a map's unsaved items for one subscriber.</summary>
/// <remarks>It reads the keys of each entry once, from the log's index, and never reads an item. Use it on the event loop.</remarks>
/// <param name="table">The table whose keys are wanted, or null for all keys.</param>
internal sealed class UnsavedKeys(MapTable? table)
{
    private readonly Dictionary<string, int> _entryCounts = new(StringComparer.Ordinal);
    private Dictionary<int, string[]> _keysByEntry = [];
    private DagLog? _log;   // The log of those indices. A replay or a new generation replaces it.
    private bool _hasReported;

    /// <summary>Takes the entries that are unsaved now. Returns the difference from the last call, or null if there is none to report.</summary>
    /// <param name="map">The map, or null if no entry is unsaved.</param>
    /// <param name="unsaved">The indices of the entries.</param>
    public UnsavedKeysChange? Update(ReplicatedRecord? map, IEnumerable<int> unsaved)
    {
        var (former, isSameLog) = (_keysByEntry, map?.Scope.Log == _log);
        List<string> added = [], removed = [];
        _keysByEntry = [];
        foreach (int entry in unsaved)
        {
            if (!isSameLog || !former.Remove(entry, out string[]? keys)) Count(keys = KeysOf(map!, entry), added);
            _keysByEntry[entry] = keys;
        }
        foreach (string[] keys in former.Values) Uncount(keys, removed);
        _log = _keysByEntry.Count > 0 ? map!.Scope.Log : null;
        if (_hasReported && added.Count + removed.Count == 0) return null;
        _hasReported = true;
        return new(added, removed);
    }

    private void Count(string[] keys, List<string> added)
    {
        foreach (string key in keys)
        {
            if (_entryCounts.TryAdd(key, 1)) added.Add(key);
            else _entryCounts[key]++;
        }
    }

    private void Uncount(string[] keys, List<string> removed)
    {
        foreach (string key in keys)
        {
            if (--_entryCounts[key] == 0 && _entryCounts.Remove(key)) removed.Add(key);
        }
    }

    // Each change of an item writes its main field, which has no property.
    private string[] KeysOf(ReplicatedRecord map, int entry) =>
    [
        .. from tag in map.Scope.TagsOf(entry, ReplicatedRecord.FieldKey)
           let written = ItemLayout.ParseField(tag.Value)
           where written is ({ } key, "") && table?.Contains(key) != false && !MapItems.IsWithdrawal(map, key)
           select written.Key,
    ];
}
