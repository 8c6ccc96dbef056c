using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>The stored form of the reason why a write is in the review: a JSON array that begins with the kind. Later builds must read it.</summary>
internal static class ReasonCodec
{
    /// <exception cref="ArgumentException">No write to a group has such a reason.</exception>
    public static byte[] Write(SettledReason reason) => JsonText.Write(reason switch
    {
        SettledReason.ConditionFails(var index, var seen) => new Literal.Array("condition", index, seen),
        SettledReason.Inapplicable(var index, var why) => new Literal.Array("inapplicable", index, why.Code.ToString(), why.Detail),
        SettledReason.RuleFails { Error: null } rule => new Literal.Array("rule", rule.Map, rule.Key, rule.Reason),
        SettledReason.RuleFails rule => new Literal.Array("rule", rule.Map, rule.Key, rule.Reason, rule.Error),
        _ => throw new ArgumentException($"a write to a group is never refused as {reason.GetType().Name}", nameof(reason)),
    });

    /// <summary>Reads a reason. One of an unknown form becomes a general reason, so that it cannot keep the group from loading.</summary>
    public static SettledReason Read(ReadOnlySpan<byte> bytes)
    {
        if (!LiteralReader.TryRead(bytes, int.MaxValue, out var json, out _) || json is not Literal.Array array) return Unreadable;
        return array.Items switch
        {
            [Literal.String { Value: "condition" }, Literal.Number index, var seen] => new SettledReason.ConditionFails((int)index.Value, seen),
            [Literal.String { Value: "inapplicable" }, Literal.Number index, Literal.String code, Literal.String detail] =>
                new SettledReason.Inapplicable((int)index.Value, new(CodeOf(code.Value), detail.Value)),
            [Literal.String { Value: "rule" }, Literal.String map, Literal.String key, Literal.String reason, .. var rest] =>
                new SettledReason.RuleFails(map.Value, key.Value, reason.Value) { Error = rest is [Literal.String error] ? error.Value : null },
            _ => Unreadable,
        };
    }

    private static RejectCode CodeOf(string name) => Enum.TryParse<RejectCode>(name, out var code) ? code : RejectCode.InvalidOperation;

    private static readonly SettledReason Unreadable = new SettledReason.RuleFails("", "", "This release cannot read why the write was refused.");
}
