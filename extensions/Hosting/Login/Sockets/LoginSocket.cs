using Hhs.Actors;
using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>The server's side of one logged-in device's connection. It passes each input to the part that decides about it.</summary>
/// <remarks>
/// <para>The inputs come from the <see cref="ILoginTransport"/> and from <see cref="LoginServer"/>. <see cref="LoginSession"/> decides about requests.</para>
/// <para>
/// Any thread may call the methods of this class. The parts belong to its <see cref="SocketLoop"/>, and assert that they run there.
/// The device loses access to all objects before the connection closes. Source: docs/protocol/login.md.
/// </para>
/// </remarks>
internal sealed class LoginSocket
{
    private readonly LoginServer _server;
    private readonly AttachmentAccess _attachments;
    private bool _isOutdated;

    public LoginSocket(ILoginTransport transport, LoginDevice login, LoginServer server)
    {
        (_server, _attachments) = (server, new(server.Host));
        Link = new(transport, login, server.Host);
        Address = new(Link, server.Addresses, server.Marks);
        Recovery = new(Link, Address, server.Marks);
        Collections = new(Link, server.WhileOpen);
        Progress = new(Link);
        Questions = new(Link);
        ShownReceipts = new(Link);
        Receipts = new(Link, Recovery);
        LostWrites = new(Link, Recovery, Questions);
        LostAccess = new(Link, server);
        Upload = new(Link, ShownReceipts, Collections);
        Decisions = new(Link, Collections, server);
        Revocation = new(this, server);
        Session = new(this, server);
        Kept = new(Link, Session, Revocation);
        CatchUp = new(Link, Recovery, Session, Collections, Progress, Receipts);
        Checks = new(Link, Session, Collections, CatchUp);
        Marks = new(Link, Recovery, CatchUp, Address, server.Marks);
        Link.Closed += () => CatchUp.OnClosed(Collections.CloseAll());
        Link.Ending += LostAccess.Stop;
        Link.Ending += Questions.Stop;
    }

    public SocketLoop Loop => Link.Loop;

    public DeviceLink Link { get; }

    public AddressCheck Address { get; }

    public SocketRecovery Recovery { get; }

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

    /// <summary>The delay of the first regular check. It differs between users, so that devices that connect at once are not checked at once.</summary>
    /// <remarks>The checks fall on sixty moments of the interval, because waking a thread for each would cost more than the check itself.</remarks>
    public TimeSpan FirstCheckDelay
    {
        get
        {
            var interval = _server.Host.Options.CheckEvery;
            if (interval <= TimeSpan.Zero) return interval;
            var delay = interval * (1 - (Link.User.ToBytes()[0] / 512.0));
            long step = Math.Max(1, interval.Ticks / 60);
            return delay - TimeSpan.FromTicks((_server.Host.Elapsed + delay).Ticks % step);
        }
    }

    /// <summary>Adds this socket to the server, and greets the device. Call it before the sync session starts.</summary>
    public Task WelcomeAsync() => Loop.EnterAsync(() =>
    {
        _server.Add(this);
        return Link.SendAsync(new LoginMessage.Welcome(StagingServer.UserFor(_server.Host.Staging, Link.User), _server.Host.Identity.KeyId)
        {
            Version = LoginMessage.CurrentVersion,
            KeptFamilies = [.. _server.Host.KeptFamilies.Select(family => family.Name)],
        });
    });

    /// <summary>Notes the key that the handshake has authenticated.</summary>
    public void OnIdentified(PublicKey key) => Loop.Post(() => Session.Start(key));

    /// <summary>Handles a login message of the device, or notes a sync frame if it is null. Read the next one only afterwards.</summary>
    /// <exception cref="FrameFaultException">The device violates the protocol.</exception>
    public Task ReceiveAsync(LoginMessage? message) => Loop.CallAsync(() =>
    {
        Progress.OnFrame();
        if (message is null || _isOutdated) return;
        if (Link.HasGreeted) OnMessage(message);
        else OnFirstMessage(message);
    });

    /// <summary>Notes a sync message of the device.</summary>
    public void OnReceived(string topic, ReadOnlyMemory<byte> message) => Loop.Post(() =>
    {
        Progress.OnReceived(topic, message);
        Marks.OnReceived(message);
    });

