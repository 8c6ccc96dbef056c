using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>
/// Handles the calls that a web page makes on maps of items.
/// A map is stored in the record data type, in the same format that a C# app uses. Source: docs/types/collections.md.
/// </summary>
internal static class MapCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("map.add", AddAsync),
        Once("map.put", call => WriteAsync(call, ParseItem(call, ParseKey(call)), replacesItem: true)),
        Once("map.update", async call =>
        {
            if (await ReadStoredItemAsync(call).ConfigureAwait(false) is not { } old) return false;
            var changes = ParseItem(call, call.Text("key"));
            if (call.Has("groupMap"))
                return await PageItemWriter.TryUpdateInGroupAsync(await call.GetObjectAtVersionAsync().ConfigureAwait(false), changes).ConfigureAwait(false);
            await WriteAsync(call, changes.InOwnSpelling(old), replacesItem: IsNull(old) || IsNull(changes)).ConfigureAwait(false);
            return true;
        }),
        Once("map.increment", IncrementAsync),
        Once("map.save", SaveAsync),
        Once("map.remove", async call =>
        {
            if (await ReadStoredItemAsync(call).ConfigureAwait(false) is null) return false;
            await call.ApplyAsync(new MapMessages.Remove(call.Text("key"))).ConfigureAwait(false);
            return true;
        }),
        Once("map.transact", PageTransaction.RunAsync),
        Idempotent("map.get", GetAsync),
        Idempotent("map.all", AllAsync),
        Idempotent("map.inOrder", call => TypeCalls.ReadWithVersionAsync(call, async (list, at) =>
            new PageItems(call).ToJson(await list.AskAsync<IReadOnlyList<StoredItem>>(new ListMessages.Get(), at).ConfigureAwait(false)))),
        Once("map.splice", SpliceAsync),
        Idempotent("map.find", FindAsync),
        Idempotent("map.count", CountAsync),
        Idempotent("map.checkTable", async call => await call.AskAsync<string>(new ServerTables.Check(call.Text("table"))).ConfigureAwait(false)),
    ];

    /// <summary>Builds the find request from the call's <c>query</c> argument.</summary>
    public static QueryMessages.Find ParseFind(CallArguments call, bool isLive)
    {
        var items = new PageItems(call);
        return new(new PageQuery(call).Parse(isLive)) { WithVersions = items.VersionProperty is not null, Table = items.Table };
    }

    /// <summary>Returns true if the item is JSON null.</summary>
    /// <remarks>Null is stored as an object with one marker property. So an update must replace such an item, instead of merging into it.</remarks>
    public static bool IsNull(StoredItem item) => item.Properties.Equals(ItemJson.Null);

    private static async Task<Literal> AddAsync(CallArguments call)
    {
        var item = ParseItem(call, new PageItems(call).Table?.NewKey() ?? StoredItem.NewKey());
        var map = await call.GetObjectAtVersionAsync().ConfigureAwait(false);
        bool isAdded = PageItemWriter.CanAdd(map, item) && await PageItemWriter.TryAddAsync(map, [item]).ConfigureAwait(false);
        if (!isAdded) await PageItemWriter.WriteAsync(map, item, replacesItem: true).ConfigureAwait(false);
        return item.Key;
    }

    private static async Task<Literal> IncrementAsync(CallArguments call)
    {
        var add = new AdditionMessages.Add(ParseKey(call),
            [.. call.Map("amounts").Entries.ToArray().Select(entry => ParseAmount(call, entry.Key, entry.Value))]);
        try
        {
            await call.ApplyAsync(add).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == AdditionMessages.NoSuchItem || refused.Why == MapMessages.NothingToDo)
        {
            // The increment changed nothing. A missing item or an amount without effect is no error, because the returned item shows this.
            // But throw if the item is not a JSON object. A number, for example, has no properties to increment.
            if (await ReadStoredItemAsync(call).ConfigureAwait(false) is { } item && (item.Itself is not Literal.Boolean { Value: true } || IsNull(item)))
                throw CallArguments.InvalidArgument(Reject.Excerpt(add.Key), "is a plain value: only properties can be incremented, as in { count: 1 }");
        }
        return await GetAsync(call).ConfigureAwait(false);
    }

    private static (string Property, decimal Amount) ParseAmount(CallArguments call, string name, Literal amount)
    {
        PageItems.CheckName("amounts", name);
        string path = $"amounts.{Reject.Excerpt(name)}";
        if (name == new PageItems(call).VersionProperty) throw CallArguments.InvalidArgument(path, "names the version, which is not stored");
        return ItemNumber.TryRead(amount, out decimal number)
            ? (name, number)
            : throw CallArguments.InvalidArgument(path, $"is to be a number of at most {ItemNumber.LimitsText}");
    }

    private static async Task<Literal> SaveAsync(CallArguments call)
    {
        var items = new PageItems(call);
        string owner = items.HasRules ? "group" : "hhs";
        if (items.VersionProperty is null)
            throw CallArguments.InvalidArgument("save", $"needs the versions of items: open the map by {owner}.map(name, {{ version: '_rev' }})");
        var form = items.ParseItem(items.ParseKey());
        if (items.ParseVersion() is not { Length: > 0 } version) await WriteAsync(call, form, replacesItem: true).ConfigureAwait(false);
        else if (items.HasRules) await SaveWithRulesAsync(call, GroupForms.Parse(form.Key, version), form).ConfigureAwait(false);
        else return items.ToJson(await ItemForms.SaveAsync(await call.GetObjectAsync().ConfigureAwait(false), form, version).ConfigureAwait(false));
        return await GetAsync(call).ConfigureAwait(false);
    }

    private static async Task SaveWithRulesAsync(CallArguments call, Literal.Map opened, StoredItem form)
    {
        var map = await call.GetObjectAtVersionAsync().ConfigureAwait(false);
        while (true)
        {
            var now = await ReadStoredItemAsync(call).ConfigureAwait(false) ?? throw GroupForms.Removed(form.Key);
            var edits = GroupForms.Edits(opened, form, null, now.Properties, out var conflicts);
            await GroupForms.RequireNoConflictAsync(form.Key, conflicts, query => call.AskAsync<string[]>(query)).ConfigureAwait(false);
            if (TransactionDraft.Differences(now.Properties, edits.Properties).Count == 0) return;

            // Another write may have come since the reading.
            var change = new MapMessages.Change(now, edits);
            if (await CollectionObject.TryApplyAsync(map, change, MapMessages.ChangedMeanwhile, CancellationToken.None).ConfigureAwait(false)) return;
        }
    }

    // Edits a list, like JavaScript's splice: removes 'count' items at 'index', and inserts 'items'.
    // If 'before' is given, the 'count' items are moved in front of that index instead of removed.
    // The indices refer to 'shown', the item keys that the web page displays. Without 'shown', they refer to the current list.
    // The list is stored in the format that a C# app uses.
    private static async Task<Literal> SpliceAsync(CallArguments call)
    {
        List<string> currentKeys = [.. (await call.AskAsync<IReadOnlyList<StoredItem>>(new ListMessages.Get()).ConfigureAwait(false)).Select(item => item.Key)];
        var shown = call.Has("shown") ? call.Texts("shown") : [.. currentKeys];
        int index = call.Number("index"), count = call.Number("count"), before = call.Number("before", index);
        if (index < 0 || count < 0 || count > shown.Count - index || before < 0 || before > shown.Count)
            throw CallArguments.InvalidArgument("index", $"is out of range: the list has {shown.Count} items");
        string[] removedKeys = [.. shown.Skip(index).Take(count).Where(currentKeys.Remove)];
        int position = shown.Skip(before).FirstOrDefault(currentKeys.ToHashSet(StringComparer.Ordinal).Contains) is { } next
            ? currentKeys.IndexOf(next)
            : int.MaxValue;
        var added = call.Texts("keys").Zip(call.List("items"), (key, item) => ParseItem(new(call.Peer, Literal.Map.Of(("item", item))), key)).ToList();
        added.ForEach(RequireStorable);
        var writes = removedKeys.Select(IObjectCommand (key) =>
            call.Has("before") ? new ListMessages.Move(key, position) : new MapMessages.Remove(key)).ToList();
        writes.AddRange(call.Texts("keys").Chunk(SequencePayloads.ItemsMax).Select(keys => new ListMessages.Insert(position, keys)));
        writes.AddRange(added.SelectMany(item => ItemBatches.Of([item])).Select(part => new MapMessages.Put(part)));
        if (writes.Count > 0 && !await call.AskAsync<bool>(new ListMessages.HasOrder()).ConfigureAwait(false)) writes.Insert(0, new ListMessages.Begin());
        return await CallResults.DoneAsync((await call.GetObjectAsync().ConfigureAwait(false)).ApplyAllAsync(writes)).ConfigureAwait(false);
    }

    // A splice is several entries, and its removals would stay if the map refused a new item after them.
    private static void RequireStorable(StoredItem item)
    {
        if (Attachment.TryRead(item.Properties, out _))
            throw CallArguments.InvalidArgument("items", "has an attachment as a whole item: make it a property of the item, such as 'photo'");
        foreach (var (name, value) in item.Properties.Entries.ToArray().Append(new("", item.Itself!)))
        {
            if (!RecordPayloads.IsName(StoredItem.Field(item.Key, name))) throw OverLimit($"the name of the property '{Reject.Excerpt(name)}' is too long");
            if (!PayloadValue.IsWithinLimit(value)) throw OverLimit($"an item has at most {PayloadValue.BytesMaxText} bytes in a value");
        }

        static HhsException OverLimit(string why) => new(new(RejectCode.OverLimit, why));
    }

    private static async Task<Literal> GetAsync(CallArguments call)
    {
        var items = new PageItems(call);
        if (items.Table?.Contains(call.Text("key")) == false) return CallResults.Null;
        var found = await call.AskAsync<IReadOnlyList<StoredItem>>(items.WithVersions(new MapMessages.Get([call.Text("key")]))).ConfigureAwait(false);
        return items.ToJson(found.FirstOrDefault());
    }

    private static async Task<Literal> AllAsync(CallArguments call)
    {
        var items = new PageItems(call);
        var query = items.WithVersions(new MapMessages.Get { Table = items.Table });
        return items.ToJson(await call.AskAsync<IReadOnlyList<StoredItem>>(query).ConfigureAwait(false));
    }

    private static async Task<Literal> CountAsync(CallArguments call) =>
        await call.AskAsync<int>(new QueryMessages.Count(new PageQuery(call).Parse()) { Table = new PageItems(call).Table }).ConfigureAwait(false);

    private static async Task<Literal> FindAsync(CallArguments call) =>
        new PageItems(call).ToJson((await call.AskAsync<FoundItems>(ParseFind(call, isLive: false)).ConfigureAwait(false)).Items);

    private static string ParseKey(CallArguments call) => new PageItems(call).ParseKey();

    private static StoredItem ParseItem(CallArguments call, string key) => new PageItems(call).ParseItem(key);

    private static async Task<StoredItem?> ReadStoredItemAsync(CallArguments call) =>
        (await call.AskAsync<IReadOnlyList<StoredItem>>(new MapMessages.Get([ParseKey(call)])).ConfigureAwait(false)).FirstOrDefault();

    private static async Task<Literal> WriteAsync(CallArguments call, StoredItem item, bool replacesItem)
    {
        var record = await call.GetObjectAtVersionAsync().ConfigureAwait(false);
        await PageItemWriter.WriteAsync(record, item, replacesItem).ConfigureAwait(false);
        return CallResults.Null;
    }
}
