using System.Globalization;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Sequence;

namespace Hhs.Replicas;

/// <summary>
/// Lets a transaction's condition match a value that has several representations, such as the decimals 0 and 0.00, or one instant in two time zones.
/// </summary>
/// <remarks>
/// Replicas compare the JSON in a condition exactly.
/// So if the stored value means the same as the expected value, the writer puts the stored representation into the condition.
/// Ordinary strings such as "1.10" and "1.1" must still differ, so a pattern says where the decimals and times are.
/// The pattern is a copy of the expected JSON, with a marker in place of each decimal or time.
/// </remarks>
internal static class EqualValues
{
    /// <summary>
    /// Returns the condition with an annotation that makes its decimals and times compare by value, so that 0 equals 0.00.
    /// <paramref name="pattern"/> marks where those values are. If it is null, the condition is returned unchanged.
    /// </summary>
    public static Requirement Annotate(Requirement condition, Literal? pattern) =>
        pattern is null ? condition : condition with { ByValue = new(Literal.Map.Of(("condition", condition.Literal), ("pattern", pattern))) };

    /// <summary>
    /// Returns the condition to write into an entry.
    /// Where an expected value equals the stored value but is written differently, such as 0 and 0.00, the stored form replaces it.
    /// </summary>
    public static Literal WithStoredValues(Requirement requirement, Settlement state) =>
        requirement.ByValue is { } annotations
            ? WithStoredValues(requirement.Literal, [.. annotations.Items.ToArray().Cast<Literal.Map>()], state)
            : requirement.Literal;

    /// <summary>
    /// Returns whether two JSON values are equal. The parts of <paramref name="wanted"/> that <paramref name="pattern"/> marks as decimals
    /// or times are compared by value, so that 0 equals 0.00.
    /// </summary>
    public static bool AreEqual(Literal wanted, Literal? pattern, Literal? stored)
    {
        if (wanted.Equals(stored)) return true;
        if (stored is null || wanted.Equals(pattern)) return false;
        return (wanted, pattern, stored) switch
        {
            (_, Literal.String { Value: NumberMark }, _) => NumberIn(wanted) is { } number && number == NumberIn(stored),
            (_, Literal.String { Value: MomentMark }, _) => MomentIn(wanted) is { } moment && moment == MomentIn(stored),
            (Literal.Map own, Literal.Map marks, Literal.Map other) =>
                own.Count == other.Count && own.Entries.ToArray().All(entry => AreEqual(entry.Value, marks[entry.Key], other[entry.Key])),
            (Literal.Array own, Literal.Array marks, Literal.Array other) =>
                own.Items.Length == other.Items.Length && own.Items.Length == marks.Items.Length
                && Enumerable.Range(0, own.Items.Length).All(i => AreEqual(own.Items[i], marks.Items[i], other.Items[i])),
            _ => false,
        };
    }

    private static Literal WithStoredValues(Literal condition, Literal.Map[] annotations, Settlement state)
    {
        if (condition is not Literal.Map map) return condition;
        var annotation = Array.Find(annotations, each => map.Equals(each["condition"]));
        if (annotation?["item"] is Literal.Map item) return UnchangedItemCondition.WithStoredValues(item, state) ?? map;
        if (map.Entries is [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only])
            return Literal.Map.Of((only.Key, new Literal.Array([.. parts.Items.ToArray().Select(part => WithStoredValues(part, annotations, state))])));
        if (annotation?["pattern"] is not { } pattern) return map;
        return state.Member(ContentHash.Parse(map.Text("member")!)) switch
        {
            RecordState record when map["equals"] is Literal.Map { Entries: [var field] } fields
                && record.Value(field.Key) is { } stored && AreEqual(field.Value, pattern, stored) => map.With("equals", fields.With(field.Key, stored)),
            ItemMap items when map["equals"] is Literal.Map { Entries: [var field] } fields && ItemLayout.ParseField(field.Key) is ({ } key, var name)
                && items[key]?[name] is { } stored && AreEqual(field.Value, pattern, stored) => map.With("equals", fields.With(field.Key, stored)),
            ReplayedState list when map["elementAt"] is Literal.Map element
                && ItemOf(list, element) is { } stored && AreEqual(element["value"]!, pattern, stored) => map.With("elementAt", element.With("value", stored)),
            _ => map,
        };
    }

    private static Literal? ItemOf(ReplayedState list, Literal.Map element)
    {
        int index = (int)((Literal.Number)element["index"]!).Value;
        var items = (list.Object as ReplicatedSequence)?.View(list.Version);
        return index >= 0 && index < items?.Count ? items[index] : null;
    }

    private static decimal? NumberIn(Literal value) =>
        decimal.TryParse(TextOf(value), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number) ? number : null;

    private static DateTimeOffset? MomentIn(Literal value) =>
        DateTimeOffset.TryParse(TextOf(value), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var moment) ? moment : null;

    private static string TextOf(Literal value) => value is Literal.String text ? text.Value : value.ToString();

    /// <summary>
    /// The marker that stands for a <see cref="decimal"/> in a pattern.
    /// A pattern is a copy of a JSON value that marks the parts to compare by value instead of as text.
    /// </summary>
    public const string NumberMark = "number";

    /// <summary>
    /// The marker that stands for a <see cref="DateTimeOffset"/> in a pattern.
    /// A pattern is a copy of a JSON value that marks the parts to compare by value instead of as text.
    /// </summary>
    public const string MomentMark = "moment";
}
