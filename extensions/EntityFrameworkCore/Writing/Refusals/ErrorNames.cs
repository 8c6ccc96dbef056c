using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>The names in the database that an error has.</summary>
/// <remarks>Only PostgreSQL reports names apart from its message. A message can quote the user's values, but she could mislead only herself.</remarks>
internal sealed partial record ErrorNames(string? Schema, string? Table, string? Constraint, string[] Columns)
{
    public static ErrorNames Of(DbException error)
    {
        if (TextOf("TableName") is { } table) return new(TextOf("SchemaName"), table, TextOf("ConstraintName"), TextOf("ColumnName") is { } one ? [one] : []);
        var groups = (ConstraintText().Match(error.Message) is { Success: true } match ? match : ColumnsText().Match(error.Message)).Groups;
        string? sqlServerTable = ValueOf(SqlServerTableText().Match(error.Message).Groups["table"]);
        // The model need not have the name of a primary key.
        bool isPrimaryKey = sqlServerTable is not null && error.Message.StartsWith("Violation of PRIMARY KEY", StringComparison.Ordinal);
        string? constraint = isPrimaryKey ? PrimaryKey : ValueOf(groups["constraint"]);
        return new(null, ValueOf(groups["table"]) ?? sqlServerTable, constraint, [.. groups["column"].Captures.Select(capture => capture.Value)]);

        string? TextOf(string property) => error.GetType().GetProperty(property)?.GetValue(error) as string;

        static string? ValueOf(Group group) => group.Success ? group.Value : null;
    }

    /// <summary>Returns true if the error names this column, or a constraint on it.</summary>
    public bool Include(IColumn column) => (Table is null || AreSame(Table, column.Table.Name))
        && (Constraint is null ? Columns.Contains(column.Name) : ConstraintsOn(column).Contains(Constraint));

    /// <summary>Compares two names. A database can report a name in another case than the model has.</summary>
    public static bool AreSame(string? first, string? second) => string.Equals(first, second, StringComparison.OrdinalIgnoreCase);

    private static IEnumerable<string> ConstraintsOn(IColumn column) =>
    [
        .. column.Table.Indexes.Where(index => index.Columns.Contains(column)).Select(index => index.Name),
        .. column.Table.UniqueConstraints.Where(key => key.Columns.Contains(column)).Select(key => key.Name),
        .. column.Table.ForeignKeyConstraints.Where(key => key.Columns.Contains(column)).Select(key => key.Name),
        .. column.Table.PrimaryKey?.Columns.Contains(column) == true ? (string[])[PrimaryKey] : [],
    ];

    // MySQL's duplicate and foreign key, and then those of SQL Server.
    [GeneratedRegex("""for key '((?<table>[^'.]+)\.)?(?<constraint>[^']+)'$|CONSTRAINT `(?<constraint>[^`]+)` FOREIGN KEY"""
        + """|(unique index|KEY constraint) ['"](?<constraint>[^'"]+)""")]
    private static partial Regex ConstraintText();

    // SQLite's list, and then the single column of MySQL or SQL Server.
    [GeneratedRegex(@"(UNIQUE|NOT NULL) constraint failed: ((?<table>[^.',]+)\.(?<column>[^.',]+)(, |'))+|([Cc]olumn|Field) '(?<column>[^']+)'")]
    private static partial Regex ColumnsText();

    [GeneratedRegex(@"( in object|', table) '([^'.]*\.)+(?<table>[^'.]+)'")]
    private static partial Regex SqlServerTableText();

    // MySQL's name for each primary key.
    private const string PrimaryKey = "PRIMARY";
}
