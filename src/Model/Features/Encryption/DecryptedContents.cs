namespace Hhs.Model.Types.Sealed;

/// <summary>
/// The decrypted view of an end-to-end encrypted object. It decrypts the object's (outer) log into an inner log.
/// An ordinary data type, such as a set, runs on the inner log.
/// </summary>
/// <remarks>
/// <para>An entry has the same hash in both logs. Entries without a readable operation are left out of the inner log.
/// If an entry cannot be decrypted yet, it waits. The entries based on it wait too, so nobody sees a wrong state.</para>
/// <para>Revocations of rights are also copied to the inner log, with the earlier revocations as their predecessors.
/// So each version of the inner log shows which revocations were known.</para>
/// Source: docs/protocol/private.md#reading.
/// </remarks>
internal sealed class DecryptedContents : IPayloadSource, IExternalPermissions
{
    private readonly SealedObject _sealed;
    private readonly Keyring _keys;
    private readonly List<int> _outerNumbers = [];   // For each entry of the decrypted (inner) log, its number in the encrypted (outer) log.
    private readonly InnerHeads _innerHeads;
    private readonly PredecessorBudget _budget = new();
    private readonly Dictionary<DagVersion, Dictionary<int, bool>> _counts = new(ReferenceEqualityComparer.Instance);
    // The ids of the encryption keys (epochs) that this device lacked when it tried to decrypt an entry.
    private readonly HashSet<ContentHash> _missingEpochs = [];
    // An entry can announce that a new object replaces this one. This holds those announcements by author.
    // Each inner dictionary maps the entry's number in the encrypted log to the new object's id.
    private readonly Dictionary<string, Dictionary<int, ContentHash>> _moveNotes = [];
    private List<int> _waiting = [];
    private int _lastKeyCount;   // The number of encryption keys that this device had at the previous call of CatchUp.

    public DecryptedContents(SealedObject obj, Keyring keys)
    {
        (_sealed, _keys) = (obj, keys);
        _innerHeads = new(obj.Scope.Log, Log);
        CatchUp();
    }

    /// <summary>
    /// The decrypted object, such as a set or a text. Null if its data type is unknown, or while this device lacks the key to decrypt the first entry.
    /// </summary>
    public ReplicatedObject? Object { get; private set; }

    /// <summary>The log of the decrypted entries, which is built from the object's encrypted log.</summary>
    public DagLog Log { get; } = new();

    /// <summary>The encrypted object.</summary>
    public SealedObject Outer => _sealed;

    /// <summary>Returns the key id with which this device writes. Null if the contents are only read.</summary>
    public Func<string>? WritingDevice { get; init; }

    /// <summary>The number of entries that wait for a key, exceed the <see cref="PredecessorBudget"/>, or that only a newer release can read.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>The entries of the encrypted log that <see cref="Waiting"/> counts.</summary>
    public IReadOnlyList<int> WaitingEntries => _waiting;

    /// <inheritdoc cref="PredecessorBudget.ExceededBy"/>
    public string? BudgetExceededBy => _budget.ExceededBy;

    /// <summary>
    /// The number of decrypted operations that may refer to an attached file.
    /// They are counted during decryption, so that no entry has to be decrypted again just to look for attachments.
    /// </summary>
    public int AttachmentMentions { get; private set; }

    /// <summary>The ids of the encryption keys (epochs) that this device lacks and needs to decrypt its waiting entries.</summary>
    public IReadOnlyList<ContentHash> MissingEpochs => Waiting == 0 ? [] : [.. _missingEpochs.Where(epoch => _keys.SeedOf(epoch) is null)];

    /// <summary>An owner can announce that a new object replaces this one. This lists each new object, and the device that announced it.</summary>
    /// <remarks>
    /// An announcement counts only while its author is a device of an owner. So revoking a stolen device also cancels an announcement by the thief.
    /// </remarks>
    public IReadOnlyList<(ContentHash To, string Author)> Moves
    {
        get
        {
            if (_moveNotes.Count == 0) return [];
            var known = _sealed.Scope.Log.FrontierVersion;
            var judge = _sealed.JudgeFrom(known);
            // Keep only the announcements that were written by an owner.
            // A removed member could write many announcements to slow down this property, which every write reads.
            // So check the rights only once per author.
            var notes = _moveNotes.Where(of => judge.Of(of.Key, known) == Right.Own).SelectMany(of => of.Value).OrderBy(note => note.Key);
            return [.. notes.DistinctBy(note => note.Value).Select(note => (note.Value, _sealed.AuthorOf(note.Key)))];
        }
    }

