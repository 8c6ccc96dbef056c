using System.Collections.Concurrent;
using System.Reflection;

namespace Hhs.Actors.Collections;

internal sealed partial class ItemSerializer<T>
{
    private readonly ConcurrentDictionary<string, QueryProperty?> _queried = new(StringComparer.Ordinal);

    /// <summary>Returns the property at the end of a member path that starts at the item, or null if no index can sort by that property.</summary>
    public QueryProperty? Queried(IReadOnlyList<MemberInfo> members)
    {
        string way = "";
        foreach (var member in members) way += $"{member.DeclaringType}:{member.Name} ";
        if (_queried.TryGetValue(way, out var known)) return known;
        return _queried[way] = QueryProperty.Of(
            _type,
            members,
            name => _formerNames.GetValueOrDefault(name, []),
            sample => TryRead(new StoredItem("sample", true, sample), out var item, out _) ? item : null);
    }
}
