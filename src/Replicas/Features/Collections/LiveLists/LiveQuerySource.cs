using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;

namespace Hhs.Replicas;

/// <summary>
/// Feeds a live list with the latest result of a query.
/// If an item's serialized form is unchanged, its entry object is reused, so that its row is not updated.
/// </summary>
internal sealed class LiveQuerySource<T>(MapQuery<T> query) : LiveSource<T> where T : notnull
{
    private Dictionary<string, (StoredItem Stored, LiveEntry<T> Entry)> _last = new(StringComparer.Ordinal);
    // The query is prepared only once, so that a restart after an interruption does not read its captured variables again.
    private QueryRun<T>? _run;

    public override CallScope Scope => _run?.Scope ?? CallScope.Direct;

    public override async IAsyncEnumerable<bool> FollowAsync(LiveOrder<T> order, [EnumeratorCancellation] CancellationToken cancel)
    {
        _run ??= query.Prepare();
        await foreach (var result in MapQuery<T>.ResultsAsync(_run, cancel).ConfigureAwait(false))
        {
            _last = result.ToDictionary(match => match.Key, StateOf, StringComparer.Ordinal);
            order.ReplaceAll(result.ConvertAll(match => _last[match.Key].Entry));
            yield return true;
        }
    }

    private (StoredItem Stored, LiveEntry<T> Entry) StateOf(QueryMatch<T> match)
    {
        bool isUnchanged = _last.TryGetValue(match.Key, out var old) && LiveQuery.AreSame([old.Stored], [match.Stored!]);
        return isUnchanged ? old : (match.Stored!, new(match.Key, match.Item));
    }
}
