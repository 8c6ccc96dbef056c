using System.Diagnostics;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;
using Hhs.Peer;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>
/// The device's state for one collection of an app's server: the user's access, the signing keys, and the writes that the server has saved.
/// </summary>
/// <remarks>
/// <para>
/// <see cref="Phase"/> says what the device holds of the collection, and <see cref="CopyPhases"/> lists the transitions.
/// <see cref="Answer"/> and <see cref="Published"/> describe the current connection, and are not stored.
/// </para>
/// <para>
/// No transition writes to the store. Some take a <see cref="StoredCollection"/> that the caller has committed with a new log.
/// After the others, the caller calls <see cref="Save"/>. Use the class on the event loop.
/// </para>
/// </remarks>
internal sealed class ServerCollection(string name, OpenObjects objects)
{
    private VoidedWrites? _voided;
    private ReplayRecords? _refused;
    private WriteTally? _tally;
    private StoredReceipts? _receipts;
    private DeferredGrants? _grants;
    private (Position? Announced, Position? Saved, int LogLength) _lastUpdate;   // The positions are compared by reference.
    // Whether the server denies writing without having retired this device's key, because its backup is older than the key's grant.
    private bool _hasForgottenGrant;

    public string Name => name;

    public CopyPhase Phase { get; private set; } = CopyPhase.Requested;

    /// <summary>Whether the device has erased the contents.</summary>
    public bool IsGone => Phase is CopyPhase.Erased or CopyPhase.Refilling or CopyPhase.Removed;

    /// <summary>Whether the object of a newer generation is being fetched.</summary>
    public bool IsMoving => Phase is CopyPhase.Moving or CopyPhase.Refilling;

    public bool IsRemoved => Phase == CopyPhase.Removed;

    /// <summary>The id of the object; null until the server has granted access for the first time.</summary>
    public ContentHash? Id
    {
        get;
        private set => (field, _voided, _refused, _tally) = (value, null, null, null);
    }

    /// <summary>The object that is being fetched; null unless <see cref="IsMoving"/>.</summary>
    public ContentHash? IncomingId { get; private set; }

    public string Kind { get; private set; } = "";

    /// <summary>The generation of the copy. It rises when the server deletes the collection or forgets its history.</summary>
    public long Generation { get; private set; }

    /// <summary>The run of the <see cref="Scrubber"/> that erases this collection's old data.</summary>
    public int ScrubNumber { get; private set; }

    /// <summary>The ids of the object and its permissions in the server's last answer.</summary>
    public IReadOnlyList<ContentHash> OpenedObjects { get; private set; } = [];

    /// <summary>Whether the local name leads to the object. It does so from the end of the first download.</summary>
    public bool IsNamed => new LocalNames(Journal).TryFind(name, out var id) && id == Id;

    /// <summary>The user's access, according to the server's last answer.</summary>
    public Access Access { get; private set; }

    /// <summary>The version that the server is known to have stored.</summary>
    public Position Saved { get; private set; } = Position.Empty;

    /// <summary>
    /// The length of the collection's log when the user last dismissed the rejected writes. Rejected writes before this log index are no longer reported.
    /// </summary>
    public int DismissedUpTo { get; private set; }

    public ServerAnswer Answer { get; } = new();

    public PublishedState Published { get; } = new();

    /// <summary>The trouble to show while the sync makes no progress, and otherwise null. It outlasts the connection.</summary>
    public string? Stall { get; set; }

    /// <summary>The number of local writes since the store was opened.</summary>
    public long WriteCount { get; private set; }

    /// <summary>The published state as apps see it, without the connection status; null before the first.</summary>
    public SyncState? State => Published.Latest?.ToSyncState();

    /// <summary>
    /// The attachments that the server has confirmed storing.
    /// The value says when: it is this device's count of server restarts at the time of the confirmation.
    /// </summary>
    public Dictionary<ContentHash, int> SavedFiles { get; } = [];

