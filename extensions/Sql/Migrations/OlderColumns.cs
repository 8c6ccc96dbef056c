namespace Hhs.Sql;

/// <summary>Reads the column definitions of earlier releases, which did not store what a column shows.</summary>
internal static class OlderColumns
{
    /// <summary>Determines whether a column shows the key, a property or another part of an item.</summary>
    /// <remarks>If a property was named like a built-in column, those releases added a trailing blank to its name, as in "key ".</remarks>
    public static TableColumn WithRole(TableColumn column, IReadOnlyList<TableColumn> builtIn, HashSet<string> properties, bool hasTypes)
    {
        if (builtIn.FirstOrDefault(each => each.Property == column.Property) is { } same) return column with { Role = same.Role };
        if (builtIn.FirstOrDefault(each => $"{each.Property} " == column.Property) is { } namesake) return column with { Property = namesake.Property };
        return (column.Property, properties.Contains(column.Property)) switch
        {
            (TableColumns.Value, false) when column.Type is null => column with { Role = ColumnRole.Item },
            (TableColumns.More, false) when column.Type is null => column with { Role = ColumnRole.Rest },
            // The items have their own property "more", which is also the name of the JSON column for extra properties.
            // Earlier releases gave this property a JSON column, whatever its values were.
            (TableColumns.More, true) when hasTypes => column with { Holds = ColumnValues.Json, Type = new(CellKind.Any) },
            _ => column,
        };
    }
}
