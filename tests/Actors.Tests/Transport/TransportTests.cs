using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Tests.Contracts;

namespace Hhs.Actors.Tests.Transport;

public sealed class MemoryTransportTests : TransportContract
{
    protected override (Uri Free, Uri Nobody) Addresses { get; } = (new("mem://here"), new("mem://nowhere"));

    protected override ITransport Create(ConnectionLimits limits) => new MemoryTransport(limits);
}

public sealed class TcpTransportTests : TransportContract
{
    protected override (Uri Free, Uri Nobody) Addresses { get; } = (new("tcp://127.0.0.1:0"), new("tcp://127.0.0.1:1"));

    protected override ITransport Create(ConnectionLimits limits) => new TcpTransport(limits);
}

public sealed class WebSocketTransportTests : TransportContract
{
    protected override (Uri Free, Uri Nobody) Addresses { get; } = (new("ws://127.0.0.1:0"), new("ws://127.0.0.1:1"));

    protected override ITransport Create(ConnectionLimits limits) => new WebSocketTransport(limits);

    [Fact]
    public async Task Listening_on_a_host_name_or_an_address_of_another_machine_fails()
    {
        foreach (string host in new[] { "a-name", "192.0.2.1" })   // an address set aside for documents
            await Assert.ThrowsAsync<TransportException>(() => Create(new()).ListenAsync(new UriBuilder("ws", host, 4000).Uri, _ => { }));
    }

    [Fact]
    public async Task An_unanswered_dial_times_out()
    {
        using var deaf = new TcpListener(IPAddress.Loopback, 0);
        deaf.Start();
        var address = new Uri($"ws://127.0.0.1:{((IPEndPoint)deaf.LocalEndpoint).Port}");
        var failure = await Assert.ThrowsAsync<TransportException>(() =>
            Create(new() { DialTimeout = TimeSpan.FromMilliseconds(200) }).DialAsync(address, CancellationToken.None));
        Assert.Equal($"cannot connect to {address}: no answer in 0.2 s", failure.Message);
    }

