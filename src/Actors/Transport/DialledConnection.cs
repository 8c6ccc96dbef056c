using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Wrapper that delivers a dialled connection to an actor, and closes the connection if the actor stops without taking it.</summary>
/// <remarks>
/// A stopped actor never reads the rest of its mailbox.
/// Without this wrapper, a connection in an unread message would stay open, and would count against the remote's connection limit.
/// </remarks>
internal sealed class DialledConnection
{
    private readonly IFrameConnection _connection;
    private readonly CancellationTokenRegistration _closeOnStop;

    private DialledConnection(IFrameConnection connection, CancellationToken stopped)
    {
        _connection = connection;
        _closeOnStop = stopped.Register(() => connection.Refuse("not wanted any more"));
    }

    /// <summary>Opens a connection and wraps it.</summary>
    /// <param name="transport">The transport to dial with.</param>
    /// <param name="endpoint">The address to dial.</param>
    /// <param name="stopped">A token that the actor cancels when it has stopped, and not earlier.</param>
    public static async Task<DialledConnection> DialAsync(ITransport transport, Uri endpoint, CancellationToken stopped) =>
        new(await transport.DialAsync(endpoint, stopped).ConfigureAwait(false), stopped);

    /// <summary>Returns the connection. From now on, the actor is responsible for closing it.</summary>
    public IFrameConnection Take()
    {
        _closeOnStop.Unregister();
        return _connection;
    }
}
