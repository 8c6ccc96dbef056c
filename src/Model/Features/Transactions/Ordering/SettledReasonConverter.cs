using System.Diagnostics;
using System.Text.Json;
using Hhs.Model.Settling;

namespace Hhs.Model.Json.Converters;

/// <summary>The JSON converter for a <see cref="SettledReason"/>. It writes an object whose <c>kind</c> field names the case.</summary>
/// <remarks>
/// It is written by hand because the JSON source generator cannot handle two types with the same simple name.
/// Both this hierarchy and that of transaction outcomes have a case named <c>Revived</c>.
/// </remarks>
public sealed class SettledReasonConverter : FormConverter<SettledReason>
{
    /// <inheritdoc/>
    protected override Literal ToLiteral(SettledReason value, FieldNames names) => value switch
    {
        SettledReason.ConditionFails(var index, var seen) => Literal.Map.Of((Kind, "conditionFails"), (names["Index"], index), (names["Seen"], seen)),
        SettledReason.Dismissed(var by) => Literal.Map.Of((Kind, "dismissed"), (names["By"], by.ToString())),
        SettledReason.Inapplicable(var index, var (code, detail)) =>
            Literal.Map.Of((Kind, "inapplicable"), (names["Index"], index), (names["Code"], code.ToString()), (names["Detail"], detail)),
        SettledReason.MemberVoid(var member) => Literal.Map.Of((Kind, "memberVoid"), (names["Member"], member.ToString())),
        SettledReason.NotAllowed(var capability) => Literal.Map.Of((Kind, "notAllowed"), (names["Capability"], capability)),
        SettledReason.Resolved => Literal.Map.Of((Kind, "resolved")),
        SettledReason.Revived => Literal.Map.Of((Kind, "revived")),
        SettledReason.RuleFails(var map, var key, var reason) { Error: var error } =>
            Literal.Map.Of((Kind, "ruleFails"), (names["Map"], map), (names["Key"], key), (names["Reason"], reason), (names["Error"], error ?? "")),
        _ => throw new UnreachableException(value.GetType().Name),
    };

    /// <inheritdoc/>
    protected override SettledReason FromLiteral(Literal literal, FieldNames names)
    {
        var map = FieldNames.As<Literal.Map>(literal, "an object");
        return map.Text(Kind) switch
        {
            "conditionFails" => new SettledReason.ConditionFails(names.Whole(map, "Index"), names.Get<Literal>(map, "Seen")),
            "dismissed" => new SettledReason.Dismissed(names.Hash(map, "By")),
            "inapplicable" => new SettledReason.Inapplicable(names.Whole(map, "Index"), new(
                Enum.TryParse<RejectCode>(names.Text(map, "Code"), out var code) ? code : throw new JsonException("the code of the reason is not known here"),
                names.Text(map, "Detail"))),
            "memberVoid" => new SettledReason.MemberVoid(names.Hash(map, "Member")),
            "notAllowed" => new SettledReason.NotAllowed(names.Text(map, "Capability")),
            "resolved" => new SettledReason.Resolved(),
            "revived" => new SettledReason.Revived(),
            "ruleFails" => new SettledReason.RuleFails(names.Text(map, "Map"), names.Text(map, "Key"), names.Text(map, "Reason"))
            {
                Error = names.Text(map, "Error") is [_, ..] error ? error : null,
            },
            _ => throw new JsonException($"the kind of the reason is not known here: '{Kind}' says which it is"),
        };
    }

    private const string Kind = "kind";
}
