namespace Hhs.Model.Types.Record;

/// <summary>Additions to the items of a record that is a map, see <see cref="ItemNumbers"/>.</summary>
public sealed partial class ReplicatedRecord
{
    /// <summary>Sums of many additions by their fields, each with the version at which it was last read.</summary>
    internal Dictionary<string, (DagVersion At, ItemNumbers.Sum[] Sums)> LongSums => field ??= new(StringComparer.Ordinal);

    /// <summary>Whether a field holds the amounts of a property, and nothing that readers are shown.</summary>
    /// <remarks>A key can have slashes, and a property can be called "+". So the name alone does not tell.</remarks>
    internal bool IsAmount(string field) =>
        ItemAddition.PropertyFieldOf(field) is { } of
        && WasWritten(of)
        && WasWritten(ItemLayout.Field(ItemLayout.Of(of).Key!, ""))
        && !WasWritten(ItemLayout.Field(of, ""));

    /// <summary>Whether anybody may ever have added to a field.</summary>
    internal bool HasAmounts(string field) => WasWritten(ItemAddition.FieldOf(field));

    /// <summary>Whether any entry writes or removes a field.</summary>
    internal bool WasWritten(string field) => Scope.Log.TryFind(TagFilter.Of(FieldTag(field)), out _);

    /// <summary>The addition that an entry makes to a field; null if it makes none.</summary>
    internal ItemAddition? AdditionIn(int entry, string field) =>
        PayloadOf(entry)["fields"] is Literal.Map fields ? ItemAddition.In(fields, field, areAll: Scope.Held is null || !Scope.Log.IsOfBase(entry)) : null;
}
