using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Authority;

/// <summary>The permission checks of one object. An entry takes effect only if its author held the needed capability.</summary>
/// <remarks>
/// <para>Suppose that Bob writes while Ann concurrently revokes his right.
/// His write stays in the log, but views that include the revoke ignore it.</para>
/// <para>Capabilities are kept in a separate capability
/// object. The protected object chooses a version of it with a <c>ref-advance</c> entry. A ref-advance can only move that version forward.
/// Before the first ref-advance, only the capability object's creators hold capabilities.</para>
/// <para>A view checks each entry against the
/// merged permissions of two sets of ref-advances: those in the entry's history, and those in the view that are concurrent with the entry.
/// A concurrent revoke also applies if any ref-advance in the view includes it.
/// Source: docs/protocol/capabilities.md#authority-of-other-objects.</para>
/// </remarks>
public sealed class ObjectAuthority
{
    private readonly ReplicatedObject _owner;
    private readonly ContentHash? _reference;
    private readonly bool _isBound;
    private AdvanceIndex? _index;
    private string? _lastAuthor;   // The last text that was a valid key id. Consecutive entries mostly have the same author.
    private Authorship? _lastAuthorship;

    /// <summary>Creates the permission checks of an object.</summary>
    /// <param name="owner">The protected object.</param>
    /// <param name="rules">The rules from the object's create payload.</param>
    /// <param name="isBound">
    /// True for this library's own signature format, which covers the object's id and the entry's predecessors.
    /// False for the format of the TypeScript implementation.
    /// </param>
    internal ObjectAuthority(ReplicatedObject owner, AuthorityRules rules, bool isBound)
    {
        (_owner, Rules, _isBound) = (owner, rules, isBound);
        _reference = ContentHash.TryParse(rules.CapabilityRef, out var id) ? id : null;
        RefTag = new("ref", rules.CapabilityRef);
    }

    /// <summary>The permission rules from the object's create payload.</summary>
    public AuthorityRules Rules { get; }

    /// <summary>The id of the capability object. The list is empty if the create payload has no valid id, and then no operation is ever allowed.</summary>
    public IReadOnlyList<ContentHash> References => _reference is { } id ? [id] : [];

    /// <summary>
    /// Returns the version of the capability object that applies at this object's version <paramref name="at"/>.
    /// A switch to newer permissions also applies to concurrent entries. Such switches are looked up in the later version <paramref name="from"/>.
    /// </summary>
    /// <exception cref="MissingDependencyException">The capability object, or one of its entries, is not available locally.</exception>
    internal Position RefVersion(DagVersion at, DagVersion from)
    {
        var caps = Capabilities();
        return caps.Scope.Log.PositionOf(Resolve(caps, at, from));
    }

    /// <summary>
    /// Returns a predicate that is true for the entries whose authors had the needed capability, given the permissions known at <paramref name="from"/>.
    /// </summary>
    /// <exception cref="MissingDependencyException">The capability object, or one of its entries, is not available locally.</exception>
    public Func<int, bool> Counts(DagVersion from)
    {
        if (Log.TrustsAllEntries) return _ => true;
        if (_owner.Scope.Parent is null && CheckReadable(from) is Verdict.Waiting(var on)) throw new MissingDependencyException(on);
        // Look up the capability object lazily, when the first entry must be checked.
        // Otherwise writers could make a container unreadable by adding an empty nested object that names a missing capability object.
        ICapabilities? caps = null;
        DagVersion? refFrom = null;
        AdvanceJudge? advances = null;
        var known = new Dictionary<int, bool>();
        // Each entry was admitted with a grant in its history, so only a revoke can make a view ignore it.
        int countingBelow = FindIndex() is { Revoking.Count: 0 } ? Log.Count : 0;
        return entry =>
        {
            if (entry < countingBelow) return true;
            if (known.TryGetValue(entry, out bool counts)) return counts;
            return known[entry] = Judge(entry);
        };

        bool Judge(int entry)
        {
            // Two kinds of entries need no permission check: the create entry, which has no author, and entries generated from a snapshot,
            // whose data was checked before the snapshot was made.
            if (Log.IsOfBase(entry) || AuthorTag(entry) is not { } by) return true;
            if (!Rules.Requirements.TryGetValue(by.Action, out string? capability)) return true;
            if (FindIndex() is { } index) return index.HoldsAt(entry, by.Author, capability, from);
            caps ??= Capabilities();
            refFrom ??= Resolve(caps, from, from);
            if (_owner.Scope.Rules.JudgesRefAdvances) advances ??= new(this, caps, from, refFrom);
            return caps.HasCapability(by.Author, capability, advances?.VersionFor(entry) ?? Resolve(caps, Log.VersionOf(entry), from), refFrom);
        }
    }

