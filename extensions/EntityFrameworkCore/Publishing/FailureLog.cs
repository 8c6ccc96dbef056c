using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Logs an outage once, however many scopes and attempts fail, and again every ten minutes while it lasts. Any thread may call it.</summary>
internal sealed partial class FailureLog(RowFamily family)
{
    private readonly Lock _lock = new();
    private readonly HashSet<object> _failing = [];
    private long _loggedAt;

    /// <summary>Notes that some work has failed. Its owner repeats the work, and calls <see cref="Clear"/> with the same object after a success.</summary>
    public void Report(object work, Exception error)
    {
        PublishingMetrics.Failures.Add(1, PublishingMetrics.TagOf(family));
        lock (_lock)
        {
            bool isKnown = _failing.Count > 0 && Stopwatch.GetElapsedTime(_loggedAt) < RepeatEvery;
            _failing.Add(work);
            if (isKnown) return;
            _loggedAt = Stopwatch.GetTimestamp();
            LogFailing(family.Log, error, family.Name);
        }
    }

    public void Clear(object work)
    {
        lock (_lock)
        {
            if (_failing.Remove(work) && _failing.Count == 0) LogRecovered(family.Log, family.Name);
        }
    }

    [LoggerMessage(100, LogLevel.Error, "The rows of '{Family}' cannot be published. Devices keep the rows that they have, and the server tries again. "
        + Advice)]
    private static partial void LogFailing(ILogger log, Exception error, string family);

    [LoggerMessage(101, LogLevel.Information, "The rows of '{Family}' are published again")]
    private static partial void LogRecovered(ILogger log, string family);

    public const string Advice = "If the table HhsScope, HhsWrite or HhsKey is missing, add a migration and apply it, or call EnsureRowTablesAsync. "
        + "If your SaveChanges has thrown, note that it runs without an HttpContext, and also for these three entities.";

    private static readonly TimeSpan RepeatEvery = TimeSpan.FromMinutes(10);
}