    [Theory]
    [InlineData("HTTP/1.1 403 Forbidden\r\n\r\n", "opens no WebSocket (HTTP status 403)")]
    [InlineData("HTTP/1.1 101 Switching Protocols\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n", "opens no WebSocket")]
    [InlineData("SSH-2.0-OpenSSH_9.2\r\n", "speaks no HTTP")]
    [InlineData(null, "speaks no HTTP")]   // a header without an end
    public async Task Dialling_a_server_that_does_not_speak_WebSocket_fails_with_the_reason(string? answer, string says)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var dialling = Create(new()).DialAsync(new Uri($"ws://127.0.0.1:{((IPEndPoint)server.LocalEndpoint).Port}"), CancellationToken.None);
        using (var client = await server.AcceptTcpClientAsync(TestContext.Current.CancellationToken))
        {
            await KeyOfAsync(client.GetStream());
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer ?? new string('a', 8 << 10)), TestContext.Current.CancellationToken);
        }
        Assert.Contains(says, (await Assert.ThrowsAsync<TransportException>(() => dialling)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_message_sent_together_with_the_WebSocket_upgrade_response_is_received()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var dialling = Create(new()).DialAsync(new Uri($"ws://127.0.0.1:{((IPEndPoint)server.LocalEndpoint).Port}/path?query"), CancellationToken.None);
        using var client = await server.AcceptTcpClientAsync(TestContext.Current.CancellationToken);
        string key = await KeyOfAsync(client.GetStream()) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
        byte[] answer = Encoding.ASCII.GetBytes(
            $"HTTP/1.1 101 Hi\r\nupgrade: websocket\r\nsec-websocket-accept: {Convert.ToBase64String(SHA1.HashData(Encoding.ASCII.GetBytes(key)))}\r\n\r\n");
        await client.GetStream().WriteAsync((byte[])[.. answer, 0x82, 2, 7, 9], TestContext.Current.CancellationToken);   // a binary message of two bytes
        Assert.Equal([7, 9], await new End(await dialling, System, consume: true).NextAsync());
    }

    private static async Task<string> KeyOfAsync(NetworkStream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        string key = "";
        while (await reader.ReadLineAsync(TestContext.Current.CancellationToken) is { Length: > 0 } line)
            if (line.StartsWith("Sec-WebSocket-Key: ", StringComparison.Ordinal)) key = line[19..];
        return key;
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Keep_alive_closes_a_peer_that_answers_no_ping_but_not_a_connection_paused_by_back_pressure(bool dialledSidePauses)
    {
        ITransport hasty = Create(new() { KeepAlive = TimeSpan.FromSeconds(1), ReceiveWindowBytes = 1000 }), patient = Create(new() { KeepAlive = TimeSpan.FromDays(1) });
        var (dialling, listening) = dialledSidePauses ? (hasty, patient) : (patient, hasty);
        var accepted = Channel.CreateUnbounded<IFrameConnection>();
        await using var listener = await listening.ListenAsync(Addresses.Free, connection => accepted.Writer.TryWrite(connection));
        var (pausing, alive) = await PairAsync();
        var (end, other) = (new End(pausing, System, consume: false), new End(alive, System, consume: true));
        for (int i = 0; i < 100; i++) other.Send(new byte[1000]);
        await Eventually.Holds(() => pausing.IsPaused, "it does not read on");

        // Nobody reads at the other end of this one, so that no pong comes. (A WebSocket that pings reads a little by itself.) The first has been silent for longer when it ends.
        var (judging, silent) = await PairAsync();
        Assert.Equal("the remote is gone: it answers no ping", (await new End(judging, System, consume: true).ClosedAsync()).Reason);
        GC.KeepAlive(silent);
        for (int i = 0; i < 100; i++)
        {
            await end.NextAsync();
            pausing.Consumed(1000);
        }
        pausing.Close("done");
        await other.ClosedAsync();

        async Task<(IFrameConnection Hasty, IFrameConnection Patient)> PairAsync()
        {
            var dialled = await dialling.DialAsync(listener.Address, TestContext.Current.CancellationToken);
            var came = await accepted.Reader.ReadAsync(TestContext.Current.CancellationToken);
            return dialledSidePauses ? (dialled, came) : (came, dialled);
        }
    }

    [Theory]
    [InlineData(/* listed */ null, "https://evil.example", /* status */ 403)]
    [InlineData("https://app.example", "https://app.example", /* status */ 101)]
    [InlineData("https://APP.example:443/", "https://app.example", /* status */ 101)]
    [InlineData("https://bücher.example", "https://xn--bcher-kva.example", /* status */ 101)]
    [InlineData("http://[::1]:8080", "http://[::1]:8080", /* status */ 101)]
    [InlineData("https://app.example", "http://app.example", /* status */ 403)]
    [InlineData("https://app.example", "https://app.example.evil.example", /* status */ 403)]
    [InlineData("https://app.example", "null", /* status */ 403)]                        // a page in a sandbox, of whatever site
    [InlineData("https://app.example", "https://app.example, https://evil.example", /* status */ 403)]
    [InlineData("*", "null", /* status */ 101)]
    [InlineData(/* listed */ null, /* origin */ null, /* status */ 101)]                                           // a program
    public async Task A_WebSocket_request_with_an_Origin_header_is_accepted_only_if_the_origin_is_allowed(string? listed, string? origin, int status)
    {
        var settings = HhsSettings.FromConfig(listed is null ? Config.Empty : ConfigurationFactory.ParseString($"hhs.transport.origins = [\"{listed}\"]"));
        await using var listener = await Create(settings.Transport).ListenAsync(Addresses.Free, connection => connection.Start(ActorRefs.Nobody));
        using var page = new ClientWebSocket();
        page.Options.CollectHttpResponseDetails = true;
        if (origin is not null) page.Options.SetRequestHeader("Origin", origin);
        var asking = page.ConnectAsync(listener.Address, TestContext.Current.CancellationToken);
        if (status == 101) await asking;
        else await Assert.ThrowsAsync<WebSocketException>(() => asking);
        Assert.Equal(status, (int)page.HttpStatusCode);
    }

    [Fact]
    public async Task Each_refused_origin_is_logged_once_up_to_a_limit_of_100()
    {
        var warnings = new ConcurrentQueue<string>();
        await using var listener = await new WebSocketTransport(new()) { Warn = warnings.Enqueue }.ListenAsync(Addresses.Free, _ => { });
        foreach (int site in (int[])[0, 0, .. Enumerable.Range(1, 105)])
        {
            using var page = new ClientWebSocket();
            page.Options.SetRequestHeader("Origin", site == 1 ? "https://a\tb.example" : $"https://{site}.example");
            await Assert.ThrowsAsync<WebSocketException>(() => page.ConnectAsync(listener.Address, TestContext.Current.CancellationToken));
        }
        Assert.Equal(["https://0.example", "https://a?b.example"], warnings.Take(2).Select(warning => warning.Split(' ')[4]));
        Assert.Contains("hhs.transport.origins", warnings.First(), StringComparison.Ordinal);
        Assert.Equal(100, warnings.Count);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_origin_appears_in_the_log_of_the_node()
    {
        await using var node = await HhsNode.StartAsync(new() { Listen = [Addresses.Free] });
        var inbox = Inbox.Create(node.System);
        node.System.EventStream.Subscribe(inbox.Receiver, typeof(Akka.Event.Warning));
        using var page = new ClientWebSocket();
        page.Options.SetRequestHeader("Origin", "https://app.example");
        await Assert.ThrowsAsync<WebSocketException>(() => page.ConnectAsync(node.Address().Endpoint, TestContext.Current.CancellationToken));
        string said = "";
        while (!said.Contains("origins", StringComparison.Ordinal)) said = $"{((Akka.Event.Warning)await inbox.ReceiveAsync(Hang.Wait)).Message}";
        Assert.Contains("https://app.example", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SocketError.AccessDenied, "may not listen on port 80")]
    [InlineData(SocketError.AddressAlreadyInUse, "stop the program")]
    [InlineData(SocketError.AddressNotAvailable, "one of this machine's")]
    public void The_advice_for_a_failed_listen_depends_on_the_socket_error(SocketError why, string says) =>
        Assert.Contains(says, ListenAddress.Advice(why, 80));
}

public sealed class InboundLimitTests(TestCertificates certificates) : IClassFixture<TestCertificates>, IAsyncDisposable
{
    private int _letIn;
    private readonly ActorSystem _system = ActorSystem.Create("limits", Akka.Configuration.ConfigurationFactory.ParseString("akka.loglevel = OFF\nakka.stdout-loglevel = OFF"));

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Theory, Trait("Category", "Long")]
    [InlineData("ws", false)]
    [InlineData("ws", true)]
    [InlineData("wss", false)]
    [InlineData("wss", true)]
    [InlineData("tcp", false)]
    [InlineData("tcp", true)]
    public async Task Connections_beyond_the_limit_are_refused_until_one_ends(string scheme, bool ofOneAddress)
    {
        var transport = Create(scheme, ofOneAddress ? new() { InboundPerAddressMax = 2, InboundPerAddressCountsLoopback = true } : new() { InboundMax = 2 });
        await using var listener = await transport.ListenAsync(new($"{scheme}://127.0.0.1:0"), LetIn);
        var first = await transport.DialAsync(listener.Address, CancellationToken.None);
        first.Start(ActorRefs.Nobody);
        var second = await transport.DialAsync(listener.Address, CancellationToken.None);
        second.Start(ActorRefs.Nobody);
        await Eventually.Holds(() => Volatile.Read(ref _letIn) == 2, "both are let in");
        Assert.False(await IsLetIn(transport, listener.Address));

        first.Close("room for another");
        await Eventually.Holds(() => IsLetIn(transport, listener.Address), "there is room again");
        second.Close("done");
    }

    /// <summary>Each of them could wait for ten minutes here; a moment is what those on their way out take.</summary>
    [Theory]
    [InlineData("ws")]
    [InlineData("wss")]
    public async Task Connections_that_send_no_request_do_not_block_other_clients(string scheme)
    {
        var transport = Create(scheme, new() { InboundMax = 2, RequestTimeout = TimeSpan.FromMinutes(10) });
        await using var listener = await transport.ListenAsync(new($"{scheme}://127.0.0.1:0"), LetIn);
        var silent = new List<TcpClient>();
        for (int i = 0; i < 60; i++)
        {
            silent.Add(new());
            await silent[i].ConnectAsync(IPAddress.Loopback, listener.Address.Port, TestContext.Current.CancellationToken);
        }
        await Eventually.Holds(() => IsLetIn(transport, listener.Address), "somebody who asks is let in");
        await Eventually.Holds(() => IsClosed(silent[0]), "the first of them is closed");
        silent.ForEach(s => s.Dispose());

        static bool IsClosed(TcpClient client)
        {
            try { return client.Client.Poll(0, SelectMode.SelectRead) && client.Client.Receive(new byte[1]) == 0; }
            catch (SocketException) { return true; }
        }
    }

    [Theory]
    [InlineData("ws")]
    [InlineData("tcp")]
    public async Task Loopback_connections_are_exempt_from_the_limit_per_address_by_default(string scheme)
    {
        var transport = Create(scheme, new() { InboundPerAddressMax = 1 });
        await using var listener = await transport.ListenAsync(new($"{scheme}://127.0.0.1:0"), LetIn);
        for (int i = 0; i < 4; i++) (await transport.DialAsync(listener.Address, CancellationToken.None)).Start(ActorRefs.Nobody);
        await Eventually.Holds(() => Volatile.Read(ref _letIn) == 4, "all are let in");
    }

    private ITransport Create(string scheme, ConnectionLimits limits) => scheme switch
    {
        "tcp" => new TcpTransport(limits),
        "wss" => new WebSocketTransport(limits, certificates.Tls),
        _ => new WebSocketTransport(limits),
    };

    private void LetIn(IFrameConnection connection)
    {
        connection.Start(ActorRefs.Nobody);
        Interlocked.Increment(ref _letIn);
    }

    // What is refused cannot be dialled, or is closed at once: at the level of TCP a connection is there before anybody is asked.
    private async Task<bool> IsLetIn(ITransport transport, Uri address)
    {
        int before = Volatile.Read(ref _letIn);
        try
        {
            var connection = await transport.DialAsync(address, CancellationToken.None);
            var ended = new TaskCompletionSource<string>();
            connection.Start(_system.ActorOf(Props.Create(() => new Witness(ended))));
            connection.Send(new byte[1]);
            await Eventually.Holds(() => ended.Task.IsCompleted || Volatile.Read(ref _letIn) > before, "it is let in, or closed");
            connection.Close("done");
            return Volatile.Read(ref _letIn) > before;
        }
        catch (TransportException)
        {
            return false;
        }
    }

    private sealed class Witness : ReceiveActor
    {
        public Witness(TaskCompletionSource<string> ended) => Receive<ConnectionClosed>(closed => ended.TrySetResult(closed.Reason));
    }
}
