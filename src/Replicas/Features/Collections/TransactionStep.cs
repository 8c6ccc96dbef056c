using System.Text.Json;

namespace Hhs.Actors.Collections;

/// <summary>One change within a transaction. The entry has only the result, but the app's tables may need the way there.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Values">
/// An object with the properties that this step has written, if a later step changes or removes the same item.
/// It is undefined for an item's last step, which leads to the values in the entry.
/// </param>
internal sealed record TransactionStep(string Key, JsonElement Values = default);
