using System.Text;
using Hhs.Actors.Attachments;

namespace Hhs.Replicas;

/// <summary>Finder of attachment references in payloads and in the items of an object's state.</summary>
/// <param name="searchedIds">
/// The ids of attachments that are about to be deleted. They are searched for in all text, because an app may store a reference inside a string.
/// </param>
internal sealed class ReferenceFinder(IReadOnlyCollection<ContentHash> searchedIds)
{
    private readonly IdMatcher _searchedIds = new(searchedIds);

    public List<Attachment> References { get; } = [];

    /// <summary>True if any text can matter, and not only references.</summary>
    public bool SearchesIds => !_searchedIds.IsEmpty;

    /// <summary>The searched ids that were found.</summary>
    public HashSet<ContentHash> FoundIds { get; } = [];

    /// <summary>Whether every value that may contain a reference could be parsed.</summary>
    public bool IsFullyRead { get; private set; } = true;

    /// <summary>Number of payloads and items that were examined.</summary>
    public int Work { get; private set; }

    /// <summary>Returns whether a JSON text may contain a reference or a searched id, and so is worth parsing.</summary>
    public bool MayHaveAny(ReadOnlySpan<byte> json) => ReferenceMarkers.MayContainReference(json) || _searchedIds.FindIn(json) is not null;

    public void SearchPayload(ReadOnlySpan<byte> json)
    {
        Work++;
        if (!MayHaveAny(json)) return;
        if (LiteralReader.TryRead(json, int.MaxValue, out var payload, out _)) SearchValue(payload);
        else IsFullyRead = false;
    }

    /// <summary>Searches a removed writer's entry only for the searched ids. Its files are not downloaded, but stay, in case it is restored.</summary>
    public void SearchIgnored(ObjectScope scope, int entry)
    {
        if (_searchedIds.IsEmpty) return;
        Work++;
        FoundIds.UnionWith(_searchedIds.FindIn(scope.TextOf(entry).Span) ?? []);
    }

    /// <summary>
    /// Searches the items of a collection for attachment references.
    /// If the collection is a collaborative text, its items (fragments of the text) must be in document order.
    /// </summary>
    public void SearchItems(StateCollection collection, IEnumerable<StateItem> items)
    {
        if (collection.Name.EndsWith(StateNames.Runs, StringComparison.Ordinal)) SearchText(items);
        else foreach (var item in items) SearchItem(collection, item);
    }

    // Searches a collaborative text for the attachment ids.
    // The text is stored in fragments (runs), which are concatenated first, because an id that was typed or edited can span several of them.
    private void SearchText(IEnumerable<StateItem> runs)
    {
        if (_searchedIds.IsEmpty) return;
        var texts = runs.Select(run => Read(run) is Literal.Array { Items: [_, _, Literal.String text] } ? text.Value : "").ToList();
        Work += texts.Count;
        FoundIds.UnionWith(_searchedIds.FindIn(Encoding.UTF8.GetBytes(string.Concat(texts))) ?? []);
    }

    private void SearchItem(StateCollection collection, StateItem item)
    {
        Work++;
        var inKey = _searchedIds.FindIn(item.Key.Span);
        if ((inKey is null && !MayHaveAny(item.Value.Span)) || Read(item) is not { } value) return;
        if (collection is { IsRemoved: { } isRemoved, Find: { } find }
            && ItemLayout.ParseField(Encoding.UTF8.GetString(item.Key.Span)) is ({ } key, var property))
        {
            // Skip the properties of a removed map item. They stay in the state only in case a concurrent change restores the item.
            if (isRemoved(ItemLayout.Field(key, ""))) return;
            // Overwritten initial values are normally ignored below. That is unsafe if the item was removed concurrently with a write.
            // The newer value may then belong to the removed item, and the initial value may still appear in a conflict.
            // So in that case, search all values.
            bool hasConcurrentRemoval = value is Literal.Array candidates && candidates.Items.Length > Values(value).Count();
            if (property.Length == 0 && !hasConcurrentRemoval && Values(value).Distinct().ToList() is [Literal.Map added])
                value = WithoutChanged(added, key, find);
        }
        FoundIds.UnionWith(inKey ?? []);
        SearchValue(value);
    }

    // Returns a map item's initial properties, without those that were overwritten later.
    // The state keeps the initial values, and stores each later value in a separate field.
    // An overwritten value is never shown again, so a reference in it must not keep a file alive.
    private static Literal.Map WithoutChanged(Literal.Map added, string key, Func<ReadOnlyMemory<byte>, StateItem?> find) =>
        Literal.Map.FromPairs([.. added.Entries.ToArray().Where(property => find(FieldOf(key, property.Key)) is null)]);

    private void SearchValue(Literal value)
    {
        References.AddRange(Attachment.FindIn(value));
        if (!_searchedIds.IsEmpty) FoundIds.UnionWith(_searchedIds.FindIn(JsonText.Write(value)) ?? []);
    }

    private Literal? Read(StateItem item)
    {
        if (LiteralReader.TryReadCanonical(item.Value.Span, out var value, out _)) return value;
        IsFullyRead = false;
        return null;
    }

    // Returns the values of a field's concurrent writes. Source: docs/protocol/states.md#collections.
    private static IEnumerable<Literal> Values(Literal candidates) =>
        ((candidates as Literal.Array)?.Items.ToArray() ?? []).OfType<Literal.Array>().Where(one => one.Items.Length == 3).Select(one => one.Items[2]);

    private static byte[] FieldOf(string key, string property) => Encoding.UTF8.GetBytes(ItemLayout.Field(key, property));
}
