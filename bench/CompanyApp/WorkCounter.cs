using System.Diagnostics.Metrics;
using System.Net.WebSockets;
using System.Runtime;
using Hhs.Actors.Telemetry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Hhs.CompanyApp;

/// <summary>Counts the work of this process. Unlike times, most counts do not depend on the machine.</summary>
internal sealed class WorkCounter : IDisposable
{
    private readonly MeterListener _listener = new();
    private readonly Total _sent = new(), _received = new(), _actorMessages = new(), _commits = new();

    public WorkCounter()
    {
        var totals = new Dictionary<string, Total> { ["hhs.actors.messages"] = _actorMessages, ["hhs.journal.commits"] = _commits };
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name != HhsMeter.Name) return;
            if (totals.TryGetValue(instrument.Name, out var total)) listener.EnableMeasurementEvents(instrument, total);
        };
        _listener.SetMeasurementEventCallback<long>((_, value, _, total) => ((Total)total!).Add(value));
        _listener.Start();
    }

    public void CountWebSocketsOf(IApplicationBuilder app) => app.UseWebSockets().Use((http, next) =>
    {
        http.Features.Set<IHttpWebSocketFeature>(new CountingFeature(http.Features.GetRequiredFeature<IHttpWebSocketFeature>(), this));
        return next(http);
    });

    public WorkDone Read() =>
        new(_sent.Value, _received.Value, _actorMessages.Value, _commits.Value, GC.GetTotalAllocatedBytes(precise: true), JitInfo.GetCompilationTime());

    public void Dispose() => _listener.Dispose();

    private sealed class Total
    {
        private long _value;

        public long Value => Interlocked.Read(ref _value);

        public void Add(long value) => Interlocked.Add(ref _value, value);
    }

    private sealed class CountingFeature(IHttpWebSocketFeature inner, WorkCounter counter) : IHttpWebSocketFeature
    {
        public bool IsWebSocketRequest => inner.IsWebSocketRequest;

        public async Task<WebSocket> AcceptAsync(WebSocketAcceptContext context) => new CountingSocket(await inner.AcceptAsync(context), counter);
    }

    private sealed class CountingSocket(WebSocket inner, WorkCounter counter) : WebSocket
    {
        public override WebSocketCloseStatus? CloseStatus => inner.CloseStatus;

        public override string? CloseStatusDescription => inner.CloseStatusDescription;

        public override WebSocketState State => inner.State;

        public override string? SubProtocol => inner.SubProtocol;

        public override ValueTask SendAsync(ReadOnlyMemory<byte> buffer, WebSocketMessageType type, bool endOfMessage, CancellationToken cancel)
        {
            if (endOfMessage) counter._sent.Add(1);
            return inner.SendAsync(buffer, type, endOfMessage, cancel);
        }

        // The server reads all the time, so each read but a socket's first follows a message. Awaiting the read would add to the measured cost.
        public override ValueTask<ValueWebSocketReceiveResult> ReceiveAsync(Memory<byte> buffer, CancellationToken cancel)
        {
            counter._received.Add(1);
            return inner.ReceiveAsync(buffer, cancel);
        }

        public override Task SendAsync(ArraySegment<byte> buffer, WebSocketMessageType type, bool endOfMessage, CancellationToken cancel) =>
            SendAsync(buffer.AsMemory(), type, endOfMessage, cancel).AsTask();

        public override Task<WebSocketReceiveResult> ReceiveAsync(ArraySegment<byte> buffer, CancellationToken cancel) => inner.ReceiveAsync(buffer, cancel);

        public override Task CloseAsync(WebSocketCloseStatus status, string? description, CancellationToken cancel) =>
            inner.CloseAsync(status, description, cancel);

        public override Task CloseOutputAsync(WebSocketCloseStatus status, string? description, CancellationToken cancel) =>
            inner.CloseOutputAsync(status, description, cancel);

        public override void Abort() => inner.Abort();

        public override void Dispose() => inner.Dispose();
    }
}
