using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Replicas;

/// <summary>Compares puts and increments with the stored items before they are sent, because the app's class cannot travel in a cluster.</summary>
internal static class ClusterPuts
{
    public static async ValueTask<Transaction> FitAsync(SpaceHandle space, Transaction transaction, CancellationToken cancel)
    {
        if (!space.Object.Host.Runtime.IsCluster || !transaction.Operations.Any(each => KeyToRead(each) is not null)) return transaction;
        Dictionary<(ContentHash Map, string Key), StoredItem> stored = [];
        foreach (var map in await space.MembersAsync(cancel).ConfigureAwait(false))
        {
            string[] keys = [.. transaction.Operations.Where(each => each.Member == map.Id).Select(KeyToRead).OfType<string>()];
            if (keys.Length == 0) continue;
            var query = new GroupMapMessages.Read(map.Name, new MapMessages.Get(keys));
            var items = await space.Object.AskAsync<IReadOnlyList<StoredItem>>(query, null, cancel).ConfigureAwait(false);
            foreach (var item in items) stored[(map.Id, item.Key)] = item;
        }
        var fitted = new Transaction().Require(transaction.Requirements);
        foreach (var increment in transaction.Operations.Where(each => each.Change.IsIncrement())) StartIfMissing(increment);
        foreach (var operation in transaction.Operations) fitted.Do(Fit(operation));
        return fitted;

        // Another node would start the number from 0 instead of the class's default.
        void StartIfMissing(SpaceOperation each)
        {
            if (KeyToRead(each) is not { } key || !stored.TryGetValue((each.Member, key), out var old)) return;
            var (name, start) = each.Change.Counters().Entries[0];
            if (old.Properties.Has(name)) return;
            fitted.Require(Requirement.On(each.Member, "equals", Literal.Map.Of((ItemLayout.Field(key, name), ItemMap.Null))));
            fitted.Do(SpaceOperation.Of(each.Member, GroupPayloads.Update(key, Literal.Map.Of((name, start)))));
            stored[(each.Member, key)] = old.With(old.Properties.With(name, start));
        }

        SpaceOperation Fit(SpaceOperation each) =>
            each.Change is SpaceCollections.PutItem { FitTo: { } fitTo } put && stored.TryGetValue((each.Member, put.Item.Key), out var old)
                ? new(each.Member, new SpaceCollections.PutItem(fitTo(old), put.IsWhole))
                : each;
    }

    private static string? KeyToRead(SpaceOperation operation) => operation.Change switch
    {
        SpaceCollections.PutItem put => put.Item.Key,
        var edit when edit.IsIncrement() && edit.Counters().Count > 0 => GroupPayloads.KeyOf(edit.MakeForGroup(_ => null)),
        _ => null,
    };
}
