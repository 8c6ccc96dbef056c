using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Maps of items, which are records (docs/types/collections.md): the same as those of an app in C#.</summary>
internal static class MapCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("map.add", async call =>
        {
            string key = StoredItem.NewKey();
            await WriteAsync(call, Item(call, key), isWhole: true).ConfigureAwait(false);
            return key;
        }),
        Once("map.put", call => WriteAsync(call, Item(call, call.Text("key")), isWhole: true)),
        Once("map.update", async call =>
        {
            if ((await GetAsync(call, call.Text("key")).ConfigureAwait(false)).FirstOrDefault() is not { } old) return false;
            await WriteAsync(call, Item(call, call.Text("key")).InOwnSpelling(old), isWhole: false).ConfigureAwait(false);
            return true;
        }),
        Once("map.remove", async call =>
        {
            if ((await GetAsync(call, call.Text("key")).ConfigureAwait(false)).Count == 0) return false;
            await call.ApplyAsync(new MapMessages.Remove(call.Text("key"))).ConfigureAwait(false);
            return true;
        }),
        Idempotent("map.get", async call => Told.OrNothing((await GetAsync(call, call.Text("key")).ConfigureAwait(false)).Select(ItemOf).FirstOrDefault())),
        Idempotent("map.all", async call => Told.List((await GetAsync(call, null).ConfigureAwait(false)).Select(Entry))),
    ];

    /// <summary>An item with its key; without <c>item</c> where it is gone.</summary>
    public static Literal Entry(StoredItem item) => item.Itself is null
        ? Literal.Map.Of(("key", item.Key), ("removed", true))
        : Literal.Map.Of(("key", item.Key), ("item", ItemOf(item)));

    private static Literal ItemOf(StoredItem item) => item.Itself is Literal.Boolean { Value: true } ? item.Properties : item.Itself!;

    private static StoredItem Item(Call call, string key)
    {
        if (StoredItem.WhyNoKey(key) is { } why) throw Call.Wrong("key", why);
        var item = call.Value("item");
        static bool IsNoName(string name) => name.Length == 0 || name.Contains('/', StringComparison.Ordinal);
        if (item is Literal.Map map && map.Entries.ToArray().FirstOrDefault(property => IsNoName(property.Key)).Key is { } bad)
            throw Call.Wrong("item", $"has a property '{Reject.Excerpt(bad)}': a name is not empty, and has no '/'");
        if (item is Literal.Map its && its.Entries.ToArray().FirstOrDefault(property => property.Value.Equals(ItemJson.Absent)).Key is { } gone)
            throw Call.Wrong("item", $"has in '{Reject.Excerpt(gone)}' an object with nothing but 'absent' in it, which stands for what is not there");
        return item is Literal.Map properties ? new(key, true, properties) : new(key, item, Literal.Map.Empty);
    }

    private static Task<IReadOnlyList<StoredItem>> GetAsync(Call call, string? key) =>
        call.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get(key is null ? null : [key]));

    private static async Task<Literal> WriteAsync(Call call, StoredItem item, bool isWhole)
    {
        var record = await call.ShownAsync().ConfigureAwait(false);
        var changed = await record.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.New([item], isWhole)).ConfigureAwait(false);
        foreach (var part in ItemBatches.Of(changed)) await record.ApplyAsync(new MapMessages.Put(part)).ConfigureAwait(false);
        return Told.Nothing;
    }
}
