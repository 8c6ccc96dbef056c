using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Sql.Kept;

/// <summary>Adjusts the edits that depend on the item's previous value. A time keeps its time zone, and a counter is changed by the difference.</summary>
/// <param name="columns">The table's columns.</param>
internal sealed class TypedEdits(IReadOnlyList<TableColumn> columns)
{
    private readonly TableColumn[] _dependentColumns = [.. columns.Where(column =>
        column is { Typed.IsCounter: true } or { Type.Kind: CellKind.Time } or { IsStrict: true, Type: { Kind: CellKind.ZonedTime } or { Parts: not null } })];

    /// <summary>Returns whether the edits of an item depend on its previous properties.</summary>
    public bool NeedsProperties(EditedItem item) => !item.IsNew && _dependentColumns.Any(column => item.Writes(column.Property));

    /// <summary>Returns the change to an item, with each time converted to the time zone that it had before.</summary>
    public StoredItem KeepTimeZones(StoredItem written, StoredItem shown)
    {
        foreach (var column in _dependentColumns.Where(column => column.Typed?.IsCounter != true))
        {
            if (column.Type?.Parts is not null && written.Properties[column.Property] is { } json && Find(column, shown).Value is { } old)
                written = written.With(written.Properties.With(column.Property, KeepTimeZones(column.Type, json, old)));
            if (written.Properties[column.Property] is not Literal.String time || Find(column, shown) is not (_, Literal.String before)) continue;
            // A column that is not strictly typed shows the time zone. If the writer specifies a zone there, keep that zone.
            if (column.IsStrict || TimeCells.KindOf(time.Value) == ColumnValues.Times)
                written = written.With(written.Properties.With(column.Property, TimeCells.InZoneOf(before.Value, time.Value)));
        }
        return written;
    }

    /// <summary>Returns the change to an item, with each new counter value replaced by an increment.</summary>
    /// <remarks>
    /// As in the app, an increment applies to the name under which the item stores the property, or starts from the default.
    /// An edit from or to null sets the value instead.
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

    // EF Core rewrites a whole list. An unchanged time keeps its stored text, and a new time gets the zone of the first previous time.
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
