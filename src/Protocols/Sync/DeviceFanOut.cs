namespace Hhs.Protocols;

/// <summary>On an app's server, pushes an object's new entries to the logged-in devices.</summary>
/// <remarks>
/// <para>
/// The server is a device's only source, so one number describes what a device has: <see cref="SyncPeer.SentCount"/>, a prefix of the server's log.
/// A round sends each device the rest of the log with the current heads. Devices with the same prefix share one encoded message, and none has to answer.
/// </para>
/// <para>
/// While many devices get one round after another, each waits in proportion to their number, and joins the changes made meanwhile.
/// A device that does not read is skipped, so it delays no other, and gets one joined message when it reads again.
/// </para>
/// <para>A device that lacks too much for one message gets only the heads, and requests the entries. Source: docs/internals/sync.md#with-a-login.</para>
/// </remarks>
internal sealed class DeviceFanOut(SyncContext context, Gossip gossip)
{
    private readonly HashSet<SyncPeer> _devices = [];
    private readonly HashSet<SyncPeer> _writers = [];   // The devices that have delivered some of the entries that are being added.
    private TimeSpan _nextRoundAt = TimeSpan.MinValue;
    private bool _isRoundDue;

    public void Add(SyncPeer device) => _devices.Add(device);

    public void Remove(SyncPeer device) => _devices.Remove(device);

    /// <summary>Schedules a round for a device that was handed over after a change. A short delay lets the other devices share that round.</summary>
    public void OnHandedOver(SyncPeer device)
    {
        if (device.SentCount >= context.Replica.Count) return;
        _isRoundDue = true;
        context.ScheduleTimer(new(SyncTimerKind.Announce), context.Now + HandOverDelay);
    }

    /// <summary>Records that a device has delivered an entry that is now stored. Call it before <see cref="OnEntriesAdded"/>.</summary>
    public void OnDelivered(SyncPeer device, ContentHash entry)
    {
        _writers.Add(device);
        if (context.Replica.TryIndex(entry, out int index) && index == device.SentCount) device.SentCount++;
    }

    public void OnEntriesAdded()
    {
        RequestRound();
        if (_writers.Count > 0) ConfirmWrites();
    }

    /// <summary>Moves a device's prefix back to the entries that it requests, because it cannot use the pushes that arrive before those.</summary>
    public void OnHeaderRequest(SyncPeer device, IEnumerable<ContentHash> start)
    {
        int requested = gossip.NewestIndexOf(start) + 1;
        if (requested == 0 || requested >= device.SentCount) return;
        device.SentCount = requested;
        device.IsPushDue = true;
    }

    /// <summary>Includes a skipped device in the next round, if it can take a message again.</summary>
    public void ResumeIfReady(SyncPeer device)
    {
        if (!device.IsPushDue || IsBusy(device)) return;
        device.IsPushDue = false;
        RequestRound();
    }

    public void RequestRound()
    {
        _isRoundDue = _devices.Count > 0;
        RunDueRound();
    }

    public void RunDueRound()
    {
        if (!_isRoundDue) return;
        if (context.Now < _nextRoundAt)
        {
            context.ScheduleTimer(new(SyncTimerKind.Announce), _nextRoundAt);
            return;
        }
        _isRoundDue = false;
        var round = NewRound();
        int sentCount = 0;
        foreach (var device in _devices)
        {
            if (TrySend(device, round)) sentCount++;
        }
        var pause = (PausePerMessage * sentCount) + (PausePerDevice * _devices.Count);
        if (pause < PauseMin) return;
        if (_nextRoundAt < context.Now - Burst) _nextRoundAt = context.Now - Burst;
        _nextRoundAt += pause < PauseMax ? pause : PauseMax;
    }

    // A writer waits to hear that its write is saved, so it need not wait for the round. Under heavy load it does wait, because its own message would be large.
    private void ConfirmWrites()
    {
        var round = NewRound();
        foreach (var writer in _writers)
        {
            if (IsBusy(writer) || writer.SentCount == 0) gossip.AnnounceIfChanged(writer);
            else if (round.Count - writer.SentCount <= EarlyEntriesMax) TrySend(writer, round);
        }
        _writers.Clear();
    }

    // The count comes from the heads, because another thread may add entries meanwhile.
    private Round NewRound()
    {
        var heads = context.Replica.Frontier;
        return new(heads, gossip.NewestIndexOf(heads) + 1);
    }

    private bool TrySend(SyncPeer device, Round round)
    {
        bool isCurrent = device.SentCount >= round.Count && device.LastSentCount >= round.Count;
        if (isCurrent || context.IsBlocked(device)) return false;
        device.IsPushDue = IsBusy(device);
        if (device.IsPushDue) return false;
        if (MessageFor(device, round) is { } message) gossip.SendPush(device, round.Heads, round.Count, message);
        else if (device.SentCount == 0) gossip.AnnounceIfChanged(device);
        else gossip.AnnounceTo(device);
        return true;
    }

    private static bool IsBusy(SyncPeer device) => device.InFlight >= UnsentBytesMax || device.CurrentResponse is not null;

    private byte[]? MessageFor(SyncPeer device, Round round)
    {
        if (device is not { SentCount: > 0, Announced: not null, TakesEntries: true }) return null;
        if (round.Heads.Count >= WireLimits.HashesMax) return null;
        if (!round.Messages.TryGetValue(device.SentCount, out byte[]? message)) round.Messages.Add(device.SentCount, message = Encode(device.SentCount, round));
        // Each connection encrypts its own copy. At the object's limit, devices request large changes instead, which go out as the connections drain.
        bool isOverLimit = context.InFlight >= context.Settings.InFlightBytesMax && message?.Length > UnsentBytesMax;
        return isOverLimit ? null : message;
    }

    private byte[]? Encode(int firstEntry, Round round)
    {
        int count = round.Count - firstEntry;
        if (count is < 0 or > EntriesMax) return null;
        if (!EntryTexts.TryRead(context, [.. Enumerable.Range(firstEntry, count)], EntriesMax, ReadBytesMax, out var entries)) return null;
        if (entries.Count < count || entries.Sum(entry => entry.Json.Length) > TextBytesMax) return null;
        var buffer = context.ResetBuffer();
        EntriesWriter.WriteAnnouncementWithHashes(round.Heads, entries, buffer);   // The socket reads the heads again, for its receipt.
        return buffer.Written.ToArray();
    }

    private sealed record Round(Position Heads, int Count)
    {
        /// <summary>The encoded messages, by the index of their first entry. Null if those entries are too large to push.</summary>
        public Dictionary<int, byte[]?> Messages { get; } = [];
    }

    private const int EntriesMax = 1_024, TextBytesMax = 256 << 10;
    private const int ReadBytesMax = 4 * TextBytesMax;   // It counts each predecessor as a hash, which a message mostly replaces with one byte.
    private const int EarlyEntriesMax = 16;
    private const int UnsentBytesMax = 16 << 10;

    // These pauses keep a busy object at 200 messages a second, or at one round a second. With fewer than eight devices there is no pause.
    private static readonly TimeSpan PausePerMessage = TimeSpan.FromMilliseconds(5), PausePerDevice = TimeSpan.FromMicroseconds(5);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(40), PauseMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HandOverDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(400);   // The pauses that a quiet object may skip.
}
