using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;

namespace Hhs.Actors.Collections;

/// <summary>A query over the items of a map, which an index answers: <c>todos.Where(todo => !todo.Done).OrderBy(todo => todo.Due).Take(20)</c>.</summary>
/// <remarks>
/// The answer is that of LINQ over all items that can be read, taken in the order of their keys. Texts are compared by their UTF-16 units.
/// A query is immutable, and reads its variables each time it is run. Your own fake of <see cref="IReplicatedMap{T}"/> is asked for all items.
/// Errors: <see cref="HhsException"/> for more than 64 conditions and orders; <see cref="ArgumentException"/> for a condition that compares
/// a sorted string by culture or without case; others as for the map. Source: docs/queries.md.
/// </remarks>
/// <typeparam name="T">The type of the items.</typeparam>
public sealed class MapQuery<T> where T : notnull
{
    private readonly Func<QueryTerms<T>, QueryRun<T>> _start;
    private readonly QueryTerms<T> _terms;
    private readonly int _most;   // items in the answer
    private readonly int _thenAt;   // the place among the orders for ThenBy; 0 where it cannot follow

    private MapQuery(Func<QueryTerms<T>, QueryRun<T>> start, QueryTerms<T> terms, int most = int.MaxValue, int thenAt = 0)
    {
        StringComparisons.RequireSameAsOrder(terms);
        (_start, _terms, _most, _thenAt) = (start, terms, most, thenAt);
    }

    /// <summary>The items for which a condition holds.</summary>
    public MapQuery<T> Where(Expression<Func<T, bool>> condition)
    {
        var open = Uncut();
        return new(open._start, open._terms with { Where = open._terms.Where.Add(Given.NotNull(condition)) }, _most);
    }

    /// <summary>The items by a value, the least first.</summary>
    public MapQuery<T> OrderBy<TValue>(Expression<Func<T, TValue>> value) => Uncut().Ordered(0, value, isDescending: false);

    /// <summary>The items by a value, the greatest first.</summary>
    public MapQuery<T> OrderByDescending<TValue>(Expression<Func<T, TValue>> value) => Uncut().Ordered(0, value, isDescending: true);

    /// <summary>Items that the order so far cannot tell apart by one more value, the least first.</summary>
    /// <exception cref="InvalidOperationException">It does not follow an order.</exception>
    public MapQuery<T> ThenBy<TValue>(Expression<Func<T, TValue>> value) => Ordered(ThenAt, value, isDescending: false);

    /// <summary>Items that the order so far cannot tell apart by one more value, the greatest first.</summary>
    /// <exception cref="InvalidOperationException">It does not follow an order.</exception>
    public MapQuery<T> ThenByDescending<TValue>(Expression<Func<T, TValue>> value) => Ordered(ThenAt, value, isDescending: true);

    /// <summary>The items that come after one in the query's order, before <see cref="Skip"/> and <see cref="Take"/> apply: the next page.</summary>
    /// <param name="key">The key of the last item that you have. It may have been changed or removed since.</param>
    /// <param name="item">That item as you have it. Only the values of the order count.</param>
    public MapQuery<T> After(string key, T item) =>
        new(_start, _terms with { After = new(Given.NotNull(key), item ?? throw new ArgumentNullException(nameof(item)), null) }, _most, _thenAt);

    /// <summary>The same for an item of <see cref="ToListAsync"/>.</summary>
    public MapQuery<T> After(KeyValuePair<string, T> last) => After(last.Key, last.Value);

    /// <summary>All items but the first ones. As in LINQ, a negative number is 0.</summary>
    public MapQuery<T> Skip(int count)
    {
        count = Math.Clamp(count, 0, _terms.Take);
        int take = _terms.Take == int.MaxValue ? int.MaxValue : _terms.Take - count;
        return new(_start, _terms with { Skip = (int)Math.Min((long)_terms.Skip + count, int.MaxValue), Take = take }, Math.Min(_most, take));
    }

    /// <summary>The first items. As in LINQ, a negative number is 0.</summary>
    public MapQuery<T> Take(int count)
    {
        count = Math.Clamp(count, 0, _terms.Take);
        return new(_start, _terms with { Take = count }, Math.Min(_most, count));
    }

