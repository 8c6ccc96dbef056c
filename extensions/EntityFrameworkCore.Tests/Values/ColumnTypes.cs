using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Builders;

namespace Hhs.EntityFrameworkCore.Tests.Values;

/// <summary>The parts of <see cref="SampleDb"/> that depend on the database.</summary>
/// <param name="Types">The types of the columns that do not have the provider's default.</param>
/// <param name="Caseless">A collation that ignores case.</param>
/// <param name="AsText">Returns SQL for the exact text of a column.</param>
/// <param name="HasZones">True if the default types for times accept only UTC.</param>
internal sealed record ColumnTypes(Dictionary<string, string> Types, string Caseless, Func<string, string> AsText, bool HasZones)
{
    public static ColumnTypes Of(DatabaseFacade database) => database switch
    {
        _ when database.IsSqlite() => Sqlite,
        _ when database.IsMySql() => MySql,
        _ => Postgres,
    };

    /// <summary>Adds the collation <see cref="Caseless"/> to a model, if the database lacks it.</summary>
    public void AddCollation(ModelBuilder model)
    {
        if (this == Postgres) model.HasCollation(Caseless, locale: "und-u-ks-level2", provider: "icu", deterministic: false);
    }

    public void Configure(ModelBuilder model, EntityTypeBuilder<Sample> sample)
    {
        AddCollation(model);
        sample.Property(s => s.Caseless).UseCollation(Caseless);
        foreach (var (column, type) in Types) sample.Property(column).HasColumnType(type);
    }

    private static readonly ColumnTypes Sqlite = new(
        new() { ["Padded"] = "char(6)", ["Price"] = "numeric", ["Birthday"] = "date" }, "NOCASE", column => $"quote({column})", HasZones: false);

    private static readonly ColumnTypes Postgres = new(
        new()
        {
            ["Padded"] = "character(6)", ["Json"] = "jsonb", ["Narrow"] = "real", ["Birthday"] = "date",
            ["Clock"] = "timestamp without time zone", ["Seconds"] = "timestamp(0) without time zone",
        },
        "caseless", column => $"quote_nullable({column})", HasZones: true);

    private static readonly ColumnTypes MySql = new(
        new() { ["Padded"] = "char(6)", ["Json"] = "json", ["Narrow"] = "float", ["Birthday"] = "date", ["Clock"] = "timestamp(6)", ["Seconds"] = "datetime" },
        "utf8mb4_0900_ai_ci", column => $"ifnull(hex(concat({column})), 'NULL')", HasZones: false);
}
