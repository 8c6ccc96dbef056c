using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>
/// Handles properties of one map item whose names differ only in case, such as <c>title</c> and <c>Title</c>.
/// A C# class reads them as one property, which has the value of the later write.
/// </summary>
internal sealed class ItemSpellings(ReplicatedRecord record, RecordView view, string key)
{
    /// <summary>
    /// Returns whether <paramref name="property"/> was written later than <paramref name="other"/>.
    /// Each property must be stored in a separate record field, as happens when it is changed after the item was added.
    /// </summary>
    public bool IsLater(string property, string other)
    {
        var log = record.Scope.Log;
        var (at, otherAt) = (EntryOf(property)!.Value, EntryOf(other)!.Value);
        if (log.Includes(log.VersionOf(at), otherAt)) return true;
        if (log.Includes(log.VersionOf(otherAt), at)) return false;
        return log.HashOf(at).CompareTo(log.HashOf(otherAt)) > 0;   // The writes are concurrent, so the higher hash wins.
    }

    /// <summary>Returns the overwritten properties with their values. For example, a later write of <c>Title</c> overwrites <c>title</c>.</summary>
    /// <param name="added">The item as it was first added.</param>
    /// <param name="changed">The names of the properties that were written to separate record fields.</param>
    public IEnumerable<KeyValuePair<string, Literal>> Overwritten(Literal added, IEnumerable<string> changed)
    {
        var first = added as Literal.Map ?? Literal.Map.Empty;
        var names = first.Entries.ToArray().Select(property => property.Key).Union(changed).Order(StringComparer.Ordinal);
        foreach (var spellings in names.GroupBy(name => name, StringComparer.OrdinalIgnoreCase).Where(group => group.Count() > 1))
        {
            string[] present = [.. spellings.Where(name => !ValueOf(name).Equals(ItemLayout.Absent))];
            string[] written = [.. present.Where(name => EntryOf(name) is not null)];
            if (written.Length == 0) continue;
            string latest = written.Aggregate((a, b) => IsLater(a, b) ? a : b);
            foreach (string name in present)
                if (!ValueOf(name).Equals(ValueOf(latest)) && !AreDistinct(name, latest)) yield return new(name, ValueOf(name));
        }

        Literal ValueOf(string name) => ItemLayout.ValueOf(added, name, view.SummedCandidates(ItemLayout.Field(key, name)));

        // A dictionary can write both "id" and "ID" at once, with different values. Those are two separate properties, so neither overwrites the other.
        bool AreDistinct(string a, string b) => EntryOf(a) == EntryOf(b) || (first[a] is { } one && first[b] is { } other && !one.Equals(other));
    }

    private int? EntryOf(string property) => view.LatestWrites(ItemLayout.Field(key, property)) is [_, ..] entries ? entries[ConflictWinner.Index] : null;
}
