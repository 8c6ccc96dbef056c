namespace Hhs.Model.Types.Sealed;

/// <summary>
/// The decrypted contents of a private object: an inner object of its own type, on an inner log of the entries that this device can decrypt.
/// </summary>
/// <remarks>
/// An entry has the same hash in the inner log as in the outer, encrypted log. Entries without a readable operation are left out.
/// An entry that cannot be decrypted yet waits, together with all entries based on it, so nobody sees a wrong state.
/// Entries that take rights away are in the inner log too, each based on the earlier ones. So an inner version shows which losses of rights were known.
/// Source: docs/protocol/private.md#reading.
/// </remarks>
internal sealed class Contents : IPayloadSource, IOutsideJudge
{
    private readonly SealedObject _sealed;
    private readonly Keyring _keys;
    private readonly List<int> _outer = [];   // Maps an inner entry number to its outer entry number.
    private readonly List<int[]> _seen = [];   // Maps an outer entry number to the latest inner entries in its history, including the entry itself.
    private readonly Dictionary<DagVersion, Dictionary<int, bool>> _counts = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<ContentHash> _shut = [];   // The epochs whose keys were missing when an entry needed them.
    // Maps the author and outer entry number of each "moved" note to the object that the note names.
    private readonly Dictionary<string, Dictionary<int, ContentHash>> _notes = [];
    private List<int> _waiting = [];
    private int _opened;   // The number of epoch keys at the previous update.

    public Contents(SealedObject obj, Keyring keys)
    {
        (_sealed, _keys) = (obj, keys);
        Follow();
    }

    /// <summary>The inner object. Null if its type is unknown, or until the key of its create entry arrives.</summary>
    public ReplicatedObject? Object { get; private set; }

    /// <summary>The inner log, which holds the decrypted entries.</summary>
    public DagLog Log { get; } = new();

    /// <summary>The number of entries that wait for a key, or that only a newer release can read.</summary>
    public int Waiting => _waiting.Count;

    /// <summary>
    /// The number of decrypted operations that may refer to an attachment. They are counted during decryption, so that no entry is decrypted twice.
    /// </summary>
    public int AttachmentMentions { get; private set; }

    /// <summary>The epochs whose keys are missing while entries wait for them.</summary>
    public IReadOnlyList<ContentHash> Lacking => Waiting == 0 ? [] : [.. _shut.Where(epoch => _keys.SeedOf(epoch) is null)];

    /// <summary>The objects that this object has moved to, each with the device that wrote the "moved" note.</summary>
    /// <remarks>A note counts only while its author is an owner's device. So revoking a stolen device also cancels the thief's note.</remarks>
    public IReadOnlyList<(ContentHash To, string Author)> Moves
    {
        get
        {
            if (_notes.Count == 0) return [];
            var known = _sealed.Scope.Log.FrontierVersion;
            var judge = _sealed.JudgeFrom(known);
            // Check the rights once for each author, because every write reads this property and a removed member can keep writing notes.
            var notes = _notes.Where(of => judge.Of(of.Key, known) == Right.Own).SelectMany(of => of.Value).OrderBy(note => note.Key);
            return [.. notes.DistinctBy(note => note.Value).Select(note => (note.Value, _sealed.AuthorOf(note.Key)))];
        }
    }

    /// <summary>Decrypts the new entries, and retries the waiting entries if new keys have arrived.</summary>
    public void Follow()
    {
        _keys.Follow();
        bool isOpened = _keys.Count > _opened;   // Compare the counts, because another caller may have updated the keyring since the last call.
        _opened = _keys.Count;
        int known = _seen.Count, from = isOpened && _waiting.Count > 0 ? _waiting[0] : known;
        var waited = _waiting.ToHashSet();
        if (from < known) _waiting = [];
        for (int entry = from; entry < _sealed.Scope.Log.Count; entry++)
        {
            int[] before = SeenBefore(entry);
            if (entry == _seen.Count) _seen.Add(before);
            else _seen[entry] = Log.TryIndex(_sealed.Scope.Log.HashOf(entry), out int here) ? Highest([.. before, here]) : before;
            if (IsTaking(entry)) AppendTaking(entry);
            else if ((entry >= known || waited.Contains(entry)) && !TryAppend(entry)) _waiting.Add(entry);
        }
    }