    /// <summary>Whether this device has write access now, or had it earlier. A viewer counts too while it restores the server's data.</summary>
    public bool MayHaveWritten => Access == Access.Write || Keys.Ids.Count > 1 || _hasForgottenGrant || (Access == Access.Read && Answer.IsServerRestored);

    /// <summary>Whether the login was revoked during a recovery, and the server has not said yet which writes are saved.</summary>
    /// <remarks>Another device can still bring an unconfirmed write back, so that write is not rejected yet.</remarks>
    public bool IsAwaitingReport { get; private set; }

    /// <summary>Whether a restored server may lack entries of this copy, and the user has no access to send them. Such a copy must stay.</summary>
    public bool MayBeOnlyCopy => (_hasForgottenGrant && Access == Access.None) || IsAwaitingReport || Answer.Error == RecoveryTrouble.Access;

    public WriterKeys Keys { get; } = new(name, objects.Identity);

    public DeferredGrants Grants => _grants ??= new(objects);

    /// <summary>The <see cref="Grants"/> if they are for the key that signs new writes, and otherwise null.</summary>
    public DeferredGrants? SigningGrants => Keys.Signing.KeyId == objects.Identity.KeyId ? Grants : null;

    public IReplayRules Rules => Kind == "space" ? SpaceRules : CollectionRules;

    public StoredReceipts Receipts => _receipts ??= new(name, Journal);

    public MissingFiles MissingFiles => field ??= new(name, Journal);

    public ReplayRecords Refused => _refused ??= new(Id!.Value, Journal);

    public VoidedWrites Voided => _voided ??= new(Id!.Value, objects.Settings, author => Keys.RoleOf(author) != KeyRole.Foreign);

    public WriteTally Tally => _tally ??= new(this);

    public StoredCollection Stored => StoredAs(Id!.Value);

    /// <summary>Whether the collection is not loaded, and is known to have no unsaved and no rejected writes.</summary>
    public bool IsUnloadedAndClean => !MayBeOnlyCopy && CleanMark is not null;

    public static ServerCollection FromStore(string name, StoredCollection stored, OpenObjects objects)
    {
        var collection = new ServerCollection(name, objects);
        collection.Load(CopyPhases.Of(stored), stored);
        return collection;
    }

    /// <summary>Returns a collection's object, or null while the object or its permissions have not arrived.</summary>
    public static ReplicatedObject? ReadableObjectOf(ObjectDriver driver)
    {
        if (driver is not { IsStored: true, Object: (GuardedObject or ReplicatedSpace) and { } target }) return null;
        return target.CheckReadable(target.Scope.Log.FrontierVersion) is null ? target : null;
    }

    /// <summary>Returns whether the local log lets a key write. The server can report an access before the log shows it.</summary>
    public static bool MayWrite(ReplicatedObject target, SecretKey key) =>
        (bool)new WriterMessages.MayWrite(key.KeyId).Answer(target, target.Scope.Log.FrontierVersion);

    /// <summary>Returns whether a key can write now, by the log or by a deferred grant.</summary>
    public bool CanWrite(ReplicatedObject target, SecretKey key) => MayWrite(target, key) || (key.KeyId == objects.Identity.KeyId && Grants.CanUse(target));

    public KeyRole RoleOf(ReplicatedObject target, int entry) => Keys.RoleOf(Rules.AuthorOf(target, entry));

    /// <summary>Returns this device's entries that the server is not known to have saved, oldest first.</summary>
    public IEnumerable<int> UnsavedEntriesIn(ReplicatedObject target)
    {
        var unsaved = EntriesAfterSaved(target.Scope.Log);
        bool hasAuthors = target is not GuardedObject { Authority: null };
        return hasAuthors ? unsaved.Where(entry => RoleOf(target, entry) is KeyRole.Current or KeyRole.Replaced) : unsaved;
    }

