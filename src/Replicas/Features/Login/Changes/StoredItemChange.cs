namespace Hhs.Replicas;

/// <summary>A proposed change of one item, before its conversion to the app's class.</summary>
/// <param name="Key">The item's key. In a log, it is the hash of the entry.</param>
/// <param name="Before">The server's present item, or null if there is none.</param>
/// <param name="After">The changed item, or null for a removal. Both items can be null only if <see cref="Write"/> is set.</param>
internal sealed record StoredItemChange(string Key, Literal? Before, Literal? After) : IProposedChange
{
    /// <summary>True if the item is stored as one value, as in a log. False if it is stored property by property.</summary>
    public bool IsStoredWhole { get; init; }

    /// <summary>True if <see cref="After"/> is the result of a merge with concurrent writes, and differs from the item as it was written.</summary>
    public bool IsMerged { get; init; }

    /// <summary>True if the entry is a transaction. The refusal of one of its items rejects them all.</summary>
    public bool IsInTransaction { get; init; }

    /// <summary>The steps of the whole transaction. They are set only for a check that runs once for each write.</summary>
    public IReadOnlyList<TransactionStep>? Steps { get; init; }

    /// <summary>The write as its author made it. It is set only for a check that runs once for each write.</summary>
    public AuthoredWrite? Write { get; init; }

    /// <summary>Returns a map's item as one value: its properties, or its plain value. An item without properties is <c>true</c>.</summary>
    public static Literal? ValueOf(StoredItem? item) =>
        item is { Itself: Literal.Boolean { Value: true }, Properties: { Count: > 0 } properties } ? properties : item?.Itself;
}
