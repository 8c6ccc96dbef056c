using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>A member's view of a private object: it decrypts the contents, and builds the entries that the member writes.</summary>
/// <remarks>The log is decrypted at the first query or edit. Changes of members, the status and the upkeep usually need only the keys.</remarks>
internal sealed class MemberView
{
    private readonly Keyring _keyring;
    private readonly LazyContents _contents;
    private readonly MemberKeys? _device;
    private readonly AccessTracker _access;
    private IReadOnlyList<MemberSecret> _keys;
    private KeyContext _activeKey;
    private (DagVersion Rights, PresenceKeys Keys)? _presence;
    private (int Entries, DagVersion Rights) _keyChosenAt = (-1, DagVersion.Empty);
    private (DagVersion Rights, int Keys, int MissingKeys) _upkeepDoneAt;

    /// <summary>Creates the view of a device that has only one key.</summary>
    public MemberView(PrivateObject obj, SecretKey identity) : this(obj, new MemberKeys(null, identity))
    {
    }

    /// <summary>Creates the view of a device. It reads with all its member keys, and writes with the key that has the highest permission.</summary>
    public MemberView(PrivateObject obj, MemberKeys device) : this(obj, device.First) => _device = device;

    /// <summary>Creates a view from explicit secrets.</summary>
    /// <param name="obj">The private object.</param>
    /// <param name="own">The secret for reading and writing.</param>
    /// <param name="more">Further secrets, only for reading.</param>
    public MemberView(PrivateObject obj, MemberSecret own, params ReadOnlySpan<MemberSecret> more)
    {
        (Outer, _keys) = (obj, [own]);
        _keyring = new(obj, [own, .. more]);
        _contents = new(obj, _keyring, OpenContents);
        _access = new(obj);
        _activeKey = CreateKeyContext(own);
    }

    /// <summary>The encrypted object, as every peer sees it.</summary>
    public PrivateObject Outer { get; }

    /// <summary>Opens the contents. By default, no stored snapshot is used.</summary>
    public ContentsSnapshot Snapshot { get => field ??= new(store: null); init; }

    /// <summary>The key with which this device currently writes to the object.</summary>
    public MemberSecret WritingKey => ChooseKey().Key;

    /// <summary>All member keys of this device.</summary>
    public IReadOnlyList<MemberSecret> Keys
    {
        get
        {
            ChooseKey();
            return _keys;
        }
    }

    /// <summary>The objects that were announced as replacements for this object, each with the device that wrote the announcement. Usually empty.</summary>
    public IReadOnlyList<(ContentHash To, string Author)> Moves => WithLatestKeys().Moves;

    /// <inheritdoc cref="LazyContents.Outline"/>
    public ContentsOutline? Outline => WithLatestKeys().Outline;

    /// <inheritdoc cref="LazyContents.Create"/>
    public Literal.Map? Create => WithLatestKeys().Create;

    /// <summary>The type of the contents, or null if this device cannot read them.</summary>
    public string? TypeId => Create?.Text("type");

    /// <inheritdoc cref="DecryptedContents.Object"/>
    public ReplicatedObject? Contents => Create is null ? null : UpdatedContents().Object;

    /// <inheritdoc cref="DecryptedContents.WaitingEntries"/>
    public IReadOnlyCollection<int> WaitingEntries => UpdatedContents().WaitingEntries;

    /// <inheritdoc cref="DecryptedContents.AttachmentMentions"/>
    public int AttachmentMentions => UpdatedContents().AttachmentMentions;

    /// <inheritdoc cref="LazyContents.BacklogFor"/>
    public int BacklogFor(bool readsContents) => WithLatestKeys().BacklogFor(readsContents);

    /// <inheritdoc cref="LazyContents.Read"/>
    public DecryptedContents ReadSome(int entriesMax) => WithLatestKeys().Read(entriesMax);

    /// <summary>Returns the number of changes that are not shown, because the key for them or for one of their predecessors is missing.</summary>
    /// <param name="access">This device's access state. The result is 0 for a device that may not read.</param>
    public int WaitingForKeyAt(AccessTracker.AccessState access) =>
        access.Access >= MemberAccess.Read && WithLatestKeys().MissingEpochs.Count > 0 ? _contents.Read().Waiting : 0;

    /// <summary>
    /// Returns the view that this device uses to join the object by invitation.
    /// The view signs with the device's newest key, which is the one that its user has certified. It can also decrypt with the invitation's key.
    /// </summary>
    public MemberView WithInvitation(MemberSecret link) => new(Outer, _device?.All[^1] ?? WritingKey, link);

    /// <summary>True if this device has the permission to write at the latest version.</summary>
    public bool MayWrite => LatestRight >= Right.Write;

