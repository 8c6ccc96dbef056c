using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>On an app's server, chooses the logged-in devices from which <see cref="Fetcher"/> may request entries.</summary>
/// <remarks>
/// <para>
/// A small write is pushed, and needs no turn. A device with a backlog is one of <see cref="SyncContext.Sources"/> for a turn, and further ones wait in order.
/// That bounds the uploads in flight, and keeps the fetcher's work for each event independent of the number of devices.
/// </para>
/// <para>While others wait, a turn ends with its response, or after <see cref="SyncSettings.RequestTimeout"/>. The entries that have arrived stay.</para>
/// </remarks>
internal sealed class DeviceTurns(SyncContext context, PendingEntries pending, Fetcher fetcher)
{
    private readonly List<(SyncPeer Device, TimeSpan Since)> _turns = [];
    private readonly Queue<SyncPeer> _waiting = new();
    // The devices whose announced entries were not all stored at the last look. Such entries can be dropped, and must then be requested again.
    private readonly HashSet<SyncPeer> _unsettled = [];
    private TimeSpan _nextRecheckAt = TimeSpan.MinValue;
    private bool _isRecheckDue;

    /// <summary>Queues a device for a turn, if it has entries that can be requested now.</summary>
    public void Check(SyncPeer device)
    {
        if (device.Announced?.All(context.Replica.Contains) != false)
        {
            _unsettled.Remove(device);
            return;
        }
        _unsettled.Add(device);
        if (device.IsWaitingForTurn || context.Sources.ContainsKey(device.Id) || !CanAsk(device)) return;
        device.IsWaitingForTurn = true;
        _waiting.Enqueue(device);
    }

    /// <summary>Has all devices with unstored entries checked again, because entries were dropped or a delay has ended.</summary>
    public void Recheck() => _isRecheckDue = _unsettled.Count > 0;

    public void Remove(SyncPeer device)
    {
        _unsettled.Remove(device);
        _turns.RemoveAll(turn => turn.Device == device);
        device.IsWaitingForTurn = false;
    }

    /// <summary>Ends the turns that are over, and begins new ones. Call it after each input.</summary>
    public void Update()
    {
        if (_isRecheckDue) RecheckAll();
        for (int i = _turns.Count - 1; i >= 0; i--)
        {
            var (device, since) = _turns[i];
            if (!IsOver(device, since)) continue;
            _turns.RemoveAt(i);
            fetcher.RemoveSource(device);
            Check(device);
        }
        while (_turns.Count < TurnsMax && _waiting.TryDequeue(out var next))
        {
            if (!next.IsWaitingForTurn) continue;   // It has left.
            next.IsWaitingForTurn = false;
            if (!CanAsk(next)) continue;
            _turns.Add((next, context.Now));
            fetcher.AddSource(next);
        }
    }

    // The more devices there are to check, the longer the pause until the next time.
    private void RecheckAll()
    {
        if (context.Now < _nextRecheckAt)
        {
            context.ScheduleTimer(new(SyncTimerKind.Fetch), _nextRecheckAt);
            return;
        }
        _isRecheckDue = false;
        _nextRecheckAt = context.Now + TimeSpan.FromMilliseconds(_unsettled.Count / TurnsMax);
        foreach (var device in _unsettled.ToArray()) Check(device);
    }

    private bool IsOver(SyncPeer device, TimeSpan since)
    {
        if (fetcher.HasRequestTo(device)) return _waiting.Count > 0 && context.Now - since >= context.Settings.RequestTimeout;
        return !CanAsk(device) || (_waiting.Count > 0 && device.LastRequestAt >= since);
    }

    // If only a delay is in the way, this sets the timer that checks the device again.
    private bool CanAsk(SyncPeer device)
    {
        if (device.Announced is not { } heads || device.HasPartialCopy || context.IsBlocked(device)) return false;
        device.IsOverShare = device.IsOverShare && pending.ShareOf(device.Id) is { IsValidating: true } share && share.PayloadBytes > device.ResumeAtBytes;
        if (device.IsOverShare || !heads.Any(head => IsMissing(device, head))) return false;
        if (device.NotBefore <= context.Now) return true;
        context.ScheduleTimer(new(SyncTimerKind.Fetch), device.NotBefore);
        return false;
    }

    private bool IsMissing(SyncPeer device, ContentHash head) =>
        pending.IsWantedFrom(device.Id, head) || pending.Find(head) is { State: not PendingState.Offered };

    /// <summary>The number of devices that upload a backlog to one object at a time. <see cref="HolderBits"/> allows at most 64.</summary>
    public const int TurnsMax = 32;
}
