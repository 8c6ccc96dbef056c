using Hhs.Actors.Node;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Hhs.Sql;

/// <summary>Enforces the cancellation and the memory limit of one query, from its first row to its last.</summary>
/// <remarks>
/// Memory use is measured for the whole process, so concurrent queries count against each other's limit.
/// SQLite has its own heap limit, but this class does not use it.
/// That limit would fail every SQLite call in the process, including the writes of the node's store.
/// </remarks>
/// <param name="database">The connection that runs the query.</param>
/// <param name="bytesMax">The memory for sorting, grouping and recursion, in addition to twice the size of the tables.</param>
/// <param name="cancel">Cancels the query.</param>
internal sealed class QueryLimits(SqliteConnection database, long bytesMax, CancellationToken cancel)
{
    private long _allowedBytes, _ceilingBytes;
    private bool _isOverLimit, _isEnded;
    private int _valueBytesBefore;

    /// <summary>The cancellation token of the call that is reading the next row.</summary>
    public CancellationToken ReadCancellation { get; set; }

    /// <summary>Applies the limits to all statements that the connection runs from now on.</summary>
    public void Apply()
    {
        using var size = database.CreateSqlCommand("select page_count * page_size from pragma_page_count, pragma_page_size");
        _allowedBytes = bytesMax + (2 * (long)size.ExecuteScalar()!);
        _ceilingBytes = raw.sqlite3_memory_used() + _allowedBytes;
        _valueBytesBefore = raw.sqlite3_limit(database.Handle, raw.SQLITE_LIMIT_LENGTH, ValueBytesMax);
        raw.sqlite3_progress_handler(database.Handle, StepsBetweenChecks, _ => MustStop() ? 1 : 0, null);
    }

    /// <summary>Removes the limits, so that a table can be filled.</summary>
    public void Remove()
    {
        if (database.Handle is null) return;   // A statement that failed during execution has already closed the connection.
        raw.sqlite3_limit(database.Handle, raw.SQLITE_LIMIT_LENGTH, _valueBytesBefore);
        raw.sqlite3_progress_handler(database.Handle, 0, null, null);
    }

    /// <summary>
    /// Makes SQLite abort any statements of the query that have not run yet. Call it before closing the reader, because closing would otherwise run them.
    /// </summary>
    public void End() => _isEnded = true;

    /// <summary>Returns the exception to throw for a statement that these limits have stopped; null for other failures.</summary>
    public Exception? ExceptionFor(SqliteException failure)
    {
        if (failure.SqliteErrorCode == raw.SQLITE_TOOBIG) return HhsException.Invalid($"a value or row of the query is longer than {ValueBytesMax >> 20} MiB");
        if (failure.SqliteErrorCode != raw.SQLITE_INTERRUPT) return null;
        if (!_isOverLimit) return new OperationCanceledException(ReadCancellation.IsCancellationRequested ? ReadCancellation : cancel);
        return HhsException.Invalid($"the query needs more than {_allowedBytes >> 20} MiB of memory: sort or group fewer rows, and limit each recursion");
    }

    private bool MustStop()
    {
        _isOverLimit |= raw.sqlite3_memory_used() > _ceilingBytes;
        return _isOverLimit || _isEnded || cancel.IsCancellationRequested || ReadCancellation.IsCancellationRequested;
    }

    /// <summary>The default memory limit in bytes.</summary>
    public const long BytesMax = 256 << 20;

    // The maximum size of a single value. Memory use is checked only between the steps of SQLite's virtual machine, and one step could
    // otherwise create a huge value.
    private const int ValueBytesMax = 64 << 20;
    private const int StepsBetweenChecks = 100;
}
