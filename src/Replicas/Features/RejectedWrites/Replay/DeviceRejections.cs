using Hhs.Actors.Collections;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Replay;

/// <summary>The codes of the writes that a device rejects by itself. Source: docs/rows/refusals.md#refused-writes.</summary>
/// <remarks>They follow from the reason, so the rejected writes that an earlier release has stored get them too.</remarks>
internal static class DeviceRejections
{
    /// <summary>Returns the detail for the rejection of an item, or null if the reason has no code.</summary>
    public static RefusalDetail? DetailOf(string key, string reason) => reason switch
    {
        ItemIntentWriter.ItemIsGone or RejectedAdditions.Reason => new("gone", TableOf(key)),
        ItemRebaser.PartChanged => new("conflict", TableOf(key)),
        LogReplay.RightLost => new("not-allowed"),
        _ => null,
    };

    private static string? TableOf(string key) => MapTable.NameOf(key) is { Length: > 0 } table ? table : null;
}
