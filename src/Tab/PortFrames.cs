using System.Collections.Concurrent;
using System.Runtime.InteropServices.JavaScript;
using System.Threading.Channels;
using Hhs.Model;
using Hhs.Peer.Sessions;

namespace Hhs.Tab;

/// <summary>A connection that the browser provides: a WebSocket, or a message port to another peer in the same page.</summary>
/// <remarks>
/// A browser reads from a socket even if the peer cannot keep up. So the connection is closed when more than 64 MiB are unread.
/// The frames that have arrived are still processed, and the next connection continues from there.
/// </remarks>
internal sealed partial class PortFrames : IFrames
{
    private static readonly ConcurrentDictionary<int, PortFrames> All = new();

    private readonly int _port;
    private readonly RoomToSend _room;
    private readonly Channel<byte[]> _arrived = Channel.CreateUnbounded<byte[]>();
    private long _unread;

    /// <summary>Opens a WebSocket connection.</summary>
    /// <exception cref="IOException">The address cannot be reached, or refuses this page.</exception>
    public static async Task<IFrames> ConnectAsync(Uri address)
    {
        int port = NewNumber();
        var made = new PortFrames(port);
        string trouble;
        // A timeout is needed, because browsers wait for minutes, and open no second connection to the same host meanwhile.
        using (new Timer(_ => Hang(port, isTimedOut: true), null, DialFor, Timeout.InfiniteTimeSpan))
            trouble = await Dial(port, address.OriginalString).ConfigureAwait(false);
        if (trouble.Length == 0) return made;
        All.TryRemove(port, out _);
        throw new IOException(trouble);
    }

    public PortFrames(int port)
    {
        _port = port;
        _room = new(() => Unsent(port), Close);
        All[port] = this;
    }

    public static void Arrived(int port, byte[]? frame)
    {
        if (!All.TryGetValue(port, out var its)) return;
        if (frame is null)
        {
            its._arrived.Writer.TryComplete();
            return;
        }
        its._arrived.Writer.TryWrite(frame);
        // A browser has no back-pressure for receiving, so close the connection to limit the memory. The buffered frames are still processed.
        if (Interlocked.Add(ref its._unread, frame.Length) > UnreadBytesMax) its.Close("data arrives faster than it can be processed");
    }

    public Task SendAsync(ReadOnlyMemory<byte> frame)
    {
        Send(_port, frame.ToArray());
        return _room.Sent();
    }

    public async Task<byte[]?> ReceiveAsync()
    {
        if (!await _arrived.Reader.WaitToReadAsync().ConfigureAwait(false) || !_arrived.Reader.TryRead(out byte[]? frame)) return null;
        Interlocked.Add(ref _unread, -frame.Length);
        return frame;
    }

    public void Close(string why)
    {
        if (!All.TryRemove(_port, out _)) return;
        _arrived.Writer.TryComplete();
        Hang(_port, isTimedOut: why.StartsWith($"{RejectCode.TimedOut}:", StringComparison.Ordinal));
    }

    [JSImport("next", "ports")] private static partial int NewNumber();

    /// <summary>Opens a WebSocket. Returns an error message, or an empty string once the socket is open.</summary>
    [JSImport("dial", "ports")] private static partial Task<string> Dial(int port, string address);

    [JSImport("send", "ports")] private static partial void Send(int port, byte[] frame);

    /// <summary>Returns the number of bytes that wait to be sent; 0 for a closed connection.</summary>
    [JSImport("unsent", "ports")] private static partial double Unsent(int port);

    [JSImport("hang", "ports")] private static partial void Hang(int port, bool isTimedOut);

    private static readonly TimeSpan DialFor = TimeSpan.FromSeconds(15);
    private const int UnreadBytesMax = 64 << 20;
}
