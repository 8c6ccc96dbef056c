using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Adjusts edited values whose meaning depends on the item's previous value.
/// An edited time keeps its previous time zone, and an edited counter becomes an increment.
/// </summary>
/// <param name="columns">The table's columns.</param>
internal sealed class TypedEdits(IReadOnlyList<TableColumn> columns)
{
    private readonly TableColumn[] _dependentColumns = [.. columns.Where(column =>
        column is { Typed.IsCounter: true } or { Type.Kind: CellKind.Time } or { IsStrict: true, Type: { Kind: CellKind.ZonedTime } or { Parts: not null } })];

    /// <summary>
    /// Returns whether the item's previous properties must be fetched to translate its edits.
    /// That is so if an edit writes a counter or a time to an existing item.
    /// </summary>
    public bool NeedsProperties(EditedItem item) => !item.IsNew && _dependentColumns.Any(column => item.Writes(column.Property));

    /// <summary>Converts the time values in a change back to their previous time zones, and returns the adjusted change.</summary>
    public StoredItem KeepTimeZones(StoredItem written, StoredItem shown)
    {
        foreach (var column in _dependentColumns.Where(column => column.Typed?.IsCounter != true))
        {
            if (column.Type?.Parts is not null && written.Properties[column.Property] is { } json && Find(column, shown).Value is { } old)
                written = written.With(written.Properties.With(column.Property, KeepTimeZones(column.Type, json, old)));
            if (written.Properties[column.Property] is not Literal.String time || Find(column, shown) is not (_, Literal.String before)) continue;
            // Decide whether the edited time gets its previous zone back.
            // A strictly typed column shows all times in UTC and hides the zone, so always restore the zone there.
            // Other columns show the zone, so restore it only if the written time has none.
            if (column.IsStrict || TimeCells.KindOf(time.Value) == ColumnValues.Times)
                written = written.With(written.Properties.With(column.Property, TimeCells.InZoneOf(before.Value, time.Value)));
        }
        return written;
    }

    /// <summary>
    /// Replaces the counter values in a change with increments, and returns the adjusted change. For example, an edit from 10 to 7 becomes -3.
    /// </summary>
    /// <remarks>
    /// As in the app's own increments, a missing counter starts at the property's default, and a counter stored under a former property
    /// name keeps that name. An edit from or to null has no difference, so it sets the value.
    /// </remarks>
    public StoredItem WithIncrements(StoredItem written, StoredItem shown)
    {
        foreach (var column in _dependentColumns.Where(column => column.Typed?.IsCounter == true))
        {
            var (name, stored) = Find(column, shown);
            var before = stored is null ? column.Typed!.Missing : TypedCells.ToCell(column.Type!, stored);
            if (!ItemNumber.TryRead(before, out decimal from) || !ItemNumber.TryRead(written.Properties[column.Property], out decimal to)) continue;
            written = written.With(written.Properties.Without(column.Property)).Adding(name ?? column.Property, to - from, start: from);
        }
        return written;
    }

    // Restores the time zones inside a JSON cell. EF Core writes the whole cell back, even if only one element has changed.
    // So this method gives each unchanged time its previous text. A new time gets the zone that the same property's first time had before.
    private static Literal KeepTimeZones(CellType type, Literal written, Literal before)
    {
        var previousTimes = new Dictionary<(CellPart, long? Microseconds), string>();
        _ = CellPart.Convert(type, before, (part, value) =>
        {
            if (TimeIn(part, value) is var (text, moment) && previousTimes.TryAdd((part, moment), text)) previousTimes.TryAdd((part, null), text);
            return value;
        });
        return CellPart.Convert(type, written, (part, value) => TimeIn(part, value) is not var (text, moment) ? value
            : previousTimes.GetValueOrDefault((part, moment)) ?? TimeCells.InZoneOf(previousTimes.GetValueOrDefault((part, null), ""), text)) ?? written;

        static (string, long)? TimeIn(CellPart part, Literal value) =>
            part.Type!.Kind is CellKind.Time or CellKind.ZonedTime && value is Literal.String { Value: var text } && TimeCells.TryRead(text, out var time)
                ? (text, time.UtcTicks / TimeSpan.TicksPerMicrosecond) : null;
    }

    private (string? Name, Literal? Value) Find(TableColumn column, StoredItem item)
    {
        var properties = item.Properties.Entries.ToArray();
        int found = TypedProperty.Find(column, [.. properties.Select(property => property.Key)], columns);
        return found < 0 ? default : (properties[found].Key, properties[found].Value);
    }
}
