using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Collections;

/// <summary>Compares the puts of a transaction with the stored items before it is sent, because the app's class cannot travel in a cluster.</summary>
internal static class ClusterPuts
{
    public static async ValueTask<Transaction> FitAsync(SpaceHandle space, Transaction transaction, CancellationToken cancel)
    {
        if (!space.Object.Host.Runtime.IsCluster || !transaction.Operations.Any(each => each.Change is SpaceCollections.PutItem)) return transaction;
        Dictionary<(ContentHash Map, string Key), StoredItem> stored = [];
        foreach (var map in await space.MembersAsync(cancel).ConfigureAwait(false))
        {
            var puts = transaction.Operations.Where(each => each.Member == map.Id).Select(each => each.Change).OfType<SpaceCollections.PutItem>();
            if (puts.Select(put => put.Item.Key).ToArray() is not [_, ..] keys) continue;
            var query = new RuledMapMessages.Read(map.Name, new MapMessages.Get(keys));
            var items = await space.Object.AskAsync<IReadOnlyList<StoredItem>>(query, null, cancel).ConfigureAwait(false);
            foreach (var item in items) stored[(map.Id, item.Key)] = item;
        }
        return transaction.Operations.Aggregate(new Transaction().Require(transaction.Requirements), (fitted, each) => fitted.Do(Fit(each)));

        SpaceOperation Fit(SpaceOperation each) =>
            each.Change is SpaceCollections.PutItem { FitTo: { } fitTo } put && stored.TryGetValue((each.Member, put.Item.Key), out var old)
                ? new(each.Member, new SpaceCollections.PutItem(fitTo(old), put.IsWhole))
                : each;
    }
}
