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
    private readonly Lock _lock = new();
    private volatile AttachmentManager? _manager;
    private IActorRef? _singleton;
    private bool _isActive = true;

    /// <summary>An attachment event for the cluster's active manager.</summary>
    internal sealed record Told(AttachmentEvent What, ContentHash Id, long Size) : ISingletonMessage;

    /// <summary>A callback that sends an event to the cluster's active manager, or null if the node is not in a cluster.</summary>
    public Action<AttachmentEvent, ContentHash, long>? PassOn =>
        _singleton is { } to ? (kind, id, size) => to.Tell(new Told(kind, id, size), ActorRefs.NoSender) : null;

    /// <summary>Starts the cluster singleton that decides which node's manager is active.</summary>
    public void Share(ISingletonHost singletons, IActorContext context)
    {
        _isActive = false;
        _singleton = singletons.Start(context, "attachments", Props.Create(() => new InChargeActor(this)));
    }

    public void Attach(AttachmentManager manager)
    {
        lock (_lock)
        {
            _manager = manager;
            if (_isActive) manager.Start();
        }
    }

    /// <inheritdoc cref="AttachmentManager.OnObjectChanged"/>
    public void Notice(ContentHash id) => _manager?.OnObjectChanged(id);

    /// <inheritdoc cref="AttachmentManager.OnWriteRefused"/>
    public void Refused() => _manager?.OnWriteRefused();

    /// <summary>Reports that a command has ended which used the node's store, and may have written attachments.</summary>
    public void CommandEnded() => _manager?.OnRemoteEvent(AttachmentEvent.Written, default, 0);

    private void Activate()
    {
        lock (_lock)
        {
            if (!_isActive) _manager?.Start();
            _isActive = true;
        }
    }

    // Activates this node's manager. It never has to deactivate the manager, because the singleton moves only when its node leaves.
    private sealed class InChargeActor : HandlerActor
    {
        public InChargeActor(AttachmentNews events)
        {
            ActorNote.Begin(Context, "has this node fetch, offer and delete the cluster's attachments");
            events.Activate();
            Receive<Told>(forwarded => events._manager?.OnRemoteEvent(forwarded.What, forwarded.Id, forwarded.Size));
        }
    }
}