    /// <summary>Takes the sync messages of the next frame. Write the mark, if there is one, then the receipts, and directly after them the frame.</summary>
    public Task<(Task<LoginMessage.StoreMark?> Mark, List<LoginMessage.Receipt> Receipts)> PrepareFrameAsync(FrameMessage[] messages) => Loop.CallAsync(() =>
    {
        foreach (var message in messages) Marks.OnSending(message.Bytes);
        return (Loop.Detach(Marks.TakeIfDueAsync()), Receipts.IssueFor(messages));
    });

    /// <summary>Returns true if a file may be synced with the device. Only the sync session calls it. It cannot wait, so it reads snapshots.</summary>
    public bool Shares(ContentHash file, bool isVisited) =>
        LostAccess.IsFetching(file) || _attachments.MayDownload(file, isVisited, Collections.Topics, () => Loop.Post(() => Session.CheckCopies(file)));

    /// <inheritdoc cref="LoginSession.RecheckAsync"/>
    public Task RecheckAsync(bool haveRightsChanged) => Loop.RunAsync(() => Session.RecheckAsync(haveRightsChanged));

    /// <inheritdoc cref="DeviceLink.End"/>
    public Task EndAsync(string why) => Loop.CallAsync(() => Link.End(why));

    /// <summary>Removes this socket from the server. Call it when the connection has closed, on a thread that may use the store.</summary>
    public Task OnEndedAsync() => Loop.CallAsync(() =>
    {
        Session.OnEnded();
        _server.Monitor.OnEnded(this);
        _server.Remove(this);
    });

    // A device of the first protocol version sends no hello.
    private void OnFirstMessage(LoginMessage message)
    {
        if (message is not LoginMessage.Hello { Version: >= LoginMessage.CurrentVersion } hello)
        {
            _isOutdated = true;
            _ = Loop.RunAsync(RefuseOutdatedAsync);
            return;
        }
        (Link.HasGreeted, Link.WantsSchemas, Address.NamedAddress) = (true, hello.WantsSchemas, hello.Address);
        _ = Session.EnqueueAsync("", Kept.RefreshAsync);
    }

    // A trouble changes no right, so the device keeps its copies and its unsaved writes.
    private async Task RefuseOutdatedAsync()
    {
        Link.WithdrawAccess();
        await Link.SendEvenIfClosedAsync(new LoginMessage.Trouble("", OutOfDate)).On(Loop);
        Link.End("the device is out of date");
    }

    private void OnMessage(LoginMessage message)
    {
        switch (message)
        {
            case LoginMessage.Hello:
                throw new FrameFaultException(RejectCode.UnexpectedMessage, "the device has sent a second hello");
            case LoginMessage.StoreMark mark:
                if (Recovery.TryJudge(mark)) _ = Session.EnqueueAsync("", Recovery.BeginComparisonAsync);
                break;
            case LoginMessage.Receipt receipt:
                ShownReceipts.Add(receipt);
                break;
            case LoginMessage.GenerationRecord record:
                Questions.OnReply(record.Name, record, isLast: true);
                break;
            case LoginMessage.LostWrites { Kind: LostWritesKind.Voided } voided:
                if (Collections.ByName.ContainsKey(voided.Name)) LostWrites.OnVoided(voided, Session);
                break;
            case LoginMessage.LostWrites part:
                Questions.OnReply(part.Name, part, isLast: part.Kind != LostWritesKind.More);
                break;
            case LoginMessage.Restored:
                Recovery.OnCompared(Session);
                break;
            case LoginMessage.DecisionDigest digest:
                Recovery.TryJudge(null);   // A device sends its mark before its digest, so one that has sent none by now has none.
                Decisions.OnDigest(digest, after: Recovery.Judged);
                _ = Session.EnqueueAsync("", Decisions.ExchangeAsync);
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
                if (Collections.ByName.ContainsKey(close.Name)) Link.Transport.ExpectLeaves(2);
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

    private const string OutOfDate = "this app is out of date: reload or update it. Your changes stay on this device until then";
}
