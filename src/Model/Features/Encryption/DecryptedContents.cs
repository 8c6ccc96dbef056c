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
    private readonly ContentReader _reader;
    private readonly List<int> _outerNumbers = [];   // For each entry of the decrypted (inner) log, its number in the encrypted (outer) log.
    private readonly InnerHeads _innerHeads;        // Recorded for an entry once nothing in its history waits, because they are final then.
    private readonly InnerHeads _revocationHeads;   // Counts only revocations. Recorded for every entry once the first entry is decrypted.
    private readonly Dictionary<DagVersion, Dictionary<int, bool>> _counts = new(ReferenceEqualityComparer.Instance);
    // An entry can announce that a new object replaces this one. This holds those announcements by author.
    // Each inner dictionary maps the entry's number in the encrypted log to the new object's id.
    private readonly Dictionary<string, Dictionary<int, ContentHash>> _moveNotes = [];
    private readonly HashSet<int> _waiting = [];
    private readonly Dictionary<string, HashSet<int>> _waitingByAuthor = [];
    private readonly SortedSet<int> _ready = [];   // The entries whose wait has ended.
    private readonly WaitList<ContentHash> _forKey;
    private readonly WaitList<int> _forContent;    // Waits until an entry is appended or skipped.
    private readonly WaitList<int> _forHistory;    // Waits until the same holds for the entry's whole history.
    private int _seenEntries, _seenEpochs;

    public DecryptedContents(SealedObject obj, Keyring keys)
    {
        (_sealed, _keys) = (obj, keys);
        _reader = new(obj, keys);
        _innerHeads = new(obj.Scope.Log, Log);
        _revocationHeads = new(obj.Scope.Log, Log);
        (_forKey, _forContent, _forHistory) = (new(_ready), new(_ready), new(_ready));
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

    /// <summary>The number of entries that wait for a key or for another entry, or that only a newer release can read.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>The entries of the encrypted log that <see cref="Waiting"/> counts.</summary>
    public IReadOnlyCollection<int> WaitingEntries => _waiting;

    /// <summary>
    /// The number of decrypted operations that may refer to an attached file.
    /// They are counted during decryption, so that no entry has to be decrypted again just to look for attachments.
    /// </summary>
    public int AttachmentMentions { get; private set; }

    /// <summary>The ids of the encryption keys (epochs) that this device lacks and needs to decrypt its waiting entries.</summary>
    public IReadOnlyCollection<ContentHash> MissingEpochs => _forKey.Events;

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
            // Every write reads this property, and a removed member can announce with many devices. So look only at the owners' devices.
            var devices = _sealed.Owners.Keys.SelectMany(owner => _sealed.DevicesNamedBy(owner, known).Append(owner));
            var authors = devices.Where(device => _moveNotes.ContainsKey(device) && judge.Of(device, known) == Right.Own);
            var notes = authors.SelectMany(author => _moveNotes[author]).OrderBy(note => note.Key);
            return [.. notes.DistinctBy(note => note.Value).Select(note => (note.Value, _sealed.AuthorOf(note.Key)))];
        }
    }

    /// <summary>Returns the <see cref="WaitingEntries"/> that a key has signed.</summary>
    public IReadOnlyCollection<int> WaitingEntriesOf(string author) => _waitingByAuthor.GetValueOrDefault(author) ?? [];

    /// <summary>Decrypts the new entries, and the waiting entries that new keys make readable.</summary>
    public void CatchUp()
    {
        _keys.CatchUp();
        for (; _seenEpochs < _keys.Epochs.Count; _seenEpochs++) _forKey.Signal(_keys.Epochs[_seenEpochs]);
        while (_ready.Count > 0)
        {
            int entry = _ready.Min;
            _ready.Remove(entry);
            Read(entry, isUnread: _waiting.Contains(entry));
        }
        for (; _seenEntries < _sealed.Scope.Log.Count; _seenEntries++) ReadNew(_seenEntries);
    }

    /// <summary>
    /// Converts a version of the encrypted log to the matching version of the decrypted log. Entries that cannot be decrypted yet are left out.
    /// </summary>
    public DagVersion At(DagVersion version) =>
        IsFullyDecrypted(version) ? Log.VersionOf(Log.Merges.HeadsOf(_innerHeads.Of(version.Tips))) : SearchHeadsIn(version);

    /// <summary>
    /// Returns true if no entry in this version of the encrypted log still waits to be decrypted.
    /// If one waits, a new operation is based on only part of the version. The operation must then list the decrypted entries that it builds on.
    /// </summary>
    public bool IsFullyDecrypted(DagVersion version) => Waiting == 0 || _innerHeads.HasAll(version.Tips);

    /// <summary>Returns true if an operation on this version of the encrypted log must list the decrypted entries that it builds on.</summary>
    public bool MustNameHeads(DagVersion version) =>
        !IsFullyDecrypted(version) || InheritsTooManyHeads(_innerHeads.Of(version.Tips), version.Tips.Length);

    /// <summary>Returns as many decrypted heads of a version as an operation may list. Those of the given device come first, and then the newest.</summary>
    public Position HeadsToName(DagVersion version, string device)
    {
        var heads = At(version).Tips.ToArray().OrderByDescending(head => (_sealed.AuthorOf(_outerNumbers[head]) == device, head));
        return Log.PositionOf(Log.VersionOf([.. heads.Take(Limits.PrevEntryHashesMax)]));
    }

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) => _reader.PayloadOf(entry);

    /// <inheritdoc/>
    public Func<int, bool>? Counts(DagVersion from)
    {
        if (!from.HasSharedMerges) return CountsFrom(from);
        // Listing the heads of a wide merge is costly, and the checks of most operations never call the predicate.
        var counts = new Lazy<Func<int, bool>?>(() => CountsFrom(from), isThreadSafe: false);
        return entry => counts.Value?.Invoke(entry) ?? true;
    }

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
    // Returns a predicate that is true for the entries of the decrypted log that still take effect.
    // Only the revocations in version `from` count. Returns null if there are none.
    private Func<int, bool>? CountsFrom(DagVersion from)
    {
        var judge = _sealed.JudgeFrom(OuterVersionOf(from));
        if (!judge.HasRevocations) return null;
        if (!_counts.TryGetValue(judge.From, out var known))
        {
            if (_counts.Count >= CachedVersionsMax) _counts.Clear();
            _counts.Add(judge.From, known = []);
        }
        return entry => known.TryGetValue(entry, out bool counts) ? counts : known[entry] = MayWrite(_outerNumbers[entry]);

        bool MayWrite(int outer) => outer == 0 || judge.Of(_sealed.AuthorOf(outer), _sealed.Scope.Log.VersionOf(outer)) >= Right.Write;
    }

    // The heads of a version with waiting entries change with each key, so they are not recorded.
    // The search goes back from the latest heads, and its cost depends on the entries that the version lacks.
    private DagVersion SearchHeadsIn(DagVersion version)
    {
        List<int> found = [];
        HashSet<int> seen = [.. Log.FrontierVersion.Tips];
        Stack<int> pending = new(seen);
        while (pending.TryPop(out int link))
        {
            if (link >= 0 && _sealed.Scope.Log.Includes(version, _outerNumbers[link]))
            {
                found.Add(link);
                continue;
            }
            foreach (int earlier in Log.LinksOf(link))
            {
                if (seen.Add(earlier)) pending.Push(earlier);
            }
        }
        return Log.MinimalVersionOf(found);
    }

    private bool InheritsTooManyHeads(int[] links, int predecessors) =>
        Object is { HasFinality: true } && Log.Merges.HasMoreHeads(links, predecessors + InheritedHeadsMax);

    private bool IsRevocation(int entry) => RightsJudge.RevocationTags.Any(key => _sealed.Scope.TagsOf(entry, key).Any());

    private void ReadNew(int entry)
    {
        if (_waiting.Contains(0)) _forContent.Add(entry, 0);
        foreach (int predecessor in _sealed.Scope.Log.PrevOf(entry))
        {
            if (!_innerHeads.Has(predecessor)) _forHistory.Add(entry, predecessor);
        }
        Read(entry, isUnread: !IsRevocation(entry));
    }

    // Takes an entry as far as it can go now. It is called again whenever one of the entry's waits ends.
    private void Read(int entry, bool isUnread)
    {
        var log = _sealed.Scope.Log;
        if (isUnread && !TryAppend(entry))
        {
            StartWaiting(entry);
        }
        else if (_waiting.Remove(entry))
        {
            _waitingByAuthor[_sealed.AuthorOf(entry)].Remove(entry);
            _forContent.Signal(entry);
        }
        if (_waiting.Contains(0)) return;
        if (!_revocationHeads.Has(entry)) _revocationHeads.Record(entry, isUnread ? null : AppendRevocation(entry));
        if (_waiting.Contains(entry) || !_innerHeads.HasAll(log.PrevOf(entry))) return;
        _innerHeads.Record(entry, Log.TryIndex(log.HashOf(entry), out int own) ? own : null);
        _forHistory.Signal(entry);
    }

    private void StartWaiting(int entry)
    {
        _waiting.Add(entry);
        string author = _sealed.AuthorOf(entry);
        if (!_waitingByAuthor.TryGetValue(author, out var entries)) _waitingByAuthor.Add(author, entries = []);
        entries.Add(entry);
    }

    // Copies an entry into the decrypted log if it revokes rights, and returns its number there.
    // A writer may see the revocation without being able to decrypt the content before it, and must still be able to build on it.
    // So the copy depends only on earlier revocations, and not on content entries.
    private int? AppendRevocation(int entry)
    {
        if (Log.Count == 0 || !IsRevocation(entry)) return null;
        int[] earlier = _revocationHeads.Before(entry);
        return Append(entry, earlier.Length > 0 ? earlier : [0], [new(ObjectScope.ExternalPermissionsKey, "t")]);
    }

    // Decrypts an entry and appends it to the decrypted log. Returns false if the entry has to wait, for example for a key.
    // Returns true if the entry was appended, or is skipped permanently.
    private bool TryAppend(int entry)
    {
        var result = _reader.Decrypt(entry, out var content, out var missingEpoch);
        if (missingEpoch is { } epoch) _forKey.Add(entry, epoch);
        if (result != DecryptResult.Decrypted) return result == DecryptResult.Invalid;
        if (content!.Count == 1 && ContentHash.TryParse(content.Text("moved"), out var to)) NotesBy(_sealed.AuthorOf(entry))[entry] = to;
        if (content["do"] is not Literal.Map operation || content.Count != (content.Has("on") ? 2 : 1)) return true;
        return content["on"] is { } named ? TryAppendOnNamed(entry, operation, named) : TryAppendOnHistory(entry, operation);
    }

    private bool TryAppendOnHistory(int entry, Literal.Map operation)
    {
        var predecessors = _sealed.Scope.Log.PrevOf(entry);
        if (!_innerHeads.HasAll(predecessors)) return false;
        int[] links = _innerHeads.Of(predecessors);
        if (!InheritsTooManyHeads(links, predecessors.Length)) AppendIfValid(entry, operation, links);
        return true;
    }

    private bool TryAppendOnNamed(int entry, Literal.Map operation, Literal named)
    {
        var log = _sealed.Scope.Log;
        if (!Position.TryRead(named, Limits.PrevEntryHashesMax, out var on, out _) || on.Count == 0) return true;
        if (!log.TryVersion(on, out var outerBase) || !log.Includes(log.VersionBefore(entry), outerBase)) return true;
        // While the first entry waits, the revocations are missing too.
        if (_waiting.Contains(0)) return false;
        int[] awaited = [.. outerBase.Tips.ToArray().Where(_waiting.Contains)];
        foreach (int other in awaited) _forContent.Add(entry, other);
        if (awaited.Length > 0) return false;
        if (!Log.TryVersion(on, out var innerBase) || !Log.IsMinimal(innerBase)) return true;
        AppendIfValid(entry, operation, Log.Merges.Reduce([.. innerBase.Tips, .. _revocationHeads.Before(entry)]));
        return true;
    }

    private void AppendIfValid(int entry, Literal.Map operation, int[] links)
    {
        if (TagsOf(operation, _sealed.Scope.Log.HashOf(entry), Log.VersionOfLinks(links), entry) is not { } tags) return;
        if (MentionsAttachment(operation)) AttachmentMentions++;
        Append(entry, links, tags);
    }

    private int Append(int entry, int[] links, Tag[] tags)
    {
        _outerNumbers.Add(entry);
        return Log.AppendOnLinks(_sealed.Scope.Log.HashOf(entry), links, tags);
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
        if (Object is null || at.IsEmpty || PayloadBounds.Check(operation, Limits.JsonDepthMax, false) is not null) return null;
        return Object.Check(operation, at) == Verdict.Valid ? [.. Object.Describe(operation, entry)] : null;
    }

    private Tag[]? OpenInnerObject(Literal.Map create)
    {
        var types = _sealed.Scope.Types;
        if (types.FindPrivate(create.Text("type") ?? "") is not { } type || type.CheckCreate(create, types, null) is not null
            || Authority.AuthorityRules.Read(create) is not null) return null;
        var scope = new ObjectScope(_sealed.Id, Log, _reader, types, NoForeignObjects.Instance)
        {
            ExternalPermissions = this, Authors = AuthorOf, Nonces = _sealed.Scope.Nonces,
        };
        Object = type.Open(scope, create);
        return [.. Object.TagsOfCreate()];
    }

    // Returns the id of the member who wrote an entry, instead of the id of the signing device, because users think of authors as people.
    private string AuthorOf(int entry) => _sealed.PersonOf(_outerNumbers[entry]);

    /// <summary>In a space, the decrypted heads that an operation may have beyond the number of its predecessors, without listing them.</summary>
    public const int InheritedHeadsMax = 16;

    private const int CachedVersionsMax = 4;
}
