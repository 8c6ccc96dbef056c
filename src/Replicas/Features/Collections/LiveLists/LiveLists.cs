using Hhs.Replicas;

namespace Hhs.Actors.Collections;

/// <summary>Extension methods that create a <see cref="LiveList{T}"/> for data binding. Items that cannot be deserialized are left out.</summary>
public static class LiveLists
{
    /// <summary>Creates a live list that follows a map, sorted by key.</summary>
    public static LiveList<T> Live<T>(this IReplicatedMap<T> map) where T : notnull => map.Live(_ => 0);

    /// <summary>Creates a live list that follows a map, sorted by a value of the items and then by key.</summary>
    public static LiveList<T> Live<T, TValue>(this IReplicatedMap<T> map, Func<T, TValue> orderBy, IComparer<TValue>? comparer = null) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(map);
        ArgumentNullException.ThrowIfNull(orderBy);
        return new(() => new LiveMapSource<T, TValue>(map, orderBy, comparer ?? Comparer<TValue>.Default));
    }

    /// <summary>Creates a live list that follows a replicated list, in the same order.</summary>
    public static LiveList<T> Live<T>(this IReplicatedList<T> list) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(list);
        return new(() => new LiveListSource<T>(list));
    }

    /// <summary>Creates a live list that follows a log, in the same order.</summary>
    public static LiveList<T> Live<T>(this IReplicatedLog<T> log) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(log);
        return new(() => new LiveLogSource<T>(log));
    }

    /// <summary>
    /// Creates a live list that follows a query. The query runs again after each change that may affect it, so limit a large result with <c>Take</c>.
    /// </summary>
    public static LiveList<T> Live<T>(this MapQuery<T> query) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(query);
        return new(() => new LiveQuerySource<T>(query));
    }
}
