using Hhs.Actors.Objects;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a replicated append-only log.</summary>
public sealed class LogHandle(ObjectHandle handle) : TypedHandle<LogDelta>(handle)
{
    /// <summary>Returns a handle that reads and writes the log at the given version. See <see cref="ObjectHandle.At"/>.</summary>
    public LogHandle At(Position version) => new(Object.At(version));

    /// <summary>Appends a record, and returns the entry's hash.</summary>
    public Task<ContentHash> AppendAsync(Literal value, CancellationToken cancel = default) =>
        Object.ApplyAsync(new LogMessages.Append(ArgumentChecks.NotNull(value)), cancel);

    /// <summary>Returns the number of records.</summary>
    public Task<int> CountAsync(Position? at = null, CancellationToken cancel = default) => Object.AskAsync<int>(new LogMessages.GetCount(), at, cancel);

    /// <summary>Returns all records in order, or one page of them.</summary>
    /// <param name="skip">The number of results to skip.</param>
    /// <param name="take">The maximum number of results.</param>
    /// <param name="at">An earlier version to read; null for the latest local version.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<IReadOnlyList<LogRecord>> RecordsAsync(
        int skip = 0,
        int take = int.MaxValue,
        Position? at = null,
        CancellationToken cancel = default) =>
        Object.AskAsync<IReadOnlyList<LogRecord>>(new LogMessages.GetRecords(skip, take), at, cancel);
}