    /// <summary>Decrypts the new entries, and retries the waiting entries if new keys have arrived.</summary>
    public void CatchUp()
    {
        _keys.CatchUp();
        // The keyring is shared, so other code may have loaded new keys before the call above. Comparing the count detects those keys too.
        bool hasNewKeys = _keys.Count > _lastKeyCount;
        _lastKeyCount = _keys.Count;
        int known = _innerHeads.Count, from = hasNewKeys && _waiting.Count > 0 ? _waiting[0] : known;
        var wasWaiting = _waiting.ToHashSet();
        if (from < known) _waiting = [];
        for (int entry = from; entry < _sealed.Scope.Log.Count; entry++)
        {
            _innerHeads.Update(entry);
            if (IsRevocation(entry)) AppendRevocation(entry);
            else if ((entry >= known || wasWaiting.Contains(entry)) && !TryAppend(entry)) _waiting.Add(entry);
        }
    }

    /// <summary>
    /// Converts a version of the encrypted log to the matching version of the decrypted log. Entries that cannot be decrypted yet are left out.
    /// </summary>
    public DagVersion At(DagVersion version) => Log.VersionOf(_innerHeads.Of(version.Tips));

    /// <summary>
    /// Returns true if no entry in this version of the encrypted log still waits to be decrypted.
    /// If one waits, a new operation is based on only part of the version. The operation must then list the decrypted entries that it builds on.
    /// </summary>
    public bool IsFullyDecrypted(DagVersion version) => !_waiting.Exists(entry => _sealed.Scope.Log.Includes(version, entry));

    /// <summary>Returns true if an operation on this version of the encrypted log must list the decrypted entries that it builds on.</summary>
    public bool MustNameHeads(DagVersion version) => !IsFullyDecrypted(version) || (HasFinality && InheritsTooManyHeads(At(version).Tips.Length, version));

