using Akka.Actor;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Forwards attachment events from the actors to the node's attachment manager, which fetches and deletes attachments.</summary>
/// <remarks>
/// The manager starts after the actors. Events before that are not forwarded, because the manager catches up by reading the store.
/// In a cluster, every node has a manager, but a cluster singleton activates only one. The other nodes forward their events to that one.
/// </remarks>
internal sealed class AttachmentNews
{
    private readonly Lock _lock = new();
    private volatile AttachmentManager? _manager;
    private IActorRef? _singleton;
    private bool _isActive = true;

    /// <summary>Carries an attachment event to the one attachment manager that is active in the cluster.</summary>
    internal sealed record Told(AttachmentEvent What, ContentHash Id, long Size) : ISingletonMessage;

    /// <summary>
    /// A callback that forwards an attachment event to the one attachment manager that is active in the cluster. Null if the node is not in a cluster.
    /// </summary>
    public Action<AttachmentEvent, ContentHash, long>? PassOn =>
        _singleton is { } to ? (kind, id, size) => Send(to, new(kind, id, size)) : null;

    /// <summary>
    /// Starts the cluster singleton that selects the active attachment manager. Only the manager on the node that runs the singleton is active.
    /// </summary>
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

    /// <summary>
    /// Tells the attachment manager that a command-line command has finished using the node's store. The command may have written new attachments.
    /// </summary>
    public void CommandEnded() => _manager?.OnRemoteEvent(AttachmentEvent.Written, default, 0);

    private static void Send(IActorRef singleton, Told told)
    {
        if (told.What == AttachmentEvent.Noticed) _ = RepeatUntilConfirmedAsync(singleton, told);
        else singleton.Tell(told, ActorRefs.NoSender);
    }

    // After a lost notice, a new file would wait for the daily scan. The attempts are limited, because the singleton may be gone for good.
    private static async Task RepeatUntilConfirmedAsync(IActorRef singleton, Told notice)
    {
        for (int attempt = 0; attempt < NoticeAttemptsMax; attempt++)
        {
            Task confirmed = singleton.Ask<string>(notice, ConfirmationTimeout);
            await confirmed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (confirmed.IsCompletedSuccessfully) return;
        }
    }

    private void Activate()
    {
        lock (_lock)
        {
            if (!_isActive) _manager?.Start();
            _isActive = true;
        }
    }

    // Cluster singleton that activates the attachment manager of the node on which it runs.
    // It never deactivates the manager, because a singleton moves only when its node leaves the cluster.
    private sealed class InChargeActor : HandlerActor
    {
        public InChargeActor(AttachmentNews events)
        {
            ActorNote.Begin(Context, "has this node fetch, offer and delete the cluster's attachments");
            events.Activate();
            Receive<Told>(forwarded =>
            {
                events._manager?.OnRemoteEvent(forwarded.What, forwarded.Id, forwarded.Size);
                bool isAsked = Sender.Path.Elements is ["temp", ..];
                if (isAsked) Sender.Tell(Confirmation);
            });
        }
    }

    private const string Confirmation = "hhs-noticed-1";
    private const int NoticeAttemptsMax = 6;
    private static readonly TimeSpan ConfirmationTimeout = TimeSpan.FromSeconds(10);
}
