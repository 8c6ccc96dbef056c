using System.Threading.Channels;
using Hhs.Actors.Objects;

namespace Hhs.Peer.Objects;

/// <summary>Subscriber of an object on the event loop.</summary>
/// <param name="first">A question whose answer comes among the changes, at its place; null for none.</param>
internal sealed class ChangeReader(IObjectQuery? first)
{
    public IObjectQuery? First => first;

    /// <summary>Changes that the reader has not taken yet.</summary>
    public Channel<object> Changes { get; } = Channel.CreateUnbounded<object>();
}