    /// <summary>
    /// Returns the hashes that identify the permissions version in effect at <paramref name="at"/>.
    /// They come from the latest entries that applied permissions (ref-advances).
    /// If there are none, the result is the capability object's create entry.
    /// </summary>
    /// <remarks>Reads only this object's log, so the capability object need not be available.</remarks>
    internal Position NamedAt(DagVersion at)
    {
        ContentHash[] named = [.. Advances(at).SelectMany(advance => _owner.Scope.TagsOf(advance, RefVersionKey)).Select(tag => tag.ValueAsHash!.Value)];
        return Position.Of(named.Length > 0 ? named : [.. References]);
    }

    /// <summary>Returns the latest ref-advances (entries that apply a newer permissions version) in the history of a version.</summary>
    internal IReadOnlyList<int> Advances(DagVersion at) => Log.Cover(at, AdvanceFilter, _owner.Scope.IsLive);

    /// <summary>The filter that matches this object's ref-advances, the entries that apply a newer permissions version.</summary>
    internal TagFilter AdvanceFilter => TagFilter.Of(ScopedTag(RefTag));

    internal ObjectScope Scope => _owner.Scope;

    /// <summary>Returns the ref-advances between two versions that may change whether an entry counts, in the order of the log.</summary>
    internal IReadOnlyList<int> RevisingAdvances(DagVersion after, DagVersion upTo) => FindIndex() is { } index
        ? [.. index.Revoking.Where(advance => Log.Includes(upTo, advance) && !Log.Includes(after, advance))]
        : Log.EntriesBetween(after, upTo, TagFilter.OfKeys(_owner.Scope.Tag(RefVersionKey, "").Key));

    /// <summary>Returns true if the permissions that apply at a version include a revoke of an identity's capability.</summary>
    internal bool HasAppliedRevoke(string keyId, string capability, DagVersion at)
    {
        if (Capabilities() is not ReplicatedCapabilities caps) return false;
        var revokes = caps.Index.RevokesOf(ReplicatedCapabilities.PairOf(keyId, capability));
        return revokes.Any(revoke => caps.Scope.Log.Includes(Resolve(caps, at, at), revoke));
    }

    /// <summary>
    /// Returns the version from which two versions must be compared, if the object has deferred grants. Returns null if the general rule applies.
    /// That rule would compare the whole history after each such grant.
    /// </summary>
    internal DagVersion? FindBoundWithDeferredGrants(DagVersion start, DagVersion end) =>
        FindIndex() is { HasLateAdvance: true } index ? index.BoundOf(start, end) : null;

    /// <summary>Builds an operation without effect, which applies the permissions version that is already in use.</summary>
    internal Literal.Map NoOpAdvance(DagVersion at)
    {
        var caps = Capabilities();
        return AdvanceTo(caps.Scope.Id, caps.Scope.Log.PositionOf(caps.Scope.Log.MinimalCover(Resolve(caps, at, at))));
    }

    /// <summary>Returns the key id of an entry's author, or null for the create entry.</summary>
    public string? AuthorOf(int entry) => AuthorTag(entry)?.Author;

    /// <summary>
    /// Returns null if the permissions needed to read a version are available.
    /// Otherwise returns the data to wait for, or a refusal if the permissions can never be available. Call this before the other checks.
    /// </summary>
    /// <remarks>If a version is readable, so are all earlier versions, because they use the same or older permissions.</remarks>
    internal Verdict? CheckReadable(DagVersion at)
    {
        if (Find(out var caps) is { } missing) return missing;
        if (FindIndex() is not null) return null;
        return Resolve(caps, at, at, out _) is { } missingEntry ? new Verdict.Waiting(missingEntry) : null;
    }

    /// <summary>
    /// Creates the condition that an identity has a capability, according to the permissions that this object has applied.
    /// Returns null for an invalid argument.
    /// </summary>
    /// <remarks>
    /// Its <c>CanFalsify</c> always returns false. Only an entry that applies newer permissions can change the result, and such entries are
    /// handled separately for all conditions.
    /// </remarks>
    internal Condition? HoldsCondition(Literal argument) => TryReadHolds(argument, out string keyId, out string capability)
        ? new((at, from) =>
        {
            bool holds = Holds(keyId, capability, at, from);
            return (holds, holds);
        }, _ => false)
        : null;

