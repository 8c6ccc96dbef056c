using System.Runtime.InteropServices;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types.Log;

namespace Hhs.Actors.Node;

/// <summary>A replicated list at whose end everybody appends.</summary>
public sealed partial class LogHandle(ObjectHandle handle) : TypedHandle<LogDelta>(handle)
{
    /// <summary>The log as somebody saw it, who reads and writes there: see <see cref="ObjectHandle.At"/>.</summary>
    public LogHandle At(Position version) => new(Object.At(version));

    /// <summary>Appends a record.</summary>
    public Task<ContentHash> AppendAsync(Literal value, CancellationToken cancel = default) =>
        Object.ApplyAsync(new LogMessages.Append(Given.NotNull(value)), cancel);

    /// <summary>Number of records.</summary>
    public Task<int> CountAsync([Optional] Position? at, CancellationToken cancel) => Object.AskAsync<int>(new LogMessages.GetCount(), at, cancel);

    /// <summary>The records in order, or a part of them.</summary>
    /// <param name="skip">How many to leave out at the beginning.</param>
    /// <param name="take">How many at most.</param>
    /// <param name="at">A version of the past; null for all that is known.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<LogRecord>> RecordsAsync(
        [Optional] int skip,
        [Optional, DefaultParameterValue(int.MaxValue)] int take,
        [Optional] Position? at,
        CancellationToken cancel) =>
        Object.AskAsync<IReadOnlyList<LogRecord>>(new LogMessages.GetRecords(skip, take), at, cancel);
}
