using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Checks a new transaction of this device. Its messages speak of items, and say how to stay within the limits.</summary>
/// <remarks>Readers check only the form, so the limit of a property decides no verdict.</remarks>
internal static class TransactionLimits
{
    public const int BytesMax = MemberView.OperationBytesMax;

    /// <summary>Returns the reason why a transaction must not enter the outbox, or null.</summary>
    public static Reject? Check(Literal.Map transaction, RuleBook rules) =>
        WhyTooLarge(transaction) ?? GroupItems.CheckForm(transaction) ?? FindLargeProperty(transaction, rules);

    private static Reject? WhyTooLarge(Literal.Map transaction)
    {
        if (PayloadBounds.IsCertainlyWithin(transaction, BytesMax)) return null;
        if (JsonText.Write(transaction).Length > BytesMax) return new(RejectCode.OverLimit, $"a transaction in a group has at most {BytesMax:N0} bytes");
        if (PayloadBounds.Check(transaction) is null) return null;
        return new(RejectCode.OverLimit, $"an item is nested too deeply: it has at most {ItemDepthMax} levels. Flatten it, or store a part as a string");
    }

    // Typed maps refuse such a property, so they could no longer change its item. A text may be as long as typing can make it.
    private static Reject? FindLargeProperty(Literal.Map transaction, RuleBook rules)
    {
        foreach (Literal.Map operation in transaction["ops"] is Literal.Array operations ? operations.Items : [])
        {
            var payload = (Literal.Map)operation["payload"]!;
            foreach (var (name, value) in payload["value"] is Literal.Map properties ? properties.Entries : [])
            {
                if (PayloadValue.IsWithinLimit(value)) continue;
                string property = $"the property '{Reject.Excerpt(name)}' of '{Reject.Excerpt(payload.Text("key")!)}'";
                if (value is Literal.String text && rules.Maps.GetValueOrDefault(operation.Text("member")!)?.IsText(name) == true)
                {
                    if (text.Value.Length <= SharedText.UnitsMax) continue;
                    return new(RejectCode.OverLimit, $"{property} is too long: a text has at most 131,072 characters");
                }
                return new(RejectCode.OverLimit, $"{property} has more than {PayloadValue.BytesMaxText} bytes of JSON. Split the item, or use an attachment");
            }
        }
        return null;
    }

    private const int ItemDepthMax = Limits.JsonDepthMax - 4;   // The transaction, its list, the operation and its payload enclose an item.
}
