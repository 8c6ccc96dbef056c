using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Replay;

/// <summary>Reads single items of a map at any version.</summary>
/// <remarks><see cref="MapItems"/> cannot do this, because it knows only the properties of the versions that it has shown.</remarks>
internal sealed class ItemHistory
{
    private static readonly ConditionalWeakTable<ReplicatedRecord, ItemHistory> Instances = [];

    // For each key, the properties that any entry has written to a field of their own.
    private readonly Dictionary<string, HashSet<string>> _properties = new(StringComparer.Ordinal);
    private int _indexedEntries;

    /// <summary>Returns the fields of an item in a view of the record.</summary>
    public static ItemFields FieldsOf(ReplicatedRecord record, RecordView view, string key)
    {
        var history = Instances.GetValue(record, static _ => new());
        history.IndexNewEntries(record);
        return new(view.SummedCandidates, key, history._properties.GetValueOrDefault(key) ?? [], view);
    }

    /// <summary>Returns whether an item exists in a view.</summary>
    public static bool Exists(RecordView view, string key) => new ItemFields(view.Candidates, key, []).Itself is not null;

    private void IndexNewEntries(ReplicatedRecord record)
    {
        int count = record.Scope.Log.Count;
        var fields = _indexedEntries == 0 ? record.AllFieldNames : record.FieldsOf(Enumerable.Range(_indexedEntries, count - _indexedEntries));
        foreach (string field in fields)
        {
            if (ItemLayout.ParseField(field) is not ({ } key, { Length: > 0 } property)) continue;
            if (!_properties.TryGetValue(key, out var names)) _properties.Add(key, names = new(StringComparer.Ordinal));
            names.Add(property);
        }
        _indexedEntries = count;
    }
}
