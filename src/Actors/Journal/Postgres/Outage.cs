using Hhs.Sqlite;

namespace Hhs.Actors;

/// <summary>
/// Tracks whether the database is unreachable. It reports an outage in the log and the metrics as soon as it begins, while the callers are still retrying.
/// </summary>
/// <param name="store">The store's name in messages.</param>
internal sealed class Outage(string store)
{
    private readonly Lock _lock = new();
    private volatile string? _reason;
    private volatile bool _isStopping;

    /// <summary>The message that describes the current outage, or null if the database is reachable.</summary>
    internal string? Reason => _reason;

    /// <summary>Whether the node is stopping. A call then fails as soon as the database is known to be unreachable.</summary>
    internal bool IsStopping => _isStopping;

    /// <summary>Receives the store's log messages, such as the beginning and the end of an outage.</summary>
    internal Action<string>? Log { get; set; }

    internal void Begin(Exception failure)
    {
        lock (_lock)
        {
            if (_reason is not null) return;
            _reason = $"The journal in {store} does not answer: {failure.Message.TrimEnd('.')}. Reads and writes wait for it";
            JournalMetrics.Unavailable(1);
            Log?.Invoke(_reason);
        }
    }

    /// <summary>Ends the current outage, if there is one, because the database has responded.</summary>
    internal void End()
    {
        if (_reason is null) return;
        lock (_lock) if (TryClear()) Log?.Invoke($"The journal in {store} answers again");
    }

    /// <summary>Stops callers from waiting for an unreachable database, because the node is stopping. A reachable database is still used.</summary>
    internal void EndWaits() => _isStopping = true;

    /// <summary>Clears the outage and its metric without a log message, because the store is being closed.</summary>
    internal void Clear()
    {
        lock (_lock) TryClear();
    }

    private bool TryClear()
    {
        if (_reason is null) return false;
        _reason = null;
        JournalMetrics.Unavailable(-1);
        return true;
    }
}
