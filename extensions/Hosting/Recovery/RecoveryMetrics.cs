using System.Collections.Concurrent;
using Hhs.Actors.Telemetry;

namespace Hhs.Hosting;

/// <summary>The metric that says whether a server of this process is recovering from a restore.</summary>
internal sealed class RecoveryMetrics : IDisposable
{
    private static readonly ConcurrentDictionary<RecoveryMetrics, ServerRecovery> Observed = new();

    static RecoveryMetrics() => HhsMeter.Instance.CreateObservableGauge<int>("hhs.recovery.running",
        () => Observed.Values.Count(recovery => recovery.Current.IsRunning), "{recovery}", "1 while the server recovers from a restore.");

    /// <summary>Includes a server in the metric, until this object is disposed of.</summary>
    public RecoveryMetrics(ServerRecovery recovery) => Observed[this] = recovery;

    public void Dispose() => Observed.TryRemove(this, out _);
}
