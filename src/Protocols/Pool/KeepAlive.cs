namespace Hhs.Protocols;

/// <summary>Keep-alive of a connection. It detects whether an idle connection is dead, and measures the round-trip time.</summary>
/// <remarks>
/// Any received frame shows that the connection is alive. After <paramref name="every"/> without a frame, a ping is sent.
/// If no frame arrives within <paramref name="timeout"/> after the ping, the connection is dead.
/// While this side has paused reading, the timeout is suspended. Pings continue, because the peer may receive nothing else from this side.
/// </remarks>
/// <param name="every">The idle time after which a ping is sent.</param>
/// <param name="timeout">The longest wait for a frame after a ping.</param>
internal sealed class KeepAlive(TimeSpan every, TimeSpan timeout)
{
    private TimeSpan _lastReceivedAt, _lastPausedAt;
    private TimeSpan? _pingSentAt;
    private ulong _number;

    /// <summary>The last measured round-trip time, or null before the first measurement.</summary>
    public TimeSpan? RoundTrip { get; private set; }

    /// <summary>The time at which the last frame was received.</summary>
    internal TimeSpan LastReceivedAt => _lastReceivedAt;

    /// <summary>Records that a frame was received.</summary>
    public void Heard(TimeSpan now) => _lastReceivedAt = now;

    /// <summary>Records the reply to a ping. Only a reply to the latest ping updates the round-trip time.</summary>
    public void Answered(ulong number, TimeSpan now)
    {
        if (_pingSentAt is { } pingSentAt && number == _number) RoundTrip = now - pingSentAt;
        _pingSentAt = null;
    }

    /// <summary>Returns the next action, for a connection whose incoming frames are being read.</summary>
    public KeepAliveStep Check(TimeSpan now) => Check(now, reading: true);

    /// <summary>Returns the next action: wait, send a ping, or close the connection.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="reading">False if reading is paused until earlier frames have been processed.</param>
    public KeepAliveStep Check(TimeSpan now, bool reading)
    {
        if (!reading) _lastPausedAt = now;
        if (_pingSentAt is { } pingSentAt)
        {
            var awaitedSince = pingSentAt > _lastPausedAt ? pingSentAt : _lastPausedAt;
            if (_lastReceivedAt >= pingSentAt) _pingSentAt = null;   // Another frame arrived, so the peer is alive although its reply is late.
            else if (now - awaitedSince >= timeout) return KeepAliveStep.Dead;
            else if (reading || now - pingSentAt < every) return KeepAliveStep.Wait;
        }
        if (now - _lastReceivedAt < every) return KeepAliveStep.Wait;
        AskNow(now);
        return KeepAliveStep.Ping;
    }

    /// <summary>Records that a ping is sent now, even if the connection is not idle, and increments <see cref="Number"/>.</summary>
    public void AskNow(TimeSpan now)
    {
        _pingSentAt = now;
        _number++;
    }

    /// <summary>The sequence number to put into the current ping.</summary>
    public ulong Number => _number;
}

/// <summary>The action that a <see cref="KeepAlive"/> asks for.</summary>
internal enum KeepAliveStep
{
    /// <summary>Do nothing for now.</summary>
    Wait,
    /// <summary>Send a ping.</summary>
    Ping,
    /// <summary>Close the connection, because the peer does not respond.</summary>
    Dead,
}
