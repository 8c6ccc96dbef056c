using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>
/// Drives a full copy of one object on the event loop, by executing the effects of its <see cref="ObjectMachine"/> and <see cref="ObjectSync"/>.
/// </summary>
/// <remarks>A request is answered from memory, and <see cref="CallRunner"/> holds the result back until the commit.</remarks>
internal sealed class FullCopyDriver : ObjectDriver
{
    private readonly ObjectSync _sync;
    private readonly SyncedLog _syncedLog;
    private readonly EntryIntake _intake;
    private readonly LoopTimers<ObjectTimer> _timers;
    private readonly Dictionary<PeerId, ReceivedHeads> _received = [];
    private bool _isCreatedLocally, _isInCommit, _owesProgress;

    public FullCopyDriver(ContentHash id, OpenObjects objects) : base(id, objects)
    {
        var payloads = new PayloadStore(id, objects.Journal, PayloadCacheBytes);
        var replica = ReplicaStorage.Load(id, objects.Journal, payloads, objects.Types, objects, objects.Random);
        var local = new LocalObject(replica, payloads) { ReadsUnstored = true, DecryptionKey = objects.Identity, CallFailed = objects.CallFailed };
        local.Durable.AdvanceTo(replica.Log.Count);
        Machine = new(local, objects.Setup, Execute) { IsFrozen = objects.Setup.Checks is not null && FrozenObjects.Contains(objects.Journal, id) };
        _sync = new(id);
        _syncedLog = new(local.Durable);
        _intake = new(() => Object, () => Loop.Post(AdmitNext), objects.Verify, VerifyBatchMin) { BatchEntriesMax = objects.BatchEntriesMax };
        _timers = new(Loop, timer => RunInBackground(() => Machine.TimerFired(timer)));
        if (objects.IsOnUiThread)
        {
            Decryption = new(local, objects, _intake);
            Machine.TryDeferRead = read => Decryption.TryDefer(read, readsContents: true);
        }
        objects.RegisterIfAttachment(this);
        if (IsStored) StartSyncing();
        else Seek();
        if (Machine.MayNeedUpkeep) Loop.Post(() => RunInBackground(Machine.CheckUpkeep));
        Machine.StartGroup();
    }

    public override ObjectMachine Machine { get; }

    public override LocalObject Local => Machine.Local;

    /// <summary>Null unless the object is a group.</summary>
    public GroupDriver? Group => Machine.IsGroup ? field ??= new(this, Objects) : null;

    /// <summary>Null unless the peer runs on a browser's UI thread.</summary>
    public SteppedDecryption? Decryption { get; }

    /// <summary>The sync state machine; null until the object's create entry is stored, or if the peer never syncs.</summary>
    public TopicSync? Sync { get; private set; }

    /// <summary>The log that peers sync with instead of the stored one, or null. It stays until the object is reopened.</summary>
    public ISubstituteLog? Substitute { get => _syncedLog.Substitute; set => _syncedLog.Substitute = value; }

    public override bool IsRequested => !IsStored && !_isCreatedLocally;

    /// <summary>The sync progress with all peers; null if the object does not sync.</summary>
    public SyncProgress? Progress => Machine.Group?.Machine.Progress ?? Sync?.ProgressAt(Loop.Now);

    /// <summary>Whether the object came as a whole log. Other objects then use it at once, so that their logs can share its commit.</summary>
    public bool IsImported { get; private set; }

    /// <summary>Whether the stored heads can stand in for this driver: no work is unfinished, and all peers have the same entries.</summary>
    public bool CanUnload =>
        Sync is { IsIdle: true } sync && Substitute is null && !Machine.MustStayLoaded && !HasProgressWaiters && Decryption?.IsIdle != false
        && Local.Durable.Frontier.Count <= FrontierCodec.HashesMax
        && OpenedDependencies.All(id => Objects.FindOpen(id) is { IsStored: true })
        && Peers.All(connection => UnloadedObject.Supports(connection) && sync.AgreedWith(connection.Peer) is not null);

