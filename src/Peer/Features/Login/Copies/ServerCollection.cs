using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Replay;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;
using Hhs.Peer.Objects;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Login;

namespace Hhs.Peer.Login;

/// <summary>
/// The device's state for one collection of an app's server: the user's access, the signing keys, and the writes that the server has saved.
/// </summary>
internal sealed class ServerCollection(string name, OpenObjects objects, Connections connections)
{
    private VoidedWrites? _voided;
    private RefusedWrites? _refused;
    private WriteTally? _tally;
    private StoredReceipts? _receipts;

    public string Name => name;

    /// <summary>The id of the object; null until the server has granted access for the first time.</summary>
    public ContentHash? Id
    {
        get;
        set => (field, _voided, _refused, _tally) = (value, null, null, null);
    }

    public string Kind { get; set; } = "";

    /// <summary>The generation of the copy. It rises when the server deletes the collection or forgets its history.</summary>
    public long Generation { get; set; }

    /// <summary>The run of the <see cref="Scrubber"/> that erases this collection's old data.</summary>
    public int ScrubNumber { get; set; }

    /// <summary>The generation that the server has announced before its next answer; null if it has announced none.</summary>
    public LoginMessage.Moved? AnnouncedMove { get; set; }

    /// <summary>The object of a newer generation that is being fetched; null if there is none.</summary>
    public ContentHash? IncomingId { get; set; }

    /// <summary>The ids of the object and its permissions in the server's last answer.</summary>
    public IReadOnlyList<ContentHash> OpenedObjects { get; set; } = [];

    /// <summary>Whether the contents were erased, because the collection was deleted or the user has lost all access.</summary>
    public bool IsGone { get; set; }

    /// <summary>Whether the collection has left the store, so that it must not be saved again.</summary>
    public bool IsRemoved { get; set; }

    /// <summary>Whether the local name leads to the object. It does so from the end of the first download.</summary>
    public bool IsNamed => new LocalNames(Journal).TryFind(name, out var id) && id == Id;

    /// <summary>The user's access, according to the server's last answer.</summary>
    public Access Access { get; set; }

    /// <summary>The version that the server is known to have stored.</summary>
    public Position Saved { get; private set; } = Position.Empty;

    /// <summary>
    /// The length of the collection's log when the user last dismissed the rejected writes. Rejected writes before this log index are no longer reported.
    /// </summary>
    public int DismissedUpTo { get; set; }

    /// <summary>Whether the server has answered the request for this collection on the current connection.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>Whether the server has reported the saved writes on the current connection, because the user has lost all access.</summary>
    public bool HasFinalReport { get; set; }

    /// <summary>Whether the log was replaced on the current connection, so that its sync has restarted without a loss of contact.</summary>
    public bool IsReplayed { get; private set; }

    public string? Error { get; set; }

    /// <summary>The last computed sync state, without the connection status; null before the first computation.</summary>
    public SyncState? State { get; set; }

    /// <summary>Whether <see cref="State"/> is based on the server's answers on the current connection.</summary>
    public bool IsStateCurrent { get; set; }

    /// <summary>
    /// The attachments that the server has confirmed storing.
    /// The value says when: it is this device's count of server restarts at the time of the confirmation.
    /// </summary>
    public Dictionary<ContentHash, int> SavedFiles { get; } = [];

    /// <summary>Whether this device has write access now, or had it earlier.</summary>
    public bool MayHaveWritten => Access == Access.Write || Keys.Ids.Count > 1 || HasForgottenGrant;

    /// <summary>Whether the server denies writing without having retired this device's key, because its backup is older than the key's grant.</summary>
    public bool HasForgottenGrant { get; set; }

    /// <summary>Whether a restored server may lack entries of this copy, and the user has no access to send them. Such a copy must stay.</summary>
    public bool MayBeOnlyCopy => HasForgottenGrant && Access == Access.None;

    public int RefreshCount { get; set; }

    public WriterKeys Keys { get; } = new(name, objects.Identity);

    public IReplayRules Rules => Kind == "space" ? SpaceRules : CollectionRules;

    public StoredReceipts Receipts => _receipts ??= new(name, Journal);

    public MissingFiles MissingFiles => field ??= new(name, Journal);

    public Replayer Replayer => field ??= new(this, objects, connections);

    public RefusedWrites Refused => _refused ??= new(Id!.Value, Journal);

    public VoidedWrites Voided => _voided ??= new(Id!.Value, Journal, author => Keys.RoleOf(author) != KeyRole.Foreign);

    public WriteTally Tally => _tally ??= new(this);

    public StoredCollection Stored => new(Id!.Value, Kind, Access, Keys.Ids.Count, DismissedUpTo, Saved)
    {
        ReplacedKeys = Keys.ReplacedCount, Generation = Generation, IsGone = IsGone, IncomingId = IncomingId, HasForgottenGrant = HasForgottenGrant,
    };

    /// <summary>Whether the collection is not loaded, and is known to have no unsaved and no rejected writes.</summary>
    public bool IsUnloadedAndClean => !MayBeOnlyCopy && CleanMark is not null;

