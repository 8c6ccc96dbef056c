using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.EntityFrameworkCore;

/// <summary>Delays a scope's first publication after the start, until <see cref="FeedFollower"/> has looked for lost writes in its map.</summary>
/// <remarks>
/// The server can stop between a device's write and the next marker. If the tables are then restored, only the missing receipt shows it.
/// A publication before the pause would take the write from the devices. Any thread may call this class.
/// </remarks>
internal sealed class FirstComparisons(RowFamily family)
{
    private readonly ConcurrentDictionary<string, long> _waitingSince = new();
    private readonly ConcurrentDictionary<string, bool> _done = new();   // The values are unused.

    /// <summary>Returns true if the publication must wait. The row must come from the query that found the family running.</summary>
    public async Task<bool> MustWaitAsync(HhsScope row, CancellationToken cancel)
    {
        if (_done.ContainsKey(row.Scope)) return false;
        if (row.FeedCursor == await family.Maps.CursorAsync(row.Scope, cancel).ConfigureAwait(false)) return false;
        return Stopwatch.GetElapsedTime(_waitingSince.GetOrAdd(row.Scope, Stopwatch.GetTimestamp())) < WaitMax;
    }

    public void End(string scope)
    {
        _done[scope] = true;
        _waitingSince.TryRemove(scope, out _);
    }

    // Busy writers can keep the follower behind. It reports a lost write also after the publication.
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);
}