    /// <summary>True if this device has the permission to manage at the latest version.</summary>
    public bool MayManage => LatestRight >= Right.Manage;

    /// <summary>
    /// Returns this device's access state at <paramref name="frontier"/>. Pass the heads of the whole log, or of the part of the log that is already on disk.
    /// </summary>
    public AccessTracker.AccessState AccessAt(DagVersion frontier) => _access.At(frontier, Keys.Select(key => key.Id));

    /// <summary>
    /// Returns the version that this device displayed when the log was at <paramref name="frontier"/>. Normally that is the same version.
    /// A removed device, however, stays at its last version as a member.
    /// </summary>
    public DagVersion VersionShownAt(DagVersion frontier) => new AccessTracker(Outer).At(frontier, Keys.Select(key => key.Id)).Last ?? frontier;

    /// <summary>
    /// Returns the decrypted object, and the version of it that corresponds to <paramref name="version"/> of the encrypted log.
    /// Returns null if this device cannot decrypt the object.
    /// </summary>
    public (ReplicatedObject Object, DagVersion At)? At(DagVersion version)
    {
        return Contents is { } contents ? (contents, _contents.Read().At(version)) : null;
    }

    /// <summary>
    /// Yields the payloads of the log entries to write: first the member changes, then any encryption keys that members still need, and
    /// then the encrypted operation. Append each payload to the log before requesting the next.
    /// </summary>
    /// <param name="operation">The operation to encrypt, or null for none.</param>
    /// <param name="changes">The changes of members, permissions or invitations.</param>
    /// <param name="on">Returns the version that the next entry is based on.</param>
    /// <param name="time">The <see cref="EntryTime"/> of the changes, or 0 for none.</param>
    public IEnumerable<Literal.Map> Entries(Literal.Map? operation, IReadOnlyList<AccessChange> changes, Func<DagVersion> on, long time = 0)
    {
        foreach (var chunk in AccessChangeRules.SplitIntoEntries(changes)) yield return CurrentWriter().Decide(chunk, time, on(), Random());
        // A membership change can require new encryption keys, so distribute them even if there is no operation to write.
        // A new member can then read at once. After a removal, the remaining members switch to a key that the removed member lacks.
        for (bool isDone = operation is null && !ChooseKey().Encryptor.ShouldDistributeKeys(on()); !isDone;)
        {
            (var payload, isDone) = CurrentWriter().Write(operation, [], on(), Random());
            yield return payload;
        }
    }

    /// <summary>Yields the payloads that record that another object replaces this one. Append each payload before requesting the next.</summary>
    public IEnumerable<Literal.Map> Move(ContentHash to, Func<DagVersion> on)
    {
        for (bool isDone = false; !isDone;)
        {
            WithLatestKeys();
            (var payload, isDone) = ChooseKey().Encryptor.WriteMoved(to, on(), Random());
            yield return payload;
        }
    }

    /// <summary>
    /// Returns the current keys for encrypting presence messages (live data such as cursor positions).
    /// The result has no keys if this device may not read the object.
    /// </summary>
    public PresenceKeys KeysOfPresence()
    {
        var (current, latest) = (ChooseKey(), Outer.Scope.Log.FrontierVersion);
        var judge = Outer.JudgeFrom(latest);
        // Reuse the cached keys, because an editor calls this after every keystroke.
        // The keys can change only when the unencrypted entries, which hold members and keys, change.
        if (_presence is var (rights, keys) && rights.Tips.SequenceEqual(judge.From.Tips)) return keys;
        bool isReader = judge.Of(current.Key.Id, latest) >= Right.Read;
        WithLatestKeys();
        bool needsKeys = current.Encryptor.ShouldDistributeKeys(latest) && !current.Rotation.WouldNewKeyLeak(latest);
        _presence = (judge.From, new(isReader ? current.Rotation.SafeEpochsAt(latest) : []) { AreOwed = needsKeys });
        return _presence.Value.Keys;
    }

    /// <summary>
    /// Yields the payloads of the entries that a member's node writes automatically, such as encryption keys for new members. Usually there are none.
    /// </summary>
    public IEnumerable<Literal.Map> UpkeepEntries(Func<DagVersion> on)
    {
        var (_, _, writer, upkeep) = ChooseKey();
        bool closesLinks = upkeep.LinksToClose(on()).Count > 0;
        foreach (var payload in upkeep.Entries(on, Random)) yield return payload;
        // A closing requires a new key. Without one, each member who writes in the next moment would create her own.
        foreach (var payload in closesLinks ? writer.DistributeKeys(on, Random) : upkeep.UnrequestedKeys(on, Random)) yield return payload;
    }

