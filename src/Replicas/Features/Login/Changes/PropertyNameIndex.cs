using System.Runtime.CompilerServices;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>For each item of a record, the properties that any entry has written to a field of their own.</summary>
/// <remarks>
/// <see cref="MapItems"/> knows these names only up to the version that was last queried. This index covers the whole log.
/// Its first use reads all field names, and later uses read only the new entries. Use it on the thread that owns the record.
/// </remarks>
internal sealed class PropertyNameIndex
{
    private static readonly ConditionalWeakTable<ReplicatedRecord, PropertyNameIndex> Indexes = [];

    private readonly Dictionary<string, HashSet<string>> _names = new(StringComparer.Ordinal);
    private int _entryCount;

    /// <summary>Returns the names for one item. They are valid until the log grows.</summary>
    public static IReadOnlyCollection<string> NamesOf(ReplicatedRecord record, string key)
    {
        var index = Indexes.GetValue(record, static _ => new());
        index.CatchUp(record);
        return index._names.TryGetValue(key, out var names) ? names : [];
    }

    private void CatchUp(ReplicatedRecord record)
    {
        int count = record.Scope.Log.Count;
        if (count == _entryCount) return;
        var fields = _entryCount == 0 ? record.AllFieldNames : record.FieldsOf(Enumerable.Range(_entryCount, count - _entryCount));
        foreach (string field in fields)
        {
            if (ItemLayout.ParseField(field) is not ({ } key, { Length: > 0 } property)) continue;
            if (!_names.TryGetValue(key, out var names)) _names.Add(key, names = new(StringComparer.Ordinal));
            names.Add(property);
        }
        _entryCount = count;
    }
}
