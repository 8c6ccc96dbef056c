using Hhs.Peer.Sessions;

namespace Hhs.Peer;

/// <summary>The login at an app's server, as the peer sees it. The client is in <c>extensions/Login</c>, and also adds hooks to the objects.</summary>
internal interface ILoginClient
{
    /// <summary>True if the client has a server to connect to.</summary>
    bool IsDialling { get; }

    /// <summary>Opens a connection. A connection to the app's server also carries the login's messages.</summary>
    Task<IFrameTransport> ConnectAsync(Connect connect, Uri address);

    /// <summary>Computes the sync states again, after a connection has opened or closed.</summary>
    void RefreshStates();
}
