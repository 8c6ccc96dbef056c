using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>
/// Base class for the state that the parts of a sync state machine share: the time of the current input, the timers, and the collected effects.
/// </summary>
internal abstract class MachineContext(IRandomSource random, SyncSettings settings)
{
    private readonly JsonBuffer _buffer = new();
    private readonly Dictionary<SyncTimer, TimeSpan> _armed = [];
    private List<SyncEffect> _effects = [];

    public SyncSettings Settings { get; } = settings;

    public TimeSpan Now { get; set; }

    public IReadOnlyList<SyncEffect> TakeEffects()
    {
        if (_effects.Count == 0) return [];
        var taken = _effects;
        _effects = [];
        return taken;
    }

    public void Emit(SyncEffect effect) => _effects.Add(effect);

    /// <summary>Clears and returns the reusable buffer for the next outgoing message.</summary>
    public JsonBuffer ResetBuffer()
    {
        _buffer.Clear();
        return _buffer;
    }

    /// <summary>Ensures that the timer fires at the given time or earlier. The timer's handler must therefore check the time again.</summary>
    public void ScheduleTimer(SyncTimer timer, TimeSpan at)
    {
        if (_armed.TryGetValue(timer, out var armed) && armed <= at) return;
        _armed[timer] = at;
        Emit(new SyncEffect.ArmTimer(timer, at > Now ? at - Now : TimeSpan.Zero));
    }

    public void OnTimerFired(SyncTimer timer) => _armed.Remove(timer);

    public void Cancel(SyncTimer timer)
    {
        if (_armed.Remove(timer)) Emit(new SyncEffect.CancelTimer(timer));
    }

    public string NewRequestId()
    {
        Span<byte> bytes = stackalloc byte[EntriesMessage.RequestIdBytes];
        Random.Fill(bytes);
        return Convert.ToHexStringLower(bytes);
    }

    protected IRandomSource Random { get; } = random;

    /// <summary>A copy of the buffer's content.</summary>
    protected byte[] Written => _buffer.Written.ToArray();
}
