using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the synced column that an error from saving a row is about.</summary>
internal static class FaultyColumn
{
    /// <summary>Returns null unless the error names exactly one synced column, or a constraint that has exactly one.</summary>
    public static RowColumn? Find(RowTable table, Exception error)
    {
        // A foreign key's plain value stands back for its reference.
        var synced = table.Columns.Append(table.SettableId).OfType<RowColumn>()
            .Where(column => !column.FollowsReference || !table.Columns.Any(other => other.Target is not null && other.Path.Name == column.Path.Name));
        return error switch
        {
            ValidationException invalid => OnlyOneOf(synced.Where(column => invalid.ValidationResult.MemberNames.Contains(column.Property.Name))),
            DbException database when ErrorNames.Of(database) is var names =>
                OnlyOneOf(synced.Where(column => column.Property.GetTableColumnMappings().Any(mapping => names.Include(mapping.Column)))),
            { InnerException: { } inner } => Find(table, inner),
            _ => null,
        };
    }

    private static RowColumn? OnlyOneOf(IEnumerable<RowColumn> columns) => columns.Distinct().ToList() is [var column] ? column : null;
}
