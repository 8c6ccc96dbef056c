using Hhs.Actors.Objects;
using Hhs.Peer.Sessions;

namespace Hhs.Peer.App;

/// <summary>The settings of a <see cref="RunningPeer"/> that differ between a folder and a browser.</summary>
/// <param name="Environment">The environment, before the app's settings are added.</param>
/// <param name="Verify">Verifies signatures in batches.</param>
internal sealed record PeerPlatform(PeerEnvironment Environment, VerifySignatures Verify)
{
    public Func<IFrameTransport, IFrameTransport> WrapConnection { get; init; } = frames => frames;

    /// <summary>Whether the peer continues the work of an earlier one, for which the app has already awaited the server's answer on the login.</summary>
    public bool IsResumed { get; init; }
}
