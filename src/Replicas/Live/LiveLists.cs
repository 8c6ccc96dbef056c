using System.Runtime.CompilerServices;

namespace Hhs.Actors.Collections;

/// <summary>Lists for views, of each kind of collection. Items that cannot be read are left out.</summary>
public static class LiveLists
{
    /// <summary>A list that follows a map, in the order of its keys.</summary>
    public static LiveList<T> Live<T>(this IReplicatedMap<T> map) where T : notnull => map.Live(_ => 0);

    /// <summary>A list that follows a map, sorted by a value of the items, and then by their keys.</summary>
    public static LiveList<T> Live<T, TValue>(this IReplicatedMap<T> map, Func<T, TValue> orderBy, IComparer<TValue>? comparer = null) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(map);
        ArgumentNullException.ThrowIfNull(orderBy);
        return new(cancel => StatesAsync(map, orderBy, comparer ?? Comparer<TValue>.Default, cancel));
    }

    /// <summary>A list that follows a list, in its order.</summary>
    public static LiveList<T> Live<T>(this IReplicatedList<T> list) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(list);
        return new(cancel => StatesAsync(list, cancel));
    }

    /// <summary>A list that follows a log, in its order.</summary>
    public static LiveList<T> Live<T>(this IReplicatedLog<T> log) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(log);
        return new(cancel => StatesAsync(log, cancel));
    }

    /// <summary>A list that follows a query. The query is run again after each change that may concern it, so give a large one a <c>Take</c>.</summary>
    public static LiveList<T> Live<T>(this MapQuery<T> query) where T : notnull
    {
        ArgumentNullException.ThrowIfNull(query);
        return new(cancel => StatesAsync(query, cancel));
    }

    private static async IAsyncEnumerable<IReadOnlyList<LiveEntry<T>>> StatesAsync<T, TValue>(
        IReplicatedMap<T> map, Func<T, TValue> orderBy, IComparer<TValue> comparer, [EnumeratorCancellation] CancellationToken cancel) where T : notnull
    {
        var values = new Dictionary<string, TValue>(StringComparer.Ordinal);   // as they were read: the app may change an item in place
        var sorted = new SortedDictionary<string, LiveEntry<T>>(Comparer<string>.Create(
            (a, b) => comparer.Compare(values[a], values[b]) is not 0 and var order ? order : string.CompareOrdinal(a, b)));
        if (await IsEmptyAsync(map.CountAsync(cancel)).ConfigureAwait(false)) yield return [];
        await foreach (var batch in map.ChangesSinceAsync(null, cancel).ConfigureAwait(false))
        {
            foreach (var change in batch.Changes)
            {
                if (values.ContainsKey(change.Key) && sorted.Remove(change.Key)) values.Remove(change.Key);
                if (change is not { IsRemoved: false, Problem: null }) continue;
                values[change.Key] = orderBy(change.Item!);
                sorted[change.Key] = new(change.Key, change.Item!);
            }
            yield return [.. sorted.Values];
        }
    }

    private static async IAsyncEnumerable<IReadOnlyList<LiveEntry<T>>> StatesAsync<T>(
        IReplicatedList<T> list, [EnumeratorCancellation] CancellationToken cancel) where T : notnull
    {
        var order = new List<(string Key, LiveEntry<T>? Entry)>();   // an unreadable item has an index, and no entry
        if (await IsEmptyAsync(list.Items.CountAsync(cancel)).ConfigureAwait(false)) yield return [];
        await foreach (var batch in list.ChangesSinceAsync(null, cancel).ConfigureAwait(false))
        {
            var told = batch.Changes.Select(change => change.Key).ToHashSet(StringComparer.Ordinal);
            order.RemoveAll(one => told.Contains(one.Key));
            foreach (var change in batch.Changes.Where(change => !change.IsRemoved))
                order.Insert(Math.Min(change.Index, order.Count), (change.Key, change.Problem is null ? new(change.Key, change.Item!) : null));
            yield return [.. order.Select(one => one.Entry).OfType<LiveEntry<T>>()];
        }
    }

    // A batch does not tell which items have gone. So the end is read again, from an item that is still in its place.
    private static async IAsyncEnumerable<IReadOnlyList<LiveEntry<T>>> StatesAsync<T>(
        IReplicatedLog<T> log, [EnumeratorCancellation] CancellationToken cancel) where T : notnull
    {
        var order = new List<(ContentHash Id, LiveEntry<T>? Entry)>();
        if (await IsEmptyAsync(log.CountAsync(cancel)).ConfigureAwait(false)) yield return [];
        await foreach (var batch in log.ChangesSinceAsync(null, cancel).ConfigureAwait(false))
        {
            int kept = Math.Min(order.Count, batch.Changes.Select(item => item.Index).DefaultIfEmpty().Min());
            var read = await log.ReadAsync(Math.Max(kept - 1, 0), cancel: cancel).ConfigureAwait(false);
            bool isInPlace = kept == 0 || (read is [var first, ..] && first.Id == order[kept - 1].Id && first.Index == kept - 1);
            if (!isInPlace) (kept, read) = (0, await log.ReadAsync(cancel: cancel).ConfigureAwait(false));
            order.RemoveRange(kept, order.Count - kept);
            order.AddRange(read.Skip(Math.Min(kept, 1)).Select(item => (item.Id, item.Problem is null ? new LiveEntry<T>($"{item.Id}", item.Item!) : null)));
            yield return [.. order.Select(one => one.Entry).OfType<LiveEntry<T>>()];
        }
    }

    private static async IAsyncEnumerable<IReadOnlyList<LiveEntry<T>>> StatesAsync<T>(
        MapQuery<T> query, [EnumeratorCancellation] CancellationToken cancel) where T : notnull
    {
        var last = new Dictionary<string, (StoredItem Stored, LiveEntry<T> Entry)>(StringComparer.Ordinal);
        await foreach (var answer in query.AnswersAsync(cancel).ConfigureAwait(false))
        {
            last = answer.ToDictionary(match => match.Key, match => last.TryGetValue(match.Key, out var old) && LiveQuery.AreSame([old.Stored], [match.Stored!])
                ? old : (match.Stored!, new(match.Key, match.Item)), StringComparer.Ordinal);
            yield return answer.ConvertAll(match => last[match.Key].Entry);
        }
    }

    // An empty collection has no first change. Nor has somebody else's, of which nothing has come yet, or no key.
    private static async Task<bool> IsEmptyAsync(Task<int> count) => await NamedObject.OrDefaultAsync(count).ConfigureAwait(false) == 0;
}