    /// <summary>Reads all collections that the store knows.</summary>
    public static IEnumerable<ServerCollection> ReadAll(OpenObjects objects, Connections connections)
    {
        foreach (var (name, state) in StoredCollection.ReadAll(objects.Journal))
        {
            var collection = new ServerCollection(name, objects, connections);
            collection.Load(state);
            yield return collection;
        }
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

    public KeyRole RoleOf(ReplicatedObject target, int entry) => Keys.RoleOf(Rules.AuthorOf(target, entry));

    /// <summary>
    /// Marks the sync state as outdated, because a new connection has started.
    /// Any count of unsaved attachments that is still running will have its result discarded.
    /// </summary>
    public void OutdateState() => (IsStateCurrent, IsReplayed, RefreshCount) = (false, false, RefreshCount + 1);

    /// <summary>Takes over the access in the server's answer.</summary>
    public void UpdateAccess(LoginMessage.Opened opened)
    {
        // Without access, the server's mark is needed: a server also retires no key for a name that the app no longer registers.
        bool expectsNoGrant = opened.Access == Access.Read || opened.IsGrantUnknown;
        HasForgottenGrant = expectsNoGrant && DescribeCopy() is { HasGrant: true } && HasPermissions();
        Access = opened.Access;
    }

    /// <summary>Updates <see cref="Saved"/> from the heads that the server has announced. The version can move back if the server has lost data.</summary>
    public void UpdateSaved(Position announced, DagLog log)
    {
        ContentHash[] tips = announced.All(log.Contains) ? [.. announced] : [.. announced.Concat(Saved).Where(log.Contains).Distinct()];
        if (log.TryVersion(Position.Of(tips), out var version)) Saved = log.PositionOf(log.MinimalCover(version));
    }

    /// <summary>Takes over the result of a stored replay. The indices of the log's entries have changed.</summary>
    public void OnReplayed(int dismissedUpTo, IReadOnlyList<RejectedWrite> refused)
    {
        (DismissedUpTo, Keys.ReplacedCount, IsReplayed, _tally) = (dismissedUpTo, 0, IsStateCurrent, null);
        Saved = Position.Of([.. Saved.Where(tip => Journal.Contains(Id!.Value, tip))]);
        Refused.OnStored(refused);
        // The published state may be older than the refused write. It must not say "all saved" while the next state counts its files.
        if (State is { Unsaved: 0 }) State = State with { Unsaved = 1 };
    }

    /// <summary>Takes over a state that is in the store, and discards all that was derived from the earlier log.</summary>
    public void Load(StoredCollection state)
    {
        (Id, Kind, Access, DismissedUpTo, Saved) = (state.Id, state.Kind, state.Access, state.DismissedUpTo, state.Saved);
        while (Keys.Ids.Count < state.KeyCount) Keys.Retire(mayReplay: false);
        (Keys.ReplacedCount, Generation, IsGone, IncomingId) = (state.ReplacedKeys, state.Generation, state.IsGone, state.IncomingId);
        HasForgottenGrant = state.HasForgottenGrant;
        _receipts = null;
        OutdateState();
    }

    /// <summary>Describes the copy for the server. Returns null if there is none.</summary>
    public LoginMessage.HeldCopy? DescribeCopy() => Id is null || IsGone
        ? null
        : new(Generation, HasGrant(), [.. Keys.Ids.SkipLast(1).Select(id => KeyId.Parse(id))]) { ReplacedCount = Keys.ReplacedCount };

    /// <summary>Persists <see cref="Stored"/> if it has changed. Returns the store's error, or null.</summary>
    /// <remarks>Most callers ignore a full store, so that the sync continues. The server repeats this information on the next connection.</remarks>
    public Reject? Save()
    {
        if (Id is null || IsRemoved) return null;
        return Stored.ToSettings(name).Where(IsChanged).ToList() switch
        {
            [] => null,
            [(var key, { } value)] => OpenObjects.TryStore(() => Journal.PutSetting(key, value)),   // Earlier releases can read this form.
            var changed => OpenObjects.TryStore(() => ((IReplacingJournal)Journal).Replace(LogReplacement.OfSettings(changed))),
        };

        bool IsChanged((string Name, byte[]? Value) setting) =>
            Journal.TryGetSetting(setting.Name, out var stored) ? !stored.Span.SequenceEqual(setting.Value) : setting.Value is not null;
    }

    /// <summary>Records that the loaded collection has no unsaved and no rejected writes. Returns false if that cannot be stored now.</summary>
    public bool TryMarkClean(ObjectDriver driver) => Save() is null && objects.Results.TryPut(driver, CleanKind, [$"{HasGrant()}"], CleanInputs);

    private IJournal Journal => objects.Journal;

    private string[]? CleanMark => objects.FindOpen(Id!.Value) is null ? objects.Results.Find(Id.Value, CleanKind, CleanInputs) : null;

    // The values besides the log on which the sync state depends.
    private string CleanInputs =>
        $"{(int)Access} {Keys.Ids[^1]} {Keys.ReplacedCount} {DismissedUpTo} {IsGone} {IncomingId} {Refused.All.Count} {string.Join(' ', Saved)}";

    private bool HasPermissions() => objects.Find(Id!.Value) is not { Object: GuardedObject { Authority: null } };

    // Returns whether the log has a grant for the current key, even one that was revoked later.
    private bool HasGrant()
    {
        if (!MayHaveWritten || IncomingId is not null) return false;
        if (CleanMark is [var hasGrant]) return bool.Parse(hasGrant);
        if (objects.Find(Id!.Value) is not { } driver || ReadableObjectOf(driver) is not { } target) return false;
        if (target is ReplicatedSpace) return (bool)new WriterMessages.IsEnrolled(Keys.Current.KeyId).Answer(target, target.Scope.Log.FrontierVersion);
        return MayWrite(target, Keys.Current) || Rules.FindGrant(target, Keys.Current.KeyId) > 0;
    }

    private const string CleanKind = "clean";
    private static readonly IReplayRules CollectionRules = new CollectionReplayRules(), SpaceRules = new SpaceReplayRules();
}
