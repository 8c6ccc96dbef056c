using System.Data.Common;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;
using Microsoft.EntityFrameworkCore.Storage;

namespace Hhs.EntityFrameworkCore;

/// <summary>Creates the package's tables without a migration. The provider writes the statements, and this class makes them safe to repeat.</summary>
/// <remarks>The commands bypass EF Core, which would log a missing table, or a race between two instances, as an error.</remarks>
internal sealed partial class StorageScript(DatabaseFacade database)
{
    private readonly IModel _model = database.GetService<IDesignTimeModel>().Model;
    private readonly ISqlGenerationHelper _sql = database.GetService<ISqlGenerationHelper>();

    private List<(string Name, string? Schema)> Tables => field ??= [.. StorageModel.Types.Select(TableOf)];

    private bool IsMySql => database.ProviderName?.Contains("MySql", StringComparison.OrdinalIgnoreCase) == true;

    private bool IsSqlServer => database.ProviderName == WriteIsolation.SqlServer;

    public string Generate() => string.Concat(Statements().Select(statement => $"{statement}{Environment.NewLine}{Environment.NewLine}"));

    public async Task EnsureAsync(CancellationToken cancel)
    {
        await database.OpenConnectionAsync(cancel).ConfigureAwait(false);
        try
        {
            // An app's login may lack the right to create tables, which even a statement without effect needs.
            if (!await ExistAsync(cancel).ConfigureAwait(false)) await CreateAsync(cancel).ConfigureAwait(false);
        }
        catch (DbException)
        {
            // Another instance may have created them at the same time.
            if (!await ExistAsync(cancel).ConfigureAwait(false)) throw;
        }
        finally
        {
            await database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> ExistAsync(CancellationToken cancel)
    {
        try
        {
            foreach (var (name, schema) in Tables)
                await RunAsync($"SELECT 1 FROM {_sql.DelimitIdentifier(name, schema)} WHERE 1 = 0", null, cancel).ConfigureAwait(false);
            return true;
        }
        catch (DbException)
        {
            return false;
        }
    }

    private async Task CreateAsync(CancellationToken cancel)
    {
        var transaction = await database.GetDbConnection().BeginTransactionAsync(cancel).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            foreach (string statement in Statements()) await RunAsync(statement, transaction, cancel).ConfigureAwait(false);
            await transaction.CommitAsync(cancel).ConfigureAwait(false);
        }
    }

    private async Task RunAsync(string sql, DbTransaction? transaction, CancellationToken cancel)
    {
        using var command = database.GetDbConnection().CreateCommand();
        (command.CommandText, command.Transaction) = (sql, transaction);
        await command.ExecuteNonQueryAsync(cancel).ConfigureAwait(false);
    }

    private List<string> Statements()
    {
        var operations = database.GetService<IMigrationsModelDiffer>().GetDifferences(null, _model.GetRelationalModel());
        var schemas = operations.OfType<EnsureSchemaOperation>().Where(schema => Tables.Exists(table => table.Schema == schema.Name));
        var tables = operations.OfType<CreateTableOperation>().Where(table => Tables.Contains((table.Name, table.Schema)));
        var indexes = operations.OfType<CreateIndexOperation>().ToLookup(index => (index.Table, index.Schema));
        return [.. schemas.SelectMany(SqlOf), .. tables.SelectMany(table => StatementsOf(table, indexes[(table.Name, table.Schema)]))];
    }

    private IEnumerable<string> StatementsOf(CreateTableOperation table, IEnumerable<CreateIndexOperation> indexes)
    {
        var statements = SqlOf(table).Concat(indexes.SelectMany(SqlOf));
        if (IsSqlServer)
        {
            string name = _sql.DelimitIdentifier(table.Name, table.Schema).Replace("'", "''", StringComparison.Ordinal);
            return [string.Join(Environment.NewLine, [$"IF OBJECT_ID(N'{name}') IS NULL", "BEGIN", .. statements, "END;"])];
        }
        // MySQL can neither create an index conditionally nor roll a table back, so its indexes are part of the table's statement.
        if (IsMySql) statements = SqlOf(table).Select(statement => WithIndexes(statement, indexes));
        return statements.Select(statement => Creation().Replace(statement, "$0IF NOT EXISTS "));
    }

    private string WithIndexes(string createTable, IEnumerable<CreateIndexOperation> indexes)
    {
        var lines = from index in indexes
                    let columns = string.Join(", ", index.Columns.Select(_sql.DelimitIdentifier))
                    select $"{Environment.NewLine}    {(index.IsUnique ? "UNIQUE " : "")}INDEX {_sql.DelimitIdentifier(index.Name)} ({columns}),";
        return createTable.Insert(createTable.IndexOf('(', StringComparison.Ordinal) + 1, string.Concat(lines));
    }

    private IEnumerable<string> SqlOf(MigrationOperation operation) =>
        database.GetService<IMigrationsSqlGenerator>().Generate([operation], _model).Select(command => command.CommandText.Trim());

    private (string Name, string? Schema) TableOf(Type type) => _model.FindEntityType(type) is { } entity
        ? (entity.GetTableName()!, entity.GetSchema())
        : throw new InvalidOperationException("The model lacks the package's tables. Call AddRowTables() in OnModelCreating.");

    [GeneratedRegex(@"\ACREATE (TABLE|INDEX|UNIQUE INDEX) ")]
    private static partial Regex Creation();
}
