using Hhs.Login;

namespace Hhs.EntityFrameworkCore;

/// <summary>Describes the columns of a family's tables, so that a page's queries compare their values as C# does.</summary>
/// <remarks>
/// The first class has the columns whose kind is the same in all tables, which also serves a query of the whole map.
/// A table's other columns are in a class of their own, which the first class lists under the table's key prefix. Source: docs/protocol/login.md#schemas.
/// </remarks>
internal static class RowSchema
{
    public static string Write(IReadOnlyList<RowTable> tables)
    {
        List<Column> columns = [.. WithinLimit(tables)];
        var byName = columns.ToLookup(column => column.Name, column => column.Facts);
        var isShared = columns.ToLookup(column => byName[column.Name].Distinct().Count() == 1);
        var first = ClassOf(isShared[true].DistinctBy(column => column.Name));
        List<Literal> ofTables = [];
        foreach (var own in isShared[false].GroupBy(column => column.KeyPrefix))
        {
            ofTables.Add(ClassOf(own));
            first = first.With(own.Key, Literal.Map.Of(("class", ofTables.Count)));
        }
        return new Literal.Array([first, .. ofTables]).ToString();
    }

    // A page can do without a column that is compared as it is stored, so the limit leaves those out first.
    private static IEnumerable<Column> WithinLimit(IReadOnlyList<RowTable> tables)
    {
        int bytesLeft = LoginMessage.Schema.JsonBytesMax - tables.Sum(table => BytesOf(table.KeyPrefix, Literal.Map.Empty) + ClassReferenceBytes);
        var columns = tables.SelectMany(table => table.Columns.Select(column => new Column(table.KeyPrefix, column.JsonName, FactsOf(column))));
        foreach (var column in columns.OrderBy(column => column.Facts.Count == 0))
        {
            int bytes = BytesOf(column.Name, column.Facts);
            if (bytes > bytesLeft) continue;
            bytesLeft -= bytes;
            yield return column;
        }
    }

    // A reference travels as a key, whatever type its column has.
    private static Literal.Map FactsOf(RowColumn column) =>
        column is { Target: null, Format.QueryKind: { } kind } ? Literal.Map.Of(("kind", kind)) : Literal.Map.Empty;

    private static Literal.Map ClassOf(IEnumerable<Column> columns) => Literal.Map.Of([.. columns.Select(column => (column.Name, (Literal)column.Facts))]);

    private static int BytesOf(string name, Literal.Map facts) => JsonText.Write(Literal.Map.Of((name, facts))).Length;

    private const int ClassReferenceBytes = 20;   // The most that "class", its index and an empty class add.

    private sealed record Column(string KeyPrefix, string Name, Literal.Map Facts);
}
