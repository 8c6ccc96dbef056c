using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Replay;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;
using Hhs.Peer.Objects;
using Hhs.Peer.Sessions;

namespace Hhs.Peer.Login;

/// <summary>
/// The device's state for one collection of an app's server: the user's access, the signing keys, and the writes that the server has saved.
/// </summary>
internal sealed class ServerCollection(string name, OpenObjects objects, Connections connections)
{
    private VoidedWrites? _voided;
    private RefusedWrites? _refused;
    private WriteTally? _tally;

    public string Name => name;

    /// <summary>The id of the object; null until the server has granted access for the first time.</summary>
    public ContentHash? Id
    {
        get;
        set => (field, _voided, _refused, _tally) = (value, null, null, null);
    }

    public string Kind { get; set; } = "";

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
    public bool MayHaveWritten => Access == Access.Write || Keys.Ids.Count > 1;

    public int RefreshCount { get; set; }

    public WriterKeys Keys { get; } = new(name, objects.Identity);

    public IReplayRules Rules => Kind == "space" ? SpaceRules : CollectionRules;

    public StoredReceipts Receipts => field ??= new(name, Journal);

    public Replayer Replayer => field ??= new(this, objects, connections);

    public RefusedWrites Refused => _refused ??= new(Id!.Value, Journal);

    public VoidedWrites Voided => _voided ??= new(Id!.Value, Journal, author => Keys.RoleOf(author) != KeyRole.Foreign);

    public WriteTally Tally => _tally ??= new(this);

    /// <summary>Reads all collections that the store knows.</summary>
    public static IEnumerable<ServerCollection> ReadAll(OpenObjects objects, Connections connections)
    {
        foreach (var (key, value) in objects.Journal.Settings(Prefix))
        {
            var collection = new ServerCollection(key[Prefix.Length..], objects, connections);
            collection.Read(Encoding.UTF8.GetString(value.Span).Split(' ', StringSplitOptions.RemoveEmptyEntries));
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
    }

    /// <summary>Persists the user's access, the signing keys and the saved version, if they have changed.</summary>
    /// <remarks>If the store is full, the error is ignored so that the sync continues. The server repeats this information on the next connection.</remarks>
    public void Save()
    {
        if (Id is null) return;
        var changed = ToSettings(DismissedUpTo, Keys.ReplacedCount).Where(IsChanged).ToList();
        // The plain form is preferred, because earlier releases can read it.
        if (changed is [(var key, { } value)]) OpenObjects.TryStore(() => Journal.PutSetting(key, value));
        else if (changed.Count > 0) OpenObjects.TryStore(() => ((IReplacingJournal)Journal).Replace(LogReplacement.OfSettings(changed)));

        bool IsChanged((string Name, byte[]? Value) setting) =>
            Journal.TryGetSetting(setting.Name, out var stored) ? !stored.Span.SequenceEqual(setting.Value) : setting.Value is not null;
    }

    /// <summary>Returns the stored form of the collection. The two values that a replay changes are passed in, so that it can commit them first.</summary>
    public (string Name, byte[]? Value)[] ToSettings(int dismissedUpTo, int replacedKeys) =>
    [
        (Prefix + name, Encoding.UTF8.GetBytes($"{Id} {Kind} {(int)Access} {Keys.Ids.Count} {dismissedUpTo} {string.Join(' ', Saved)}")),
        (ReplacedKeysPrefix + name, replacedKeys == 0 ? null : Encoding.UTF8.GetBytes($"{replacedKeys}")),
    ];

    private IJournal Journal => objects.Journal;

    private void Read(string[] parts)
    {
        (Id, Kind, Access) = (ContentHash.Parse(parts[0]), parts[1], (Access)int.Parse(parts[2], null));
        while (Keys.Ids.Count < int.Parse(parts[3], null)) Keys.Retire(mayReplay: false);
        (DismissedUpTo, Saved) = (int.Parse(parts[4], null), Position.Of([.. parts[5..].Select(tip => ContentHash.Parse(tip))]));
        if (Journal.TryGetSetting(ReplacedKeysPrefix + name, out var replaced))
            Keys.ReplacedCount = Math.Min(int.Parse(replaced.Span, null), Keys.Ids.Count - 1);
    }

    private const string Prefix = StoreKeys.Login + "name/", ReplacedKeysPrefix = StoreKeys.Login + "replaced-keys/";
    private static readonly IReplayRules CollectionRules = new CollectionReplayRules(), SpaceRules = new SpaceReplayRules();
}
