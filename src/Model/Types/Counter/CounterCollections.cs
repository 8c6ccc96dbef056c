using System.Text;
using Hhs.Model.Types.Counter;

namespace Hhs.Model;

/// <summary>Snapshot contents of a counter: the total and the sum of each author.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class CounterCollections
{
    public static StateCollection Of(ReplicatedCounter counter, DagVersion at)
    {
        var view = new Lazy<CounterView>(() => counter.View(at), isThreadSafe: false);
        return new(StateNames.Sums, IsKeyed: true, () => view.Value.ByAuthor.Keys.Select(Find).OfType<StateItem>().Append(Total()))
        {
            ChangedKeysSince = before => ChangedAuthors(before).Select(author => (ReadOnlyMemory<byte>)CollectionItems.KeyOf(author)),
            Find = key => key.IsEmpty ? Total() : Find(Encoding.UTF8.GetString(key.Span)),
        };

        StateItem Total() => CollectionItems.Sum(default, view.Value.Total);

        StateItem? Find(string author) =>
            view.Value.ByAuthor.GetValueOrDefault(author) is { IsZero: false } sum ? CollectionItems.Sum(CollectionItems.KeyOf(author), sum) : null;

        // Returns the snapshot keys that may have changed: the author of each new addition, and the empty string, which is the key of the total.
        IEnumerable<string> ChangedAuthors(DagVersion before)
        {
            if (counter.Scope.EntriesSince(counter.Authority, before, at, ReplicatedCounter.AmountKey) is not { Count: > 0 } entries) return [];
            return entries.Select(counter.AuthorOf).OfType<string>().Append("").Distinct();
        }
    }
}
