using System.Diagnostics;
using System.Net.WebSockets;

namespace Hhs.Bench.BlindRelay;

/// <summary>Both ends of a connection that the relay passes on.</summary>
internal sealed class PassedPair(ClientWebSocket caller, ClientWebSocket node)
{
    private long _swallowed;

    /// <summary>Bytes that have come through.</summary>
    public long Swallowed => Interlocked.Read(ref _swallowed);

    public async Task EchoAsync(CancellationToken cancel)
    {
        byte[] buffer = new byte[QuestionBytes];
        while (true)
        {
            var part = await node.ReceiveAsync(buffer.AsMemory(), cancel);
            await node.SendAsync(buffer.AsMemory(0, part.Count), WebSocketMessageType.Binary, part.EndOfMessage, cancel);
        }
    }

    public async Task SwallowAsync(CancellationToken cancel)
    {
        byte[] buffer = new byte[BusyBytes];
        while (true) Interlocked.Add(ref _swallowed, (await node.ReceiveAsync(buffer.AsMemory(), cancel)).Count);
    }

    /// <summary>Asks once; answers how many milliseconds it took.</summary>
    public async Task<double> AskAsync(CancellationToken cancel)
    {
        byte[] buffer = new byte[QuestionBytes];
        long asked = Stopwatch.GetTimestamp();
        await caller.SendAsync(buffer.AsMemory(), WebSocketMessageType.Binary, true, cancel);
        while (!(await caller.ReceiveAsync(buffer.AsMemory(), cancel)).EndOfMessage) { }
        return Stopwatch.GetElapsedTime(asked).TotalMilliseconds;
    }

    public async Task SendAllAsync(CancellationToken ending)
    {
        byte[] message = new byte[BusyBytes];
        while (!ending.IsCancellationRequested) await caller.SendAsync(message.AsMemory(), WebSocketMessageType.Binary, true, CancellationToken.None);
    }

    private const int QuestionBytes = 256;
    private const int BusyBytes = 64 << 10;
}
