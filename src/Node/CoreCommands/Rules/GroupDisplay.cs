using System.Text;
using System.Text.Json.Nodes;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Formats the items of a group as a table and as JSON, for <c>hhs show</c>.</summary>
internal static class GroupDisplay
{
    /// <summary>Reads a group. <paramref name="target"/> is its name or id, as the user typed it.</summary>
    public static async Task<ObjectDisplay> ReadAsync(ObjectHandle handle, string target, Position? at)
    {
        var status = await new GroupHandle(handle).StatusAsync();
        var display = status.IsReady
            ? await ReadItemsAsync(handle, at, status.Sealer, status.IsSealer, status.Unsealed)
            : new(new(), [], [], GroupText.WhyNotReady(status, target));
        return display with { Warning = GroupText.WarningsOf(status) is [_, ..] warnings ? string.Join('\n', warnings) : null };
    }

    private static async Task<ObjectDisplay> ReadItemsAsync(ObjectHandle handle, Position? at, string sealer, bool isSealer, int unsealedCount)
    {
        // The final items are read first. A change between both reads then looks not final, which is the safe error.
        var final = ItemsOf(await handle.AskAsync<SpaceSnapshot>(new RuleMessages.ReadFinal([]), at)).ToHashSet();
        var snapshot = await handle.AskAsync<SpaceSnapshot>(new SpaceMessages.Read([]), at);
        var items = ItemsOf(snapshot).ToList();
        string author = await handle.AskAsync<string>(new RuleMessages.GetAuthor());
        var json = new StreamingJsonObject
        {
            ["maps"] = JsonLine.Array(snapshot.Members, map => map.Name),
            ["items"] = JsonLine.Each(items, item => new JsonObject
            {
                ["map"] = item.Map, ["key"] = item.Key, ["item"] = JsonLine.From(item.Properties), ["final"] = final.Contains(item),
            }),
            ["open"] = snapshot.OpenCount,
            ["author"] = author,
            ["sealer"] = sealer,
            ["unsealed"] = unsealedCount,
        };
        string open = snapshot.OpenCount == 0 ? "" : $"; {snapshot.OpenCount} wait for a decision, see 'hhs review'";
        string unsealed = unsealedCount == 0 ? "" : $"; {unsealedCount} not sealed yet by {(isSealer ? "this device" : sealer)}";
        return new(
            json,
            ["map", "key", "item", ""],
            items.Select(item => (string[])[item.Map, Report.Visible(item.Key), TextOf(item.Properties), final.Contains(item) ? "" : "not final"]),
            $"{items.Count} items in {snapshot.Members.Count} maps{open}{unsealed}; you write as {author}");
    }

    private static IEnumerable<Item> ItemsOf(SpaceSnapshot snapshot) =>
        from map in snapshot.Members.OfType<RecordMember>().OrderBy(map => map.Name, StringComparer.Ordinal)
        from fields in snapshot.FieldsOf(map).GroupBy(field => ItemLayout.ParseField(field.Name).Key!, StringComparer.Ordinal)
        let properties = fields.Select(field => KeyValuePair.Create(ItemLayout.ParseField(field.Name).Property, field.Value!))
        select new Item(map.Name, fields.Key, Literal.Map.FromPairs([.. properties]).Without(""));

    private static string TextOf(Literal.Map item) =>
        Report.Visible(Encoding.UTF8.GetString(ItemJson.Write(JsonText.Write(AttachmentNames.RedactReferences(item)))));

    private sealed record Item(string Map, string Key, Literal.Map Properties);
}
