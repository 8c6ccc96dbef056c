using System.Threading.Channels;
using Hhs.Actors.Objects;

namespace Hhs.Peer.Objects;

/// <summary>A subscription to the changes of an object on the event loop.</summary>
/// <param name="initialQuery">A query whose result is delivered in the stream, in order with the changes; null for none.</param>
internal class ChangeSubscription(IObjectQuery? initialQuery)
{
    public IObjectQuery? InitialQuery => initialQuery;

    /// <summary>The changes that the subscriber has not read yet.</summary>
    public Channel<object> Changes { get; } = Channel.CreateUnbounded<object>();

    /// <summary>Adds the change that leads to the stored version of an object.</summary>
    public virtual void AddChange(object change, LocalObject local) => Changes.Writer.TryWrite(change);

    /// <summary>Adds the result of <see cref="InitialQuery"/>.</summary>
    public virtual void AddFirst(object result) => Changes.Writer.TryWrite(result);
}
