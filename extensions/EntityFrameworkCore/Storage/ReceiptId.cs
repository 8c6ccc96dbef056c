using System.Text.Json.Nodes;
using Hhs.Actors.Collections;

namespace Hhs.EntityFrameworkCore;

/// <summary>Makes the <see cref="HhsWrite.Id"/> of a device's change, which must be the same in the check and in the feed.</summary>
internal static class ReceiptId
{
    // The user is left out, because the feed no longer knows a deleted user. Her writes would look lost, and pause the family.
    public static Guid Of(Change<JsonObject> change) => Hashes.Of(change.Name, change.WriteId, change.Key);
}