    /// <summary>Reads <c>{"keyId": id, "capability": name}</c>.</summary>
    internal static bool TryReadHolds(Literal argument, out string keyId, out string capability)
    {
        (keyId, capability) = ("", "");
        if (!HoldsFormat.Accepts(argument)) return false;
        (keyId, capability) = (((Literal.Map)argument).Text("keyId")!, ((Literal.Map)argument).Text("capability")!);
        return true;
    }

    /// <summary>Checks that an operation has a valid signature, and that its author may write it on top of a version.</summary>
    internal Verdict Check(Literal.Map payload, DagVersion at)
    {
        var caps = Capabilities();
        if (CheckSignature(caps, payload, at, canWait: !Rules.Requirements.ContainsKey(payload.Text("action")!), out _) is { } verdict) return verdict;
        return WhyNotAllowed(payload, at) is { } why ? why : Verdict.Valid;
    }

    /// <summary>Returns the reason why the author may not write the operation at a version, or null if the author may.</summary>
    internal Reject? WhyNotAllowed(Literal.Map payload, DagVersion at)
    {
        if (!Rules.Requirements.TryGetValue(payload.Text("action")!, out string? capability)) return null;
        string author = payload.Text(SignedPayload.Author)!;
        return Holds(author, capability, at, at) ? null : Invalid($"author '{author}' does not have capability '{capability}'");
    }

    /// <summary>
    /// Returns the index tags for an operation: one that names its author, and, if the operation applies a permissions version, tags that
    /// identify that version.
    /// </summary>
    internal IEnumerable<Tag> Describe(Literal.Map payload)
    {
        string action = payload.Text("action")!;
        yield return TagOfAuthor(payload);
        if (action != RefAdvance) yield break;
        yield return RefTag;
        yield return new Tag("barrier", "t");
        Position.TryRead(payload["refVersion"], Limits.PrevEntryHashesMax, out var hashes, out _);
        foreach (var hash in hashes!) yield return new Tag(RefVersionKey, hash);
    }

    /// <summary>Returns the index tag that names an operation's action and author.</summary>
    internal Tag TagOfAuthor(Literal.Map payload)
    {
        string action = payload.Text("action")!, author = payload.Text(SignedPayload.Author)!;
        if (_lastAuthorship is { } last && last.Action == action && last.Author == author) return last.Tag;
        return (_lastAuthorship = new(action, author, new(AuthorKey + action, author))).Tag;
    }

    /// <inheritdoc cref="ReplicatedObject.IsAdministeredBy"/>
    internal bool IsAdministeredBy(KeyId key) => Rules.RefAdvanceCreators && Find(out var caps) is null && caps.IsCreator(key.ToString());

    /// <summary>Returns true if no other key can change the permissions that apply, as for a collection of an app's server.</summary>
    internal bool IsAdministeredOnlyBy(KeyId key) =>
        Rules.RefAdvance.Count == 0 && IsAdministeredBy(key) && Capabilities() is ReplicatedCapabilities { Create.Creators.Count: 1 };