    /// <summary>Returns whether an unsaved write of an earlier key still counts. The key's revocation can void it when it arrives.</summary>
    public bool HasUnsavedWriteOfEarlierKey(ObjectDriver driver)
    {
        if (ReadableObjectOf(driver) is not { } target || target is GuardedObject { Authority: null }) return false;
        var isIgnored = Rules.FindIgnored(target);
        return EntriesAfterSaved(target.Scope.Log).Any(entry => RoleOf(target, entry) is KeyRole.Former or KeyRole.Replaced && !isIgnored(entry));
    }

    /// <summary>Returns the state to store if the copy is the given object.</summary>
    public StoredCollection StoredAs(ContentHash id) => new(id, Kind, Access, Keys.Ids.Count, DismissedUpTo, Saved)
    {
        ReplacedKeys = Keys.ReplacedCount, Generation = Generation, IsGone = IsGone, IncomingId = IncomingId, HasForgottenGrant = _hasForgottenGrant,
        IsAwaitingReport = IsAwaitingReport,
    };

    // The following methods change the phase.

    /// <summary>Takes an object as the copy, without a replay.</summary>
    public void Adopt(ContentHash id, string kind, long generation)
    {
        (Phase, Kind, Generation) = (Phase.After(CopyEvent.Adopt), kind, generation);
        if (id != Id) Id = id;
    }

    /// <summary>Marks the copy as erased again, because the store has refused its adoption.</summary>
    /// <remarks>A collection that the store still knows as erased is removed at the next start, so it must take no writes.</remarks>
    public void RevertToErased() => (Phase, Access) = (Phase.After(CopyEvent.Erase), Access.None);

    public void BeginMove(ContentHash incoming) => (Phase, IncomingId) = (Phase.After(CopyEvent.BeginMove), incoming);

    public void CancelMove() => (Phase, IncomingId, OpenedObjects) = (Phase.After(CopyEvent.CancelMove), null, []);

    /// <summary>Takes over the state that was committed with the new generation.</summary>
    public void FinishMove(StoredCollection stored) => Load(Phase.After(CopyEvent.FinishMove), stored);

    /// <summary>Takes over the state that was committed with the erasure of the contents.</summary>
    public void OnErased(StoredCollection stored) => Load(Phase.After(CopyEvent.Erase), stored);

    public void OnRemoved() => Phase = Phase.After(CopyEvent.Remove);

    // The following methods keep the phase.

    /// <summary>Outdates the reports of the previous connection, because the server may have been restored since.</summary>
    public void OnConnected()
    {
        Published.Outdate();
        Answer.OnConnected();
    }

    /// <summary>Takes over the access in the server's answer.</summary>
    public void OnOpened(LoginMessage.Opened opened)
    {
        Answer.OnOpened(opened);
        // A restored server may not know this device's grant, and then denies writing without retiring the key. Without any access, only IsGrantUnknown
        // shows that, because a server also retires no key for a name that the app no longer registers.
        bool expectsNoGrant = opened.Access == Access.Read || opened.IsGrantUnknown;
        _hasForgottenGrant = expectsNoGrant && DescribeCopy() is { HasGrant: true } && HasPermissions();
        (Access, IsAwaitingReport) = (opened.Access, false);
        if (Access != Access.Write) Keys.EndReplay();
    }

    /// <summary>Records the objects of the server's answer, once they are allowed to sync.</summary>
    public void OnSyncing(IReadOnlyList<ContentHash> opened) => OpenedObjects = opened;

    /// <summary>Adds a receipt in memory. The log is loaded only if its heads do not show which receipts are still needed.</summary>
    public void AddReceipt(LoginMessage.Receipt receipt)
    {
        if (Id is { } copy && objects.Unloaded.Find(copy) is { } unloaded && Receipts.TryAdd(receipt, unloaded.Heads)) return;
        Receipts.Add(receipt, Id is { } id ? objects.Find(id)?.Local?.Replica.Log : null);
    }

