using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>The settings of a <see cref="RunningPeer"/> that differ between a folder and a browser.</summary>
/// <param name="Environment">The environment, before the app's settings are added.</param>
/// <param name="Verify">Verifies signatures in batches.</param>
internal sealed record PeerPlatform(PeerEnvironment Environment, VerifySignatures Verify)
{
    public Func<IFrameTransport, IFrameTransport> WrapConnection { get; init; } = frames => frames;

    /// <summary>The login's progress in the peer whose work this one continues.</summary>
    public LoginProgress Login { get; init; }
}

/// <param name="WasAwaited">The app has waited for the server's first answer.</param>
/// <param name="IsConfirmed">The server has named the store's user.</param>
internal readonly record struct LoginProgress(bool WasAwaited, bool IsConfirmed);
