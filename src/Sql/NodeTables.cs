using System.Data.Common;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Sql.Kept;
using Hhs.Sql.Postgres;
using Hhs.Sql.Sqlite;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>Objects of a node as tables that are kept in a file.</summary>
public static class NodeTables
{
    /// <summary>Has a database show objects as tables, which follow them until what is answered is disposed of.</summary>
    /// <remarks>
    /// What is in it from before goes on from there. Any program can read it, also while it is written. The table of a private object is not encrypted,
    /// and this call does not ask first. Anybody who can read the database, or a backup of it, reads that table. A question by
    /// <see cref="NodeQueries.QueryRawAsync"/> writes nothing to the disk.
    /// </remarks>
    /// <param name="node">The node.</param>
    /// <param name="target">A SQLite file, which is made if there is none, or an address of PostgreSQL: <c>postgresql://user@host/database</c>.</param>
    /// <param name="objects">The objects, by their names here or their ids; <see cref="TableChoice.Typed{T}"/> makes a table for EF Core and Dapper.</param>
    /// <param name="takeEdits">Whether what programs write to the tables is written to the objects, in the name of this node. It can be undone there.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>The tables, filled.</returns>
    /// <exception cref="HhsException">There is no such object, the file cannot have its table, or edits wait there for another node.</exception>
    public static async Task<ObjectTables> TablesAsync(
        this HhsNode node, string target, IEnumerable<TableChoice> objects, bool takeEdits = false, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(node);
        var chosen = Given.Items(objects);
        cancel.ThrowIfCancellationRequested();
        var tables = Open(node, target);
        try
        {
            foreach (var choice in chosen)
            {
                await tables.TakeOverAsync(isSure: false, cancel).ConfigureAwait(false);
                await tables.ChooseAsync(choice, takeEdits, cancel).ConfigureAwait(false);
            }
            tables.Begin();
            await tables.WhenFilledAsync(cancel).ConfigureAwait(false);
            return tables;
        }
        catch
        {
            await tables.LeaveAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Opens a database with tables; with none yet, or none at all, one is made.</summary>
    /// <param name="node">The node.</param>
    /// <param name="target">A file, or an address of PostgreSQL.</param>
    /// <exception cref="HhsException">It cannot have tables.</exception>
    internal static ObjectTables Open(HhsNode node, string target)
    {
        try
        {
            if (!PostgresAddress.IsOne(target)) GuardedFiles.RequireNoNodeFile(target);
            TablesDatabase database = PostgresAddress.IsOne(target) ? PostgresTables.Open(PostgresAddress.Read(target)) : SqliteTables.Open(target);
            return new(node, database, PostgresAddress.Argument(target));
        }
        catch (Exception failure) when (failure is DbException or ArgumentException or IOException)
        {
            throw new HhsException(new(Model.RejectCode.InvalidOperation, $"{PostgresAddress.Shown(target)}{CannotHave}{WordsOf(target, failure)}"));
        }
    }

    /// <summary>What a database's complaint means to people.</summary>
    internal static string WordsOf(string target, Exception failure) => failure switch
    {
        SqliteException { SqliteErrorCode: CannotOpen } when Directory.Exists(target) => "that is a folder: name a file in it",
        SqliteException { SqliteErrorCode: CannotOpen } when Path.GetDirectoryName(Path.GetFullPath(target)) is { } folder && !Directory.Exists(folder) =>
            $"there is no folder {folder}",
        SqliteException sqlite => MemoryTables.WordsOf(sqlite),
        DbException postgres => PostgresTrouble.WordsOf(postgres, target),
        GuardedFileException guarded => $"it is {guarded.Kind}: name another file",
        HhsException => failure.Message.Split(CannotHave)[^1],
        _ => failure.Message,
    };

    private const string CannotHave = " cannot have tables: ";
    private const int CannotOpen = 14;
}
