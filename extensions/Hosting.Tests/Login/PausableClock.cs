using System.Diagnostics;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A clock whose elapsed time can stand still, so that no timeout passes. Its timers go on.</summary>
internal sealed class PausableClock : TimeProvider
{
    private readonly Stopwatch _elapsed = Stopwatch.StartNew();

    public override long GetTimestamp()
    {
        lock (_elapsed) return _elapsed.ElapsedTicks;
    }

    public void Pause()
    {
        lock (_elapsed) _elapsed.Stop();
    }

    public void Resume()
    {
        lock (_elapsed) _elapsed.Start();
    }
}
