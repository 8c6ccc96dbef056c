using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>Holds the open objects of a peer. It opens each object on first use, and stores the new entries of all objects in one commit.</summary>
/// <remarks>Use it only on the event loop.</remarks>
internal sealed class OpenObjects(
    IJournal journal,
    SecretKey identity,
    TypeRegistry types,
    EventLoop loop,
    PeerEnvironment environment,
    VerifySignatures? verify,
    Action<ObjectDriver> notifySessions,
    Action<string> log) : IForeignObjects
{
    private readonly Dictionary<ContentHash, ObjectDriver> _open = [];
    // Maps an object to the objects that depend on it for validation.
    private readonly Dictionary<ContentHash, HashSet<ObjectDriver>> _dependents = [];
    private readonly HashSet<ContentHash> _dependenciesOnly = [];   // These objects are open only because other objects depend on them.
    private readonly HashSet<FullCopyDriver> _toStore = [];
    // The callers that wait for the next commit, in order.
    // Each has its own task, because the continuations of one shared task would not run in the order in which the callers started to wait.
    private readonly List<TaskCompletionSource<Reject?>> _commitWaiters = [];
    private readonly HashSet<CallWrites> _writers = [];   // The calls whose entries are in the next commit.
    private readonly HashSet<CallWrites> _pieceWriters = [];
    // The attachments that are being fetched, each with its maximum number of pieces.
    private readonly Dictionary<ContentHash, int> _expectedAttachments = [];
    private bool _isIdleScanScheduled;
    private bool _isDiskFull;   // True if a full disk has refused the latest commit.

    public IJournal Journal => journal;

    /// <summary>The journal's settings, for writers whose changes can share a commit. See <see cref="InOneCommit"/>.</summary>
    public SettingsBuffer Settings { get; } = new(journal);

    public SecretKey Identity => identity;

    public EventLoop Loop => loop;

    public IRandomSource Random => environment.Random;

    public SyncSettings Sync => environment.Sync;

    public bool IsOffline => environment.IsOffline;

    public CopyRank Rank => environment.Rank;

    public VerifySignatures? Verify => verify;

    public bool IsOnUiThread => environment.Tab is not null;

    /// <summary>The size of a batch of received entries. In a browser's tab, a batch blocks the UI, and 128 entries take about 25 ms.</summary>
    public int BatchEntriesMax => IsOnUiThread ? 128 : EntryIntake.DefaultBatchEntries;

    /// <summary>The time after which <see cref="SteppedDecryption"/> reads the rest at once, so that the waiting requests do not time out.</summary>
    public TimeSpan DecryptionWaitMax { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>Whether the signatures of entries from the app's server are verified too.</summary>
    public bool VerifiesAllSignatures { get; set; }

    /// <summary>The allow list of each object.</summary>
    public ObjectAllowLists AllowLists { get; } = new(journal);

    public ObjectRedirects Redirects { get; } = new(journal);

    /// <inheritdoc cref="ObjectMachineSetup.Restores"/>
    public RestoreWatch? Restores { get; } =
        environment.Waits is null ? new(journal, environment.Stamp, environment.Time, environment.IsOffline ? StoreUser.Command : StoreUser.Device) : null;

    public SealerWaits Waits => environment.Waits ?? Restores!.Waits;

    public UnloadedObjects Unloaded => field ??= new(this);

    public LoadScheduler Loading => field ??= new(this, IsOffline ? null : environment.UnloadAfter);

    public StoredResults Results => field ??= new(this);

    public DamageRecovery Recovery => field ??= new(this);

    public LogImporter Importer => field ??= new(this);

    /// <summary>
    /// The memory budget for received entries that cannot be applied yet, for example because a predecessor is missing. All objects share it.
    /// </summary>
    public WaitingEntriesBudget WaitingEntriesBudget { get; } = new(environment.Sync.WaitingBytesOfAllMax);

    public TypeRegistry Types => types;

    /// <summary>The services and callbacks that the state machines of all objects use.</summary>
    public ObjectMachineSetup Setup => field ??= new(this, identity, Random, () => loop.Now)
    {
        IsOffline = IsOffline,
        IsChosenPeer = key => IsChosenPeer(key),
        Checks = environment.Checks,
        // In a browser the host decides, so that the trimmer can remove the machine.
        NewGroup = environment.NewGroup ?? (OperatingSystem.IsBrowser() ? null : host => new GroupMachine(host)),
        Waits = Waits,
        Restores = Restores,
        IsDiskFull = () => _isDiskFull,
        Scrubber = new(journal, () => loop.Now, (delay, scrub) => loop.Schedule(delay, scrub)),
        OnGroupGeneration = environment.OnGroupGeneration,
        Clock = environment.Time,
        Snapshots = environment.Snapshots,
        OnAttachmentReferences = id => MayReferenceAttachments?.Invoke(id),
        OnUpgradeDue = () => environment.WakeUp?.Signal(),
        WriterOf = id => IsSignedOut ? null : Hooks is null ? identity : Hooks.WriterOf(id),
        BeforeWrite = (local, commands) => Hooks?.BeforeWrite(local, commands) ?? commands,
        BeforeUndo = (local, undo) => Hooks?.BeforeUndo(local, undo),
        StampFor = sender => (CallWrites.Of(sender)?.Stamps ?? environment.Stamps).Now(environment.Time),
        HasStoppedWaiting = sender => sender is TaskCompletionSource<object> { Task.IsCompleted: true },
        DelaysResponse = sender => CallWrites.Of(sender) is not null,
    };

    public IReadOnlyCollection<ObjectDriver> Open => _open.Values;

    /// <summary>The most recent entries that this peer has written since it started.</summary>
    public BoundedSet<ContentHash> OwnEntries { get; } = new(OwnEntriesMax);

    /// <summary>
    /// Raised when the store has refused a commit, for example because it is full.
    /// The handler should pause the connections, so that space can be freed before peers send the discarded entries again.
    /// </summary>
    public event Action<Reject>? Refused;

    /// <inheritdoc cref="ObjectMachineSetup.OnAttachmentReferences"/>
    public event Action<ContentHash>? MayReferenceAttachments;

    /// <summary>Raised when an object's entries, its peers or their heads may have changed. Any thread may subscribe.</summary>
    public event Action<ContentHash>? SyncChanged;

    /// <inheritdoc cref="ObjectMachineSetup.IsChosenPeer"/>
    public Predicate<KeyId> IsChosenPeer { get; set; } = _ => false;

    /// <summary>The hooks of the login at an app's server; null until this peer uses a login.</summary>
    public IObjectHooks? Hooks { get; set; }

    /// <summary>Whether the user has signed out. All writes are then refused, and the host deletes the store.</summary>
    public bool IsSignedOut { get; set; }

    public void OnSyncChanged(ContentHash id) => SyncChanged?.Invoke(id);

    /// <summary>Gives each loaded group a step. Any thread may call it.</summary>
    public void WakeGroups() => loop.Post(() =>
    {
        foreach (var driver in _open.Values.OfType<FullCopyDriver>().ToArray()) driver.Machine.Group?.OnTimer();
    });

    public void Log(string message) => log(message);

    /// <summary>Logs the exception of a call with its stack trace, which the caller does not receive.</summary>
    public void CallFailed(Exception failure) => log($"a call failed: {failure}");

    // The following methods open, find and delete objects.

    /// <summary>
    /// Opens an object that is wanted directly, and not just as a dependency of another object. It then stays open even when no other object depends on it.
    /// </summary>
    public ObjectDriver Follow(ContentHash id)
    {
        Loading.Pin(id);
        return Request(id);
    }

    /// <summary>Opens an object like <see cref="Follow"/>, but lets it be unloaded when it has arrived and is in sync.</summary>
    public ObjectDriver Request(ContentHash id)
    {
        _dependenciesOnly.Remove(id);
        EndExpecting(id);
        return GetOrOpen(id);
    }

    /// <summary>Returns an object, and opens it if necessary. An object that is not stored is requested from peers from now on.</summary>
    public ObjectDriver GetOrOpen(ContentHash id)
    {
        if (_open.TryGetValue(id, out var known))
        {
            known.WasUsed = true;
            return known;
        }
        var opened = OpenAlone(id);
        OpenDependencies(opened);
        return opened;
    }

    private ObjectDriver OpenAlone(ContentHash id)
    {
        ObjectDriver opened = new StoredPart(journal, id).Terms is { } terms ? new PartialCopyDriver(id, terms, this) : DamageRecovery.Load(id, this);
        _open.Add(id, opened);
        Loading.OnLoaded(id);
        Unloaded.OnLoaded(opened);
        notifySessions(opened);
        if (IsQuiet(id)) ScheduleIdleScan();
        return opened;
    }

    /// <summary>Returns an object that is stored or open, and opens it if necessary. Returns null for any other object.</summary>
    public ObjectDriver? Find(ContentHash id) => Has(id) ? GetOrOpen(id) : null;

    /// <summary>Returns an object like <see cref="Find"/>, and keeps it loaded from now on, because the app uses it.</summary>
    public ObjectDriver? FindAndPin(ContentHash id)
    {
        if (!Has(id)) return null;
        Loading.Pin(id);
        return GetOrOpen(id);
    }

    /// <summary>Returns the sync progress of a full copy, without loading it if possible. Returns null if there is no such copy.</summary>
    public SyncProgress? ProgressOf(ContentHash id) =>
        Unloaded.Find(id) is { IsGroup: false } unloaded ? unloaded.Progress : (Find(id) as FullCopyDriver)?.Progress;

    /// <summary>Returns whether an open object needs the given one for validation.</summary>
    public bool HasDependents(ContentHash id) => _dependents.TryGetValue(id, out var dependents) && dependents.Count > 0;

    /// <summary>Frees the memory of an object for which <see cref="FullCopyDriver.CanUnload"/> holds. It keeps syncing.</summary>
    public void Unload(FullCopyDriver driver)
    {
        driver.Machine.Snapshots.SaveBeforeClosing();
        CloseDriver(driver.Id, new(RejectCode.Declined, "the object was unloaded"));
        Unloaded.OnUnloaded(driver);
    }

    /// <summary>Returns an object if it is open, and otherwise null.</summary>
    public ObjectDriver? FindOpen(ContentHash id) => _open.GetValueOrDefault(id);

    /// <summary>Returns whether an object is stored or open. An open object may still be waiting for its first entry.</summary>
    public bool Has(ContentHash id) => _open.ContainsKey(id) || journal.Contains(id, id);

    /// <summary>Requests a partial copy of an object, which replaces any earlier partial copy. Returns the error, or null on success.</summary>
    public Reject? FollowPartialCopy(ContentHash id, PartTerms terms)
    {
        bool isPart = _open.TryGetValue(id, out var open) && open is PartialCopyDriver;
        bool isWhole = !isPart && (open is not null || journal.Contains(id, id));
        if (isWhole) return new(RejectCode.InvalidOperation, "a full copy is here, or is being fetched");
        if (TryStore(() => new StoredPart(journal, id).Terms = terms) is { } storeError) return storeError;
        if (isPart) Reload(open!, new(RejectCode.Declined, "the partial copy was replaced by another one"));
        GetOrOpen(id);
        return null;
    }

    /// <summary>Loads an object again after entries of its stored log were replaced. The caller moves the subscribers.</summary>
    /// <param name="old">The open object. All its entries must have been stored.</param>
    /// <param name="added">The new entries.</param>
    /// <param name="whileClosed">Runs after the old object is closed, and before the new one opens.</param>
    public ObjectDriver Reopen(FullCopyDriver old, IReadOnlyList<JournalEntry> added, Action whileClosed)
    {
        foreach (var (request, sender) in old.Machine.TakeWaiting()) loop.Post(() => GetOrOpen(old.Id).Handle(request, sender));
        Reload(old, new(RejectCode.Declined, "the server has refused a write"));
        whileClosed();
        foreach (var entry in added) OwnEntries.Add(entry.Entry);
        if (ReferenceMarkers.Has(journal, old.Id)) MayReferenceAttachments?.Invoke(old.Id);
        return GetOrOpen(old.Id);
    }

    /// <summary>Closes an object that is being deleted, and fails its waiting requests and subscriptions with the given reason.</summary>
    public void Close(ContentHash id, Reject reason)
    {
        CloseDriver(id, reason);
        Unloaded.Remove(id);
        Loading.Remove(id);
        OnSyncChanged(id);
    }

    /// <summary>Deletes the entries of an object, and the settings that depend on them. Returns the error, or null on success.</summary>
    public Reject? Drop(ContentHash id)
    {
        Commit();
        Close(id, new(RejectCode.Declined, "the object was deleted"));
        return TryStore(() =>
        {
            environment.OnGroupGeneration?.Invoke(id, null);
            ObjectSettingsCleanup.DeleteBeforeEntries(journal, id);
            Hhs.Replicas.GroupLogs.DropWithLogs(journal, id);
            AttachmentIndex.Remove(journal, id);
            AttachmentIds.Remove(id);
        });
    }

    /// <summary>
    /// Opens all partial copies, and the invited objects that have not arrived yet. These objects must sync even before the app uses them.
    /// All other objects are opened on demand.
    /// </summary>
    public void OpenUnfinished()
    {
        foreach (var id in StoredPart.All(journal)) GetOrOpen(id);
        foreach (var id in AllowLists.Joined) if (!journal.Contains(id, id)) Follow(id);
        Setup.Scrubber!.Resume();
    }

    /// <inheritdoc/>
    public bool TryGet(ContentHash id, [NotNullWhen(true)] out ReplicatedObject? obj)
    {
        var open = FindOpen(id);
        bool isUsable = open is { IsStored: true } or FullCopyDriver { IsImported: true };
        obj = isUsable ? open!.Object : null;
        return obj is not null;
    }

    /// <summary>Opens the objects that an object depends on for validation, and requests the missing ones from peers.</summary>
    public void OpenDependencies(ObjectDriver dependent)
    {
        // A peer decides how long a chain of dependencies is, so a recursion could overflow the stack.
        Queue<ObjectDriver> opened = [];
        OpenDirectDependencies(dependent, opened);
        while (opened.TryDequeue(out var next)) OpenDirectDependencies(next, opened);
    }

    // The number of dependencies is limited, because anyone who can write to a public set could make it refer to any number of objects.
    // An entry that needs an object beyond the limit stays unvalidated.
    private void OpenDirectDependencies(ObjectDriver dependent, Queue<ObjectDriver> opened)
    {
        foreach (var id in dependent.References)
        {
            if (dependent.OpenedDependencies.Count >= ObjectMachine.DependenciesMax) return;
            if (dependent.OpenedDependencies.Contains(id)) continue;
            if (!_dependents.TryGetValue(id, out var dependentsOfId))
            {
                if (_dependents.Count >= TotalDependenciesMax) return;
                _dependents.Add(id, dependentsOfId = []);
            }
            dependentsOfId.Add(dependent);
            dependent.OpenedDependencies.Add(id);
            EndExpecting(id);
            if (FindOpen(id) is { } known)
            {
                known.WasUsed = true;
                continue;
            }
            _dependenciesOnly.Add(id);
            opened.Enqueue(OpenAlone(id));
        }
    }

    /// <summary>Closes all objects, and fails their waiting requests with the given reason.</summary>
    public void End(Reject reason)
    {
        foreach (var driver in _open.Values.OfType<FullCopyDriver>()) driver.Machine.Snapshots.SaveBeforeClosing();
        foreach (var driver in _open.Values.ToArray()) driver.End(reason);
        Loading.Stop();
        _open.Clear();
        _toStore.Clear();
    }

    // The following methods commit new entries to the store.

    /// <summary>Runs a change of the store. Returns the error if the journal refuses the change, or null on success.</summary>
    public static Reject? TryStore(Action change)
    {
        try
        {
            change();
            return null;
        }
        catch (JournalException failure)
        {
            return new(RejectCode.NotStored, $"the store refused: {failure.Message}");
        }
    }

    /// <summary>Stores the writes of some work to <see cref="Settings"/> in one commit. Use it only for settings that a full store may lose.</summary>
    public void InOneCommit(Action work) => TryStore(() => Settings.InOneCommit(work));

    /// <summary>Marks an object as having new entries for the next commit.</summary>
    public void MarkForCommit(FullCopyDriver changedObject) => _toStore.Add(changedObject);

    /// <summary>Records that entries were written locally and passed validation.</summary>
    /// <param name="target">The object.</param>
    /// <param name="entries">The ids of the entries.</param>
    /// <param name="sender">The sender of the request; null for background maintenance.</param>
    public void OnWritten(ObjectDriver target, IReadOnlyList<ContentHash> entries, object? sender)
    {
        bool isAttachment = IsAttachment(target);
        if (!isAttachment) for (int i = 0; i < entries.Count; i++) OwnEntries.Add(entries[i]);
        if (CallWrites.Of(sender) is not { } call) return;
        call.MarkWritten();
        // Remember the call, so that it fails if the next commit fails. A partial copy does not need this, because it has already stored its entries.
        if (target is FullCopyDriver) (isAttachment ? _pieceWriters : _writers).Add(call);
        else TrackCommit(call);
    }

    /// <summary>Waits until all entries that have been accepted so far are stored. Returns the error of the commit, or null on success.</summary>
    public Task<Reject?> WhenStoredAsync()
    {
        if (_toStore.Count == 0) return Task.FromResult<Reject?>(null);
        if (loop.IsSerial) return Task.FromResult(Commit());
        var waiter = new TaskCompletionSource<Reject?>();
        _commitWaiters.Add(waiter);
        return waiter.Task;
    }

    /// <summary>Stores all entries that were accepted since the last commit. Returns the error, or null on success.</summary>
    public Reject? Commit()
    {
        while (_toStore.Count > 0 || _commitWaiters.Count > 0)
        {
            if (CommitAttachments()) continue;
            var waiting = _commitWaiters.ToArray();
            _commitWaiters.Clear();
            CallWrites[] writers = [.. _writers];
            _writers.Clear();
            FullCopyDriver[] stored = [.. _toStore];
            _toStore.Clear();
            var reason = stored.Length > 0 ? Store(stored, writers) : null;
            if (reason is { } refused) Refused?.Invoke(refused);
            foreach (var waiter in waiting) waiter.SetResult(reason);
            if (reason is not null) return reason;
        }
        return null;
    }

    /// <summary>Commits like <see cref="Commit"/>, and lets the groups answer their callers. Call it when no later work item will run.</summary>
    public void CommitLast()
    {
        for (int round = 0; round < LastCommitsMax; round++)
        {
            Commit();
            var groups = _open.Values.OfType<FullCopyDriver>().Select(driver => driver.Group).ToArray();
            if (groups.Count(group => group?.TryFinishCommit() == true) == 0) return;
        }
    }

    /// <summary>In a browser's tab, returns the commit that makes all appended entries durable. Otherwise returns null, because they are.</summary>
    public Task<CommitFailure?>? WhenCommittedInTabAsync() => environment.TabStore?.WhenCommittedAsync();

    // Attachments. They are committed separately from other objects.
    // They are closed when idle, because a web page can have thousands of them.
    // The code calls them "quiet", because connections do not announce them to peers.

    /// <summary>Raised when the journal has refused pieces of attachments. Other objects and the connections are not affected.</summary>
    public event Action? PiecesRefused;

    /// <summary>Raised by <see cref="OnAttachmentTruncated"/> with the id of an attachment that has lost pieces.</summary>
    public event Action<ContentHash>? PiecesLost;

    /// <inheritdoc cref="PeerEnvironment.PieceTimeout"/>
    public TimeSpan PieceTimeout => IsOffline ? TimeSpan.Zero : environment.PieceTimeout;

    /// <summary>Closes or reloads an attachment after the journal has discarded its last pieces because of damage.</summary>
    public void OnAttachmentTruncated(ContentHash id)
    {
        PiecesLost?.Invoke(id);
        if (!_open.TryGetValue(id, out var open)) return;
        // Drop the attachment's uncommitted pieces. They come after the discarded pieces in its log, so they can no longer be stored.
        if (open is FullCopyDriver changedObject) _toStore.Remove(changedObject);
        Reload(open, new(RejectCode.NotStored, "a piece of the attachment is damaged"));
    }

    public bool IsQuiet(ContentHash id) => AttachmentIds.Contains(id) || _expectedAttachments.ContainsKey(id);

    /// <summary>Opens the object for a create entry that was made on this device.</summary>
    public ObjectDriver OpenNew(Entry create)
    {
        // If the new object is an attachment, record that before opening it. Opening an unstored object would otherwise request it from peers.
        if (AttachmentIndex.Fits(create, PieceCodec.CountMax)) AttachmentIds.Add(create.Hash);
        return Follow(create.Hash);
    }

    /// <summary>Opens an attachment that is about to be downloaded, so that its entries are accepted when they arrive.</summary>
    /// <remarks>
    /// This method does not contact any peer. If the attachment is not stored, it stays open for the download until <see cref="EndExpecting"/> is called.
    /// </remarks>
    public ObjectDriver Expect(ContentHash id, int piecesMax)
    {
        if (!Has(id) || _expectedAttachments.ContainsKey(id)) _expectedAttachments[id] = piecesMax;
        return GetOrOpen(id);
    }

    /// <summary>
    /// Stops expecting the download of an attachment, which reverses <c>Expect</c>. Closes the attachment if none of its entries has arrived.
    /// </summary>
    public void EndExpecting(ContentHash id)
    {
        if (!_expectedAttachments.ContainsKey(id)) return;
        if (_open.TryGetValue(id, out var sought) && sought.Object is null)
        {
            _open.Remove(id);
            sought.End(new(RejectCode.Declined, "the attachment is no longer requested"));
            NotifySessions(sought);   // Notify the connections, so that they stop syncing the closed attachment.
        }
        _expectedAttachments.Remove(id);
    }

    /// <summary>
    /// Checks a received create entry against the attachment download that is in progress for its id, if there is one.
    /// Returns false if the entry is not an attachment, or has more pieces than expected.
    /// </summary>
    public bool IsAsExpected(Entry create) => !_expectedAttachments.TryGetValue(create.Hash, out int piecesMax) || AttachmentIndex.Fits(create, piecesMax);

    /// <summary>Registers an object as an attachment if it is one. Call it when the object is loaded, or gets its create entry.</summary>
    public void RegisterIfAttachment(FullCopyDriver driver)
    {
        if (driver.Object is not AttachmentObject) return;
        AttachmentIds.Add(driver.Id);
        AttachmentIndex.Add(Journal, driver.Object);
        ScheduleIdleScan();
    }

    private HashSet<ContentHash> AttachmentIds => field ??= [.. AttachmentIndex.All(Journal).Keys];

    private void NotifySessions(ObjectDriver changed) => notifySessions(changed);

    private void CloseDriver(ContentHash id, Reject reason)
    {
        if (!_open.Remove(id, out var open)) return;
        open.End(reason);
        (journal as FileJournal)?.Unload(id);
        foreach (var observed in open.OpenedDependencies) RemoveDependency(observed, open);
    }

    private Reject? Store(FullCopyDriver[] stored, CallWrites[] writers)
    {
        var batches = Array.ConvertAll(stored, changedObject => new ObjectBatch(changedObject.Id, changedObject.Local.TakeUnstored()));
        if (TryStore(() => Append(stored, batches)) is { } reason)
        {
            foreach (var call in writers) call.StoreError = reason;
            foreach (var lost in stored) Reload(lost, reason);
            return reason;
        }
        foreach (var call in writers) TrackCommit(call);
        for (int i = 0; i < stored.Length; i++) stored[i].OnStored(batches[i].Entries);
        foreach (var changedObject in stored) OpenDependencies(changedObject);
        NotifyDependents(stored);
        environment.WakeUp?.Signal();
        return null;
    }

    private void Append(FullCopyDriver[] stored, ObjectBatch[] batches)
    {
        try
        {
            if (Array.Exists(stored, driver => driver.Group is not null))
                batches = [.. batches.Where(batch => batch.Entries.Count > 0), .. stored.SelectMany(driver => driver.Group?.PrepareCommit() ?? [])];
            if (batches.Length == 0) return;
            journal.Append(batches);
            _isDiskFull = false;
        }
        catch (JournalException failure)
        {
            _isDiskFull = failure.Fault == JournalFault.Full;
            throw;
        }
    }

    // Call it right after the append. A later commit could fail although the call's entries are stored, and the call would be repeated.
    private void TrackCommit(CallWrites call)
    {
        if (WhenCommittedInTabAsync() is { } commit) call.OnAppended(commit);
    }

    private void NotifyDependents(FullCopyDriver[] changedObject)
    {
        if (_dependents.Count == 0) return;
        var dependents = new HashSet<ObjectDriver>();
        foreach (var driver in changedObject) if (_dependents.TryGetValue(driver.Id, out var dependentsOfId)) dependents.UnionWith(dependentsOfId);
        foreach (var dependent in dependents) dependent.Machine.DependenciesChanged();
    }

    // Closes an object, so that it is next loaded from the store.
    // This is needed, for example, when a failed commit leaves entries in memory that were never stored.
    // The object is reopened at once if it is still being requested from peers, or has subscribers or dependents.
    private void Reload(ObjectDriver lost, Reject reason)
    {
        _open.Remove(lost.Id);
        foreach (var id in lost.OpenedDependencies) _dependents[id].Remove(lost);
        var subscribers = lost is FullCopyDriver ? lost.Machine.TakeSubscribers() : [];
        lost.End(reason);
        if (!lost.IsRequested && subscribers.Count == 0 && !_dependents.ContainsKey(lost.Id)) return;
        var reopened = GetOrOpen(lost.Id);
        // Move the subscribers to the reopened object.
        // Their view is still correct, because the discarded entries were never stored, and subscribers are told only about stored entries.
        foreach (var (subscriber, subscribe) in subscribers) reopened.Handle(subscribe, subscriber);
    }

    // Records that 'dependent' no longer needs the object 'id'. An object may have been requested only for its dependents.
    // When the last of them is removed, that object is closed, unless it has already arrived.
    private void RemoveDependency(ContentHash id, ObjectDriver dependent)
    {
        _dependents[id].Remove(dependent);
        if (_dependents[id].Count > 0) return;
        _dependents.Remove(id);
        if (!_dependenciesOnly.Remove(id) || !_open.TryGetValue(id, out var sought) || sought.IsStored) return;
        _open.Remove(id);
        sought.End(new(RejectCode.Declined, "no local object depends on the object any more"));
        notifySessions(sought);   // Notify the connections, so that they stop syncing the closed object.
    }

    // Commits the new entries of attachments, separately from other objects. Returns false if no attachment has new entries.
    private bool CommitAttachments()
    {
        if (!_toStore.Any(IsAttachment)) return false;
        FullCopyDriver[] stored = [.. _toStore.Where(IsAttachment)];
        CallWrites[] writers = [.. _pieceWriters];
        _toStore.ExceptWith(stored);
        _pieceWriters.Clear();
        if (Store(stored, writers) is not null) PiecesRefused?.Invoke();
        return true;
    }

    private void ScheduleIdleScan()
    {
        if (_isIdleScanScheduled || _open.Values.Count(IsAttachment) <= OpenAttachmentsMax) return;
        _isIdleScanScheduled = true;
        Loop.Schedule(IdleAfter, () =>
        {
            foreach (var driver in _open.Values.OfType<FullCopyDriver>().Where(IsAttachment).ToArray())
            {
                if (IsIdle(driver)) Reload(driver, new(RejectCode.Declined, "nobody uses the attachment"));
                driver.WasUsed = false;
            }
            _isIdleScanScheduled = false;
            ScheduleIdleScan();
        });
    }

    private bool IsIdle(FullCopyDriver driver) =>
        driver is { IsStored: true, WasUsed: false, HasPeers: false, Machine: { HasWaiting: false, HasSubscribers: false } }
        && !_toStore.Contains(driver) && !_dependents.ContainsKey(driver.Id);

    private static bool IsAttachment(ObjectDriver driver) => driver is FullCopyDriver { Object: AttachmentObject };

    // The number of recently written entries that are remembered.
    // When a web page lists an object's log, only these entries are flagged as written by this peer.
    private const int OwnEntriesMax = 16_384;
    private const int TotalDependenciesMax = 4096;
    private const int LastCommitsMax = 8;   // A group that learns of its commit may begin the next one.
    private const int OpenAttachmentsMax = 16;   // Up to this many attachments stay open even when they are idle.
    private static readonly TimeSpan IdleAfter = TimeSpan.FromSeconds(2);
}
