using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Replay;

/// <summary>Adds or edits an item of a map or list.</summary>
/// <param name="Item">The whole item as the user saw it after the write.</param>
/// <param name="Edit">The properties that the user set, and the amounts added to counters. Null if the user added the item.</param>
internal sealed record ItemPut(StoredItem Item, StoredItem? Edit) : WriteIntent(Item.Key)
{
    public override RejectedWrite ToRejected(string reason) => new(Key, LiteralReader.ReadTrusted(Item.ToText()), reason)
    {
        OwnValues = Edit is { Itself: Literal.Boolean { Value: true } } ? ValuesOf(Edit) : null,
    };

    private static Literal.Map ValuesOf(StoredItem edit) => Literal.Map.FromPairs(
    [
        .. edit.Properties.Entries.ToArray().Where(StoredItem.IsPresent),
        .. edit.Additions.Select(addition => KeyValuePair.Create(addition.Property, ItemNumber.ToLiteral(addition.Amount))),
    ]);
}

/// <summary>Removes an item of a map or list.</summary>
internal sealed record ItemRemoval(string Key) : WriteIntent(Key)
{
    public override RejectedWrite ToRejected(string reason) => new(Key, null, reason);
}

/// <summary>Creates the sequence of keys that orders a list.</summary>
internal sealed record OrderCreation() : WriteIntent("");

/// <summary>Inserts a key into a list's order, or moves it.</summary>
/// <param name="Key">The key.</param>
/// <param name="Item">The key's item; null if it does not exist yet, because a list writes a new key before its item.</param>
/// <param name="IsMove">Whether the key was in the order before.</param>
/// <param name="Behind">Some keys before the new place, nearest first. Null for the end of the list.</param>
internal sealed record KeyPlacement(string Key, StoredItem? Item, bool IsMove, IReadOnlyList<Literal>? Behind) : WriteIntent(Key)
{
    public override RejectedWrite? ToRejected(string reason) =>
        Item is null ? null : new ItemPut(Item, null).ToRejected(reason) with { OwnValues = Literal.Map.Empty };
}

/// <summary>Deletes a key from a list's order.</summary>
/// <param name="Key">The key.</param>
/// <param name="FollowsRemoval">Whether the key's item had been removed before.</param>
internal sealed record KeyRemoval(string Key, bool FollowsRemoval) : WriteIntent(Key);
