using System.Data.Common;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Hhs.EntityFrameworkCore;

/// <summary>Asks the database about its own schema, of which the model may know only a part. Use it outside of a transaction.</summary>
internal sealed class Catalog(DbContext db, CancellationToken cancel)
{
    public bool IsPostgres => db.Database.ProviderName == "Npgsql.EntityFrameworkCore.PostgreSQL";

    /// <summary>Returns the name of the error's table. For a partition, that is the name of the whole table.</summary>
    public async Task<string?> TableOfAsync(ErrorNames error) =>
        IsPostgres && await ReadAsync(RootSql, error.Schema, error.Table).ConfigureAwait(false) is [[string root]] ? root : error.Table;

    /// <summary>Returns the columns of a unique index of PostgreSQL, each with whether a sequence gives it its default.</summary>
    public async Task<List<(string Name, bool HasSequence)>> IndexColumnsAsync(ErrorNames error) =>
        (await ReadAsync(IndexSql, error.Schema, error.Constraint).ConfigureAwait(false)).ConvertAll(row => ((string)row[0], (bool)row[1]));

    /// <summary>Returns the SQL that chooses a row's partition. MySQL does not name the table in its error, so it gives that of all tables.</summary>
    public async Task<string> PartitionKeyAsync(ErrorNames error)
    {
        var rows = IsPostgres ? ReadAsync(PartitionKeySql, error.Schema, error.Table) : ReadAsync(MySqlPartitionKeySql);
        return string.Join(' ', (await rows.ConfigureAwait(false)).Select(row => row[0]));
    }

    /// <summary>Returns each column of PostgreSQL that a sequence fills, with the sequence's last value and the column's highest.</summary>
    public async Task<List<(string Table, string Column, long Last, long Max)>> SequencesAsync() =>
        (await ReadAsync(SequencesSql).ConfigureAwait(false)).ConvertAll(row => ((string)row[0], (string)row[1], (long)row[2], (long)row[3]));

    /// <summary>Returns the highest value that an integer column has, or that SQLite has given out for it.</summary>
    public async Task<decimal> HighestAsync(IColumn column)
    {
        var sql = db.GetService<ISqlGenerationHelper>();
        string highest = $"SELECT MAX({sql.DelimitIdentifier(column.Name)}) FROM {sql.DelimitIdentifier(column.Table.Name, column.Table.Schema)}";
        var rows = await ReadAsync(highest).ConfigureAwait(false);
        if (db.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite")
            rows.AddRange(await ReadAsync("SELECT seq FROM sqlite_sequence WHERE name = @p0", column.Table.Name).ConfigureAwait(false));
        return rows.Where(row => row[0] is not DBNull).Select(row => Convert.ToDecimal(row[0], CultureInfo.InvariantCulture)).DefaultIfEmpty().Max();
    }

    // EF Core's own raw queries would apply the app's naming convention to the columns.
    private async Task<List<object[]>> ReadAsync(string sql, params string?[] values)
    {
        await db.Database.OpenConnectionAsync(cancel).ConfigureAwait(false);
        try
        {
            using var command = CreateCommand(sql, values);
            using var reader = await command.ExecuteReaderAsync(cancel).ConfigureAwait(false);
            List<object[]> rows = [];
            while (await reader.ReadAsync(cancel).ConfigureAwait(false)) rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(reader.GetValue)]);
            return rows;
        }
        // A related database, or a login with few rights, may lack a part of the catalog. The error's code then decides alone.
        catch (DbException error) when (DatabaseErrors.Classify(error, WriteStage.Writing).Kind != FailureKind.Temporary)
        {
            return [];
        }
        finally
        {
            await db.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private DbCommand CreateCommand(string sql, string?[] values)
    {
        var command = db.Database.GetDbConnection().CreateCommand();
        command.CommandText = sql;
        foreach (var (index, value) in values.Index())
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{index}", value ?? "");
            command.Parameters.Add(parameter);
        }
        return command;
    }

    // The table or index whose schema and name are the two parameters.
    private const string Named = "(SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = @p0 AND c.relname = @p1)";

    private const string RootSql = $"SELECT relname::text FROM pg_class WHERE oid = pg_partition_root({Named})";

    private const string PartitionKeySql = $"SELECT pg_get_partkeydef({Named})";

    private const string MySqlPartitionKeySql = "SELECT DISTINCT partition_expression FROM information_schema.partitions WHERE table_schema = DATABASE()";

    // A partition lacks the identity of its table's column.
    private const string IndexSql = $"""
        SELECT a.attname::text, a.attidentity <> '' OR COALESCE(pg_get_expr(d.adbin, d.adrelid), '') LIKE '%nextval(%'
        FROM pg_index i
        JOIN pg_attribute part ON part.attrelid = i.indrelid AND part.attnum = ANY (i.indkey[0:i.indnkeyatts - 1])
        JOIN pg_attribute a ON a.attrelid = COALESCE(pg_partition_root(i.indrelid), i.indrelid) AND a.attname = part.attname
        LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
        WHERE i.indexrelid = {Named}
        """;

    // The first part of the union finds the sequences in defaults, and the second those of identity columns.
    private const string SequencesSql = """
        SELECT t.relname::text, a.attname::text, q.last_value, CASE a.attlen WHEN 2 THEN 32767 WHEN 4 THEN 2147483647 ELSE 9223372036854775807 END
        FROM (
            SELECT p.refobjid, d.adrelid, d.adnum FROM pg_depend p JOIN pg_attrdef d ON d.oid = p.objid WHERE p.classid = 'pg_attrdef'::regclass
            UNION SELECT objid, refobjid, refobjsubid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'i'
        ) link (sequence_id, table_id, column_number)
        JOIN pg_class s ON s.oid = link.sequence_id
        JOIN pg_namespace n ON n.oid = s.relnamespace
        JOIN pg_sequences q ON q.schemaname = n.nspname AND q.sequencename = s.relname
        JOIN pg_class t ON t.oid = link.table_id AND NOT t.relispartition
        JOIN pg_attribute a ON a.attrelid = t.oid AND a.attnum = link.column_number
        WHERE q.last_value IS NOT NULL AND a.atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)
        """;
}
