using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>A prepared query, whose captured variables have been read. It can run repeatedly, but not concurrently.</summary>
internal abstract class QueryRun<T> where T : notnull
{
    /// <summary>The scope of the collection's calls.</summary>
    public virtual CallScope Scope => CallScope.Direct;

    public abstract Task<List<QueryMatch<T>>> RunAsync(CancellationToken cancel);

    /// <summary>Yields once at the start, and then whenever the result may have changed. No change after the first signal is missed.</summary>
    public abstract IAsyncEnumerable<object> NotificationsAsync(CancellationToken cancel);

    /// <summary>
    /// A query that the map answers from an index as far as possible. The remaining conditions and sort keys are evaluated on the deserialized items.
    /// </summary>
    public sealed class Indexed : QueryRun<T>
    {
        private readonly CollectionObject _record;
        private readonly MapTable? _table;
        private readonly ItemSerializer<T> _format;
        private readonly QueryTerms<T> _terms;
        private readonly QueryConditions<T> _conditions;
        // The properties by which the index sorts. The list is empty if the index cannot sort by all of them, so that the items are sorted
        // after deserialization.
        private readonly List<QueryProperty> _order = [];
        private readonly ItemQuery _query;

        public Indexed(CollectionObject record, MapTable? table, ItemSerializer<T> format, QueryTerms<T> terms)
        {
            (_record, _table, _format, _terms, _conditions) = (record, table, format, terms, new(terms.Where, format));
            foreach (var order in terms.OrderBy)
            {
                var members = QueryExpressions.MembersOf(order.Value.Body, order.Value.Parameters[0]);
                if (members is not null && format.FindQueryProperty(members) is { } property) _order.Add(property);
            }
            if (IsSortedByApp) _order.Clear();
            _query = new(_conditions.Indexed, [.. _order.Select((property, i) => new ItemOrder(property.Field, terms.OrderBy[i].IsDescending))]);
            if (terms.After is { } last && !IsSortedByApp) _query = new NextItems(_query, RowOf(last));
            if (_query.WhyNot() is { } why) throw new HhsException(why);
        }

        public override CallScope Scope => _record.Scope;

        private bool IsSortedByApp => _order.Count < _terms.OrderBy.Length;

        private bool NeedsVersions => _format.VersionName is not null && !(_terms.IsCounted && _conditions.AreAllIndexed);

        // Runs the query. Some items that the index returns are dropped here, because they cannot be deserialized or fail a condition that
        // the index cannot evaluate. If too few remain, the query is repeated from the start with a larger limit.
        public override async Task<List<QueryMatch<T>>> RunAsync(CancellationToken cancel)
        {
            long wanted = IsSortedByApp ? int.MaxValue : (long)_terms.Skip + _terms.Take;
            for (long limit = wanted; ; limit = limit > SteppedLimitMax ? int.MaxValue : limit * LimitGrowth)
            {
                var query = _query with { Take = (int)Math.Min(limit, int.MaxValue) };
                var find = new QueryMessages.Find(query) { WithVersions = NeedsVersions, Table = _table };
                var found = await _record.AskAsync<FoundItems>(find, cancel).ConfigureAwait(false);
                var matches = await MatchesAsync(found.Items, wanted).ConfigureAwait(false);
                if (matches.Count < wanted && found.Items.Count == limit) continue;
                var undecided = await MatchesAsync(found.Undecided, long.MaxValue).ConfigureAwait(false);
                if (undecided.Count > 0) matches = Sorted([.. matches, .. undecided]);
                return IsSortedByApp ? _terms.SortAndPage(matches) : [.. matches.Skip(_terms.Skip).Take(_terms.Take)];
            }
        }

        public override IAsyncEnumerable<object> NotificationsAsync(CancellationToken cancel) =>
            _record.ChangesAsync<object>(new QueryMessages.Concerns(_query) { Table = _table }, withAll: true, cancel);

        private async ValueTask<List<QueryMatch<T>>> MatchesAsync(IReadOnlyList<StoredItem> items, long wanted)
        {
            var matches = new List<QueryMatch<T>>();
            for (int i = 0; i < items.Count && matches.Count < wanted; i++)
            {
                if (!_format.TryRead(items[i], out var item, out _)) ItemWarnings.WarnOfUnreadable(_record.Host, typeof(T));
                else if (_conditions.HoldFor(item)) matches.Add(new(items[i].Key, item, items[i]));
                if (_record.Scope.PauseAfter(i + 1) is { } pause) await pause.ConfigureAwait(false);
            }
            return matches;
        }

        // Sorts the matches as the index would, and drops the matches before the start of the page.
        private List<QueryMatch<T>> Sorted(List<QueryMatch<T>> matches) =>
            [.. matches.Where(match => _query.Follows(RowOf(match))).OrderBy(RowOf, Comparer<IndexRow>.Create(IndexRow.Compare))];

        private IndexRow RowOf(QueryMatch<T> match) => _query.RowOf(match.Key, (i, sort) => _order[i].AppendValue(match.Item, sort));

        private const int LimitGrowth = 16;
        private const int SteppedLimitMax = 8_192;
    }

    /// <summary>A query that filters and sorts the deserialized result of another query in memory, without an index.</summary>
    public sealed class InApp(QueryRun<T> inner, QueryTerms<T> terms) : QueryRun<T>
    {
        private readonly QueryConditions<T> _conditions = new(terms.Where, null);

        public override CallScope Scope => inner.Scope;

        public override async Task<List<QueryMatch<T>>> RunAsync(CancellationToken cancel) =>
            terms.SortAndPage((await inner.RunAsync(cancel).ConfigureAwait(false)).Where(match => _conditions.HoldFor(match.Item)));

        public override IAsyncEnumerable<object> NotificationsAsync(CancellationToken cancel) => inner.NotificationsAsync(cancel);
    }

    /// <summary>A query for all items of the app's own map implementation, such as a fake in its tests.</summary>
    public sealed class AllOf(IReplicatedMap<T> map) : QueryRun<T>
    {
        public override async Task<List<QueryMatch<T>>> RunAsync(CancellationToken cancel)
        {
            var items = await map.ToDictionaryAsync(cancel).ConfigureAwait(false);
            return [.. items.OrderBy(item => item.Key, StringComparer.Ordinal).Select(item => new QueryMatch<T>(item.Key, item.Value, null))];
        }

        // The caller expects one notification at the start, but an empty map reports nothing. So yield that notification here.
        // The map may change before the subscription below starts. No such change is missed, because withAll first reports all existing items.
        public override async IAsyncEnumerable<object> NotificationsAsync([EnumeratorCancellation] CancellationToken cancel)
        {
            yield return true;
            await foreach (var change in map.ChangesAsync(withAll: true, cancel).ConfigureAwait(false)) yield return change;
        }
    }
}
