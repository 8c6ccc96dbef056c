using Hhs.Actors.Collections;
using Hhs.Model.Json;
using Hhs.Model.Types.Record;

namespace Hhs.Sql.Kept;

/// <summary>Edits that depend on the item as the table showed it: a time keeps its zone, and a counter takes the difference.</summary>
/// <param name="columns">The table's columns.</param>
internal sealed class TypedEdits(IReadOnlyList<TableColumn> columns)
{
    private readonly TableColumn[] _depending = [.. columns.Where(column =>
        column is { Typed.IsCounter: true } or { Type.Kind: CellKind.Time } or { IsStrict: true, Type: { Kind: CellKind.ZonedTime } or { Parts: not null } })];

    /// <summary>Whether the edits of an item need its properties.</summary>
    public bool NeedsProperties(EditedItem item) => !item.IsNew && _depending.Any(column => item.Writes(column.Property));

    /// <summary>The change of an item, with its times in the zones that they had.</summary>
    public StoredItem InZones(StoredItem written, StoredItem shown)
    {
        foreach (var column in _depending.Where(column => column.Typed?.IsCounter != true))
        {
            if (column.Type?.Parts is not null && written.Properties[column.Property] is { } json && Find(column, shown).Value is { } old)
                written = written.With(written.Properties.With(column.Property, InZones(column.Type, json, old)));
            if (written.Properties[column.Property] is not Literal.String time || Find(column, shown) is not (_, Literal.String before)) continue;
            // Other tables show the zone, so a writer that names one means it.
            if (column.IsStrict || TimeCells.KindOf(time.Value) == ColumnValues.Times)
                written = written.With(written.Properties.With(column.Property, TimeCells.InZoneOf(before.Value, time.Value)));
        }
        return written;
    }

    /// <summary>The change of an item, with additions in the place of its counters.</summary>
    /// <remarks>As for the app, an addition goes to the name that the item has, or begins at the default. From and to null an edit is a count.</remarks>
    public StoredItem WithAdditions(StoredItem written, StoredItem shown)
    {
        foreach (var column in _depending.Where(column => column.Typed?.IsCounter == true))
        {
            var (name, stored) = Find(column, shown);
            var before = stored is null ? column.Typed!.Missing : TypedCells.Show(column.Type!, stored);
            if (!ItemNumber.TryRead(before, out decimal from) || !ItemNumber.TryRead(written.Properties[column.Property], out decimal to)) continue;
            written = written.With(written.Properties.Without(column.Property)).Adding(name ?? column.Property, to - from, start: from);
        }
        return written;
    }

    // EF Core writes all of a list again. A time that was there stays as it was, and another gets the zone of the first.
    private static Literal InZones(CellType type, Literal written, Literal before)
    {
        var had = new Dictionary<(CellPart, long? Microseconds), string>();
        _ = CellPart.Convert(type, before, (part, value) =>
        {
            if (TimeIn(part, value) is var (text, moment) && had.TryAdd((part, moment), text)) had.TryAdd((part, null), text);
            return value;
        });
        return CellPart.Convert(type, written, (part, value) => TimeIn(part, value) is not var (text, moment) ? value
            : had.GetValueOrDefault((part, moment)) ?? TimeCells.InZoneOf(had.GetValueOrDefault((part, null), ""), text)) ?? written;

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
