using System.Threading.Channels;
using Hhs.Actors.Objects;

namespace Hhs.Peer.Objects;

/// <summary>A subscription to the changes of an object on the event loop.</summary>
/// <param name="initialQuery">A query whose result is delivered in the stream, in order with the changes; null for none.</param>
internal sealed class ChangeSubscription(IObjectQuery? initialQuery)
{
    public IObjectQuery? InitialQuery => initialQuery;

    /// <summary>The changes that the subscriber has not read yet.</summary>
    public Channel<object> Changes { get; } = Channel.CreateUnbounded<object>();
}
