using System.Collections.Concurrent;
using System.Net.WebSockets;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Transport;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>Carries a <see cref="LoginSocket"/> over a WebSocket. It separates login messages from sync frames, and decides nothing.</summary>
/// <remarks>
/// Sync frames pass through to the node's session actor, for which this class is an ordinary connection.
/// The socket's reader and writer, the session actor and the app all call this class, from different threads.
/// </remarks>
internal sealed class LoginWebSocket : WebSocketConnection, ILoginConnection, ILoginTransport
{
    private readonly SemaphoreSlim _sendLock = new(1);
    private readonly HhsNode _node;
    private readonly LoginServer _server;
    private readonly LoginSocket _login;
    private readonly List<FrameMessage> _nextFrame = [];                   // Only the session's actor uses it.
    private readonly ConcurrentQueue<FrameMessage[]> _queuedFrames = [];   // One item for each frame in the send queue.
    private volatile IActorRef _session = ActorRefs.Nobody;   // The actor of the sync session is known after the handshake.
    private int _expectedLeaves;

    public LoginWebSocket(WebSocket socket, string remote, LoginDevice login, HhsNode node, LoginServer server)
        : base(socket, null, remote, node.Runtime.Settings.Transport)
    {
        (_node, _server) = (node, server);
        _login = new(this, login, server);
    }

    public required RequestTarget Target { get; init; }

    public LoginSession Session => _login.Session;

    // A collection has one object for its data, and one for its permissions.
    public long TopicsMax => 2L * _server.Host.Options.NamesMax;

    /// <summary>Runs the session until the socket closes or the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        await _login.WelcomeAsync().ConfigureAwait(false);
        _node.Accept(this);
        using var checks = _server.Host.Time.CreateTimer(_ => Check(), null, _login.FirstCheckDelay, _server.Host.Options.CheckEvery);
        await Ended.WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ = _login.EndAsync("the login has expired, or the server stops");

        // This wait has a timeout, because the connection never reports its end if the node has already stopped.
        await Ended.WaitAsync(EndTimeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _server.Host.RunAsync(_login.OnEndedAsync).ConfigureAwait(false);

        void Check()
        {
            _server.Decisions.Poll();
            _ = _login.RecheckAsync(haveRightsChanged: false);
        }
    }

    public void Identified(PublicKey key, IActorRef session)
    {
        _session = session;
        _login.OnIdentified(key);
    }

    public bool Shares(ContentHash file, bool isVisited) => _login.Shares(file, isVisited);

    public void OnSending(string topic, ReadOnlyMemory<byte> message) => _nextFrame.Add(new(topic, message));

    public void OnReceived(string topic, ReadOnlyMemory<byte> message) => _login.OnReceived(topic, message);

    public bool TryExcuseLeave() => Volatile.Read(ref _expectedLeaves) > 0 && Interlocked.Decrement(ref _expectedLeaves) >= 0;

    void IFrameConnection.Send(ReadOnlyMemory<byte> frame)
    {
        _queuedFrames.Enqueue([.. _nextFrame]);
        _nextFrame.Clear();
        Send(frame);
    }

    async Task<bool> ILoginTransport.TrySendAsync(LoginMessage message)
    {
        using var timeout = new CancellationTokenSource(_node.Runtime.Settings.Transport.RequestTimeout);
        var sent = StoreScheduler.ResumeAsync(WriteAsync(message.ToBytes(), timeout.Token).AsTask());
        await sent.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return sent.IsCompletedSuccessfully;
    }

    void ILoginTransport.Allow(AllowList list) => _session.Tell(list, ActorRefs.NoSender);

    void ILoginTransport.ExpectLeaves(int count) => Interlocked.Add(ref _expectedLeaves, count);

    void ILoginTransport.Close(string why) => Close(why);

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        while (await base.ReadFrameAsync(cancel).ConfigureAwait(false) is { } bytes)
        {
            LoginMessage? message = null;
            if (bytes is not [LoginMessage.FrameMark, ..] && !LoginMessage.TryRead(bytes, out message))
                throw new FrameFaultException(RejectCode.Malformed, "the frame is not a valid login message");
            await _login.ReceiveAsync(message).ConfigureAwait(false);
            if (message is null) return bytes[1..];
        }
        return null;
    }

    protected override async ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel)
    {
        _queuedFrames.TryDequeue(out var carried);
        var (markTaken, receipts) = await _login.PrepareFrameAsync(carried!).ConfigureAwait(false);
        List<byte[]> messages = [];
        if (await markTaken.ConfigureAwait(false) is { } mark) messages.Add(mark.ToBytes());
        if (receipts.Count > 0) messages.AddRange(LoginMessageCodec.WriteBatches(receipts));
        foreach (byte[] message in LoginPacket.Write(messages, frame.Span)) await WriteAsync(message, cancel).ConfigureAwait(false);
    }

    private async ValueTask WriteAsync(byte[] message, CancellationToken cancel)
    {
        await _sendLock.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await base.WriteFrameAsync(message, cancel).ConfigureAwait(false);
        }
        finally
        {
            _sendLock.Release();
        }
    }

    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);
}