    /// <summary>Whether a peer has announced its heads, and this copy has all entries that such peers had when they joined.</summary>
    public bool HasCaughtUp => _received.Count > 0 && _received.Values.All(heads => heads.HasCaughtUp(Loop.Now));

    /// <summary>The peers' latest heads whose entries are all stored here.</summary>
    public IEnumerable<ContentHash> ReceivedHeads => _received.Values.SelectMany(heads => heads.Latest ?? Position.Empty).Concat(Sync?.EarlierParts ?? []);

    /// <summary>Returns whether each of the entries is one of the heads, or precedes one of them.</summary>
    public bool IsIncluded(Position entries, IEnumerable<ContentHash> heads)
    {
        var log = Local.Replica.Log;
        if (!log.TryVersion(Position.Of([.. heads.Distinct()]), out var version)) return false;
        return entries.All(entry => log.TryIndex(entry, out int index) && log.Includes(version, index));
    }

    public override void Handle(object message, object sender)
    {
        bool asksForProgress = message is ObjectProtocol.GetProgress or ObjectProtocol.GetProgressWith or ObjectProtocol.AwaitProgress;
        if (asksForProgress && Group is not null && Machine.Submit(message, sender)) return;
        if (message is ObjectProtocol.Apply or ObjectProtocol.ApplyAll or ObjectProtocol.Ask && TryHold(message, sender)) return;
        if (Decryption is not null && TryDefer(message, sender)) return;
        // A Take request imports existing entries. Register the call as a writer in the next commit, so that the call fails if the store
        // refuses those entries.
        if (message is ObjectProtocol.Take) Objects.OnWritten(this, [], sender);
        base.Handle(message, sender);
    }

    public override int CountUndelivered()
    {
        if (Group is not null) return base.CountUndelivered();
        Local.Deliveries.Start();
        ReportHeads();
        return Local.Deliveries.Undelivered().Count;
    }

    public override void RemoveCaller(object caller)
    {
        Decryption?.RemoveCaller(caller);
        base.RemoveCaller(caller);
    }

    public override void OnPeerJoined(ISyncConnection connection)
    {
        base.OnPeerJoined(connection);
        // Sending can close the connection.
        if (FindPeer(connection.Peer) is not null) Group?.OnPeerJoined(connection);
    }

    public override void OnMessage(PeerId peer, ReadOnlyMemory<byte> message)
    {
        if (Group is { } group && GroupMessage.IsGroupMessage(message.Span)) group.OnMessage(peer, message);
        else base.OnMessage(peer, message);
    }

    public override void OnPeerLeft(PeerId peer)
    {
        Machine.PeerLeft(peer);
        _received.Remove(peer);
        base.OnPeerLeft(peer);
        Group?.OnPeerLeft(peer);
    }

    /// <summary>Creates the object from the first entry of a whole log. Returns false if the entry is invalid.</summary>
    public bool TryBeginImport(Entry create)
    {
        Machine.Create(new(create), caller: null);
        return IsImported = Object is not null;
    }

    /// <summary>Validates a whole log up to its first invalid or waiting entry, and then calls <paramref name="then"/> on the loop.</summary>
    public void Import(IReadOnlyList<Entry> entries, ISyncConnection? sender, Action then) => _intake.Add(entries, () =>
    {
        // The response is ignored, because the caller checks the object afterwards.
        if (Objects.FindOpen(Id) == this) Machine.Submit(new ObjectProtocol.Take(entries), new TaskCompletionSource<object>());
        Loop.Post(then);
    }, fail: () => Loop.Post(then), sender?.TrustedKey);

