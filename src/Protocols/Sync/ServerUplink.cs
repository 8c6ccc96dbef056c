using Hhs.Model.Dag;

namespace Hhs.Protocols.Sync;

/// <summary>On a logged-in device, sends an object's new entries to the app's server, and confirms the server's entries.</summary>
/// <remarks>
/// The device pushes its own entries at once, and never sends the server's entries back.
/// The server needs a confirmation only to report the device's progress, and between the stages of a long history. So one covers many changes.
/// Source: docs/internals/sync.md#with-a-login.
/// </remarks>
internal sealed class ServerUplink(SyncContext context, Gossip gossip)
{
    private readonly List<SyncPeer> _servers = [];   // There can be two while a new connection replaces the old one.
    private Position _heads = Position.Empty;   // The local heads before the entries that are being added.
    private TimeSpan _nextConfirmationAt = TimeSpan.MinValue;

    public void Add(SyncPeer server)
    {
        _servers.Add(server);
        _heads = context.Replica.Frontier;
    }

    public void Remove(SyncPeer server) => _servers.Remove(server);

    /// <summary>Handles new entries in the replica.</summary>
    /// <param name="source">The peer that has delivered all of them, or null if there is no such peer.</param>
    public void OnEntriesAdded(SyncPeer? source)
    {
        var heads = context.Replica.Frontier;
        foreach (var server in _servers)
        {
            // The server's announced heads do not show what it has while they are still on their way, so the sent heads follow its entries.
            bool hasAll = heads.Equals(server.Announced) || (server == source && _heads.Equals(server.SentHeads));
            if (hasAll) server.SentHeads = heads;
            if (hasAll || server == source) Confirm(server);
            else Push(server);
        }
        _heads = heads;
    }

    /// <summary>Sends the entries that have waited for the connection to drain.</summary>
    public void OnDrained(SyncPeer server)
    {
        if (server.IsPushDue) Push(server);
    }

    public void SendConfirmations()
    {
        _nextConfirmationAt = context.Now + ConfirmationInterval;
        foreach (var server in _servers)
        {
            if (!server.IsPushDue) gossip.AnnounceIfChanged(server);
        }
    }

    private void Push(SyncPeer server)
    {
        server.IsPushDue = server.InFlight > 0;
        if (!server.IsPushDue) gossip.PushIfChanged(server);
    }

    private void Confirm(SyncPeer server)
    {
        if (server.SentCount == 0 || HasFinishedStage(server))
        {
            gossip.AnnounceIfChanged(server);
            return;
        }
        var soonest = context.Now + Gossip.ReceiptDelay;
        context.ScheduleTimer(new(SyncTimerKind.Receipt), soonest > _nextConfirmationAt ? soonest : _nextConfirmationAt);
    }

    // The server announces the next stage of a long history only after the confirmation.
    private bool HasFinishedStage(SyncPeer server) =>
        context.Replica.Count - server.LastSentCount >= context.Settings.NativeStageEntries / 32 && server.Announced?.All(context.Replica.Contains) == true;

    /// <summary>The shortest time between two confirmations of small changes.</summary>
    public static readonly TimeSpan ConfirmationInterval = TimeSpan.FromSeconds(2);
}
