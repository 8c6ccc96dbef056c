using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;

namespace Hhs.Node;

/// <summary>Describes a partial copy, as text or as JSON.</summary>
internal static class PartialCopyText
{
    /// <summary>Returns a description with the selected range, the snapshot's signer and arrival time, and the number of unconfirmed local changes.</summary>
    public static string Of(PartStatus part) =>
        $"partial copy: {part.Holds}, from a snapshot signed by {part.ClaimedBy}, received at {Time(part)}. {Missing(part)}{Unconfirmed(part.Unconfirmed)}";

    public static JsonObject Json(PartStatus part) => new()
    {
        ["holds"] = part.Holds, ["claimedBy"] = part.ClaimedBy.ToString(), ["takenAt"] = Time(part), ["unconfirmed"] = part.Unconfirmed,
    };

    private static string Missing(PartStatus part)
    {
        if (part.IsWholeComing) return "The history, which proves it, is on its way.";
        return part.Holds == PartSelection.All.Text ? "The history is not here." : "The rest of the object is not here.";
    }

    private static string Unconfirmed(int count) => count switch
    {
        0 => "",
        1 => " 1 change written here is not confirmed by a peer yet.",
        _ => string.Create(CultureInfo.InvariantCulture, $" {count} changes written here are not confirmed by a peer yet."),
    };

    private static string Time(PartStatus part) => part.TakenAt.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
