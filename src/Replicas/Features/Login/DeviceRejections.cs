namespace Hhs.Replicas;

/// <summary>The reasons and codes of the writes that a device rejects by itself. Source: docs/rows/refusals.md#refused-writes.</summary>
/// <remarks>The codes follow from the reason, so the rejected writes that an earlier release has stored get them too.</remarks>
internal static class DeviceRejections
{
    /// <summary>The reason for an edit of an item that was removed.</summary>
    public const string ItemIsGone = "the item no longer exists";

    /// <summary>The reason for a write to an item whose addition was rejected.</summary>
    public const string AdditionRejected = "the item was added in a transaction that was rejected";

    /// <summary>The reason for an edit that cannot be merged, because the server has erased the history.</summary>
    public const string PartChanged = "this part of the item was changed, and its history was erased";

    /// <summary>The reason for a write whose key has lost the right to write.</summary>
    public const string RightLost = "the author had lost the right to write";

    /// <summary>Returns the detail for the rejection of an item, or null if the reason has no code.</summary>
    public static RefusalDetail? DetailOf(string key, string reason) => reason switch
    {
        ItemIsGone or AdditionRejected => new("gone", TableOf(key)),
        PartChanged => new("conflict", TableOf(key)),
        RightLost => new("not-allowed"),
        _ => null,
    };

    private static string? TableOf(string key) => MapTable.NameOf(key) is { Length: > 0 } table ? table : null;
}