    /// <summary>Reports that the journal has stored the entries from <see cref="LocalObject.TakeUnstored"/>.</summary>
    public void OnStored(IReadOnlyList<JournalEntry> entries)
    {
        // Report the entries before they are sent, so that the server's answer cannot overtake the refresh of the sync state.
        Objects.Hooks?.OnSyncActivity(Id);
        Objects.OnSyncChanged(Id);
        Group?.OnAppended();
        if (Group is not null && entries.Count == 0) return;
        _isInCommit = true;
        Machine.Stored(entries);
        _isInCommit = false;
        ReportHeads();
    }

    /// <summary>Tells the sync about new or judged entries of the log that it reads.</summary>
    public void Announce(ObjectProtocol.Judged judged)
    {
        foreach (var input in judged.Inputs(Loop.Now)) Advance(input);
    }

    public override void End(Reject why)
    {
        _timers.CancelAll();
        Decryption?.End(why, Respond);
        base.End(why);
        Sync?.Release();
        Group?.Unload();
    }

    protected override SyncProgress GetProgress(ContentHash[]? keys)
    {
        if (Group is not null) return Machine.Group?.Machine.Progress ?? default;
        ReportHeads();
        var progress = Sync?.ProgressAt(Loop.Now, keys) ?? default;
        // The stored log exchanges no entries while it has a substitute.
        return Substitute is null ? progress : progress with { IsUnderWay = true, Untaken = Local.Durable.Frontier.Count };
    }

    protected override void Step(SyncInput input)
    {
        var effects = _sync.Advance(input);
        if (input is SyncInput.MessageArrived message) UpdateReceived(message.Peer);
        else if (input is SyncInput.EntriesAdmitted) UpdateReceived();
        ExecuteAll(effects);
        ReportHeads();
        ReportProgressIfOwed();
    }

