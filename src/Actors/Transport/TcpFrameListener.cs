using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>TCP listener. Accepts connections up to the limits, and closes them when it is disposed.</summary>
internal sealed class TcpFrameListener : ITransportListener
{
    private readonly Socket _socket;
    private readonly ConnectionLimits _limits;
    private readonly Action<IFrameConnection> _accepted;
    private readonly AddressQuota _quota;
    private readonly ConcurrentDictionary<TcpFrameConnection, bool> _open = [];
    private readonly Task _accepting;
    private volatile bool _isClosed;

    /// <param name="socket">A socket that is already listening.</param>
    /// <param name="address">The address of that socket.</param>
    /// <param name="limits">The limits of each connection, and the maximum number of connections.</param>
    /// <param name="accepted">Receives each new connection, which has not been started.</param>
    public TcpFrameListener(Socket socket, Uri address, ConnectionLimits limits, Action<IFrameConnection> accepted)
    {
        (_socket, Address, _limits, _accepted, _quota) = (socket, address, limits, accepted, new(limits));
        _accepting = AcceptAllAsync();
    }

    public Uri Address { get; }

    public async ValueTask DisposeAsync()
    {
        _isClosed = true;
        _socket.Dispose();
        await _accepting.ConfigureAwait(false);
        foreach (var connection in _open.Keys) connection.Close("the listener was closed");
    }

    private async Task AcceptAllAsync()
    {
        while (!_isClosed)
        {
            try
            {
                Accept(await _socket.AcceptAsync().ConfigureAwait(false));
            }
            catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
            {
                // The remote has already disconnected, or too many files are open. Both are temporary, so retry after a short delay.
                if (!_isClosed) await Task.Delay(RetryDelay).ConfigureAwait(false);
            }
        }
    }

    private void Accept(Socket socket)
    {
        var remote = (IPEndPoint)socket.RemoteEndPoint!;
        bool isFull = _open.Count >= _limits.InboundMax;
        if (isFull || !_quota.TryEnter(remote.Address))
        {
            SyncMetrics.ConnectionRefused(isFull ? "too many connections" : "too many from one address");
            socket.Close(0);
            return;
        }
        var connection = new TcpFrameConnection(socket, $"{remote}", _limits, ended =>
        {
            if (_open.TryRemove(ended, out _)) _quota.Leave(remote.Address);
        });
        _open[connection] = true;
        _accepted(connection);
    }

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);
}
