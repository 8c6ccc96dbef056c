using Akka.Actor;
using Hhs.Actors.Attachments;
using Hhs.Actors.Singletons;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

/// <summary>Way from a node's actors to its keeper of attachments, which is made after them. Earlier news it finds in the store.</summary>
/// <remarks>Each node of a cluster has a keeper, and one of them works: that at which the singleton runs. The others pass their news on to it.</remarks>
internal sealed class AttachmentNews
{
    private readonly Lock _turn = new();
    private volatile AttachmentKeeper? _keeper;
    private IActorRef? _singleton;
    private bool _isInCharge = true;

    /// <summary>News for the keeper that works.</summary>
    internal sealed record Told(KeeperNews What, ContentHash Id, long Size) : ISingletonMessage;

    /// <summary>Tells the keeper that works; null on a node by itself.</summary>
    public Action<KeeperNews, ContentHash, long>? PassOn =>
        _singleton is { } to ? (what, id, size) => to.Tell(new Told(what, id, size), ActorRefs.NoSender) : null;

    /// <summary>Leaves the work to one of the cluster's nodes.</summary>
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

    /// <summary>A command that ran beside the node has ended.</summary>
    public void CommandEnded() => _keeper?.Hear(KeeperNews.Written, default, 0);

    private void TakeCharge()
    {
        lock (_turn)
        {
            if (!_isInCharge) _keeper?.Begin();
            _isInCharge = true;
        }
    }

    // The singleton moves only when its node leaves, and the keeper ends with that node.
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
