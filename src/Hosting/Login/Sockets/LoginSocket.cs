using Hhs.Actors.Transport;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>The server's side of one logged-in device's connection. It passes each login message to the class that decides about it.</summary>
/// <remarks>
/// <para>
/// <see cref="LoginSession"/> decides about the device's requests. The bytes travel through an <see cref="ILoginTransport"/>,
/// which also tells this class of the handshake, of outgoing sync messages, of the regular check and of the connection's end.
/// </para>
/// <para>Any thread may call this class. The device loses access to all objects before the connection closes. Source: docs/protocol/login.md.</para>
/// </remarks>
internal sealed class LoginSocket
{
    private readonly ILoginTransport _transport;
    private readonly LoginServer _server;
    private readonly AttachmentAccess _attachments;
    private volatile bool _isClosed;

    public LoginSocket(ILoginTransport transport, LoginDevice login, LoginServer server)
    {
        var host = server.Host;
        (_transport, _server, User) = (transport, server, login.User);
        _attachments = new(host);
        Collections = new(transport, name => server.WhileOpen.Leave(this, name));
        Receipts = new(this, host);
        ShownReceipts = new(host.Options.NamesMax);
        Checks = new(this, host);
        Kept = new(this, host);
        Progress = new(host);
        Questions = new(this, host);
        LostWrites = new(this, host);
        LostAccess = new(this, host, server);
        Revocation = new(this, server);
        Marks = new(this, server);
        CatchUp = new(this, host);
        Upload = new(this, host);
        Decisions = new(this, server);
        Session = new(this, login, server);
    }

    /// <summary>The hash of the user's id.</summary>
    public ContentHash User { get; }

    public LoginSession Session { get; }

    public OpenCollections Collections { get; }

    public SocketReceipts Receipts { get; }

    public ShownReceipts ShownReceipts { get; }

    public CheckReporter Checks { get; }

    public KeptLists Kept { get; }

    public ProgressTracker Progress { get; }

    public DeviceQuestions Questions { get; }

    public LostWriteCollector LostWrites { get; }

    public LostAccessReporter LostAccess { get; }

    public RevokedLoginCloser Revocation { get; }

    public DecisionExchange Decisions { get; }

    public SocketMarks Marks { get; }

    public DeviceCatchUp CatchUp { get; }

    public SavedWritesUpload Upload { get; }

    /// <summary>The protocol version of the device.</summary>
    public int Version { get; private set; } = LoginMessage.FirstVersion;

    /// <summary>Whether the device has asked for the schemas of its maps.</summary>
    public bool WantsSchemas { get; private set; }

    /// <summary>Whether the socket takes no more requests. After a revocation, it stays connected until the files of saved writes have arrived.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>The delay of the first regular check. It differs between users, so that devices that connect at once are not checked at once.</summary>
    public TimeSpan FirstCheckDelay => _server.Host.Options.CheckEvery is var interval && interval > TimeSpan.Zero
        ? interval * (1 - (User.ToBytes()[0] / 512.0))
        : interval;

    /// <summary>Adds this socket to the server, and greets the device. Call it before the sync session starts.</summary>
    public Task WelcomeAsync()
    {
        _server.Add(this);
        return SendAsync(new LoginMessage.Welcome($"{User}", _server.Host.Identity.KeyId)
        {
            Version = LoginMessage.CurrentVersion,
            KeptFamilies = [.. _server.Host.KeptFamilies.Select(family => family.Name)],
        });
    }

    /// <summary>Removes this socket from the server. Call it after <see cref="End"/>, when the connection has closed.</summary>
    public void OnEnded()
    {
        Session.OnEnded();
        _server.Monitor.OnEnded(this);
        _server.Remove(this);
    }

    /// <summary>Handles a login message of the device.</summary>
    /// <exception cref="FrameFaultException">The device violates the protocol.</exception>
    public void OnMessage(LoginMessage message)
    {
        switch (message)
        {
            case LoginMessage.Hello hello:
                (Version, WantsSchemas) = (hello.Version, hello.WantsSchemas);
                _ = Session.EnqueueAsync("", Kept.RefreshAsync);
                break;
            case LoginMessage.StoreMark mark:
                Marks.OnShown(mark);
                break;
            case LoginMessage.Receipt receipt:
                ShownReceipts.Add(receipt);
                break;
            case LoginMessage.GenerationRecord record:
                Questions.OnReply(record.Name, record, isLast: true);
                break;
            case LoginMessage.LostWrites part:
                LostWrites.OnListed(part);
                break;
            case LoginMessage.Restored:
                LostWrites.OnCompared();
                break;
            case LoginMessage.DecisionDigest digest:
                Decisions.OnDigest(digest);
                break;
            case LoginMessage.Decisions records:
                Decisions.OnRecords(records);
                break;
            case LoginMessage.Recheck recheck:
                Checks.Recheck(recheck);
                break;
            case LoginMessage.Open open:
                Open([open]);
                break;
            case LoginMessage.Batch { HasUnknown: true }:
                throw new FrameFaultException(RejectCode.Malformed, "the batch has an invalid login message");
            case LoginMessage.Batch batch:
                OnBatch(batch);
                break;
            case LoginMessage.Close close:
                // The device leaves the collection's object and its permissions.
                if (Collections.ByName.ContainsKey(close.Name)) _transport.ExpectLeaves(2);
                ShownReceipts.Take(close.Name);
                CatchUp.Skip(close.Name);
                Revocation.OnClose(close.Name);
                Session.Close(close.Name);
                break;
            case LoginMessage.Ended:
                Marks.OnSigningOut();
                Session.SignOut();
                break;
            default:
                throw new FrameFaultException(RejectCode.UnexpectedMessage, "only a server sends this login message");
        }
    }

