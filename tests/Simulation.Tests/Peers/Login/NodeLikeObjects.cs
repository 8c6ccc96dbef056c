using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Hosting;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Makes a <see cref="LoopPeer"/> answer requests as a node does: only after the commit, and with a refusal for an obsolete object.</summary>
internal sealed class NodeLikeObjects(LoopPeer peer, ILoginHost host) : IObjectHost
{
    public IOwnNotes Notes => peer.Notes;

    public TimeProvider Time => peer.Time;

    public string? OwnName => null;

    public CancellationToken[] PresenceStopTokens => [];

    public async Task<T> AskAsync<T>(ContentHash id, object message, CancellationToken cancel = default)
    {
        // On its loop, the peer would answer before the commit.
        if (peer.Loop.IsOnLoop) await host.DelayAsync(TimeSpan.Zero, cancel).ConfigureAwait(false);
        try
        {
            return await peer.AskAsync<T>(id, message, cancel).ConfigureAwait(false);
        }
        catch (ObjectNotHereException) when (FrozenObjects.Contains(peer.Journal, id))
        {
            throw new HhsException(FrozenObjects.Refusal);
        }
    }

    // The login's server makes none of the following calls.

    public Task<ObjectProtocol.Status> WhenHereAsync(ContentHash id, CancellationToken cancel) => throw new NotSupportedException();

    public Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel) => throw new NotSupportedException();

    public IAsyncEnumerable<object> ChangesAsync(ContentHash id, IObjectDelta delta, IObjectQuery? first, CancellationToken cancel) =>
        throw new NotSupportedException();

    public void RequirePresence() => throw new NotSupportedException();

    public void Post(PresenceRequest request) => throw new NotSupportedException();
}
