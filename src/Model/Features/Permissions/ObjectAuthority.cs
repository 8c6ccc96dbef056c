using Hhs.Model.Identity;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Authority;

/// <summary>The permission checks of one object: decides which of its entries count, by the capabilities that their authors held.</summary>
/// <remarks>
/// <para>If an author loses a right concurrently with a write, the write stays in the log. It no longer counts in views that know of the loss.</para>
/// <para>The object's own log records which version of the capability object applies. A <c>ref-advance</c> entry names that version.
/// It can only move the version forward, and it is a barrier, so it also applies to concurrent entries.</para>
/// <para>A view from version V judges an entry E by the capabilities at the version that E knew, combined with the versions named by V's ref-advances
/// that are concurrent with E. Those capabilities are judged from the version that V knows. Before the first ref-advance, the capability object's
/// create entry applies, so only its creators hold capabilities. Source: docs/protocol/capabilities.md#authority-of-other-objects.</para>
/// </remarks>
public sealed class ObjectAuthority
{
    private readonly ReplicatedObject _owner;
    private readonly ContentHash? _reference;
    private readonly bool _isBound;

    /// <summary>Creates the permission checks of an object.</summary>
    /// <param name="owner">The protected object.</param>
    /// <param name="rules">The rules from the object's create payload.</param>
    /// <param name="isBound">
    /// True if signatures cover the object and position, as in native types. False for the signatures of the TypeScript version.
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

    /// <summary>Returns the version of the capability object that applies at a version of this object, as judged from a later version.</summary>
    /// <exception cref="MissingDependencyException">The capability object, or one of its entries, is not available locally.</exception>
    public Position RefVersion(DagVersion at, DagVersion from)
    {
        var caps = Capabilities();
        return caps.Scope.Log.PositionOf(Resolve(caps, at, from));
    }

    /// <summary>Returns a predicate that tells which entries count in views from a version.</summary>
    /// <exception cref="MissingDependencyException">The capability object, or one of its entries, is not available locally.</exception>
    public Func<int, bool> Counts(DagVersion from)
    {
        if (Log.TrustsAllEntries) return _ => true;
        if (_owner.Scope.Parent is null && CheckReadable(from) is Verdict.Waiting(var on)) throw new MissingDependencyException(on);
        // A nested object looks up its capability object only when an entry needs it.
        // So a nested object without writes that names a missing capability object cannot make its container unreadable.
        ICapabilities? caps = null;
        DagVersion? refFrom = null;
        AdvanceJudge? advances = null;
        var known = new Dictionary<int, bool>();
        return entry =>
        {
            if (known.TryGetValue(entry, out bool counts)) return counts;
            return known[entry] = Judge(entry);
        };

        bool Judge(int entry)
        {
            // The create entry always counts, and the entries of a snapshot were judged before it was made.
            if (Log.IsOfBase(entry) || AuthorTag(entry) is not { } by) return true;
            if (!Rules.Requirements.TryGetValue(by.Action, out string? capability)) return true;
            caps ??= Capabilities();
            refFrom ??= Resolve(caps, from, from);
            if (_owner.Scope.Rules.JudgesRefAdvances) advances ??= new(this, caps, from, refFrom);
            return caps.HasCapability(by.Author, capability, advances?.VersionFor(entry) ?? Resolve(caps, Log.VersionOf(entry), from), refFrom);
        }
    }

    /// <summary>
    /// Returns the entries of the capability object that the latest ref-advances at a version name. Without a ref-advance, returns its create entry.
    /// </summary>
    /// <remarks>Reads only this object's log, so the capability object need not be available.</remarks>
    internal Position NamedAt(DagVersion at)
    {
        ContentHash[] named = [.. Advances(at).SelectMany(advance => _owner.Scope.TagsOf(advance, RefVersionKey)).Select(tag => tag.ValueAsHash!.Value)];
        return Position.Of(named.Length > 0 ? named : [.. References]);
    }

    /// <summary>Returns the latest ref-advances at a version.</summary>
    internal IReadOnlyList<int> Advances(DagVersion at) => Log.Cover(at, AdvanceFilter, _owner.Scope.IsLive);

    /// <summary>The filter that matches this object's ref-advances.</summary>
    internal TagFilter AdvanceFilter => TagFilter.Of(ScopedTag(RefTag));

