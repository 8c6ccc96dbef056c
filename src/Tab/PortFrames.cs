using System.Collections.Concurrent;
using System.Runtime.InteropServices.JavaScript;
using System.Threading.Channels;
using Hhs.Loop;

namespace Hhs.Tab;

/// <summary>A connection that the browser provides: a WebSocket, or a message port to another peer in the same page.</summary>
/// <remarks>
/// A browser keeps reading from a socket even if this code cannot process the data fast enough.
/// To limit memory use, the connection is closed when more than 64 MiB are unread.
/// The frames that have arrived are still processed, so the sync continues from there after reconnecting.
/// </remarks>
internal sealed partial class PortFrames : IFrameTransport
{
    private static readonly ConcurrentDictionary<int, PortFrames> ByPort = new();

    private readonly int _port;
    private readonly SendBackPressure _backPressure;
    private readonly Channel<byte[]> _received = Channel.CreateUnbounded<byte[]>();
    private long _unreadBytes;

    /// <summary>Opens a WebSocket connection.</summary>
    /// <exception cref="IOException">The address cannot be reached, or refuses this page.</exception>
    public static async Task<IFrameTransport> ConnectAsync(Uri address)
    {
        int port = NewNumber();
        var connection = new PortFrames(port);
        string error;
        // Abort the attempt after a timeout. A browser would wait for minutes by itself, and would block other connections to the same host meanwhile.
        using (new Timer(_ => Hang(port, isTimedOut: true), null, DialTimeout, Timeout.InfiniteTimeSpan))
            error = await Dial(port, address.OriginalString).ConfigureAwait(false);
        if (error.Length == 0) return connection;
        ByPort.TryRemove(port, out _);
        throw new IOException(error);
    }

    public PortFrames(int port)
    {
        _port = port;
        _backPressure = new(() => Unsent(port), Close);
        ByPort[port] = this;
    }

    public static void Arrived(int port, byte[]? frame)
    {
        if (!ByPort.TryGetValue(port, out var connection)) return;
        if (frame is null)
        {
            connection._received.Writer.TryComplete();
            return;
        }
        connection._received.Writer.TryWrite(frame);
        // A browser has no back-pressure for receiving, so close the connection to limit the memory. The buffered frames are still processed.
        if (Interlocked.Add(ref connection._unreadBytes, frame.Length) > UnreadBytesMax) connection.Close("data arrives faster than it can be processed");
    }

    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        Send(_port, frame.ToArray());
        return _backPressure.WaitForCapacityAsync();
    }

    public async Task<byte[]?> ReceiveAsync()
    {
        if (!await _received.Reader.WaitToReadAsync().ConfigureAwait(false) || !_received.Reader.TryRead(out byte[]? frame)) return null;
        Interlocked.Add(ref _unreadBytes, -frame.Length);
        return frame;
    }

    public void Close(string why)
    {
        if (!ByPort.TryRemove(_port, out _)) return;
        _received.Writer.TryComplete();
        Hang(_port, isTimedOut: why.StartsWith($"{RejectCode.TimedOut}:", StringComparison.Ordinal));
    }

    [JSImport("next", "ports")] private static partial int NewNumber();

    /// <summary>Opens a WebSocket. Returns an error message, or an empty string once the socket is open.</summary>
    [JSImport("dial", "ports")] private static partial Task<string> Dial(int port, string address);

    [JSImport("send", "ports")] private static partial void Send(int port, byte[] frame);

    /// <summary>Returns the number of bytes that wait to be sent; 0 for a closed connection.</summary>
    [JSImport("unsent", "ports")] private static partial double Unsent(int port);

    [JSImport("hang", "ports")] private static partial void Hang(int port, bool isTimedOut);

    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(15);
    private const int UnreadBytesMax = 64 << 20;
}