    /// <summary>Returns the inner version that corresponds to an outer version. Waiting entries are left out.</summary>
    public DagVersion At(DagVersion version) => Log.VersionOf(Highest([.. version.Tips.ToArray().SelectMany(tip => _seen[tip])]));

    /// <summary>
    /// Returns true if no entry of the outer version is waiting. A writer then need not list the inner entries that its operation is based on.
    /// </summary>
    public bool IsWhole(DagVersion version) => !_waiting.Exists(entry => _sealed.Scope.Log.Includes(version, entry));

    /// <inheritdoc/>
    public Literal.Map PayloadOf(ContentHash entry) => _sealed.Scope.Log.TryIndex(entry, out int number) && Open(number, out var said) == Opened.Said
        ? (Literal.Map)said!["do"]! : Literal.Map.Empty;

    /// <inheritdoc/>
    public Func<int, bool>? Counts(DagVersion from) => CountsFrom(Outside(from)) is { } counts ? entry => counts(_outer[entry]) : null;

    /// <inheritdoc/>
    public DagVersion BoundOf(DagVersion start, DagVersion end)
    {
        var (from, to) = (_sealed.JudgeFrom(Outside(start)), _sealed.JudgeFrom(Outside(end)));
        bool areRightsSame = from == to || !(from.IsDecided || to.IsDecided);
        return areRightsSame ? ObjectDelta.BoundOf(Log, start, end) : ObjectDelta.SealedBoundOf(Log, start, end);
    }

    // Returns a predicate that is true for the outer entry numbers whose contents are not void, or null if nothing can be void.
    private Func<int, bool>? CountsFrom(DagVersion from)
    {
        var judge = _sealed.JudgeFrom(from);
        if (!judge.IsDecided) return null;
        if (!_counts.TryGetValue(judge.From, out var known))
        {
            if (_counts.Count >= JudgesHeldMax) _counts.Clear();
            _counts.Add(judge.From, known = []);
        }
        return entry => known.TryGetValue(entry, out bool counts) ? counts
            : known[entry] = entry == 0 || judge.Of(_sealed.AuthorOf(entry), _sealed.Scope.Log.VersionOf(entry)) >= Right.Write;
    }

    private DagVersion Outside(DagVersion version) => _sealed.Scope.Log.VersionOf([.. version.Tips.ToArray().Select(tip => _outer[tip])]);

    private int[] SeenBefore(int entry) => _sealed.Scope.Log.PrevOf(entry) is [var only] ? _seen[only]
        : Highest([.. _sealed.Scope.Log.PrevOf(entry).ToArray().SelectMany(prev => _seen[prev])]);

    private int[] Highest(int[] entries) => entries.Length < 2 ? entries : Log.MinimalVersionOf(entries).Tips.ToArray();

    private bool IsTaking(int entry) => RightsJudge.Takings.Any(key => _sealed.Scope.TagsOf(entry, key).Any());

    // Base the entry only on earlier entries that take rights away. A writer that could not decrypt every content has still received this entry.
    private void AppendTaking(int entry)
    {
        var hash = _sealed.Scope.Log.HashOf(entry);
        if (Log.Count == 0 || Log.Contains(hash)) return;
        var before = Log.PositionOf(Log.VersionOf(TakingsIn(SeenBefore(entry))));
        int here = Log.Append(new(hash, before.Count > 0 ? before : [_sealed.Id], hash), [new(ObjectScope.OutsideKey, "t")]);
        _outer.Add(entry);
        _seen[entry] = Highest([.. SeenBefore(entry), here]);
    }

    private int[] TakingsIn(int[] seen) => [.. Log.Cover(Log.VersionOf(seen), TagFilter.OfKeys(ObjectScope.OutsideKey))];