    internal ObjectScope Scope => _owner.Scope;

    /// <summary>Builds a ref-advance to the version that already applies. The operation changes nothing.</summary>
    internal Literal.Map NoOpAdvance(DagVersion at)
    {
        var caps = Capabilities();
        return AdvanceTo(caps.Scope.Id, caps.Scope.Log.PositionOf(caps.Scope.Log.MinimalCover(Resolve(caps, at, at))));
    }

    /// <summary>Returns the key id of an entry's author, or null for the create entry.</summary>
    public string? AuthorOf(int entry) => AuthorTag(entry)?.Author;

    /// <summary>Returns the reason why views at a version cannot be read yet, or ever. Returns null if they can. Call this before the other checks.</summary>
    /// <remarks>
    /// Earlier views are then readable too, because their versions of the capability object are in the history of the version that applies.
    /// </remarks>
    internal Verdict? CheckReadable(DagVersion at)
    {
        if (Find(out var caps) is { } missing) return missing;
        return Resolve(caps, at, at, out _) is { } missingEntry ? new Verdict.Waiting(missingEntry) : null;
    }

    /// <summary>
    /// Creates the condition that an identity has a capability in the applied version of the capability object. Returns null for an invalid argument.
    /// </summary>
    /// <remarks>The condition names no operation that falsifies it. Only a ref-advance can change it, and a ref-advance can change every condition.</remarks>
    internal Condition? HoldsCondition(Literal argument) => TryReadHolds(argument, out string keyId, out string capability)
        ? new((at, from) =>
        {
            var caps = Capabilities();
            bool holds = caps.HasCapability(keyId, capability, Resolve(caps, at, from), Resolve(caps, from, from));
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
        var caps = Capabilities();
        var version = Resolve(caps, at, at);
        string author = payload.Text(SignedPayload.Author)!;
        return caps.HasCapability(author, capability, version, version) ? null : Invalid($"author '{author}' does not have capability '{capability}'");
    }

    /// <summary>Returns the tag that names an operation's author, and the further tags of a ref-advance.</summary>
    internal IEnumerable<Tag> Describe(Literal.Map payload)
    {
        string action = payload.Text("action")!;
        yield return new Tag(AuthorKey + action, payload.Text(SignedPayload.Author)!);
        if (action != RefAdvance) yield break;
        yield return RefTag;
        yield return new Tag("barrier", "t");
        Position.TryRead(payload["refVersion"], Limits.PrevEntryHashesMax, out var hashes, out _);
        foreach (var hash in hashes!) yield return new Tag(RefVersionKey, hash);
    }

    /// <summary>The rule set of the capability object, whether detected or assumed. Null if that object is not available, or has the native type.</summary>
    internal RuleSet? ObservedRules => Find(out var caps) is null && caps.Scope.Rules != RuleSet.Native ? caps.Scope.Rules : null;

    /// <summary>
    /// Returns the capability object's rule set if it is already detected. Otherwise detects the rule set from the signature of one of its creators.
    /// </summary>
    /// <remarks>Until then only creators can write. A nested object follows its root's rule set, so for a nested object only the signature is used.</remarks>
    internal RuleSet? DetectRules(Literal.Map payload, Position prevEntryHashes)
    {
        if (Find(out var caps) is not null) return null;
        if (_owner.Scope.Parent is null && caps.Scope.IsRuleSetDecided && ObservedRules is { } observed) return observed;
        if (payload.Text(SignedPayload.Author) is not { } author || !caps.IsCreator(author) || !caps.TryGetKey(author, out var key)) return null;
        return TypeScriptSignature.RulesOf(payload, key, _owner.Scope, prevEntryHashes);
    }

    /// <summary>Returns the signature that <see cref="Check"/> will verify, or null if the author's key is not known yet.</summary>
    internal SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes)
    {
        if (Find(out var caps) is not null) return null;
        if (payload.Text(SignedPayload.Author) is not { } author || !caps.TryGetKey(author, out var key)) return null;
        if (_isBound) return new(payload, key, new(_owner.Scope, _owner.TypeId, prevEntryHashes));
        return TypeScriptSignature.ClaimOf(payload, key, _owner.Scope, prevEntryHashes);
    }

