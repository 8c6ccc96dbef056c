using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Carries an app's requests and sockets to its <c>MapHhs</c> endpoint. A browser has other means for that than a device.</summary>
internal interface IServerChannel : IDisposable
{
    /// <summary>Whether a request can fail although the server has answered.</summary>
    bool HidesAnswers { get; }

    /// <summary>Whether a socket can be opened now. Otherwise <see cref="AskAsync"/> must name a user first.</summary>
    bool CanDial { get; }

    /// <summary>Asks who is logged in. It throws if no response arrives.</summary>
    Task<LoginAnswer> AskAsync(string? token, CancellationToken cancel);

    /// <summary>Sends a request without credentials, and completes when any response arrives. It throws if none does.</summary>
    Task PingAsync(CancellationToken cancel);

    /// <summary>Opens the WebSocket.</summary>
    /// <exception cref="HttpRequestException">The socket has failed. The exception has the response's status, if that is known.</exception>
    Task<IFrameTransport> DialAsync(string? token, CancellationToken cancel);
}
