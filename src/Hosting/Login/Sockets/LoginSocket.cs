using System.Net.WebSockets;
using Akka.Actor;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>The server's side of a logged-in device's WebSocket. It separates login messages from sync frames.</summary>
/// <remarks>
/// <para>
/// Sync frames pass through to the node's session actor, for which this class is an ordinary connection.
/// Login messages go to <see cref="LoginSession"/>, which decides about the device's requests.
/// <see cref="LoginEndpoint"/> authenticates the HTTP request and creates the socket.
/// </para>
/// <para>
/// The socket's reader and writer, the session actor and the app all call this class, from different threads.
/// The device loses access to all objects before this class closes the socket. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed class LoginSocket : WebSocketConnection, ILoginConnection
{
    private readonly SemaphoreSlim _sendLock = new(1);
    private readonly HhsNode _node;
    private readonly HhsUsers _users;
    private readonly ContentHash _user;
    private readonly AttachmentAccess _attachments;
    private volatile bool _isClosed;
    private int _expectedLeaves;

    public LoginSocket(WebSocket socket, string remote, LoginDevice login, HhsNode node, HhsUsers users, ServedObjects served, ILogger log)
        : base(socket, null, remote, node.Limits)
    {
        (_node, _users, _user) = (node, users, login.User);
        _attachments = new(node);
        Receipts = new(node);
        ShownReceipts = new(users.Options.NamesMax);
        Checks = new(this, node, users);
        Kept = new(this, users, log);
        Progress = new(node, users.Time);
        LostAccess = new(this, node, served);
        Revocation = new(this, users, log);
        Session = new(this, login, node, users, served, log);
    }

    public LoginSession Session { get; }

    public OpenCollections Collections { get; } = new();

    public SocketReceipts Receipts { get; }

    public ShownReceipts ShownReceipts { get; }

    public CheckReporter Checks { get; }

    public KeptLists Kept { get; }

    public ProgressTracker Progress { get; }

    public LostAccessReporter LostAccess { get; }

    public RevokedLoginCloser Revocation { get; }

    /// <summary>The protocol version of the device.</summary>
    public int Version { get; private set; } = LoginMessage.FirstVersion;

    /// <summary>Whether the device has asked for the schemas of its maps.</summary>
    public bool WantsSchemas { get; private set; }

    // A collection has one object for its data, and one for its permissions.
    public long TopicsMax => 2L * _users.Options.NamesMax;

    /// <summary>Whether the socket takes no more requests. After a revocation, it stays connected until the files of saved writes have arrived.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Runs the session until the socket closes or the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        _users.Add(this, _user, _node);
        await SendAsync(new LoginMessage.Welcome($"{_user}", _node.KeyId)
        {
            Version = LoginMessage.CurrentVersion,
            KeptFamilies = [.. _users.KeptFamilies.Select(family => family.Name)],
        }).ConfigureAwait(false);
        _node.Accept(this);
        using var checks = _users.Time.CreateTimer(
            state => _ = Session.RecheckAsync(haveRightsChanged: false), null, _users.Options.CheckEvery, _users.Options.CheckEvery);
        await Ended.WaitAsync(end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        End("the login has expired, or the server stops");

        // This wait has a timeout, because the connection never reports its end if the node has already stopped.
        await Ended.WaitAsync(EndTimeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Session.OnEnded();
        _users.Remove(this);
    }

    public void Identified(PublicKey key, IActorRef session)
    {
        Collections.Session = session;
        Session.Start(key);
    }

    public bool Shares(ContentHash file, bool isVisited) =>
        LostAccess.IsFetching(file) || _attachments.MayDownload(file, isVisited, Collections.Topics, check => _ = Session.EnqueueAsync("", check));

    public void OnSending(string topic, ReadOnlyMemory<byte> message) => Receipts.OnSending(topic, message);

    public void OnReceived(string topic, ReadOnlyMemory<byte> message) => Progress.OnReceived(topic, message);

    /// <summary>Lets the device leave one topic without a penalty. Call it before a message that makes the device reopen an object.</summary>
    public void ExpectLeave() => Interlocked.Increment(ref _expectedLeaves);

    public bool TryExcuseLeave() => Volatile.Read(ref _expectedLeaves) > 0 && Interlocked.Decrement(ref _expectedLeaves) >= 0;

    void IFrameConnection.Send(ReadOnlyMemory<byte> frame)
    {
        Receipts.OnFrameQueued();
        Send(frame);
    }

    /// <summary>Sends a login message, and closes the socket if that times out. Otherwise a device that stops reading could delay its revocation.</summary>
    public async Task SendAsync(LoginMessage message)
    {
        // A request that was running during a revocation must not report access afterwards.
        if (_isClosed && message is not (LoginMessage.Saved or LoginMessage.Gone or LoginMessage.Ended)) return;
        using var timeout = new CancellationTokenSource(_node.Limits.RequestTimeout);
        var sent = WriteAsync(message.ToBytes(), timeout.Token).AsTask();
        await sent.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sent.IsCompletedSuccessfully) End("the device does not read");
    }

    /// <summary>Closes the socket. It first withdraws all access, because the device's messages can still arrive for a moment.</summary>
    public void End(string why)
    {
        WithdrawAccess();
        LostAccess.Stop();
        Close(why);
    }

    public void WithdrawAccess()
    {
        _isClosed = true;
        Collections.CloseAll();
    }

    protected override async ValueTask<byte[]?> ReadFrameAsync(CancellationToken cancel)
    {
        while (await base.ReadFrameAsync(cancel).ConfigureAwait(false) is { } bytes)
        {
            Progress.OnFrame();
            if (bytes is [LoginMessage.FrameMark, .. var frame]) return frame;
            if (!LoginMessage.TryRead(bytes, out var message))
                throw new FrameFaultException(RejectCode.Malformed, "the frame is not a valid login message");
            OnMessage(message);
        }
        return null;
    }

    protected override async ValueTask WriteFrameAsync(ReadOnlyMemory<byte> frame, CancellationToken cancel)
    {
        foreach (var receipt in Receipts.TakeForNextFrame()) await WriteAsync(receipt.ToBytes(), cancel).ConfigureAwait(false);
        await WriteAsync([LoginMessage.FrameMark, .. frame.Span], cancel).ConfigureAwait(false);
    }

    private void OnMessage(LoginMessage message)
    {
        switch (message)
        {
            case LoginMessage.Hello hello:
                (Version, WantsSchemas) = (hello.Version, hello.WantsSchemas);
                _ = Session.EnqueueAsync("", Kept.RefreshAsync);
                break;
            case LoginMessage.Receipt receipt:
                ShownReceipts.Add(receipt);
                break;
            case LoginMessage.Recheck recheck:
                Checks.Recheck(recheck);
                break;
            case LoginMessage.Open open:
                Revocation.OnOpen(open);
                Session.Open(open);
                break;
            case LoginMessage.Close close:
                // The device leaves the collection's object and its permissions.
                if (Collections.ByName.ContainsKey(close.Name)) Interlocked.Add(ref _expectedLeaves, 2);
                ShownReceipts.Take(close.Name);
                Revocation.OnClose(close.Name);
                Session.Close(close.Name);
                break;
            case LoginMessage.Ended:
                Session.SignOut();
                break;
            default:
                throw new FrameFaultException(RejectCode.UnexpectedMessage, "only a server sends this login message");
        }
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
