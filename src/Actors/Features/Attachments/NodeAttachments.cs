using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Connects the attachment manager to a node: to its store, its peers and the events of its actors.</summary>
internal sealed class NodeAttachments(NodeClient client, NodeProtocol.Ready ready, HhsSettings settings, StoreScheduler scheduler)
{
    private readonly Lock _lock = new();
    private Task _lastWork = Task.CompletedTask;

    /// <summary>Transfers attachments to and from the node's peers.</summary>
    public IAttachmentPeers Peers => field ??= new NodeTransfers(client, ready.Joins, settings.Singletons);

    /// <summary>Completes when the manager's work that is queued so far has run.</summary>
    public Task LastWork
    {
        get { lock (_lock) return _lastWork; }
    }

    // Returns the node's rank as a holder of attachments. A full device deletes a file only if a peer of higher rank has a copy.
    // A relay ranks highest, and a node that accepts connections ranks second.
    // The nodes of a cluster share one store and need the same rank, so they all count as accepting connections.
    public static CopyRank RankOf(HhsSettings settings)
    {
        if (settings.Relay.Enabled) return CopyRank.Relay;
        bool acceptsConnections = settings.Listen.Count + settings.Via.Count > 0 || settings.Singletons.IsShared;
        return acceptsConnections ? CopyRank.Listening : CopyRank.Dialling;
    }

    public AttachmentManagerSetup CreateSetup(IDeviceHost host)
    {
        Task Drop(ContentHash id) => client.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id));
        void LogFailure(Exception failure) => host.LogFailure("attachment upkeep failed and will be retried", failure);
        return new(ready.Journal, ready.Identity, settings.TypesWithRules, client, Peers, settings.Clock, Enqueue, Drop, LogFailure)
        {
            Settings = settings.Attachments,
            FreeBytes = () => ready.Journal.Sqlite?.FreeBytes,
            Rank = RankOf(settings),
            Forward = ready.AttachmentEventSink.PassOn,
            IsShared = settings.Journal.IsShared || settings.Singletons.IsShared,
        };
    }

    public void Start(AttachmentManager manager)
    {
        client.WhenStopped.Register(manager.Stop);
        ready.Joins.AttachmentRequested += manager.OnPeerRequested;
        if (!settings.IsOffline) ready.AttachmentEventSink.Attach(manager);
    }

    private void Enqueue(Action work)
    {
        lock (_lock) _lastWork = RunAfterAsync(_lastWork);

        async Task RunAfterAsync(Task earlier)
        {
            await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await scheduler.CallAsync(work).ConfigureAwait(false);
        }
    }
}