    /// <summary>Returns as many decrypted heads of a version as an operation may list. Those of the given device come first, and then the newest.</summary>
    public Position HeadsToName(DagVersion version, string device)
    {
        var heads = At(version).Tips.ToArray().OrderByDescending(head => (_sealed.AuthorOf(_outerNumbers[head]) == device, head));
        return Log.PositionOf(Log.VersionOf([.. heads.Take(Limits.PrevEntryHashesMax)]));
    }

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) =>
        _sealed.Scope.Log.TryIndex(entry, out int number) && Decrypt(number, out var content) == DecryptResult.Decrypted
        ? (Literal.Map)content!["do"]! : Literal.Map.Empty;

    /// <inheritdoc/>
    public Func<int, bool>? Counts(DagVersion from) => CountsFrom(OuterVersionOf(from)) is { } counts ? entry => counts(_outerNumbers[entry]) : null;

    /// <inheritdoc/>
    public DagVersion BoundOf(DagVersion start, DagVersion end)
    {
        var (from, to) = (_sealed.JudgeFrom(OuterVersionOf(start)), _sealed.JudgeFrom(OuterVersionOf(end)));
        bool areRightsSame = from == to || !(from.HasRevocations || to.HasRevocations);
        return areRightsSame ? ObjectDelta.BoundOf(Log, start, end) : ObjectDelta.StableBoundOf(Log, start, end);
    }

    /// <inheritdoc/>
    /// <remarks>
    /// A caller's heads are read in the encrypted log, where their history can have waiting entries. A stream would skip those once their key arrives.
    /// In that case the object's id is added as a mark, which <see cref="MarkedVersionOf"/> recognizes. The id adds nothing to the history.
    /// </remarks>
    public Position ResumePositionOf(DagVersion version)
    {
        bool needsMark = Waiting > 0 && version.Tips.Length < Limits.PrevEntryHashesMax && !IsFullyDecrypted(OuterVersionOf(version));
        return needsMark ? Position.Of([.. Log.PositionOf(version).Union([_sealed.Id])]) : Log.PositionOf(version);
    }

    /// <summary>Returns the version of the decrypted log for heads that <see cref="ResumePositionOf"/> has marked, and null for other heads.</summary>
    public DagVersion? MarkedVersionOf(Position heads) =>
        heads.Count > 1 && heads.Contains(_sealed.Id) && Log.TryVersion(heads, out var version) ? Log.MinimalCover(version) : null;

    /// <summary>Returns the number that an entry of the decrypted log has in the encrypted log.</summary>
    public int OuterNumberOf(int entry) => _outerNumbers[entry];

    /// <summary>Returns the version of the encrypted log that has the same heads as a version of the decrypted log.</summary>
    public DagVersion OuterVersionOf(DagVersion version) => _sealed.Scope.Log.VersionOf([.. version.Tips.ToArray().Select(tip => _outerNumbers[tip])]);

    // A revocation can cancel an entry by taking away its author's right to write.
    // Returns a predicate that is true for the entries of the encrypted log that still take effect.
    // Only the revocations in version `from` count. Returns null if there are none.
    private Func<int, bool>? CountsFrom(DagVersion from)
    {
        var judge = _sealed.JudgeFrom(from);
        if (!judge.HasRevocations) return null;
        if (!_counts.TryGetValue(judge.From, out var known))
        {
            if (_counts.Count >= CachedVersionsMax) _counts.Clear();
            _counts.Add(judge.From, known = []);
        }
        return entry => known.TryGetValue(entry, out bool counts) ? counts
            : known[entry] = entry == 0 || judge.Of(_sealed.AuthorOf(entry), _sealed.Scope.Log.VersionOf(entry)) >= Right.Write;
    }

    private bool HasFinality => Object is { HasFinality: true };

    // The budget differs between devices and between starts, so it could hold back a seal. An object with seals has this fixed limit instead.
    private bool InheritsTooManyHeads(int heads, DagVersion before) => HasFinality && heads - before.Tips.Length > InheritedHeadsMax;

    private bool IsRevocation(int entry) => RightsJudge.RevocationTags.Any(key => _sealed.Scope.TagsOf(entry, key).Any());

    // Copies an entry that revokes rights into the decrypted log.
    // A writer may see the revocation without being able to decrypt the content before it, and must still be able to build on it.
    // So the copy depends only on earlier revocations, and not on content entries.
    private void AppendRevocation(int entry)
    {
        var hash = _sealed.Scope.Log.HashOf(entry);
        if (Log.Count == 0 || Log.Contains(hash)) return;
        var before = Log.PositionOf(Log.VersionOf(RevocationsIn(_innerHeads.Before(entry))));
        Log.Append(new(hash, before.Count > 0 ? before : [_sealed.Id], hash), [new(ObjectScope.ExternalPermissionsKey, "t")]);
        _outerNumbers.Add(entry);
        _innerHeads.Update(entry);
    }

    private int[] RevocationsIn(int[] heads) => [.. Log.Cover(Log.VersionOf(heads), TagFilter.OfKeys(ObjectScope.ExternalPermissionsKey))];

    // Decrypts an entry and appends it to the decrypted log. Returns false if the entry has to wait, for example for a key.
    // Returns true if the entry was appended, or is skipped permanently.
    private bool TryAppend(int entry)
    {
        var result = Decrypt(entry, out var content);
        if (result == DecryptResult.Invalid) return true;
        var log = _sealed.Scope.Log;
        var before = log.VersionOf(log.PrevOf(entry));
        if (result == DecryptResult.NotYetReadable) return false;
        if (content!.Count == 1 && ContentHash.TryParse(content.Text("moved"), out var to)) NotesBy(_sealed.AuthorOf(entry))[entry] = to;
        if (content["do"] is not Literal.Map operation || content.Count != (content.Has("on") ? 2 : 1)) return true;
        int[] predecessors;
        if (content["on"] is { } named)
        {
            if (!Position.TryRead(named, Limits.PrevEntryHashesMax, out var on, out _) || on.Count == 0
                || !on.All(each => log.TryIndex(each, out int number) && log.Includes(before, number))) return true;
            // While the first entry waits, the revocations are missing too.
            if (_waiting is [0, ..]) return false;
            if (!Log.TryVersion(on, out var baseVersion)) return !on.Any(each => log.TryIndex(each, out int number) && _waiting.Contains(number));
            if (Log.MinimalCover(baseVersion).Tips.Length != on.Count) return true;
            predecessors = _innerHeads.Minimal([.. baseVersion.Tips, .. RevocationsIn(_innerHeads.Before(entry))]);
        }
        else
        {
            if (!IsFullyDecrypted(before)) return false;
            predecessors = _innerHeads.Before(entry);
            if (InheritsTooManyHeads(predecessors.Length, before)) return true;
        }
        if (!HasFinality && !_budget.TrySpend(_sealed.AuthorOf(entry), predecessors.Length - log.PrevOf(entry).Length, log.Count)) return false;
        var hash = log.HashOf(entry);
        if (TagsOf(operation, hash, Log.VersionOf(predecessors), entry) is not { } tags) return true;
        if (MentionsAttachment(operation)) AttachmentMentions++;
        Log.Append(new(hash, Log.PositionOf(predecessors), hash), tags);
        _outerNumbers.Add(entry);
        _innerHeads.Update(entry);
        return true;
    }

    private static bool MentionsAttachment(Literal value)
    {
        if (value is Literal.Array array)
        {
            foreach (var item in array.Items) if (MentionsAttachment(item)) return true;
        }
        if (value is not Literal.Map map) return false;
        foreach (var (name, inner) in map.Entries) if (name == "attachment" || MentionsAttachment(inner)) return true;
        return false;
    }

    private Dictionary<int, ContentHash> NotesBy(string author) => _moveNotes.TryGetValue(author, out var notes) ? notes : _moveNotes[author] = [];

    // Validates a decrypted operation, and returns its index tags. Returns null if the object's data type refuses the operation.
    // Every reader then ignores the operation.
    private Tag[]? TagsOf(Literal.Map operation, ContentHash entry, DagVersion at, int outer)
    {
        if (outer == 0) return OpenInnerObject(operation);
        if (Object is null || at.Tips.Length == 0 || PayloadBounds.Check(operation, Limits.JsonDepthMax, false) is not null) return null;
        return Object.Check(operation, at) == Verdict.Valid ? [.. Object.Describe(operation, entry)] : null;
    }

    private Tag[]? OpenInnerObject(Literal.Map create)
    {
        var types = _sealed.Scope.Types;
        if (types.FindPrivate(create.Text("type") ?? "") is not { } type || type.CheckCreate(create, types, null) is not null
            || Authority.AuthorityRules.Read(create) is not null) return null;
        var scope = new ObjectScope(_sealed.Id, Log, this, types, NoForeignObjects.Instance)
        {
            ExternalPermissions = this, Authors = AuthorOf, Nonces = _sealed.Scope.Nonces,
        };
        Object = type.Open(scope, create);
        return [.. Object.TagsOfCreate()];
    }

    // Returns the id of the member who wrote an entry, instead of the id of the signing device, because users think of authors as people.
    private string AuthorOf(int entry) => _sealed.PersonOf(_outerNumbers[entry]);

    private DecryptResult Decrypt(int entry, out Literal.Map? said)
    {
        said = null;
        var payload = _sealed.Scope.PayloadOf(entry);
        if (payload["content"] is not Literal.Map content) return DecryptResult.Invalid;
        var epoch = ContentHash.Parse(content.Text("epoch"));
        if (_keys.SeedOf(epoch) is not { } seed)
        {
            _missingEpochs.Add(epoch);
            return DecryptResult.NotYetReadable;
        }
        return ContentCipher.Decrypt(content.Text("text")!, seed, entry == 0 ? default
            : _sealed.Id, payload.Text(Identity.SignedPayload.Author)!, ContentHash.Parse(payload.Text("salt")), out said);
    }

    /// <summary>In a space, the decrypted heads that an operation may have beyond the number of its predecessors, without listing them.</summary>
    public const int InheritedHeadsMax = 16;

    private const int CachedVersionsMax = 4;
}