    public void OnWriting() => WriteCount++;

    public void OnKeyRetired(LoginMessage.Retired retired)
    {
        if (retired.Writer == Keys.Current.KeyId) Keys.Retire(retired.MayReplay && Access == Access.Write);
        else if (!retired.MayReplay && Keys.Replaced.Any(key => key.KeyId == retired.Writer)) Keys.EndReplay();
    }

    /// <summary>Ends the access. A recovering server has sent its trouble first, and repeats the revocation after its report.</summary>
    public void OnLoginRevoked()
    {
        bool isRecovering = Answer.Error == RecoveryTrouble.Access;
        if (isRecovering) Answer.Reset();   // The trouble must not apply to the repeated revocation.
        if (Access == Access.None && !IsAwaitingReport) return;
        IsAwaitingReport = isRecovering;
        if (Access == Access.Write) Keys.Retire(mayReplay: false);
        (Access, _hasForgottenGrant) = (Access.None, false);
    }

    /// <summary>Stops reporting the rejected entries before a log index.</summary>
    public void DismissUpTo(int end) => DismissedUpTo = Math.Max(DismissedUpTo, end);

    /// <summary>Records the run of the <see cref="Scrubber"/> that must end before the collection is online again.</summary>
    public void AwaitScrub(int run) => ScrubNumber = run;

    /// <summary>Updates <see cref="Saved"/> from the heads that the server has announced. The version can move back if the server has lost data.</summary>
    /// <param name="announced">The server's newest heads. In a busy collection, they can always be ahead of the log.</param>
    /// <param name="log">The collection's log.</param>
    /// <param name="received">Earlier heads of the server on this connection, which have arrived.</param>
    public void UpdateSaved(Position announced, DagLog log, IEnumerable<ContentHash>? received = null)
    {
        // Each message and each commit causes several calls.
        if (_lastUpdate.Announced == announced && _lastUpdate.Saved == Saved && _lastUpdate.LogLength == log.Count) return;
        Saved = FindSaved(announced, log, received ?? []);
        _lastUpdate = (announced, Saved, log.Count);
    }

    private Position FindSaved(Position announced, DagLog log, IEnumerable<ContentHash> received)
    {
        // Usually the server's heads are the device's own, or are all still on their way. Both cases need no search for ancestors.
        if (announced.Equals(log.Frontier)) return announced;
        if (!announced.Any(log.Contains) && Saved.All(log.Contains) && received.All(Saved.Contains)) return Saved;
        bool hasArrived = announced.All(log.Contains);
        bool isComplete = hasArrived && announced.Count < WireLimits.HashesMax;   // Very many heads come in parts.
        // A missing head may revoke an earlier key of this device. The server then has that key's last writes, but they do not count.
        var confirmed = hasArrived || Keys.Ids.Count == 1 ? announced : Position.Empty;
        ContentHash[] tips = isComplete ? [.. announced] : [.. confirmed.Concat(Saved).Concat(received).Where(log.Contains).Distinct()];
        return log.TryVersion(Position.Of(tips), out var version) ? log.PositionOf(log.MinimalCover(version)) : Saved;
    }

    /// <summary>Takes over the result of a stored replay. The indices of the log's entries have changed.</summary>
    public void OnReplayed(int dismissedUpTo, IReadOnlyList<RejectedWrite> refused)
    {
        (DismissedUpTo, _tally) = (dismissedUpTo, null);
        Keys.EndReplay();
        Saved = Position.Of([.. Saved.Where(tip => Journal.Contains(Id!.Value, tip))]);
        Refused.OnStored(refused);
        Published.OnReplayed();
    }

    /// <summary>Describes the copy for the server. Returns null if there is none.</summary>
    public LoginMessage.HeldCopy? DescribeCopy() => Phase == CopyPhase.Requested || IsGone
        ? null
        : new(Generation, HasGrant(), [.. Keys.Ids.SkipLast(1).Select(id => KeyId.Parse(id))]) { ReplacedCount = Keys.ReplacedCount };