    // Returns false if the entry has to wait. Returns true if it was appended to the inner log, or is skipped permanently.
    private bool TryAppend(int entry)
    {
        var opened = Open(entry, out var said);
        if (opened == Opened.Blank) return true;
        var log = _sealed.Scope.Log;
        var before = log.VersionOf(log.PrevOf(entry));
        if (opened == Opened.Newer) return false;
        if (said!.Count == 1 && ContentHash.TryParse(said.Text("moved"), out var to)) NotesBy(_sealed.AuthorOf(entry))[entry] = to;
        if (said["do"] is not Literal.Map operation || said.Count != (said.Has("on") ? 2 : 1)) return true;
        int[] below;
        if (said["on"] is { } named)
        {
            if (!Position.TryRead(named, Limits.PrevEntryHashesMax, out var on, out _) || on.Count == 0
                || !on.All(each => log.TryIndex(each, out int number) && log.Includes(before, number))) return true;
            if (!Log.TryVersion(on, out var built)) return !on.Any(each => log.TryIndex(each, out int number) && _waiting.Contains(number));
            if (Log.MinimalCover(built).Tips.Length != on.Count) return true;
            below = Highest([.. built.Tips, .. TakingsIn(SeenBefore(entry))]);
        }
        else
        {
            if (!IsWhole(before)) return false;
            below = SeenBefore(entry);
        }
        var hash = log.HashOf(entry);
        if (TagsOf(operation, hash, Log.VersionOf(below), entry) is not { } tags) return true;
        if (MentionsAttachment(operation)) AttachmentMentions++;
        int here = Log.Append(new(hash, Log.PositionOf(below), hash), tags);
        _outer.Add(entry);
        _seen[entry] = Highest([.. SeenBefore(entry), here]);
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

    private Dictionary<int, ContentHash> NotesBy(string author) => _notes.TryGetValue(author, out var notes) ? notes : _notes[author] = [];

    // Returns null if the inner type refuses the operation. Every reader then ignores the operation.
    private Tag[]? TagsOf(Literal.Map operation, ContentHash entry, DagVersion at, int outer)
    {
        if (outer == 0) return Begin(operation);
        if (Object is null || at.Tips.Length == 0 || PayloadBounds.Check(operation, Limits.JsonDepthMax, false) is not null) return null;
        return Object.Check(operation, at) == Verdict.Valid ? [.. Object.Describe(operation, entry)] : null;
    }

    private Tag[]? Begin(Literal.Map create)
    {
        var types = _sealed.Scope.Types;
        if (create.Text("type") is not { } typeId || RuleSet.IsOfOriginal(typeId) || !types.TryGet(typeId, out var type) || !type.CanBeNested
            || type.CheckCreate(create, types, null) is not null
            || Authority.AuthorityRules.Read(create) is not null) return null;
        var scope = new ObjectScope(_sealed.Id, Log, this, types, NoForeignObjects.Instance)
        {
            Outside = this, Authors = AuthorOf, Nonces = _sealed.Scope.Nonces,
        };
        Object = type.Open(scope, create);
        return [.. Object.TagsOfCreate()];
    }

    // Returns the person instead of the device, because users think of authors as people.
    private string? AuthorOf(int entry)
    {
        string author = _sealed.AuthorOf(_outer[entry]);
        return _sealed.CardOf(author, _sealed.Scope.Log.VersionOf(_outer[entry]))?.Person.KeyId.ToString() ?? author;
    }

    private Opened Open(int entry, out Literal.Map? said)
    {
        said = null;
        var payload = _sealed.Scope.PayloadOf(entry);
        if (payload["content"] is not Literal.Map content) return Opened.Blank;
        var epoch = ContentHash.Parse(content.Text("epoch"));
        if (_keys.SeedOf(epoch) is not { } seed)
        {
            _shut.Add(epoch);
            return Opened.Newer;
        }
        return Plaintext.Open(content.Text("text")!, seed, entry == 0 ? default
            : _sealed.Id, payload.Text(Identity.SignedPayload.Author)!, ContentHash.Parse(payload.Text("salt")), out said);
    }

    private const int JudgesHeldMax = 4;
}
