using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Hhs.EntityFrameworkCore;

/// <summary>Finds the columns by which a device may be able to widen its scope, although no query joins on them directly.</summary>
/// <remarks>They do not stop the start, because a rule can make them safe, and a user may be meant to choose her own area.</remarks>
internal static class WideningColumns
{
    /// <summary>Returns a sentence for each column and query.</summary>
    public static IEnumerable<string> Describe(IReadOnlyList<RowTable> tables, DbContext db) =>
        from table in tables
        from column in table.SettableColumns
        from queried in tables
        let cause = CauseOf(table, column, queried, db)
        where cause is not null
        select $"devices can set {table.Name}.{column.Path.Name}, and the query of {queried.Name} chooses rows {cause}";

    private static string? CauseOf(RowTable table, RowColumn column, RowTable queried, DbContext db)
    {
        if (JoinFinder.UseOf(table, column, queried, db) != ColumnUse.Harmless) return "by a condition on it";
        if (column.Target is not null) return null;
        var generated = ColumnPath.AllOf(table.EntityType).Where(path => path.Property.ValueGenerated.HasFlag(ValueGenerated.OnUpdate)).ToList();
        var joined = generated.Find(path => MayDependOn(path.Property, column.Property, generated.ConvertAll(other => other.Property))
            && JoinFinder.UseOf(table, path.Name, queried, db) != ColumnUse.Harmless);
        return joined is null ? null : $"by {joined.Name}, which the database can compute from it";
    }

    // Without SQL in the model, a trigger may compute the value from any column. So may another generated column that the SQL names.
    private static bool MayDependOn(IProperty computed, IProperty source, List<IProperty> generated) =>
        computed.GetComputedColumnSql() is not { Length: > 0 } sql
        || generated.Where(other => other != computed).Append(source).Any(other => sql.Contains(other.GetColumnName(), StringComparison.OrdinalIgnoreCase));
}
