using Akka.Actor;
using Hhs.Actors.Attachments;
using Hhs.Actors.Singletons;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>
/// Forwards attachment events from the actors to the attachment manager. The manager starts later, and reads earlier events from the store.
/// </summary>
/// <remarks>
/// In a cluster, every node has a manager, but only the manager on the singleton's node is active. The other nodes forward their events to it.
/// </remarks>
internal sealed class AttachmentNews
{
    private readonly Lock _turn = new();
    private volatile AttachmentKeeper? _keeper;
    private IActorRef? _singleton;
    private bool _isInCharge = true;

    /// <summary>An attachment event for the cluster's active manager.</summary>
    internal sealed record Told(KeeperNews What, ContentHash Id, long Size) : ISingletonMessage;

    /// <summary>A callback that sends an event to the cluster's active manager, or null if the node is not in a cluster.</summary>
    public Action<KeeperNews, ContentHash, long>? PassOn =>
        _singleton is { } to ? (what, id, size) => to.Tell(new Told(what, id, size), ActorRefs.NoSender) : null;

    /// <summary>Starts the cluster singleton that decides which node's manager is active.</summary>
    public void Share(ISingletonHost once, IActorContext context)
    {
        _isInCharge = false;
        _singleton = once.Start(context, "attachments", Props.Create(() => new InChargeActor(this)));
    }

    public void GoTo(AttachmentKeeper keeper)
    {
        lock (_turn)
        {
            _keeper = keeper;
            if (_isInCharge) keeper.Begin();
        }
    }

    /// <inheritdoc cref="AttachmentKeeper.Notice"/>
    public void Notice(ContentHash id) => _keeper?.Notice(id);

    /// <inheritdoc cref="AttachmentKeeper.Refused"/>
    public void Refused() => _keeper?.Refused();

    /// <summary>Reports that a command has ended which used the node's store, and may have written attachments.</summary>
    public void CommandEnded() => _keeper?.Hear(KeeperNews.Written, default, 0);

    private void TakeCharge()
    {
        lock (_turn)
        {
            if (!_isInCharge) _keeper?.Begin();
            _isInCharge = true;
        }
    }

    // Activates this node's manager. It never has to deactivate the manager, because the singleton moves only when its node leaves.
    private sealed class InChargeActor : HandlerActor
    {
        public InChargeActor(AttachmentNews news)
        {
            ActorNote.Begin(Context, "has this node fetch, offer and delete the cluster's attachments");
            news.TakeCharge();
            Receive<Told>(told => news._keeper?.Hear(told.What, told.Id, told.Size));
        }
    }
}
