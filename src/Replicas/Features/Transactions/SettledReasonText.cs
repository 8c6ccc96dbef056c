using System.Diagnostics;
using System.Globalization;
using Hhs.Model.Settling;

namespace Hhs.Replicas;

/// <summary>Writes a <see cref="SettledReason"/> as a <see cref="TextTuple"/>. Its JSON converter would add System.Text.Json to a page's download.</summary>
internal static class SettledReasonText
{
    public static string Write(SettledReason reason) => reason switch
    {
        SettledReason.ConditionFails(var index, var seen) => TextTuple.Pack("conditionFails", TextOf(index), seen.ToString()),
        SettledReason.Dismissed(var by) => TextTuple.Pack("dismissed", by.ToString()),
        SettledReason.Inapplicable(var index, var (code, detail)) => TextTuple.Pack("inapplicable", TextOf(index), code.ToString(), detail),
        SettledReason.MemberVoid(var member) => TextTuple.Pack("memberVoid", member.ToString()),
        SettledReason.NotAllowed(var capability) => TextTuple.Pack("notAllowed", capability),
        SettledReason.Resolved => TextTuple.Pack("resolved"),
        SettledReason.Revived => TextTuple.Pack("revived"),
        SettledReason.RuleFails(var map, var key, var why) { Error: var error } => TextTuple.Pack("ruleFails", map, key, why, error),
        _ => throw new UnreachableException(reason.GetType().Name),
    };

    public static SettledReason Read(string text) => TextTuple.Unpack(text) switch
    {
        ["conditionFails", { } index, var seen] => new SettledReason.ConditionFails(IndexOf(index), TextTuple.Parse<Literal>(seen)),
        ["dismissed", var by] => new SettledReason.Dismissed(ContentHash.Parse(by)),
        ["inapplicable", { } index, { } code, var detail] => new SettledReason.Inapplicable(IndexOf(index), new(Enum.Parse<RejectCode>(code), detail!)),
        ["memberVoid", var member] => new SettledReason.MemberVoid(ContentHash.Parse(member)),
        ["notAllowed", var capability] => new SettledReason.NotAllowed(capability!),
        ["resolved"] => new SettledReason.Resolved(),
        ["revived"] => new SettledReason.Revived(),
        ["ruleFails", { } map, { } key, { } why, var error] => new SettledReason.RuleFails(map, key, why) { Error = error },
        _ => throw new FormatException("the kind of the reason is not known here"),
    };

    private static string TextOf(int index) => index.ToString(CultureInfo.InvariantCulture);

    private static int IndexOf(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
