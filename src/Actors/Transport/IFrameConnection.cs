using System.Runtime.Serialization;
using Akka.Actor;

namespace Hhs.Actors.Transport;

/// <summary>An ordered, reliable, duplex connection that preserves message boundaries. A peer session runs on such a connection.</summary>
/// <remarks>
/// Both directions are bounded. Reading pauses while the received bytes that have not been reported through <see cref="Consumed"/> exceed
/// the receive window. The connection is closed if its unsent bytes exceed the send limit. Source: docs/protocol/transports.md.
/// </remarks>
public interface IFrameConnection
{
    /// <summary>The remote's address for logs, such as <c>127.0.0.1:4000</c>.</summary>
    string Remote { get; }

    /// <summary>
    /// Starts the connection. The owner then receives <see cref="FrameReceived"/> and <see cref="FramesSent"/> messages, and finally one
    /// <see cref="ConnectionClosed"/>.
    /// </summary>
    void Start(IActorRef owner);

    /// <summary>Queues a frame for sending, without blocking. Do not modify the memory until the frame has been sent.</summary>
    void Send(ReadOnlyMemory<byte> frame);

    /// <summary>Reports received frames as processed, which frees their space in the receive window. May be called from any thread.</summary>
    /// <param name="bytes">The total size of the frames in bytes.</param>
    /// <param name="frames">The number of frames. Each frame occupies a fixed overhead in addition to its bytes.</param>
    void Consumed(int bytes, int frames = 1);

    /// <summary>
    /// True while reading is paused because the receive window is full. During that time, silence does not mean that the remote has failed.
    /// </summary>
    bool IsPaused => false;

    /// <summary>True if this machine has lost the connection's local IP address, so that no more data can arrive.</summary>
    bool IsStranded => false;

    /// <summary>
    /// Closes the connection after the queued frames have been sent, or without them if the remote does not read. May be called more than once.
    /// </summary>
    void Close(string reason);
}

/// <summary>Extension methods for connections of any transport.</summary>
internal static class FrameConnections
{
    /// <summary>Closes a connection that has not been started.</summary>
    public static void Refuse(this IFrameConnection connection, string why)
    {
        connection.Start(ActorRefs.Nobody);
        connection.Close(why);
    }
}

/// <summary>Message to a connection's owner: a complete frame has arrived.</summary>
public sealed record FrameReceived(byte[] Bytes);

/// <summary>Message to a connection's owner: this many bytes of queued frames have been sent.</summary>
public sealed record FramesSent(int Bytes);

/// <summary>Message to a connection's owner: the connection has ended.</summary>
/// <param name="Reason">The cause, as text for logs.</param>
/// <param name="Fault">The remote's protocol violation. Null if there was no violation, or if the cause is unknown.</param>
public sealed record ConnectionClosed(string Reason, RejectCode? Fault = null);

/// <summary>Network transport that opens and accepts connections for one address scheme.</summary>
public interface ITransport
{
    /// <summary>The address scheme that this transport handles, such as <c>ws</c>.</summary>
    string Scheme { get; }

    /// <summary>Starts a listener, which runs until it is disposed. Each inbound connection is passed to the callback without being started.</summary>
    /// <exception cref="TransportException">The address is in use, or does not belong to this machine.</exception>
    Task<ITransportListener> ListenAsync(Uri address, Action<IFrameConnection> accepted);

    /// <summary>Opens an outbound connection.</summary>
    /// <exception cref="TransportException">The address is unreachable, or the attempt was cancelled.</exception>
    Task<IFrameConnection> DialAsync(Uri address, CancellationToken cancel);
}

/// <summary>A running listener. Disposing it frees the address and closes the connections that it accepted. It may be disposed more than once.</summary>
public interface ITransportListener : IAsyncDisposable
{
    /// <summary>The listening address, with the port that was actually bound.</summary>
    Uri Address { get; }
}

/// <summary>Thrown when a transport cannot listen or connect. The message gives the reason and a remedy.</summary>
[Serializable]
public sealed class TransportException : Exception, ISerializable
{
    /// <summary>Creates the exception.</summary>
    public TransportException(string message, Exception? inner = null) : base(message, inner)
    {
    }

    private TransportException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);
}
