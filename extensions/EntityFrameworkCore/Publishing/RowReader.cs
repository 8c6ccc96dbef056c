using System.Buffers;
using System.Buffers.Binary;
using System.Data.Common;
using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Reads and hashes the rows of scopes. A row that cannot be read does not keep it from reading the others.</summary>
internal sealed class RowReader : IDisposable
{
    private readonly DbContext _db;
    private readonly Dictionary<string, ScopeRows> _byScope;
    private readonly ArrayBufferWriter<byte> _buffer = new();
    private readonly Utf8JsonWriter _json;

    private RowReader(DbContext db, string[] scopes) =>
        (_db, _byScope, _json) = (db, scopes.ToDictionary(scope => scope, _ => new ScopeRows()), new(_buffer));

    public static Task<Dictionary<string, ScopeRows>> ReadAsync(RowFamily family, DbContext db, string[] scopes, CancellationToken cancel) =>
        ReadTablesAsync(family, db, scopes, (reader, table) => reader.ReadAsync(table, scopes, cancel), cancel);

    /// <summary>Reads those of the changed rows that a scope has, or else the whole scope.</summary>
    public static async Task<ScopeRows> ReadAsync(RowFamily family, DbContext db, string scope, ChangedRows changed, CancellationToken cancel)
    {
        var ids = changed.Ids.ToLookup(row => row.Table, row => row.Id);
        return (await ReadTablesAsync(family, db, [scope], ReadTableAsync, cancel).ConfigureAwait(false))[scope];

        Task ReadTableAsync(RowReader reader, RowTable table) =>
            changed.IsWhole ? reader.ReadAsync(table, [scope], cancel) : reader.ReadManyAsync(table, scope, ids[table], cancel);
    }

    public void Dispose() => _json.Dispose();

    private static async Task<Dictionary<string, ScopeRows>> ReadTablesAsync(
        RowFamily family, DbContext db, string[] scopes, Func<RowReader, RowTable, Task> read, CancellationToken cancel)
    {
        using var reader = new RowReader(db, scopes);
        // SqlClient reports a full pool with a plain InvalidOperationException, which must not be taken for an unreadable value.
        await db.Database.OpenConnectionAsync(cancel).ConfigureAwait(false);
        try
        {
            // The queries share no snapshot. With the children first, a row that is inserted meanwhile cannot lack its new parent.
            foreach (var table in family.Tables.Reverse()) await read(reader, table).ConfigureAwait(false);
            return reader._byScope;
        }
        finally
        {
            await db.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private async Task ReadAsync(RowTable table, string[] scopes, CancellationToken cancel)
    {
        try
        {
            foreach (var row in await QueryAsync(() => table.Queries.ReadAsync(_db, scopes, cancel), cancel).ConfigureAwait(false)) Add(row);
        }
        catch (Exception error) when (IsAboutValue(error))
        {
            if (scopes is not [var scope])
            {
                foreach (string[] half in scopes.Chunk((scopes.Length + 1) / 2)) await ReadAsync(table, half, cancel).ConfigureAwait(false);
                return;
            }
            await ReadSinglyAsync(table, scope, await table.Queries.IdsAsync(_db, scope, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
        }
    }

    private async Task ReadManyAsync(RowTable table, string scope, IEnumerable<string> ids, CancellationToken cancel)
    {
        try
        {
            foreach (var row in await QueryAsync(() => table.Queries.ReadManyAsync(_db, scope, ids, cancel), cancel).ConfigureAwait(false)) Add(row);
        }
        catch (Exception error) when (IsAboutValue(error))
        {
            await ReadSinglyAsync(table, scope, ids, cancel).ConfigureAwait(false);
        }
    }

    private async Task ReadSinglyAsync(RowTable table, string scope, IEnumerable<string> ids, CancellationToken cancel)
    {
        foreach (string id in ids)
        {
            try
            {
                if (await QueryAsync(() => table.Queries.ReadOneAsync(_db, scope, id, cancel), cancel).ConfigureAwait(false) is { } row) Add(row);
            }
            catch (Exception error) when (IsAboutValue(error))
            {
                AddUnreadable(table, scope, id, error);
            }
        }
    }

    private void Add(RowData row)
    {
        try
        {
            var rows = _byScope[row.Scope];
            rows.Hash += HashOf(row);
            rows.Rows.Add(row);
        }
        catch (Exception error) when (IsAboutValue(error))
        {
            AddUnreadable(row.Table, row.Scope, row.Id, error);
        }
    }

    private void AddUnreadable(RowTable table, string scope, string id, Exception error)
    {
        _byScope[scope].Hash += BinaryPrimitives.ReadUInt128LittleEndian(Hashes.Of(table.Name, id).ToByteArray());
        _byScope[scope].Unreadable.Add((table, id, error));
    }

    private UInt128 HashOf(RowData row)
    {
        _json.Reset();
        _buffer.ResetWrittenCount();
        _json.WriteStartArray();
        _json.WriteStringValue(row.Table.Name);
        _json.WriteStringValue(row.Id);
        for (int index = 0; index < row.Values.Length; index++) row.Table.Columns[index].Format.Write(_json, row.Values[index]);
        _json.Flush();
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(_buffer.WrittenSpan, hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }

    // On PostgreSQL, a value that the database cannot convert would end the caller's transaction.
    private async Task<T> QueryAsync<T>(Func<Task<T>> query, CancellationToken cancel)
    {
        if (_db.Database is not { ProviderName: WriteIsolation.Postgres, CurrentTransaction: { } transaction }) return await query().ConfigureAwait(false);
        await transaction.CreateSavepointAsync(nameof(RowReader), cancel).ConfigureAwait(false);
        try
        {
            var result = await query().ConfigureAwait(false);
            await transaction.ReleaseSavepointAsync(nameof(RowReader), cancel).ConfigureAwait(false);
            return result;
        }
        catch (Exception error) when (IsAboutValue(error))
        {
            await transaction.RollbackToSavepointAsync(nameof(RowReader), cancel).ConfigureAwait(false);
            await transaction.ReleaseSavepointAsync(nameof(RowReader), cancel).ConfigureAwait(false);
            throw;
        }
    }

    private static bool IsAboutValue(Exception error) => IsFromConversion(error) || DatabaseErrors.IsInvalidValue(error);

    // The app's converters can throw any exception, so only the signs of an outage are excluded.
    private static bool IsFromConversion(Exception error) =>
        error is not (DbException or IOException or TimeoutException or OperationCanceledException or OutOfMemoryException)
        && (error.InnerException is null || IsFromConversion(error.InnerException));
}
