namespace Hhs.Actors.Journal;

/// <summary>A journal whose disk or database server can be temporarily unavailable, and that supports a health check.</summary>
internal interface IMonitoredJournal : IJournal
{
    /// <summary>The reason why readers or writers are currently waiting for the store, or null if they are not.</summary>
    string? OutageReason => null;

    /// <summary>Checks that the store is writable, so that an outage is noticed before the next write.</summary>
    /// <param name="write">True to make a real write, which is the only way to detect a full disk.</param>
    /// <exception cref="JournalException">The store is not writable.</exception>
    void CheckHealth(bool write);
}