    /// <summary>Returns the signature that <see cref="Check"/> will verify, or null if the author's key is not known yet.</summary>
    internal SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes)
    {
        if (Find(out var caps) is not null) return null;
        if (payload.Text(SignedPayload.Author) is not { } author || !caps.TryGetKey(author, out var key)) return null;
        if (_isBound) return new(payload, key, new(_owner.Scope, _owner.TypeId, prevEntryHashes));
        return TypeScriptSignature.ClaimOf(payload, key, _owner.Scope, prevEntryHashes);
    }

    /// <summary>
    /// Validates a ref-advance, the operation that applies a newer permissions version.
    /// It must be well-formed and signed, must not go back to older permissions, and its author must be allowed to write it.
    /// </summary>
    internal Verdict CheckRefAdvance(Literal.Map payload, DagVersion at)
    {
        if (!RefAdvanceFormat.Accepts(_isBound ? payload : WithKnownFields(payload)))
            return Invalid(RefAdvanceFormat.ErrorMessage(payload, "a ref-advance has a field missing or out of bounds"));
        if (payload.Text("refId") != Rules.CapabilityRef) return Invalid("the ref-advance is not about the object's capability object");
        // `refVersion` must map entry hashes to empty strings.
        // The TypeScript implementation refuses the same input, and only its errors differ. It throws for a non-empty value.
        // It reports "not monotonic" for an empty map or an invalid hash.
        if (!Position.TryRead(payload["refVersion"], Limits.PrevEntryHashesMax, out var hashes, out var why)) return why;
        if (hashes.Count == 0) return Invalid("the ref-advance names no version");
        if (_owner.Scope.Rules.JudgesRefAdvances) return CheckImport(payload, hashes, at);
        // Check the author's right first, and only then wait for the permissions version that the entry names.
        // Otherwise a stranger could fill the queue of waiting entries by naming versions that will never exist.
        var caps = Capabilities();
        if (CheckSignature(caps, payload, at, canWait: false, out string author) is { } verdict) return verdict;
        var version = Resolve(caps, at, at);
        if (!MayAdvance(caps, author, version)) return Invalid($"author '{author}' may not advance the capability reference");
        var log = caps.Scope.Log;
        if (log.MissingOf(hashes) is { Count: > 0 } unknown) return new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id, unknown[0]));
        log.TryVersion(hashes, out var advanced);
        if (_isBound && log.MinimalCover(advanced!).Tips.Length != advanced!.Tips.Length) return Invalid("the entries of the ref-advance reach one another");
        return CheckMonotone(caps, advanced!, at) is { } backwards ? backwards : Verdict.Valid;
    }

    /// <summary>Builds the operation (a ref-advance) that makes an object use the given version of its capability object.</summary>
    internal static Literal.Map AdvanceTo(ContentHash capabilityRef, Position version) =>
        Literal.Map.Of(("action", RefAdvance), ("refId", capabilityRef.ToString()), ("refVersion", version.ToLiteral()));

    /// <summary>
    /// Moves <paramref name="bound"/> back to before any entry that a change of permissions may affect.
    /// Each entry up to the result passes the permission checks in both <paramref name="start"/> and <paramref name="end"/>, or in neither.
    /// </summary>
    /// <remarks>
    /// An entry is checked against the permissions that ref-advance entries select.
    /// The returned version includes all ref-advances that apply to its entries.
    /// Both versions agree on the permissions that those ref-advances select.
    /// </remarks>
    internal DagVersion BoundOf(DagVersion bound, DagVersion start, DagVersion end)
    {
        if (Log.EntriesBetween(start, end, AdvanceFilter).Count + Log.EntriesBetween(end, start, AdvanceFilter).Count == 0) return bound;
        var caps = Capabilities();
        var stable = caps.BoundOf(Resolve(caps, start, start), Resolve(caps, end, end));
        if (!caps.Scope.Log.Includes(stable, 0)) return DagVersion.Empty;
        for (int round = 0; round < ObjectDelta.LoweringRounds; round++)
        {
            var below = bound;
            foreach (int advance in EarliestAdvancesBeyond(caps, stable, bound)) below = Log.SharedHistory(below, advance);
            foreach (int advance in Log.EntriesBetween(below, start, AdvanceFilter).Concat(Log.EntriesBetween(below, end, AdvanceFilter)))
                below = Log.SharedHistory(below, advance);
            if (Log.Includes(below, bound)) return bound;
            bound = below;
        }
        return DagVersion.Empty;
    }

    private bool Holds(string keyId, string capability, DagVersion at, DagVersion from)
    {
        if (at == from && FindIndex() is { } index) return index.Holds(keyId, capability, at);
        var caps = Capabilities();
        var version = Resolve(caps, at, from);
        return caps.HasCapability(keyId, capability, version, at == from ? version : Resolve(caps, from, from));
    }

    // Returns the index if it can answer for the whole log now. Only creators may advance then, so no writer can make it large.
    private AdvanceIndex? FindIndex()
    {
        if (!_isBound || Rules.RefAdvance.Count > 0 || Scope is not { Parent: null, IsLive: null, PartialData: null } || Log.TrustsAllEntries) return null;
        if (Find(out var found) is not null || found is not ReplicatedCapabilities caps) return null;
        if (_index?.Capabilities != caps) _index = new(this, caps);
        return _index.TryCatchUp() ? _index : null;
    }

    // Validates an entry that switches to a newer permissions version.
    // Some protocol rules check the author's right at that newer version, and this method implements them.
    // So the entry must wait until the newer version has arrived.
    private Verdict CheckImport(Literal.Map payload, Position hashes, DagVersion at)
    {
        var caps = Capabilities();
        var log = caps.Scope.Log;
        var unknown = log.MissingOf(hashes);
        if (CheckSignature(caps, payload, at, canWait: unknown.Count > 0, out string author) is { } verdict) return verdict;
        if (unknown.Count > 0) return new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id, unknown[0]));
        log.TryVersion(hashes, out var imported);
        if (log.MinimalCover(imported!).Tips.Length != imported!.Tips.Length) return Invalid("the entries of the ref-advance reach one another");
        if (CheckMonotone(caps, imported, at) is { } backwards) return backwards;
        return MayAdvance(caps, author, imported) ? Verdict.Valid : Invalid($"author '{author}' may not advance the capability reference");
    }

    private bool MayAdvance(ICapabilities caps, string author, DagVersion at) =>
        (Rules.RefAdvanceCreators && caps.IsCreator(author)) || Rules.RefAdvance.Any(capability => caps.HasCapability(author, capability, at, at));

    // Refuses an entry that would go back to older permissions.
    // The permissions version `advanced` must include the permissions version in effect at each of the entry's predecessors.
    private Reject? CheckMonotone(ICapabilities caps, DagVersion advanced, DagVersion at)
    {
        var points = new List<DagVersion>();
        foreach (int tip in at.Tips) points.Add(Log.VersionOf(tip));
        if (points.Count == 0) points.Add(at);
        foreach (var point in points)
        {
            if (!caps.Scope.Log.Includes(advanced, Resolve(caps, point, point))) return Invalid("the ref-advance is not monotonic");
        }
        return null;
    }

    // Returns the earliest entries in `at` that move the object's permissions past the permissions version `stable`.
    // Permissions only move forward, so all earlier entries stay within `stable`.
    private List<int> EarliestAdvancesBeyond(ICapabilities caps, DagVersion stable, DagVersion at)
    {
        var lowest = new List<int>();
        var seen = new HashSet<int>();
        var pending = new Stack<int>(Advances(at).Where(IsAbove));
        while (pending.TryPop(out int advance))
        {
            if (!seen.Add(advance)) continue;
            int[] below = [.. Advances(Log.VersionOf(Log.PrevOf(advance))).Where(IsAbove)];
            if (below.Length == 0) lowest.Add(advance);
            foreach (int other in below) pending.Push(other);
        }
        return lowest;

        bool IsAbove(int advance) => !RefTips(caps, advance).All(tip => caps.Scope.Log.Includes(stable, tip));
    }

    // Removes the unknown fields from a ref-advance, the operation that switches to newer permissions.
    // The TypeScript implementation accepts unknown fields, so the format check must not see them.
    // This library's own types refuse unknown fields, and skip this step.
    private static Literal.Map WithKnownFields(Literal.Map payload) =>
        Literal.Map.FromPairs([.. payload.Entries.ToArray().Where(e => RefAdvanceFields.Contains(e.Key))]);

    private Verdict? CheckSignature(ICapabilities caps, Literal.Map payload, DagVersion at, bool canWait, out string author)
    {
        author = payload.Text(SignedPayload.Author) ?? "";
        if (author != _lastAuthor && !KeyId.TryParse(author, out _)) return Invalid("the author is not a key id");
        _lastAuthor = author;
        // If the author's key is unknown, it may still be enrolled later, so the entry can wait for it.
        // But an operation that needs a capability is refused at once.
        // The permissions that apply to it have already arrived, and they cannot grant anything to a key that they do not contain.
        if (!caps.TryGetKey(author, out var key))
            return canWait ? new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id)) : Invalid($"author '{author}' is not an identity");
        if (_isBound && _owner.Scope.VerifiedSignatures.IsSenderTrusted) return null;
        Reject why = default;
        bool good = _isBound
            ? BoundSignature.TryVerify(payload, key, _owner.Scope, _owner.TypeId, Log.PositionOf(at), out why)
            : TypeScriptSignature.TryVerify(payload, key, _owner.Scope, Log.PositionOf(at), out why);
        return good ? null : why;
    }

    private Verdict? Find(out ICapabilities caps)
    {
        caps = null!;
        if (_reference is not { } id) return Invalid("the object's capabilityRef is not the id of any object");
        if (!_owner.Scope.Foreign.TryGet(id, out var found)) return new Verdict.Waiting(Dependency.OnObject(id));
        if (found is not ICapabilities capabilities) return Invalid($"the object's capabilityRef is a {Reject.Excerpt(found.TypeId)}");
        caps = capabilities;
        return null;
    }

    private ICapabilities Capabilities() => Find(out var caps) switch
    {
        null => caps,
        Verdict.Waiting(var on) => throw new MissingDependencyException(on),
        // `capabilityRef` does not name a capability object.
        // Such an object accepts no operations, but this line can still be reached by reading the object in its initial state.
        _ => throw new InvalidOperationException("the object's capabilityRef is not a capability object"),
    };

    private DagVersion Resolve(ICapabilities caps, DagVersion at, DagVersion from) =>
        Resolve(caps, at, from, out var version) is { } missing ? throw new MissingDependencyException(missing) : version;

    // Computes the permissions version that applies at `at`. Returns the missing dependency if that version has not arrived.
    // Entries in the history of `at` select permissions versions, and so do concurrent entries in `from`.
    // The result is the union of all these versions. Some protocol rules also drop redundant heads from the union.
    private Dependency? Resolve(ICapabilities caps, DagVersion at, DagVersion from, out DagVersion version)
    {
        var tips = new HashSet<int>();
        Dependency? missing = null;
        foreach (int entry in Advances(at)) missing ??= Add(entry);
        foreach (int entry in _owner.Scope.ConcurrentCover(from, at, AdvanceFilter, _owner.Scope.IsLive)) missing ??= Add(entry);
        if (missing is not null) version = DagVersion.Empty;
        else version = tips.Count == 0 ? caps.Scope.Log.VersionOf(0) : caps.Scope.Log.VersionOf([.. tips]);
        if (_owner.Scope.Rules.JudgesRefAdvances) version = caps.Scope.Log.MinimalCover(version);
        return missing;

        Dependency? Add(int entry)
        {
            foreach (var tag in _owner.Scope.TagsOf(entry, RefVersionKey))
            {
                if (!caps.Scope.Log.TryIndex(tag.ValueAsHash!.Value, out int tip)) return Dependency.OnObject(caps.Scope.Id, tag.ValueAsHash);
                tips.Add(tip);
            }
            return null;
        }
    }

    internal IEnumerable<int> RefTips(ICapabilities caps, int advance)
    {
        foreach (var tag in _owner.Scope.TagsOf(advance, RefVersionKey))
        {
            caps.Scope.Log.TryIndex(tag.ValueAsHash!.Value, out int tip);
            yield return tip;
        }
    }

    private Authorship? AuthorTag(int entry)
    {
        if (Log.FindTag(entry, AuthorPrefix) is not { } tag) return null;
        if (_lastAuthorship is { } last && last.Tag == tag) return last;
        string action = tag.Key[AuthorPrefix.Length..], author = tag.Value;
        return _lastAuthorship = new(action, author, new(AuthorKey + action, author));
    }

    private string AuthorPrefix => field ??= _owner.Scope.Tag(AuthorKey, "").Key;

    // The tag has no prefix of a container.
    private sealed record Authorship(string Action, string Author, Tag Tag);

    private Tag ScopedTag(Tag tag) => _owner.Scope.Tag(tag.Key, tag.Value);

    private DagLog Log => _owner.Scope.Log;

    private Tag RefTag { get; }

    private static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    /// <summary>The name of the operation that applies a later version of the capability object.</summary>
    public const string RefAdvance = "ref-advance";

    /// <summary>The prefix of the tag key for an entry's author. The operation's name follows the prefix.</summary>
    internal const string AuthorKey = "by-";

    /// <summary>The key of the index tag on an entry that applies a permissions version. Each such tag holds one entry hash of that version.</summary>
    internal const string RefVersionKey = "ref-version";

    private static readonly PayloadFormat HoldsFormat = new(
        ("keyId", true, literal => literal is Literal.String text && KeyId.TryParse(text.Value, out _)),
        ("capability", true, PayloadFormat.Text(AuthorityRules.CapNameUnitsMax)));

    private static readonly string[] RefAdvanceFields = ["action", "refId", "refVersion", SignedPayload.Author, SignedPayload.Signature];

    private static readonly PayloadFormat RefAdvanceFormat = new(
        ("action", true, PayloadFormat.Constant(RefAdvance)),
        ("refId", true, PayloadFormat.Text(256)),
        ("refVersion", true, PayloadFormat.Anything),
        (SignedPayload.Author, true, PayloadFormat.Text(int.MaxValue)),
        (SignedPayload.Signature, true, PayloadFormat.Text(int.MaxValue)));
}
