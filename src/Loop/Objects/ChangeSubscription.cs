using System.Threading.Channels;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>A subscription to the changes of an object on the event loop.</summary>
/// <param name="initialQuery">A query whose result is delivered in the stream, in order with the changes; null for none.</param>
internal class ChangeSubscription(IObjectQuery? initialQuery)
{
    private bool _hasFirst;

    public IObjectQuery? InitialQuery => initialQuery;

    /// <summary>The bound of <see cref="Changes"/>, or null for none. The reader reports each item that it takes.</summary>
    public ChangeBacklog? Backlog { get; private set; }

    /// <summary>The changes that the subscriber has not read yet.</summary>
    public Channel<object> Changes { get; } = Channel.CreateUnbounded<object>();

    /// <summary>Makes the object pause this subscription while too many changes are unread. Call it before subscribing.</summary>
    public void LimitBacklog(OpenObjects objects, ContentHash id, IObjectDelta delta) => Backlog = new(delta, () => objects.Loop.Post(() =>
    {
        if (objects.FindOpen(objects.Redirects.Resolve(id)) is not { } driver) return;
        objects.Recovery.Read(driver, current => current.Machine.Submit(Backlog!.Request, this));
    }));

    /// <summary>Adds the change that leads to the stored version of an object.</summary>
    public virtual void AddChange(object change, LocalObject local) => Enqueue(change);

    /// <summary>Adds the change that leads to a version of a group's items.</summary>
    public virtual void AddChange(object change, Position reached) => Enqueue(change);

    /// <summary>Learns the version after which the changes begin.</summary>
    public virtual void OnSubscribed(Position version) { }

    /// <summary>Adds the result of <see cref="InitialQuery"/>.</summary>
    public virtual void AddFirst(object result)
    {
        _hasFirst = true;
        Enqueue(result);
    }

    protected void Enqueue(object item)
    {
        Backlog?.OnAdded(mayPause: _hasFirst || initialQuery is null);
        Changes.Writer.TryWrite(item);
    }
}