    /// <summary>Checks that a ref-advance on top of a version is well-formed, moves forward, is signed, and is allowed for its author.</summary>
    internal Verdict CheckRefAdvance(Literal.Map payload, DagVersion at)
    {
        if (!RefAdvanceFormat.Accepts(_isBound ? payload : WithKnownFields(payload)))
            return Invalid(RefAdvanceFormat.ErrorMessage(payload, "a ref-advance has a field missing or out of bounds"));
        if (payload.Text("refId") != Rules.CapabilityRef) return Invalid("the ref-advance is not about the object's capability object");
        // The TypeScript version throws on a value other than "". It reports an empty map, or a key that is not a hash, as "not monotonic".
        if (!Position.TryRead(payload["refVersion"], Limits.PrevEntryHashesMax, out var hashes, out var why)) return why;
        if (hashes.Count == 0) return Invalid("the ref-advance names no version");
        if (_owner.Scope.Rules.JudgesRefAdvances) return CheckImport(payload, hashes, at);
        // Check the author's right before waiting for the named version, because a stranger could name versions that will never exist.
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

    /// <summary>Builds the ref-advance that applies a version of the capability object.</summary>
    internal static Literal.Map AdvanceTo(ContentHash capabilityRef, Position version) =>
        Literal.Map.Of(("action", RefAdvance), ("refId", capabilityRef.ToString()), ("refVersion", version.ToLiteral()));

    /// <summary>Lowers the revision bound of this object's log between two versions, so that it also covers changes of permissions.</summary>
    /// <remarks>
    /// Entries below the result count the same in both versions. Every ref-advance that affects them is also below the result,
    /// and imports only a part of the capability object whose answers are unchanged.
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

    // The author's right is judged at the imported version, so that version must be available first.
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

    // The new version must include the version that applies at each predecessor. Each predecessor is checked separately.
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

    // Returns the earliest ref-advances at a version that import entries outside the stable version.
    // Ref-advances only move forward, so all earlier ones stay within it.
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

    // Removes unknown fields. The TypeScript version accepts them in a ref-advance, but native types do not.
    private static Literal.Map WithKnownFields(Literal.Map payload) =>
        Literal.Map.FromPairs([.. payload.Entries.ToArray().Where(e => RefAdvanceFields.Contains(e.Key))]);

    private Verdict? CheckSignature(ICapabilities caps, Literal.Map payload, DagVersion at, bool canWait, out string author)
    {
        author = payload.Text(SignedPayload.Author) ?? "";
        if (!KeyId.TryParse(author, out _)) return Invalid("the author is not a key id");
        // Identities are never removed, so an unknown key may become known later, and the entry can wait.
        // Waiting is useless if the operation needs a capability: only enrolled keys are granted one, and the version that applies is
        // already available.
        if (!caps.TryGetKey(author, out var key))
            return canWait ? new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id)) : Invalid($"author '{author}' is not an identity");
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
        // No operation is ever admitted with an invalid capabilityRef, but a caller can still read the create entry.
        _ => throw new InvalidOperationException("the object's capabilityRef is not a capability object"),
    };

    private DagVersion Resolve(ICapabilities caps, DagVersion at, DagVersion from) =>
        Resolve(caps, at, from, out var version) is { } missing ? throw new MissingDependencyException(missing) : version;

    // Computes the version that applies: the union of the versions that the ref-advances name.
    // If the rule set judges ref-advances, the union is reduced to its heads.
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

    private (string Action, string Author)? AuthorTag(int entry)
    {
        string prefix = _owner.Scope.Tag(AuthorKey, "").Key;
        foreach (var tag in Log.TagsOf(entry))
        {
            if (tag.Key.StartsWith(prefix, StringComparison.Ordinal)) return (tag.Key[prefix.Length..], tag.Value);
        }
        return null;
    }

    private Tag ScopedTag(Tag tag) => _owner.Scope.Tag(tag.Key, tag.Value);

    private DagLog Log => _owner.Scope.Log;

    private Tag RefTag { get; }

    private static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    /// <summary>The name of the operation that applies a later version of the capability object.</summary>
    public const string RefAdvance = "ref-advance";

    /// <summary>The prefix of the tag key for an entry's author. The operation's name follows the prefix.</summary>
    internal const string AuthorKey = "by-";

    /// <summary>Tag key of the hashes that a ref-advance names.</summary>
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
