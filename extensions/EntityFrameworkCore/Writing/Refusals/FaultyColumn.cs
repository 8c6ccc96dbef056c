using System.ComponentModel.DataAnnotations;
using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the synced column that an error from saving a row is about.</summary>
/// <remarks>Only PostgreSQL reports names apart from its message. A message can quote the user's values, but she could mislead only herself.</remarks>
internal static partial class FaultyColumn
{
    /// <summary>Returns null unless the error names exactly one synced column, or a constraint that has exactly one.</summary>
    public static RowColumn? Find(RowTable table, Exception error)
    {
        var synced = table.Columns.Append(table.SettableId).OfType<RowColumn>();
        return error switch
        {
            ValidationException invalid => OnlyOneOf(synced.Where(column => invalid.ValidationResult.MemberNames.Contains(column.Property.Name))),
            DbException database when NamesIn(database) is var names =>
                OnlyOneOf(synced.Where(column => column.Property.GetTableColumnMappings().Any(mapping => names.Include(mapping.Column)))),
            { InnerException: { } inner } => Find(table, inner),
            _ => null,
        };
    }

    private static RowColumn? OnlyOneOf(IEnumerable<RowColumn> columns) => columns.Distinct().ToList() is [var column] ? column : null;

    private static Names NamesIn(DbException error)
    {
        if (TextOf("TableName") is { } table) return new(table, TextOf("ConstraintName"), TextOf("ColumnName") is { } column ? [column] : []);
        var groups = (Constraint().Match(error.Message) is { Success: true } constraint ? constraint : Columns().Match(error.Message)).Groups;
        return new(ValueOf(groups["table"]), ValueOf(groups["constraint"]), [.. groups["column"].Captures.Select(capture => capture.Value)]);

        string? TextOf(string property) => error.GetType().GetProperty(property)?.GetValue(error) as string;

        static string? ValueOf(Group group) => group.Success ? group.Value : null;
    }

    /// <summary>The names in the database that an error has.</summary>
    private sealed record Names(string? Table, string? Constraint, string[] Columns)
    {
        // MySQL can have table names in lower case.
        public bool Include(IColumn column) => (Table is null || Table.Equals(column.Table.Name, StringComparison.OrdinalIgnoreCase))
            && (Constraint is null ? Columns.Contains(column.Name) : ConstraintsOn(column).Contains(Constraint));

        private static IEnumerable<string> ConstraintsOn(IColumn column) =>
        [
            .. column.Table.Indexes.Where(index => index.Columns.Contains(column)).Select(index => index.Name),
            .. column.Table.UniqueConstraints.Where(key => key.Columns.Contains(column)).Select(key => key.Name),
            .. column.Table.ForeignKeyConstraints.Where(key => key.Columns.Contains(column)).Select(key => key.Name),
            .. column.Table.PrimaryKey?.Columns.Contains(column) == true ? (string[])["PRIMARY"] : [],   // MySQL's name for each primary key
        ];
    }

    // MySQL's duplicate and foreign key, and then those of SQL Server.
    [GeneratedRegex("""for key '((?<table>[^'.]+)\.)?(?<constraint>[^']+)'$|CONSTRAINT `(?<constraint>[^`]+)` FOREIGN KEY"""
        + """|(unique index|KEY constraint) ['"](?<constraint>[^'"]+)""")]
    private static partial Regex Constraint();

    // SQLite's list, and then the single column of MySQL or SQL Server.
    [GeneratedRegex(@"(UNIQUE|NOT NULL) constraint failed: ((?<table>[^.',]+)\.(?<column>[^.',]+)(, |'))+|([Cc]olumn|Field) '(?<column>[^']+)'")]
    private static partial Regex Columns();
}