    /// <summary>Works like <see cref="UpkeepEntries"/>, but closes no invitation.</summary>
    public IEnumerable<Literal.Map> KeyEntries(Func<DagVersion> on)
    {
        var upkeep = ChooseKey().Upkeep;
        foreach (var payload in upkeep.KeyEntries(on, Random)) yield return payload;
        foreach (var payload in upkeep.UnrequestedKeys(on, Random)) yield return payload;
    }

    /// <summary>Returns true if <see cref="UpkeepEntries"/> would close an invitation.</summary>
    public bool HasLinksToClose(DagVersion at) => ChooseKey().Upkeep.LinksToClose(at).Count > 0;

    /// <summary>Returns true if the upkeep has found nothing to write, and neither rights nor keys have changed since.</summary>
    public bool IsUpkeepFinished(DagVersion at) => UpkeepStateAt(at) == _upkeepDoneAt;

    /// <summary>Yields the given payloads of the upkeep. If there are none, later calls skip the search until rights or keys have changed.</summary>
    public IEnumerable<Literal.Map> SkipFinishedUpkeep(IEnumerable<Literal.Map> payloads, DagVersion at)
    {
        var state = UpkeepStateAt(at);
        if (state == _upkeepDoneAt) yield break;
        bool isDone = true;
        foreach (var payload in payloads)
        {
            isDone = false;
            yield return payload;
        }
        if (isDone) _upkeepDoneAt = state;
    }

    /// <summary>Returns the payload that asks the other members for the keys of epochs.</summary>
    public Literal.Map RequestKeys(IReadOnlyList<ContentHash> epochs, DagVersion at) => ChooseKey().Encryptor.RequestKeys(epochs, at, Random());

    private Right LatestRight
    {
        get
        {
            var latest = Outer.Scope.Log.FrontierVersion;
            return Outer.JudgeFrom(latest).Of(WritingKey.Id, latest);
        }
    }

    private (DagVersion Rights, int Keys, int MissingKeys) UpkeepStateAt(DagVersion at)
    {
        var contents = WithLatestKeys();
        bool isReader = Outer.JudgeFrom(at).Of(WritingKey.Id, at) >= Right.Read;
        int missingKeys = isReader ? contents.MissingEpochs.Count : 0;
        return (Outer.JudgeFrom(at).From, _keyring.Count, missingKeys);
    }

    private PrivateWriter CurrentWriter()
    {
        WithLatestKeys();
        return ChooseKey().Encryptor;
    }

    private DecryptedContents OpenContents() => Snapshot.Open(Outer, _keyring, Keys, () => WritingKey.Id);

    private DecryptedContents UpdatedContents() => WithLatestKeys().Read();

    private LazyContents WithLatestKeys()
    {
        ChooseKey();
        _keyring.CatchUp();
        return _contents;
    }

    // Returns the key to write with. The device's keys are reloaded from the store only when the log's unencrypted entries have changed.
    // That is enough, because a new key is usable only after such an entry has added its certificate (card).
    private KeyContext ChooseKey()
    {
        var log = Outer.Scope.Log;
        if (_device is null || _keyChosenAt.Entries == log.Count) return _activeKey;
        var latest = log.FrontierVersion;
        var judge = Outer.JudgeFrom(latest);
        if (!judge.From.Tips.SequenceEqual(_keyChosenAt.Rights.Tips))
        {
            _keys = _device.All;
            _keyring.Add(_keys);
            // Among keys with equal permissions, prefer the newest, because an older key may be about to be removed.
            var best = _keys is [var only] ? only : _keys.Reverse().MaxBy(key => (judge.Of(key.Id, latest), Outer.HasDevice(key.Id)))!;
            if (best.Id != _activeKey.Key.Id) _activeKey = CreateKeyContext(best);
        }
        _keyChosenAt = (log.Count, judge.From);
        return _activeKey;
    }

    private KeyContext CreateKeyContext(MemberSecret key)
    {
        var rotation = new KeyRotation(Outer, _keyring, key);
        var writer = new PrivateWriter(Outer, _contents, rotation, key);
        return new(key, rotation, writer, new(Outer, _contents, _keyring, rotation, writer, key));
    }

    private byte[] Random()
    {
        var random = new byte[32];
        (Outer.Scope.Nonces?.Random ?? SystemRandom.Instance).Fill(random);
        return random;
    }

    /// <summary>The maximum size of an operation in bytes. It leaves space in the entry for the references to the operation's predecessors.</summary>
    public const int OperationBytesMax = 640 << 10;

    private sealed record KeyContext(MemberSecret Key, KeyRotation Rotation, PrivateWriter Encryptor, EncryptionMaintenance Upkeep);
}
