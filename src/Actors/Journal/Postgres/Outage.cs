using Hhs.Actors.Telemetry;

namespace Hhs.Actors.Journal.Postgres;

/// <summary>Outage of a database: reported at once, however long callers go on waiting for it.</summary>
/// <param name="store">The store's name for people.</param>
internal sealed class Outage(string store)
{
    private readonly Lock _changing = new();
    private volatile string? _why;
    private volatile bool _isEnding;

    /// <summary>Why nothing can be stored for the moment; null if the database answers.</summary>
    internal string? Why => _why;

    /// <summary>Whether the node is ending: then a call fails as soon as the database is known to be away.</summary>
    internal bool IsEnding => _isEnding;

    /// <summary>Told when it begins and when it is over, in whole sentences.</summary>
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

    /// <summary>The database has answered.</summary>
    internal void End()
    {
        if (_why is null) return;
        lock (_changing) if (HasEnded()) Tell?.Invoke($"The journal in {store} answers again");
    }

    /// <summary>The node is ending. A database that answers is used as before.</summary>
    internal void EndWaits() => _isEnding = true;

    /// <summary>Nobody waits for the database any more, whether it answers or not.</summary>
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
