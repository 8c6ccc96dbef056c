using System.Text.Json;

namespace Hhs.Replicas;

/// <summary>One change within a transaction. The entry has only the result, but the app's tables may need the way there.</summary>
/// <param name="Key">The item's key.</param>
/// <param name="Values">
/// An object with the properties that this step has written, if a later step changes or removes the same item.
/// It is undefined for an item's last step, which leads to the values in the entry.
/// </param>
internal sealed record TransactionStep(string Key, JsonElement Values = default)
{
    /// <summary>Returns the steps in the untrusted parts of a transaction.</summary>
    public static IReadOnlyList<TransactionStep> AllIn(IReadOnlyList<Literal.Map> parts) =>
    [
        .. TransactionSteps.Read(parts)
            .Select(step => new TransactionStep(step.Key, step.Values is null ? default : ToJson(step.Values)))
            .Where(step => step.Values.ValueKind != JsonValueKind.Null),   // The stored form of null is an object too.
    ];

    private static JsonElement ToJson(Literal.Map values)
    {
        var written = values.Entries.ToArray().Select(each => (each.Key, each.Value.Equals(ItemJson.Absent) ? ItemJson.Null : each.Value));
        return JsonElement.Parse(ItemJson.Write(JsonText.Write(Literal.Map.Of([.. written]))), new() { MaxDepth = Limits.JsonTextDepthMax });
    }
}
