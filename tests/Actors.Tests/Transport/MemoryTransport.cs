using System.Collections.Concurrent;
using System.Threading.Channels;
using Hhs.Actors.Transport;
using Hhs.Model;

namespace Hhs.Actors.Tests;

/// <summary>In-process transport. Addresses have the form <c>mem://name</c>.</summary>
internal sealed class MemoryTransport(ConnectionLimits limits) : ITransport
{
    private readonly ConcurrentDictionary<string, Listener> _listeners = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public string Scheme => "mem";

    /// <inheritdoc/>
    public Task<ITransportListener> ListenAsync(Uri address, Action<IFrameConnection> accepted)
    {
        var listener = new Listener(address, accepted, l => _listeners.TryRemove(new(l.Address.Host, l)));
        return _listeners.TryAdd(address.Host, listener)
            ? Task.FromResult<ITransportListener>(listener)
            : Task.FromException<ITransportListener>(new TransportException($"cannot listen on {address}: the name is in use"));
    }

    /// <inheritdoc/>
    public Task<IFrameConnection> DialAsync(Uri address, CancellationToken cancel)
    {
        if (cancel.IsCancellationRequested)
            return Task.FromException<IFrameConnection>(new TransportException($"cannot connect to {address}: the dial was cancelled"));
        if (!_listeners.TryGetValue(address.Host, out var listener))
            return Task.FromException<IFrameConnection>(new TransportException($"cannot connect to {address}: nobody listens there"));
        var toListener = Channel.CreateBounded<byte[]>(FramesInFlight);
        var toDialler = Channel.CreateBounded<byte[]>(FramesInFlight);
        listener.Accept(new Connection("mem:inbound", toListener.Reader, toDialler.Writer, limits));
        return Task.FromResult<IFrameConnection>(new Connection(address.Host, toDialler.Reader, toListener.Writer, limits));
    }

    private sealed class Listener(Uri address, Action<IFrameConnection> accepted, Action<Listener> closed) : ITransportListener
    {
        private readonly ConcurrentDictionary<Connection, bool> _open = [];

        public Uri Address => address;

        public void Accept(Connection connection)
        {
            _open.TryAdd(connection, true);
            connection.OnEnded = () => _open.TryRemove(connection, out _);
            accepted(connection);
        }

        public ValueTask DisposeAsync()
        {
            closed(this);
            foreach (var connection in _open.Keys) connection.Close("the listener was closed");
            return ValueTask.CompletedTask;
        }
    }

    private sealed class Connection(string remote, ChannelReader<byte[]> reader, ChannelWriter<byte[]> writer, ConnectionLimits limits) : FramePump(limits)
    {
        private readonly int _frameBytesMax = limits.FrameBytesMax;

        public override string Remote => remote;

        /// <summary>Called when the connection has ended.</summary>
        public Action? OnEnded { get; set; }

        protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
        {
            if (!await reader.WaitToReadAsync(cancel).ConfigureAwait(false) || !reader.TryRead(out var frame)) return null;
            TransportMetrics.Received(frame.Length);
            return frame.Length <= _frameBytesMax ? frame : throw new FrameFaultException(RejectCode.OverLimit, $"a frame of more than {_frameBytesMax} bytes");
        }

        protected override ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel) => writer.WriteAsync(frame.ToArray(), cancel);

        protected override ValueTask EndAsync(CancellationToken cancel)
        {
            writer.TryComplete();
            return ValueTask.CompletedTask;
        }

        protected override void ReleaseResources()
        {
            writer.TryComplete();
            OnEnded?.Invoke();
        }
    }

    private const int FramesInFlight = 256;
}
