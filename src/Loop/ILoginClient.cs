using Hhs.Actors.Node;
using Hhs.Peer;
using Hhs.Peer.Sessions;

namespace Hhs.Loop;

/// <summary>The login at an app's server, as the peer sees it. The client is in <c>extensions/Login</c>, and also adds hooks to the objects.</summary>
/// <remarks>Code that also runs without a login uses only this interface, so that such an app or page never loads the login's assembly.</remarks>
internal interface ILoginClient
{
    /// <summary>True if the client has a server to connect to.</summary>
    bool IsDialling { get; }

    /// <summary>The names of the server's collections that this device has opened.</summary>
    IEnumerable<string> OpenedNames { get; }

    /// <summary>Opens a connection. A connection to the app's server also carries the login's messages.</summary>
    Task<IFrameTransport> ConnectAsync(Connect connect, Uri address);

    /// <summary>Computes the sync states again, after a connection has opened or closed.</summary>
    void RefreshStates();

    /// <summary>Returns true if a name is that of a collection of the server.</summary>
    bool HasName(string name);

    /// <summary>Returns true if <see cref="StatesAsync"/> reports on an object.</summary>
    bool HasStates(ContentHash id);

    /// <summary>Streams the state of a collection's sync with the server.</summary>
    IAsyncEnumerable<SyncState> StatesAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Says why the store is not synced although the server is connected. Returns null if it is synced, or not connected.</summary>
    string? DescribeObstacle();

    /// <summary>Returns false if the server's check of a map needs an entry for each added item.</summary>
    bool AllowsSharedEntries(ContentHash id);

    /// <summary>Signs out like <see cref="SignOutAsync"/>, but does not wait for the server.</summary>
    Task BeginSignOutAsync(bool lose);

    /// <summary>Refuses all further writes, and asks the server to forget this device. The caller then deletes the store.</summary>
    /// <exception cref="HhsException">Data would be lost, even after a short wait, and <paramref name="lose"/> is false.</exception>
    Task SignOutAsync(bool lose);
}