    /// <summary>Persists <see cref="Stored"/> if it has changed. Returns the store's error, or null.</summary>
    /// <remarks>Most callers ignore a full store, so that the sync continues. The server repeats this information on the next connection.</remarks>
    public Reject? Save()
    {
        if (Phase is CopyPhase.Requested or CopyPhase.Removed) return null;
        return Stored.ToSettings(name).Where(setting => !objects.Settings.Holds(setting.Name, setting.Value)).ToList() switch
        {
            [] => null,
            [(var key, { } value)] => OpenObjects.TryStore(() => objects.Settings.Put(key, value)),
            var changed => OpenObjects.TryStore(() => Journal.Replacing.Replace(LogReplacement.OfSettings(changed))),
        };
    }

    /// <summary>Records that the loaded collection has no unsaved and no rejected writes. Returns false if that cannot be stored now.</summary>
    public bool TryMarkClean(ObjectDriver driver) => Save() is null && objects.Results.TryPut(driver, CleanKind, [$"{HasGrant()}"], CleanInputs);

    private IJournal Journal => objects.Journal;

    private string[]? CleanMark => objects.FindOpen(Id!.Value) is null ? objects.Results.Find(Id.Value, CleanKind, CleanInputs) : null;

    // The values besides the log on which the sync state depends.
    private string CleanInputs =>
        $"{(int)Access} {Keys.Ids[^1]} {Keys.ReplacedCount} {DismissedUpTo} {IsGone} {IncomingId} {Refused.All.Count} {string.Join(' ', Saved)}";

    // Takes over a state that is in the store, and discards all that was derived from the earlier log.
    private void Load(CopyPhase phase, StoredCollection stored)
    {
        if (phase != CopyPhases.Of(stored)) throw new UnreachableException($"the stored state of '{name}' is not that of the phase {phase}");
        (Phase, Id, IncomingId, Kind, Generation) = (phase, stored.Id, stored.IncomingId, stored.Kind, stored.Generation);
        (Access, _hasForgottenGrant, DismissedUpTo, Saved) = (stored.Access, stored.HasForgottenGrant, stored.DismissedUpTo, stored.Saved);
        IsAwaitingReport = stored.IsAwaitingReport;
        Keys.Load(stored.KeyCount, stored.ReplacedKeys);
        (_receipts, _grants) = (null, null);
        Published.Outdate();
    }

    private IReadOnlyList<int> EntriesAfterSaved(DagLog log)
    {
        var saved = log.TryVersion(Saved, out var version) && Saved.Count > 0 ? version : log.VersionOf(0);
        return log.EntriesBetween(saved, log.FrontierVersion);
    }

    private bool HasPermissions() => objects.Find(Id!.Value) is not { Object: GuardedObject { Authority: null } };

    // Returns whether the device has a grant for the current key, even one that was revoked later.
    private bool HasGrant()
    {
        if (!MayHaveWritten || IsMoving) return false;
        if (Keys.Ids.Count == 1 && Grants.Has(Id!.Value)) return true;
        if (CleanMark is [var hasGrant]) return bool.Parse(hasGrant);
        if (objects.Find(Id!.Value) is not { } driver || ReadableObjectOf(driver) is not { } target) return false;
        if (target is ReplicatedSpace) return (bool)new WriterMessages.IsEnrolled(Keys.Current.KeyId).Answer(target, target.Scope.Log.FrontierVersion);
        return MayWrite(target, Keys.Current) || Rules.FindGrant(target, Keys.Current.KeyId) > 0;
    }

    public const string OnlyCopy = "the server was restored from a backup, and this may be the only copy: ask its operator for write access";

    private const string CleanKind = "clean";
    private static readonly IReplayRules CollectionRules = new CollectionReplayRules(), SpaceRules = new SpaceReplayRules();
}
