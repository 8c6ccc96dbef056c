using Hhs.Actors.Telemetry;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>Tracks the outage of a database, and reports it at once while callers continue to retry.</summary>
/// <param name="store">The store's name in messages.</param>
internal sealed class Outage(string store)
{
    private readonly Lock _changing = new();
    private volatile string? _why;
    private volatile bool _isEnding;

    /// <summary>The message that describes the current outage, or null if the database is reachable.</summary>
    internal string? Why => _why;

    /// <summary>Whether the node is stopping. A call then fails as soon as the database is known to be unreachable.</summary>
    internal bool IsEnding => _isEnding;

    /// <summary>Receives the store's log messages, such as the beginning and the end of an outage.</summary>
    internal Action<string>? Tell { get; set; }

    internal void Begin(Exception failure)
    {
        lock (_changing)
        {
            if (_why is not null) return;
            _why = $"The journal in {store} does not answer: {failure.Message.TrimEnd('.')}. Reads and writes wait for it";
            JournalMetrics.Unavailable(1);
            Tell?.Invoke(_why);
        }
    }

    /// <summary>Ends the current outage, if there is one, because the database has responded.</summary>
    internal void End()
    {
        if (_why is null) return;
        lock (_changing) if (HasEnded()) Tell?.Invoke($"The journal in {store} answers again");
    }

    /// <summary>Stops callers from waiting for an unreachable database, because the node is stopping. A reachable database is still used.</summary>
    internal void EndWaits() => _isEnding = true;

    /// <summary>Clears the outage and its metric without a log message, because the store is being closed.</summary>
    internal void Leave()
    {
        lock (_changing) HasEnded();
    }

    private bool HasEnded()
    {
        if (_why is null) return false;
        _why = null;
        JournalMetrics.Unavailable(-1);
        return true;
    }
}
