using System.Collections;
using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Hhs.Sql;

/// <summary>Data reader for a query's rows. SQLite computes each row when it is read, so every read can be cancelled or exceed the memory limit.</summary>
/// <param name="rows">SQLite's reader.</param>
/// <param name="limits">The limits of the query.</param>
internal sealed class QueryRows(SqliteDataReader rows, QueryLimits limits) : DbDataReader
{
    public override bool Read() => Step(static rows => rows.Read(), default);

    public override bool NextResult() => Step(static rows => rows.NextResult(), default);

    public override Task<bool> ReadAsync(CancellationToken cancellationToken) => StepAsync(static rows => rows.Read(), cancellationToken);

    public override Task<bool> NextResultAsync(CancellationToken cancellationToken) => StepAsync(static rows => rows.NextResult(), cancellationToken);

    public override void Close()
    {
        limits.End();
        rows.Close();
    }

    public override int Depth => rows.Depth;

    public override int FieldCount => rows.FieldCount;

    public override bool HasRows => rows.HasRows;

    public override bool IsClosed => rows.IsClosed;

    public override int RecordsAffected => rows.RecordsAffected;

    public override object this[int ordinal] => rows[ordinal];

    public override object this[string name] => rows[name];

    public override bool GetBoolean(int ordinal) => rows.GetBoolean(ordinal);

    public override byte GetByte(int ordinal) => rows.GetByte(ordinal);

    public override long GetBytes(int ordinal, long dataOffset, byte[]? buffer, int bufferOffset, int length) =>
        rows.GetBytes(ordinal, dataOffset, buffer, bufferOffset, length);

    public override char GetChar(int ordinal) => rows.GetChar(ordinal);

    public override long GetChars(int ordinal, long dataOffset, char[]? buffer, int bufferOffset, int length) =>
        rows.GetChars(ordinal, dataOffset, buffer, bufferOffset, length);

    public override string GetDataTypeName(int ordinal) => rows.GetDataTypeName(ordinal);

    public override DateTime GetDateTime(int ordinal) => rows.GetDateTime(ordinal);

    public override decimal GetDecimal(int ordinal) => rows.GetDecimal(ordinal);

    public override double GetDouble(int ordinal) => rows.GetDouble(ordinal);

    public override IEnumerator GetEnumerator() => new DbEnumerator(this, closeReader: false);

    public override Type GetFieldType(int ordinal) => rows.GetFieldType(ordinal);

    public override T GetFieldValue<T>(int ordinal) => rows.GetFieldValue<T>(ordinal);

    public override float GetFloat(int ordinal) => rows.GetFloat(ordinal);

    public override Guid GetGuid(int ordinal) => rows.GetGuid(ordinal);

    public override short GetInt16(int ordinal) => rows.GetInt16(ordinal);

    public override int GetInt32(int ordinal) => rows.GetInt32(ordinal);

    public override long GetInt64(int ordinal) => rows.GetInt64(ordinal);

    public override string GetName(int ordinal) => rows.GetName(ordinal);

    public override int GetOrdinal(string name) => rows.GetOrdinal(name);

    public override DataTable GetSchemaTable() => rows.GetSchemaTable();

    public override Stream GetStream(int ordinal) => rows.GetStream(ordinal);

    public override string GetString(int ordinal) => rows.GetString(ordinal);

    public override TextReader GetTextReader(int ordinal) => rows.GetTextReader(ordinal);

    public override object GetValue(int ordinal) => rows.GetValue(ordinal);

    public override int GetValues(object[] values) => rows.GetValues(values!);

    public override bool IsDBNull(int ordinal) => rows.IsDBNull(ordinal);

    private Task<bool> StepAsync(Func<SqliteDataReader, bool> step, CancellationToken cancel)
    {
        try
        {
            return Task.FromResult(Step(step, cancel));
        }
        catch (Exception failure)
        {
            return Task.FromException<bool>(failure);
        }
    }

    private bool Step(Func<SqliteDataReader, bool> step, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        limits.ReadCancellation = cancel;
        try
        {
            return step(rows);
        }
        catch (SqliteException failure) when (limits.ExceptionFor(failure) is { } reason)
        {
            throw reason;
        }
    }
}
