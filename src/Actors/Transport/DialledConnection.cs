namespace Hhs.Actors.Transport;

/// <summary>Connection that was dialled for an actor, on its way there. It is closed if the actor ends without having taken it.</summary>
/// <remarks>A message can lie in a mailbox that is never read again. A connection in it would stay open, and hold its place at the other end.</remarks>
internal sealed class DialledConnection
{
    private readonly IFrameConnection _connection;
    private readonly CancellationTokenRegistration _unwanted;

    private DialledConnection(IFrameConnection connection, CancellationToken stopped)
    {
        _connection = connection;
        _unwanted = stopped.Register(() => connection.Refuse("not wanted any more"));
    }

    /// <summary>Dials.</summary>
    /// <param name="transport">The transport.</param>
    /// <param name="endpoint">The address.</param>
    /// <param name="stopped">The actor cancels it when it has stopped, and not before.</param>
    public static async Task<DialledConnection> DialAsync(ITransport transport, Uri endpoint, CancellationToken stopped) =>
        new(await transport.DialAsync(endpoint, stopped).ConfigureAwait(false), stopped);

    /// <summary>The connection, which the actor has to close from now on.</summary>
    public IFrameConnection Take()
    {
        _unwanted.Unregister();
        return _connection;
    }
}
