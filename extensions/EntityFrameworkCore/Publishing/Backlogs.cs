using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.EntityFrameworkCore;

/// <summary>Postpones the comparison of a scope while a device is sending its backlog. The moving version shows that on any instance.</summary>
/// <remarks>A value that is published in the middle of a backlog could conflict with the device's next edit, and hide it for a moment.</remarks>
internal sealed class Backlogs
{
    private readonly ConcurrentDictionary<string, (long Since, long Version)> _running = new();

    /// <summary>Returns true if the version has moved again since the scope was postponed.</summary>
    public bool GoesOn(string scope, long version) => _running.TryGetValue(scope, out var seen) && seen.Version != version && Postpone(scope, version);

    /// <summary>Notes that the version has moved. Returns false if the scope has waited too long, so that busy writers cannot starve the others.</summary>
    public bool Postpone(string scope, long version)
    {
        long since = _running.TryGetValue(scope, out var seen) ? seen.Since : Stopwatch.GetTimestamp();
        _running[scope] = (since, version);
        return Stopwatch.GetElapsedTime(since) < WaitMax;
    }

    public void End(string scope) => _running.TryRemove(scope, out _);

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);
}
