using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>
/// The state machine of an object's full copy: it decides when entries are stored, and in which order peers, callers and subscribers learn of them.
/// </summary>
/// <remarks>
/// <para>
/// Inputs: requests (<see cref="ObjectMachineBase.Submit"/>), entries from peers (<see cref="Judge"/>), finished commits (<see cref="Stored"/>),
/// timers, and messages from peers that hold a partial copy.
/// Outputs: <see cref="ObjectEffect"/>s, which the driver carries out. The driver is <c>ObjectActor</c> in a node, and <c>FullCopyDriver</c>
/// on the event loop of a page or app. Both drivers therefore behave alike.
/// </para>
/// <para>
/// An entry is validated and appended to the log in memory immediately, so that the next entry can build on it.
/// When the journal has stored it, the machine notifies the peers, then dependent objects, then the writer, and last the subscribers.
/// </para>
/// <para>
/// Invariants: a write is acknowledged only when it is durable, unless the caller delays its own response
/// (<see cref="ObjectMachineSetup.DelaysResponse"/>). Peers and subscribers never learn of an entry before it is durable.
/// A read-only, frozen or closed machine takes no entries from peers, and does no upkeep.
/// </para>
/// <para>Threading: not thread-safe. The driver calls it from one actor or event loop, and may call it again while carrying out an effect.</para>
/// <para>
/// Neighbours: <see cref="LocalObject"/> writes, validates and queries. <see cref="ObjectUpkeep"/> maintains a private object's keys and seals.
/// <see cref="PartialCopyServer"/> serves partial copies, and <see cref="AttachmentReferenceWatcher"/> notices references to attachments.
/// <see cref="ObjectAdmission"/> decides whether the object takes entries, and passes those from peers through the check of an app's server.
/// </para>
/// </remarks>
/// <param name="local">The object. The entries that were loaded from the journal must already be marked as durable.</param>
/// <param name="setup">The driver's settings and callbacks.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class ObjectMachine(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
    : ObjectMachineBase(setup, carryOut)
{
    private readonly List<(object To, ObjectProtocol.Applied Applied, ContentHash Awaited)> _pendingAcks = [];
    private readonly AttachmentReferenceWatcher _references = new(local, setup);
    private PartialCopyServer? _partHolders;
    private int _entriesToStore;   // The length of the log when the driver was last asked to store it.
    private bool _hasWarnedOfDependencies;

    public override LocalObject Local => local;

    public override object Status => Group?.Machine.Status ?? local.Status;

    /// <summary>True if the object is a group, even if its create entry is not durable yet.</summary>
    public bool IsGroup => Replica.Object is GroupObject && Setup.NewGroup is not null;

    /// <summary>The running group, to which the driver passes the group's peers and messages. Null before <see cref="StartGroup"/>.</summary>
    public GroupHost? Group { get; private set; }

    /// <summary>The reason why the journal accepts no more writes, or null if it accepts them.</summary>
    public string? ReadOnlyReason { get => Admission.ReadOnlyReason; init => Admission.ReadOnlyReason = value; }

    /// <summary>True if the object takes no more writes, because it is in <see cref="FrozenObjects"/>. A server's driver sets it after loading.</summary>
    public bool IsFrozen { get => Admission.IsFrozen; init => Admission.IsFrozen = value; }

    /// <summary>A wrapper around <see cref="Replica.Admit"/> for locally written entries, for example for tracing. Null for none.</summary>
    public Func<Entry, Judgement>? Admit { get; init; }

    /// <inheritdoc cref="AttachmentReferenceWatcher.TryDeferRead"/>
    public Func<Action, bool>? TryDeferRead { get => _references.TryDeferRead; set => _references.TryDeferRead = value; }

    /// <summary>True if the journal has refused a batch, and is known to have stored none of it.</summary>
    public bool IsBatchRefused { get; set; }

    /// <summary>True if entries from peers pass the app's check.</summary>
    public bool IsChecked => Admission.Checks is { NeedsApproval: true };

    /// <summary>The number of peers that hold a partial copy and receive each new signed snapshot.</summary>
    public int PartFollowers => _partHolders?.Followers ?? 0;

    /// <summary>
    /// True if the object must stay in memory, because unloading it would lose subscribers, waiting requests, unstored entries or other state.
    /// </summary>
    public bool MustStayLoaded
    {
        get
        {
            bool hasListeners = HasSubscribers || HasWaiting || PartFollowers > 0 || Group is { MustStayLoaded: true };
            bool isAllStored = Durable.Count > 0 && Durable.Count == Replica.Log.Count;
            return hasListeners || !isAllStored || Upkeep.IsPending || ReadOnlyReason is not null || Admission.Checks is { HasPendingEntries: true };
        }
    }

    /// <summary>
    /// True if a private object's keys or invitations may need maintenance.
    /// The driver must then call <see cref="CheckUpkeep"/> once, after it has handled the requests that caused the object to be loaded.
    /// </summary>
    public bool MayNeedUpkeep => Upkeep.MayBeNeeded;

    /// <inheritdoc cref="ObjectUpkeep"/>
    public ObjectUpkeep Upkeep { get; } = new(local, setup, carryOut);

    /// <inheritdoc cref="SnapshotSaver"/>
    public SnapshotSaver Snapshots { get; } = new(local, setup.Snapshots, carryOut);

    /// <summary>Creates the object from its create entry, unless the log already has entries.</summary>
    /// <param name="create">The create entry.</param>
    /// <param name="caller">The caller, which gets a response when the entry is durable. Null if the entry came from a peer.</param>
    public void Create(ObjectProtocol.CreateWith create, object? caller)
    {
        if (Replica.Log.Count == 0 && !TryAdmitCreate(create, caller)) return;
        if (caller is not null) Acknowledge(caller, new(Replica.Id));
        StoreNext(ObjectEffect.Store.Later);
    }

    /// <summary>Makes the machine of a group whose create entry is durable, and passes the waiting callers to it. Call it after loading too.</summary>
    public void StartGroup()
    {
        if (!IsGroup || Group is not null || Admission.IsClosed) return;
        var group = new GroupHost(local, Setup, () => Admission.WhyReadOnly, Do);
        group.Start();
        Group = group;
        group.Flush();
        foreach (var (subscriber, subscribe) in TakeSubscribers()) Submit(subscribe, subscriber);
        RetryWaiting();
    }

    public override bool Submit(object message, object caller)
    {
        if (Group is not null) return Group.TrySubmit(message, caller) || base.Submit(message, caller);
        var request = new Request(message, caller);
        bool needsGroup = IsGroup && ObjectProtocol.IsRequest(message) && request.Unwrapped is not (ObjectProtocol.CreateWith or ObjectProtocol.Take);
        if (!needsGroup) return base.Submit(message, caller);
        Wait(request, ObjectProtocol.NotHere(Replica.Id));
        return true;
    }

    public override void RemoveCaller(object caller)
    {
        Group?.RemoveCaller(caller);
        base.RemoveCaller(caller);
    }

    /// <summary>Validates entries that a peer has sent, and asks the driver to store the valid ones.</summary>
    /// <param name="offered">The entries, in topological order.</param>
    /// <param name="from">The sender. It is passed back with the results, in <see cref="ObjectEffect.Gossip"/>.</param>
    /// <param name="admit">A wrapper like <see cref="Admit"/>, for these entries.</param>
    /// <param name="sender">The peer's key, or null if the peer has left.</param>
    public void Judge(IReadOnlyList<Entry> offered, object from, Func<Entry, Judgement>? admit = null, KeyId? sender = null)
    {
        bool mayBeMap = Replica.Object is null or ReplicatedRecord { HasTransactions: true };
        var ready = mayBeMap && Admission.TakesEntries ? PartialTransactions.Pass(offered, from) : offered;
        int count = Replica.Log.Count;
        Admission.Judge(ready, from, admit, sender);
        if (Replica.Log.Count == count) return;
        Upkeep.OnReceived();
        local.Deliveries.OnReceived(count);
    }

    /// <inheritdoc cref="ObjectUpkeep.OnProgress"/>
    public void OnProgress(SyncProgress progress) => Upkeep.OnProgress(progress);

    /// <summary>Handles the result of a request for <see cref="ObjectProtocol.Judged.WantedHeaders"/>.</summary>
    public void OnHeaders(SyncEffect.HeadersFetched fetched) => Admission.Checks?.OnHeaders(fetched);

    /// <summary>Handles a finished commit of a batch from <see cref="LocalObject.TakeUnstored"/>: notifies peers, writers and subscribers.</summary>
    public void Stored(IReadOnlyList<JournalEntry> entries)
    {
        if (Durable.Count == 0) ReplicaStorage.BackUpRuleSet(local.Journal, Replica);
        var stored = local.MarkStored(entries);
        // Notify the peers first, because they have the highest latency.
        Do(new ObjectEffect.Gossip(new(stored, [], [])));
        _partHolders?.OnLogGrew();
        // A server's checks collect approved entries, and ask for their commit themselves.
        if (!IsChecked || Durable.Count < _entriesToStore) StoreNext(ObjectEffect.Store.Later);
        // Notify dependent objects before acknowledging the write.
        // If the write granted a permission, the caller may use that permission on a dependent object right after the acknowledgement.
        Do(new ObjectEffect.NotifyDependents(entries));
        AcknowledgeDurable();
        if (IsGroup)
        {
            Admission.OnStored();
            Do(ObjectEffect.StartGroup.Instance);
            return;
        }
        // If these are the first durable entries, the object has just arrived, so retry the requests that waited for it.
        if (Durable.Count == entries.Count) RetryWaiting();
        if (HasSubscribers && TryDeferRead?.Invoke(TellSubscribers) != true) TellSubscribers();
        bool isMember = Upkeep.ScheduleAfterCommit();
        _references.OnStored(isMember);
        Rollbacks.AfterCommit(HasSubscribers);
        Snapshots.Schedule();
        local.Deliveries.Advance();
        Admission.Checks?.OnStored(HandleNow);
        Admission.OnStored();
        WarnOfExcessDependencies();
    }

    /// <summary>Handles a failed fetch of the object, and refuses the requests that wait for it.</summary>
    public void FetchFailed(Reject why)
    {
        if (Replica.Log.Count > 0) return;   // The object has arrived from another source.
        Do(new ObjectEffect.GiveUp(why));
        RefuseWaiting(why);
    }

    public override void DependenciesChanged()
    {
        Do(ObjectEffect.RetryDeferred.Instance);
        base.DependenciesChanged();
    }

    /// <summary>Handles a message from a peer that holds a partial copy. The first such message creates the component that builds snapshots.</summary>
    public void OnPartMessage(PeerId peer, PartMessage message) =>
        (_partHolders ??= new(local, Setup, Do)).OnRequest(peer, message);

    public void PeerLeft(PeerId peer) => _partHolders?.OnPeerLeft(peer);

    public void TimerFired(ObjectTimer timer)
    {
        if (timer == ObjectTimer.Claim) _partHolders!.OnTimer();
        else if (timer is ObjectTimer.Commit or ObjectTimer.Hold) Admission.Checks?.OnTimer(timer);
        else if (timer == ObjectTimer.Parts) PartialTransactions.OnTimer();
        else if (timer == ObjectTimer.SyncPoll) Do(ObjectEffect.ReportProgress.Instance);
        else if (timer == ObjectTimer.Snapshot) Snapshots.OnTimer();
        else if (timer == ObjectTimer.Group) Group?.OnTimer();
        else RunUpkeep(timer);
    }

    /// <summary>
    /// Schedules the maintenance of a private object's keys, invitations and seals, if any is outstanding.
    /// Call it after loading, because the object may have been unloaded before its maintenance timer fired.
    /// </summary>
    public void CheckUpkeep()
    {
        if (!Admission.IsClosed) Upkeep.ScheduleAfterLoad();
    }

    /// <summary>Runs the maintenance of a private object's keys, invitations and seals now, if it is scheduled.</summary>
    public void RunScheduledUpkeep()
    {
        foreach (var timer in ObjectUpkeep.Timers) RunUpkeep(timer);
    }

    /// <summary>
    /// Stops accepting entries from peers, and stops the automatic writes for keys, invitations and seals.
    /// The pending entries can then all be stored, so that the object can shut down.
    /// </summary>
    public void Close()
    {
        Admission.Close();
        Group?.Close();
    }

    public override void End(Reject why, Reject forSubscribers)
    {
        Close();
        Snapshots.Stop();
        string outcome = IsBatchRefused ? "not stored" : "not known to be stored";
        var unstored = why with { Detail = $"{outcome}: {why.Detail}" };
        foreach (var (to, _, _) in _pendingAcks) Refuse(to, unstored);
        _pendingAcks.Clear();
        Admission.RefusePendingFreezes(why);
        if (IsFrozen) why = forSubscribers = FrozenObjects.Refusal;
        foreach (var held in Admission.Checks?.TakeHeld() ?? []) Refuse(held.Caller, why);
        base.End(why, forSubscribers);
        Group?.End(Group.IsCommitting ? unstored : why, forSubscribers);
    }

    protected override bool Handle(Request request)
    {
        if (Admission.Checks?.TryHold(request) != true) return HandleNow(request);
        StoreNext(ObjectEffect.Store.Later);
        return true;
    }

    private bool HandleNow(Request request)
    {
        if (Admission.TryHandle(request.Unwrapped, request.Caller)) return true;
        switch (request.Unwrapped)
        {
            case ObjectProtocol.Ask { Query: DeliveryTracker.Query(var entry) }:
                Answer(request.Caller, new ObjectProtocol.Answered(local.Deliveries.IsDelivered(entry)));
                break;
            case ObjectProtocol.Ask { At: null } ask when RollbackWarnings.ReadsSpace(ask.Query):
                base.Handle(request);
                Rollbacks.AfterRead();
                break;
            case ObjectProtocol.CreateWith create: Create(create, request.Caller); break;
            case ObjectProtocol.GetLog get: Answer(request.Caller, local.ReadLog(get)); break;
            case ObjectProtocol.Open open: OnOpen(open, request); break;
            case ObjectProtocol.Take take: OnImport(take, request); break;
            default: return base.Handle(request);
        }
        return true;
    }

    protected override void Write(IReadOnlyList<IObjectCommand> commands, Byline? by, Request request)
    {
        if (Replica.Object is not null && TryRefuseAsReadOnly(request.Caller)) return;
        var writer = Setup.WriterOf is null ? Setup.Identity : Setup.WriterOf(Replica.Id);
        if (writer is not null && Setup.BeforeWrite is { } prepare) commands = prepare(local, commands);
        var result = writer is not null
            ? local.Write(commands, writer, Admit, StampOf(by, request.Caller))
            : new([], default, new(new(RejectCode.InvalidOperation, "the server gives you no right to write here")));
        if (result.Admitted.Count > 0) Upkeep.AfterWrite();
        if (result.Admitted.Count > 0) Do(new ObjectEffect.Wrote(result.Admitted, request.Caller));
        if (result is { Admitted.Count: > 0, Refused: null }) Rollbacks.AfterWrite(commands[^1], result.Last);
        if (result.Admitted.Count > 0) Admission.OnWritten(commands);
        object answer = result.ToResponse(by);
        if (answer is ObjectProtocol.Applied applied) Acknowledge(request.Caller, applied);
        else Answer(request.Caller, answer);
        StoreNext(ObjectEffect.Store.AtOnce);
    }

    private Replica Replica => local.Replica;

    private DurablePrefix Durable => local.Durable;

    private ObjectAdmission Admission => field ??= new(local, Setup, Do, StoreNext, FetchFailed);

    private PartialTransactions PartialTransactions => field ??= new(Setup.Now, Do);

    private RollbackWarnings Rollbacks => field ??= new(local, Setup, Do);

    private void RunUpkeep(ObjectTimer timer)
    {
        if (Upkeep.Run(timer, Admission.TakesEntries, Admit)) StoreNext(ObjectEffect.Store.Later);
    }

    private bool TryAdmitCreate(ObjectProtocol.CreateWith create, object? caller)
    {
        if (TryRefuseAsReadOnly(caller)) return false;
        if (create.Rules is { } rules) Replica.ChosenRules = rules;
        if (local.Judge([create.Create], Admit).Refused is [var (_, why)])
        {
            if (caller is not null) Refuse(caller, why);
            // Stop waiting for peers too. The object's id is the hash of this invalid create entry, so no peer can have a valid one.
            FetchFailed(why);
            return false;
        }
        if (caller is not null) Do(new ObjectEffect.Wrote([Replica.Id], caller));
        return true;
    }

    private void OnOpen(ObjectProtocol.Open open, Request request)
    {
        if (Durable.Count > 0)
        {
            Answer(request.Caller, Status);
            return;
        }
        Wait(request, ObjectProtocol.NotHere(Replica.Id));
        if (Replica.Log.Count == 0) Do(new ObjectEffect.Fetch { PiecesMax = open.PiecesMax });
    }

    private void OnImport(ObjectProtocol.Take take, Request request)
    {
        if (TryRefuseAsReadOnly(request.Caller)) return;
        if (Replica.Log.Count == 0 && take.Rules is { } rules) Replica.ChosenRules = StoredRuleSet.Parse(rules);
        var (last, verdict) = local.Import(take.Entries);
        Admission.OnImported(take.Entries);
        // The last imported entry may be an old one, which is stored before the others are.
        if (last is { } taken) Acknowledge(request.Caller, new(taken), awaited: take.Entries.Select(entry => entry.Hash).MaxBy(NumberOf));
        else if (WaitsForOtherObjects(verdict)) Wait(request, new(new(RejectCode.Declined, "an object that it depends on is not here")));
        else RefuseImport(request.Caller, verdict);
        StoreNext(ObjectEffect.Store.Later);

        int NumberOf(ContentHash hash) => Replica.Log.TryIndex(hash, out int entry) ? entry : -1;

        static bool WaitsForOtherObjects(Judgement? verdict) =>
            verdict is Judgement.Waiting(var on) && on.All(dependency => dependency.Object is not null);
    }

    // Refuses a failed import. Other requests that wait for the object keep waiting, because a peer may still deliver it.
    private void RefuseImport(object caller, Judgement? verdict)
    {
        var why = verdict is Judgement.Refused(var refusal) ? refusal : ObjectProtocol.Take.Early;
        Refuse(caller, why);
        if (Replica.Log.Count == 0 && !HasWaiting) Do(new ObjectEffect.GiveUp(why));
    }

    private bool TryRefuseAsReadOnly(object? caller)
    {
        if (Admission.WhyReadOnly is not { } why) return false;
        if (caller is not null) Refuse(caller, why);
        return true;
    }

    private void Acknowledge(object to, ObjectProtocol.Applied applied) => Acknowledge(to, applied, applied.Entry);

    private void Acknowledge(object to, ObjectProtocol.Applied applied, ContentHash awaited)
    {
        bool isNoEntry = applied.Entry == default;   // An empty list of commands writes no entry.
        bool isDurable = Durable.Contains(awaited);
        if (isDurable || isNoEntry || Setup.DelaysResponse?.Invoke(to) == true) Answer(to, applied);
        else _pendingAcks.Add((to, applied, awaited));
    }

    private void AcknowledgeDurable()
    {
        if (_pendingAcks.Count == 0) return;
        _pendingAcks.RemoveAll(ack =>
        {
            if (!Durable.Contains(ack.Awaited)) return false;
            Answer(ack.To, ack.Applied);
            return true;
        });
    }

    private void StoreNext(ObjectEffect.Store when)
    {
        if (!local.HasUnstored) return;
        _entriesToStore = Replica.Log.Count;
        _references.OnAdmitted();
        Do(when);
    }

    private void WarnOfExcessDependencies()
    {
        if (_hasWarnedOfDependencies || !Replica.References.Skip(DependenciesMax).Any()) return;
        _hasWarnedOfDependencies = true;
        Do(new ObjectEffect.Warn($"it names more than {DependenciesMax} permissions objects. Writes that need a further one wait, so devices can differ. "
            + "Copy the data into objects that name fewer"));
    }

    /// <summary>The most objects that a driver loads to validate one object. A writer of nested objects can name any number.</summary>
    public const int DependenciesMax = 64;
}
