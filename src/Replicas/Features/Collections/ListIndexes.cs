using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>Adapts the indexes of a list's changes for a reader that applies the changes one by one, and cannot see where a batch ends.</summary>
/// <remarks>
/// The indexes of a batch count in the final list. A reader's list differs from that while it has an item that a later change of the batch moves away.
/// This class keeps the reader's keys, and adds those items to each index. It needs all batches of one stream, from the first one on.
/// </remarks>
internal sealed class ListIndexes
{
    private List<string> _keys = [];

    /// <summary>Forgets the keys, because the next batch has all items.</summary>
    public void Clear() => _keys = [];

    /// <summary>Returns the changes of the next batch, each with the index that its item has right after that change.</summary>
    public IReadOnlyList<ListChange<T>> Adapt<T>(IEnumerable<ListChange<T>> batch)
    {
        var byRemoval = batch.ToLookup(change => change.IsRemoved);
        var changed = byRemoval.SelectMany(changes => changes).Select(change => change.Key).ToHashSet(StringComparer.Ordinal);
        var pending = byRemoval[false].Select(change => change.Key).ToHashSet(StringComparer.Ordinal);
        var pendingInFront = new HashSet<string>(StringComparer.Ordinal);
        var keys = new List<string>(_keys.Count);
        List<ListChange<T>> adapted = [.. byRemoval[true]];
        int next = 0;
        foreach (var change in byRemoval[false])
        {
            for (; keys.Count < change.Index && next < _keys.Count; next++)
            {
                if (pending.Contains(_keys[next])) pendingInFront.Add(_keys[next]);
                else if (!changed.Contains(_keys[next])) keys.Add(_keys[next]);
            }
            pending.Remove(change.Key);
            pendingInFront.Remove(change.Key);
            adapted.Add(change with { Index = keys.Count + pendingInFront.Count });
            keys.Add(change.Key);
        }
        keys.AddRange(_keys.Skip(next).Where(key => !changed.Contains(key)));
        _keys = keys;
        return adapted;
    }
}
