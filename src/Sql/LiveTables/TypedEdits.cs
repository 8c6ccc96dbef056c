using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Sql.Kept;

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

    /// <summary>Returns the change to an item, with each time converted to the time zone that it had before.</summary>
    public StoredItem KeepTimeZones(StoredItem written, StoredItem shown)
    {
        foreach (var column in _dependentColumns.Where(column => column.Typed?.IsCounter != true))
        {
            if (column.Type?.Parts is not null && written.Properties[column.Property] is { } json && Find(column, shown).Value is { } old)
                written = written.With(written.Properties.With(column.Property, KeepTimeZones(column.Type, json, old)));
            if (written.Properties[column.Property] is not Literal.String time || Find(column, shown) is not (_, Literal.String before)) continue;
            // A strictly typed column shows all times in UTC, so always restore the previous zone.
            // Other columns show the zone, so restore it only if the written time has none.
            if (column.IsStrict || TimeCells.KindOf(time.Value) == ColumnValues.Times)
                written = written.With(written.Properties.With(column.Property, TimeCells.InZoneOf(before.Value, time.Value)));
        }
        return written;
    }

    /// <summary>Returns the change to an item, with each new counter value replaced by an increment: the new value minus the old one.</summary>
    /// <remarks>
    /// An item can store the counter under a former property name, and the increment then uses that name.
    /// If the item lacks the counter, the old value is the property's default. The app's own increments work the same way.
    /// If the old or the new value is null, the value is set instead.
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

    // Restores the time zones of the times inside a JSON cell. EF Core writes the whole cell back, even if only one element has changed.
    // An unchanged time gets its previous text back. A new time gets the zone of the first previous time in the same property.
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