    /// <inheritdoc cref="WhileOpenCalls.EnterAsync"/>
    public Task<bool> EnterWhileOpenAsync(ServedName family, string name) => _server.WhileOpen.EnterAsync(this, family, name);

    /// <summary>Notes a sync message that the next queued frame carries.</summary>
    public void OnSending(string topic, ReadOnlyMemory<byte> message)
    {
        Receipts.OnSending(topic, message);
        Marks.OnSyncMessage(message);
    }

    /// <summary>Notes a sync message of the device.</summary>
    public void OnReceived(string topic, ReadOnlyMemory<byte> message)
    {
        Progress.OnReceived(topic, message);
        Marks.OnSyncMessage(message);
    }

    /// <summary>Returns true if a file may be synced with the device.</summary>
    public bool Shares(ContentHash file, bool isVisited) =>
        LostAccess.IsFetching(file) || _attachments.MayDownload(file, isVisited, Collections.Topics, check => _ = Session.EnqueueAsync("", check));

    /// <summary>Lets the device leave one topic without a penalty. Call it before a message that makes the device reopen an object.</summary>
    public void ExpectLeave() => _transport.ExpectLeaves(1);

    /// <summary>Sends a login message, and closes the socket if that times out. Otherwise a device that stops reading could delay its revocation.</summary>
    public async Task SendAsync(LoginMessage message)
    {
        // A device that erases its copy may never connect again. A stolen one locks itself out of a restored server with its own record.
        if (message is LoginMessage.Gone or LoginMessage.Ended) await Decisions.SendNewAsync().ConfigureAwait(false);
        // A request that was running during a revocation must not report access afterwards.
        bool isQuestion = message is LoginMessage.ListWrites or LoginMessage.ShowGeneration;
        if (_isClosed && !isQuestion && message is not (LoginMessage.Decisions or LoginMessage.Saved or LoginMessage.Gone or LoginMessage.Ended)) return;
        await SendEvenIfClosedAsync(message).ConfigureAwait(false);
    }

    /// <summary>Sends a login message although the access may be withdrawn.</summary>
    public async Task SendEvenIfClosedAsync(LoginMessage message)
    {
        if (!await _transport.TrySendAsync(message).ConfigureAwait(false)) End("the device does not read");
    }

    /// <summary>Sends login messages, in as few WebSocket messages as the device's version allows.</summary>
    public async Task SendAsync(IReadOnlyList<LoginMessage> messages)
    {
        foreach (var message in LoginMessage.Batch.Join(messages, Version)) await SendAsync(message).ConfigureAwait(false);
    }

    /// <summary>Closes the socket. It first withdraws all access, because the device's messages can still arrive for a moment.</summary>
    public void End(string why)
    {
        WithdrawAccess();
        LostAccess.Stop();
        Upload.Stop();
        Questions.Stop();
        _transport.Close(why);
    }

    public void WithdrawAccess()
    {
        CatchUp.OnClosing();
        _isClosed = true;
        Collections.CloseAll();
        _server.WhileOpen.LeaveAll(this);
    }

    // The requests are queued together, so that the queue cannot begin with only the first of them. Receipts do not pass the queue.
    private void OnBatch(LoginMessage.Batch batch)
    {
        var requests = new List<LoginMessage.Open>();
        foreach (var message in batch.Messages)
        {
            if (message is not (LoginMessage.Open or LoginMessage.Receipt))
            {
                Open(requests);
                requests = [];
            }
            if (message is LoginMessage.Open request) requests.Add(request);
            else OnMessage(message);
        }
        Open(requests);
    }

    private void Open(List<LoginMessage.Open> requests)
    {
        foreach (var request in requests)
        {
            Revocation.OnOpen(request);
            Marks.OnRequested(request);
            CatchUp.OnRequested(request);
        }
        Session.Open(requests);
    }
}
