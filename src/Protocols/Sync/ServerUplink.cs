namespace Hhs.Protocols;

/// <summary>On a logged-in device, sends an object's new entries to the app's server, and confirms the server's entries.</summary>
/// <remarks>
/// The device pushes its own entries at once, and never sends the server's entries back.
/// In a run of writes that do not wait for the server, it joins the pushes, because each costs both sides a message, a receipt and a commit.
/// The server needs a confirmation only to report the device's progress, and between the stages of a long history. So one covers many changes.
/// While changes keep arriving, a confirmation would be outdated at once, so the device waits for a pause.
/// Confirmations also have a rate limit, because each costs the server more than delivering the change did.
/// Source: docs/internals/sync.md#with-a-login.
/// </remarks>
internal sealed class ServerUplink(SyncContext context, Gossip gossip)
{
    private readonly List<SyncPeer> _servers = [];   // There can be two while a new connection replaces the old one.
    private readonly TokenBucket _confirmationLimit = TokenBucket.Allowing(ConfirmationBurst, ConfirmationIntervalMax);
    private Position _heads = Position.Empty;   // The local heads before the entries that are being added.
    private int _count;   // The length of the log at those heads.
    private int _runLength;   // The number of consecutive commits of own entries that have not waited for the server.
    private TimeSpan _nextPushAt = TimeSpan.MinValue;
    private TimeSpan? _confirmedAt, _confirmationDueAt;

    public void Add(SyncPeer server)
    {
        _servers.Add(server);
        (_heads, _count) = (context.Replica.Frontier, context.Replica.Count);
    }

    public void Remove(SyncPeer server) => _servers.Remove(server);

    /// <summary>Handles new entries in the replica.</summary>
    /// <param name="source">The peer that has delivered all of them, or null if there is no such peer.</param>
    public void OnEntriesAdded(SyncPeer? source)
    {
        if (_servers.Count == 0) return;
        var heads = context.Replica.Frontier;
        if (source is null) _runLength = FollowsUnconfirmedEntry() ? _runLength + 1 : 0;
        foreach (var server in _servers)
        {
            // The server's announced heads do not show what it has while they are still on their way, so the sent heads follow its entries.
            bool hasAll = heads.Equals(server.Announced) || (server == source && _heads.Equals(server.SentHeads));
            if (hasAll) server.SentHeads = heads;
            if (hasAll || server == source) Confirm(server);
            else Push(server);
        }
        (_heads, _count) = (heads, context.Replica.Count);
    }

    /// <summary>Sends the entries that have waited for the connection to drain.</summary>
    public void OnDrained(SyncPeer server)
    {
        if (server.IsPushDue) Push(server);
    }

    /// <summary>Sends the entries that have waited for the pause between two pushes.</summary>
    public void SendDuePushes() => _servers.ForEach(OnDrained);

    public void SendConfirmations()
    {
        if (_confirmationDueAt is not { } dueAt) return;
        if (context.Now < dueAt)
        {
            context.ScheduleTimer(ConfirmationTimer, dueAt);
            return;
        }
        (_confirmedAt, _confirmationDueAt) = (context.Now, null);
        _confirmationLimit.Spend(ConfirmationIntervalMax, context.Now);
        foreach (var server in _servers)
        {
            if (!server.IsPushDue) gossip.AnnounceIfChanged(server);
        }
    }

    private void Push(SyncPeer server)
    {
        bool isPaused = _runLength >= RunLengthMin && context.Now < _nextPushAt;
        if (isPaused) context.ScheduleTimer(new(SyncTimerKind.Announce), _nextPushAt);
        server.IsPushDue = isPaused || server.InFlight > 0;
        if (server.IsPushDue) return;
        _nextPushAt = context.Now + PushInterval;
        gossip.PushIfChanged(server);
    }

    // The replay after a refusal also leaves entries unconfirmed, but does not follow them. It waits for the server, so it must not be delayed.
    private bool FollowsUnconfirmedEntry() =>
        _count < context.Replica.Count
        && context.Replica.PrevAt(_count).Contains(_count - 1)
        && _servers[^1].Announced is { } confirmed
        && !_heads.All(confirmed.Contains);

    private void Confirm(SyncPeer server)
    {
        if (server.SentCount == 0 || HasFinishedStage(server))
        {
            gossip.AnnounceIfChanged(server);
            return;
        }
        _confirmationDueAt = NextConfirmationTime();
        context.ScheduleTimer(ConfirmationTimer, _confirmationDueAt.Value);
    }

    private TimeSpan NextConfirmationTime()
    {
        var latest = _confirmedAt + ConfirmationIntervalMax;
        // The first change after a quiet time is confirmed soon.
        if (latest is null || context.Now >= latest) return _confirmationDueAt ?? context.Now + Gossip.ReceiptDelay;
        var afterPause = context.Now + ConfirmationPause;
        if (_confirmationLimit.IsOverdrawn(afterPause)) afterPause = _confirmationLimit.NextAt;
        return afterPause < latest ? afterPause : latest.Value;
    }

    // The server announces the next stage of a long history only after the confirmation.
    private bool HasFinishedStage(SyncPeer server) =>
        context.Replica.Count - server.LastSentCount >= context.Settings.NativeStageEntries / 32 && server.Announced?.All(context.Replica.Contains) == true;

    /// <summary>The time without changes after which a stream of them is confirmed.</summary>
    public static readonly TimeSpan ConfirmationPause = TimeSpan.FromSeconds(2);

    /// <summary>The longest time between two confirmations in a stream of changes.</summary>
    /// <remarks>It is shorter than the silence after which the server pings, so these confirmations replace pings.</remarks>
    public static readonly TimeSpan ConfirmationIntervalMax = TimeSpan.FromSeconds(15);

    /// <summary>The number of changes in a row that are confirmed singly. Further ones share a confirmation.</summary>
    public const int ConfirmationBurst = 3;

    private static readonly SyncTimer ConfirmationTimer = new(SyncTimerKind.Receipt);

    // The few writes of one action go out at once, because the user may close the app next.
    private const int RunLengthMin = 4;
    private static readonly TimeSpan PushInterval = TimeSpan.FromMilliseconds(50);
}
