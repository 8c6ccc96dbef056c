using System.Globalization;
using Hhs.Model.Json;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Equality of values that have several spellings: the decimals 0 and 0.00, or one moment in two time zones.</summary>
/// <remarks>
/// Replicas compare the literals of a condition exactly. So the writer puts the stored spelling into the condition, where that is the wanted value.
/// A pattern tells where such values are, since the texts "1.10" and "1.1" differ: it is the literal with a mark in the place of each.
/// </remarks>
internal static class EqualValues
{
    /// <summary>The condition, compared by value where the pattern has marks. Without a pattern it stays as it is.</summary>
    public static Requirement Note(Requirement condition, Literal? pattern) =>
        pattern is null ? condition : condition with { ByValue = new(Literal.Map.Of(("condition", condition.Literal), ("pattern", pattern))) };

    /// <summary>The condition for an entry, with values spelled as the space has them.</summary>
    public static Literal Spelled(Requirement requirement, Settlement now) =>
        requirement.ByValue is { } notes ? Spelled(requirement.Literal, [.. notes.Items.ToArray().Cast<Literal.Map>()], now) : requirement.Literal;

    /// <summary>Whether two literals are the same value, by the pattern of the first.</summary>
    public static bool Are(Literal wanted, Literal? pattern, Literal? stored)
    {
        if (wanted.Equals(stored)) return true;
        if (stored is null || wanted.Equals(pattern)) return false;
        return (wanted, pattern, stored) switch
        {
            (_, Literal.String { Value: NumberMark }, _) => NumberIn(wanted) is { } number && number == NumberIn(stored),
            (_, Literal.String { Value: MomentMark }, _) => MomentIn(wanted) is { } moment && moment == MomentIn(stored),
            (Literal.Map own, Literal.Map marks, Literal.Map other) =>
                own.Count == other.Count && own.Entries.ToArray().All(entry => Are(entry.Value, marks[entry.Key], other[entry.Key])),
            (Literal.Array own, Literal.Array marks, Literal.Array other) =>
                own.Items.Length == other.Items.Length && own.Items.Length == marks.Items.Length
                && Enumerable.Range(0, own.Items.Length).All(i => Are(own.Items[i], marks.Items[i], other.Items[i])),
            _ => false,
        };
    }

    private static Literal Spelled(Literal condition, Literal.Map[] notes, Settlement now)
    {
        if (condition is not Literal.Map map) return condition;
        var note = Array.Find(notes, each => map.Equals(each["condition"]));
        if (note?["item"] is Literal.Map item) return SameItem.Spelled(item, now) ?? map;
        if (map.Entries is [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only])
            return Literal.Map.Of((only.Key, new Literal.Array([.. parts.Items.ToArray().Select(part => Spelled(part, notes, now))])));
        if (note?["pattern"] is not { } pattern) return map;
        return now.Member(ContentHash.Parse(map.Text("member")!)) switch
        {
            RecordState record when map["equals"] is Literal.Map { Entries: [var field] } fields
                && record.Value(field.Key) is { } stored && Are(field.Value, pattern, stored) => map.With("equals", fields.With(field.Key, stored)),
            ReplayedState list when map["elementAt"] is Literal.Map element
                && ItemOf(list, element) is { } stored && Are(element["value"]!, pattern, stored) => map.With("elementAt", element.With("value", stored)),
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
        decimal.TryParse(SpelledIn(value), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal number) ? number : null;

    private static DateTimeOffset? MomentIn(Literal value) =>
        DateTimeOffset.TryParse(SpelledIn(value), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var moment) ? moment : null;

    private static string SpelledIn(Literal value) => value is Literal.String text ? text.Value : value.ToString();

    /// <summary>Mark of a <see cref="decimal"/> in a pattern.</summary>
    public const string NumberMark = "number";

    /// <summary>Mark of a <see cref="DateTimeOffset"/> in a pattern.</summary>
    public const string MomentMark = "moment";
}
