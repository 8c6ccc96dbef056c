using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Hhs.Cluster;

/// <summary>TLS transport between nodes, which replaces Akka's DotNetty transport.</summary>
/// <remarks>
/// It uses the same settings (<c>akka.remote.dot-netty.tcp</c>) and the same frames.
/// With the certificates of <c>hhs.cluster.tls</c>, the scheme is <c>akka.ssl.tcp</c>.
/// Otherwise it stays <c>akka.tcp</c>, and connections wait until the node starts, because the certificate comes from its identity.
/// Akka's own TLS is unsuitable for three reasons. It fetches URLs from untrusted certificates before any validation callback runs.
/// It shuts the node down if a node that it connects to presents a bad certificate. It also offers TLS 1.0. Source: docs/internals/decisions.md.
/// </remarks>
internal sealed class TlsTransport : Transport
{
    private readonly Task<TlsCredentials> _credentials;
    private readonly ILoggingAdapter _log;
    private readonly RefusalLog _refusals;
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<TlsAssociation, byte> _open = new(ReferenceEqualityComparer.Instance);
    private readonly TimeSpan _connectTimeout, _flushTimeout;
    private Socket? _listenSocket;
    private Address? _local;
    private int _handshakes;

    /// <summary>Creates the transport. Akka calls this constructor.</summary>
    public TlsTransport(ActorSystem system, Config config)
    {
        (System, Config) = (system, config);
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size", null)
            ?? throw new ConfigurationException("akka.remote.dot-netty.tcp.maximum-frame-size is missing");
        _connectTimeout = config.GetTimeSpan("connection-timeout");
        _flushTimeout = system.Settings.Config.GetTimeSpan("akka.remote.flush-wait-on-shutdown");
        _log = Logging.GetLogger(system, typeof(TlsTransport));
        _refusals = new(message => _log.Warning("{0}", message), TimeProvider.System);
        var tls = ClusterTlsSettings.FromConfig(system.Settings.Config);
        SchemeIdentifier = tls is null ? DefaultScheme : Scheme;
        _credentials = tls is null ? DeriveCertificateAsync(SharedIdentity.Of(system)) : Task.FromResult<TlsCredentials>(LoadCertificate(tls));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        string host = Config.GetString("hostname", "") is { Length: > 0 } given ? given : IPAddress.Any.ToString();
        var endPoint = await EndPointOfAsync(host, Config.GetInt("port"), _stopping.Token).ConfigureAwait(false);
        _listenSocket = new(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            _listenSocket.Bind(endPoint);
            _listenSocket.Listen(Config.GetInt("backlog", 4096));
        }
        catch (SocketException failure)
        {
            _listenSocket.Dispose();
            throw new RemoteTransportException($"cannot listen on {endPoint} for the other nodes: {failure.Message}", failure);
        }
        string publicHost = Config.GetString("public-hostname", "") is { Length: > 0 } name ? name : host;
        int port = Config.GetInt("public-port") is > 0 and var other ? other : ((IPEndPoint)_listenSocket.LocalEndPoint!).Port;
        _local = new(SchemeIdentifier, System.Name, Bracketed(publicHost), port);
        // No connection is accepted until Akka has registered its listener.
        var listener = new TaskCompletionSource<IAssociationEventListener>(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = AcceptAsync(_listenSocket, listener.Task);
        return (_local, listener);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        string? refusal = null;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        deadline.CancelAfter(_connectTimeout);
        Socket? socket = null;
        try
        {
            int port = remoteAddress.Port ?? throw new InvalidAssociationException($"{remoteAddress} has no port");
            var credentials = await _credentials.WaitAsync(deadline.Token).ConfigureAwait(false);
            var endPoint = await EndPointOfAsync(remoteAddress.Host, port, deadline.Token).ConfigureAwait(false);
            socket = ConfigureSocket(new(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp));
            await socket.ConnectAsync(endPoint, deadline.Token).ConfigureAwait(false);
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(credentials.AsClient(remoteAddress.Host, why => refusal = why), deadline.Token).ConfigureAwait(false);
            return StartAssociation(remoteAddress, socket, stream);
        }
        catch (Exception failure) when (failure is not InvalidAssociationException)
        {
            socket?.Dispose();
            string why = refusal ?? (failure is OperationCanceledException ? "no answer in time" : failure.Message);
            if (refusal is not null) _refusals.Log($"{remoteAddress}", refusal);
            if (refusal == OtherIdentity.Reason) System.EventStream.Publish(new OtherIdentity(remoteAddress));
            throw new InvalidAssociationException($"cannot talk to {remoteAddress}: {why}", failure);
        }
    }

    public override async Task<bool> Shutdown()
    {
        _listenSocket?.Dispose();
        var all = _open.Keys.ToArray();
        foreach (var association in all) association.CloseGracefully();
        // This wait is bounded, because each connection closes by itself when its flush timeout expires.
        await Task.WhenAll(all.Select(a => a.Ended)).ConfigureAwait(false);
        await _stopping.CancelAsync().ConfigureAwait(false);
        return true;
    }

    private static async Task<TlsCredentials> DeriveCertificateAsync(SharedIdentity identity) =>
        new IdentityCertificate(await identity.Key.ConfigureAwait(false));

    private NodeCertificate LoadCertificate(ClusterTlsSettings tls)
    {
        var certificate = new NodeCertificate(tls, warn: message => _log.Warning("{0}", message));
        var remaining = certificate.NotAfter - DateTimeOffset.UtcNow;
        if (remaining < RenewBefore)
            _log.Warning("The certificate of {0} expires in {1} hours: other nodes will then refuse it", ClusterTlsSettings.Section, (int)remaining.TotalHours);
        return certificate;
    }

    private async Task AcceptAsync(Socket listening, Task<IAssociationEventListener> listenerReady)
    {
        var listener = await listenerReady.ConfigureAwait(false);
        while (true)
        {
            Socket socket;
            try
            {
                socket = await listening.AcceptAsync(_stopping.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is OperationCanceledException or ObjectDisposedException || _stopping.IsCancellationRequested)
            {
                return;
            }
            catch (SocketException failure) when (failure.SocketErrorCode == SocketError.OperationAborted)
            {
                return;   // The listening socket was disposed.
            }
            catch (SocketException failure)
            {
                // Log the error and retry after a delay. It may be temporary, for example if the process has run out of file descriptors.
                _log.Warning("Could not accept a connection: {0}", failure.Message);
                await Task.Delay(AcceptRetryDelay, CancellationToken.None).ConfigureAwait(false);
                continue;
            }
            // Limit the number of concurrent TLS handshakes.
            // An unauthenticated client can keep each one open until its timeout, and could otherwise hold any number of connections.
            if (Interlocked.Increment(ref _handshakes) > HandshakesMax)
            {
                Interlocked.Decrement(ref _handshakes);
                socket.Dispose();
                continue;
            }
            _ = HandshakeAsync(socket, listener);
        }
    }

    private async Task HandshakeAsync(Socket socket, IAssociationEventListener listener)
    {
        string? refusal = null, from = null;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        deadline.CancelAfter(_connectTimeout);
        try
        {
            var remote = (IPEndPoint)ConfigureSocket(socket).RemoteEndPoint!;
            from = $"{remote.Address}";
            var credentials = await _credentials.WaitAsync(deadline.Token).ConfigureAwait(false);
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsServerAsync(credentials.AsServer(why => refusal = why), deadline.Token).ConfigureAwait(false);
            listener.Notify(new InboundAssociation(StartAssociation(new(SchemeIdentifier, System.Name, Bracketed(from), remote.Port), socket, stream)));
        }
        catch (Exception failure)   // Untrusted input can make the TLS handshake throw any type of exception.
        {
            socket.Dispose();
            if (_stopping.IsCancellationRequested) return;
            string cause = failure is OperationCanceledException ? "the TLS handshake timed out" : $"the TLS handshake failed: {failure.Message}";
            _refusals.Log(from ?? "an unknown address", refusal ?? cause);
        }
        finally
        {
            Interlocked.Decrement(ref _handshakes);
        }
    }

    private TlsAssociation StartAssociation(Address remote, Socket socket, SslStream stream)
    {
        var association = new TlsAssociation(_local!, remote, socket, stream, (int)MaximumPayloadBytes, _flushTimeout, ended => _open.TryRemove(ended, out _));
        _open[association] = 0;
        association.Start();
        return association;
    }

    private Socket ConfigureSocket(Socket socket)
    {
        socket.NoDelay = true;
        if (Config.GetByteSize("send-buffer-size", null) is > 0 and var send) socket.SendBufferSize = (int)send;
        if (Config.GetByteSize("receive-buffer-size", null) is > 0 and var receive) socket.ReceiveBufferSize = (int)receive;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        return socket;
    }

    private static async Task<IPEndPoint> EndPointOfAsync(string host, int port, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var address)) return new(address, port);
        var found = await Dns.GetHostAddressesAsync(host, cancel).ConfigureAwait(false);
        return new(found.FirstOrDefault(a => a.AddressFamily == AddressFamily.InterNetwork) ?? found[0], port);
    }

    // Puts an IPv6 address in brackets, as Akka addresses require.
    private static string Bracketed(string host) => IPAddress.TryParse(host, out var ip) && ip.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{ip}]" : host;

    internal const string Scheme = "ssl.tcp";
    private const string DefaultScheme = "tcp";
    internal const int HandshakesMax = 128;
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(200), RenewBefore = TimeSpan.FromDays(14);
}