    /// <summary>The items with their keys.</summary>
    public async Task<IReadOnlyList<KeyValuePair<string, T>>> ToListAsync(CancellationToken cancel = default) =>
        PairsOf(await _start(_terms).AnswerAsync(cancel).ConfigureAwait(false));

    /// <summary>Number of items. Each of them is read, since one that cannot be read does not count.</summary>
    public async Task<int> CountAsync(CancellationToken cancel = default) =>
        (await _start(_terms with { OrderBy = _terms.After is null ? [] : _terms.OrderBy, IsCounted = true }).AnswerAsync(cancel).ConfigureAwait(false)).Count;

    /// <summary>Whether there is an item.</summary>
    public async Task<bool> AnyAsync(CancellationToken cancel = default) => await Take(1).CountAsync(cancel).ConfigureAwait(false) > 0;

    /// <summary>The first item; the type's default where there is none. For its key use <c>Take(1).ToListAsync()</c>.</summary>
    public async Task<T?> FirstOrDefaultAsync(CancellationToken cancel = default) =>
        await Take(1).ToListAsync(cancel).ConfigureAwait(false) is [var first] ? first.Value : default;

    /// <summary>The answer now, and then whenever it is another, until cancelled or the node stops. A slow reader gets the latest one.</summary>
    /// <remarks>For somebody else's map, the first result comes when something of it is here. After a join, it goes on with the joined map.</remarks>
    /// <exception cref="HhsException">The query has no <see cref="Take"/> of at most 1,000; or the map moves to another node of a cluster.</exception>
    public async IAsyncEnumerable<IReadOnlyList<KeyValuePair<string, T>>> WatchAsync([EnumeratorCancellation] CancellationToken cancel = default)
    {
        if (_most > ItemQuery.LiveItemsMax) throw new HhsException(ItemQuery.TooManyLive);
        await foreach (var answer in AnswersAsync(cancel).ConfigureAwait(false)) yield return PairsOf(answer);
    }

    /// <summary>The same, of any size, with each item as it is stored.</summary>
    internal IAsyncEnumerable<List<QueryMatch<T>>> AnswersAsync(CancellationToken cancel)
    {
        var run = _start(_terms);
        ItemSerializer<T>? format = null;
        return LiveQuery.RepeatAsync(run.NewsAsync, AskAsync, AreSame, cancel);

        // Answers are compared as they are stored: items may have no Equals, and the reader may change them.
        async Task<List<QueryMatch<T>>?> AskAsync(CancellationToken stop) => (await run.AnswerAsync(stop).ConfigureAwait(false))
            .ConvertAll(match => match.Stored is null ? match with { Stored = (format ??= new()).Write(match.Key, match.Item) } : match);

        static bool AreSame(List<QueryMatch<T>> a, List<QueryMatch<T>> b) =>
            LiveQuery.AreSame(a.ConvertAll(match => match.Stored!), b.ConvertAll(match => match.Stored!));
    }

    /// <summary>The query for all items of a map.</summary>
    internal static MapQuery<T> Of(IReplicatedMap<T> map) =>
        new(map is ReplicatedMap<T> own ? own.Start : terms => new QueryRun<T>.InApp(new QueryRun<T>.AllOf(map), terms), QueryTerms<T>.None);

    private int ThenAt => _thenAt > 0 ? _thenAt : throw new InvalidOperationException("ThenBy must follow OrderBy, or another ThenBy");

    // A second OrderBy comes before the first, which then decides among its equals: LINQ's sorting is stable.
    private MapQuery<T> Ordered<TValue>(int at, Expression<Func<T, TValue>> value, bool isDescending) =>
        new(_start, _terms with { OrderBy = _terms.OrderBy.Insert(at, QueryOrder.By<TValue>(Given.NotNull(value), isDescending)) }, _most, at + 1);

    // Conditions and orders after Skip or Take are about the items that those have left.
    private MapQuery<T> Uncut() => !_terms.IsCut ? this
        : new(terms => new QueryRun<T>.InApp(_start(_terms), terms), QueryTerms<T>.None with { ComesBy = [.. _terms.OrderBy, .. _terms.ComesBy] }, _most);

    private static List<KeyValuePair<string, T>> PairsOf(List<QueryMatch<T>> matches) =>
        matches.ConvertAll(match => KeyValuePair.Create(match.Key, match.Item));
}