    protected override void Execute(ObjectEffect effect)
    {
        if (Group?.TryExecute(effect) == true) return;
        switch (effect)
        {
            case ObjectEffect.ArmTimer(var timer, var after): _timers.Arm(timer, after); break;
            // Postpone the waiting requests until after the commit.
            // Answering a request resumes its caller synchronously, and the caller's code must not run in the middle of a commit.
            case ObjectEffect.RetryWaiting when _isInCommit: Loop.Post(RetryWaiting); break;
            case ObjectEffect.Gossip(var judged, _): Gossip(judged); break;
            // Nothing to do here: OpenObjects notifies the objects that depend on this one, once all objects have processed the commit.
            case ObjectEffect.NotifyDependents: break;
            case ObjectEffect.RetryDeferred: Advance(new SyncInput.RetryDeferred(Loop.Now)); break;
            case ObjectEffect.Await(var task, var then):
                task.ContinueWith(_ => Loop.Post(then), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
                break;
            case ObjectEffect.Fetch: Seek(); break;
            case ObjectEffect.ReportProgress:
                _owesProgress = true;
                ReportProgressIfOwed();
                break;
            case ObjectEffect.Store:
                if (!IsStored) Objects.RegisterIfAttachment(this);
                Objects.MarkForCommit(this);
                break;
            case ObjectEffect.SendToPartialCopy(var peer, var message,
                var took): Advance(new SyncInput.PartResponse(peer, message, Loop.Now) { Duration = took }); break;
            case ObjectEffect.Wrote([var first, ..], _) when first == Id:
                _isCreatedLocally = true;
                base.Execute(effect);
                break;
            default: base.Execute(effect); break;
        }
    }

    protected override void Execute(SyncEffect effect)
    {
        switch (effect)
        {
            case SyncEffect.Found(var create) when !Objects.IsAsExpected(create): Machine.FetchFailed(AttachmentIndex.NotTheAttachment); break;
            case SyncEffect.Found(var create): Machine.Create(new(create), caller: null); break;
            case SyncEffect.GaveUp(var why): Machine.FetchFailed(why); break;
            case SyncEffect.Offer offer when Decryption is not null && Object is PrivateObject:
                foreach (var entries in offer.Entries.Chunk(SteppedDecryption.StepEntries)) ValidateOffered(offer with { Entries = entries });
                break;
            case SyncEffect.Offer offer: ValidateOffered(offer); break;
            case SyncEffect.HeadersFetched fetched: Machine.OnHeaders(fetched); break;
            case SyncEffect.PartRequested(var from, var asked): Machine.OnPartMessage(from, asked); break;
            default: base.Execute(effect); break;
        }
    }

    private void ReportHeads()
    {
        if (Local.Deliveries.IsStarted && Sync is not null) Local.Deliveries.OnAnnounced(Sync.AnnouncedByAll());
        // The save gets a work item of its own, so that it neither interrupts a commit nor fails a connection.
        if (Local.Deliveries.IsSaveDue) Loop.Post(SaveDeliveries);
    }

    private void SaveDeliveries()
    {
        if (Objects.FindOpen(Id) == this) Local.Deliveries.SaveIfDue();
    }

    private void ReportProgressIfOwed()
    {
        if (!_owesProgress || GetProgress(null) is not { Peers: > 0 } progress) return;
        _owesProgress = false;
        Loop.Post(() =>
        {
            if (Objects.FindOpen(Id) == this) Machine.OnProgress(progress);
        });
    }

    // A held request goes to the object's driver at that later time. It is dropped if its caller has given up meanwhile.
    private bool TryHold(object request, object sender) => sender is not ChangeSubscription && Objects.Hooks?.TryHoldRequest(Id, () =>
    {
        if (Objects.Setup.HasStoppedWaiting!(sender)) return;
        if (Objects.Find(Objects.Redirects.Resolve(Id)) is { } current) Objects.Recovery.Submit(current, request, sender);
        else Respond(sender, ObjectProtocol.NotHere(Id));
    }) == true;

    private bool TryDefer(object request, object sender) => Decryption!.TryDefer(request, sender, () =>
    {
        if (!Objects.Setup.HasStoppedWaiting!(sender)) Objects.Recovery.Submit(this, request, sender);
    });

    private void RunInBackground(Action work)
    {
        if (Decryption?.TryDefer(work, readsContents: false) != true) work();
    }

    private void AdmitNext()
    {
        _intake.ProcessNext();
        Decryption?.OnAdmitted();
    }

    // Requests the object from peers without a timeout, for as long as this peer runs.
    private void Seek()
    {
        if (!Objects.IsOffline) ExecuteAll(_sync.Seek(timeout: null, Loop.Now));
    }

    private void StartSyncing()
    {
        if (Objects.IsOffline) return;
        Sync = new(_syncedLog, Objects.Random, Objects.Sync, Objects.WaitingEntriesBudget);
        ExecuteAll(_sync.Start(Sync.Advance, Loop.Now));
        UpdateReceived();
    }

    private void UpdateReceived()
    {
        foreach (var connection in Peers) UpdateReceived(connection.Peer);
    }

    private void UpdateReceived(PeerId peer)
    {
        if (Sync?.AnnouncedOn(peer) is not { } announced) return;
        if (!_received.TryGetValue(peer, out var heads)) _received[peer] = heads = new(Local, Objects.Sync.NativeStageEntries);
        heads.Update(announced, Loop.Now);
    }

    private void Gossip(ObjectProtocol.Judged judged)
    {
        if (Sync is null) StartSyncing();
        else if (Substitute is null) Announce(judged);
    }

    private void ValidateOffered(SyncEffect.Offer offer) => _intake.Add(offer.Entries, () =>
    {
        if (Substitute is null) Machine.Judge(offer.Entries, from: this, sender: offer.Sender);
        else if (Objects.FindOpen(Id) == this) Announce(Substitute.Judge(offer.Entries));
    }, trustedSender: Peers.FirstOrDefault(connection => connection.Peer == offer.From)?.TrustedKey);

    private void ExecuteAll(IReadOnlyList<SyncEffect> effects)
    {
        foreach (var effect in effects) Execute(effect);
    }

    private const int PayloadCacheBytes = 4 << 20;
    private const int VerifyBatchMin = 2;
}
