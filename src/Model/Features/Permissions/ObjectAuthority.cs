using Hhs.Model.Identity;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Authority;

/// <summary>Authority of one object: which of its entries count, by the capabilities that their authors held.</summary>
/// <remarks>
/// A write whose author lost the right at the same time stays in the log, and counts no more in views that know of the loss.
/// The observed version is data of the observer's own log: a <c>ref-advance</c> entry names it, only forward, as a barrier. An entry
/// E is judged, in views from a version V, by the capabilities at what E knew (and what ref-advances concurrent with it, seen from V,
/// say) as judged from what V knows. Before the first ref-advance that is the capability object's create entry, when only its
/// creators can do anything. Source: docs/protocol/capabilities.md#authority-of-other-objects.
/// </remarks>
public sealed class ObjectAuthority
{
    private readonly ReplicatedObject _owner;
    private readonly ContentHash? _reference;
    private readonly bool _isBound;

    /// <summary>The authority of an object.</summary>
    /// <param name="owner">The object.</param>
    /// <param name="rules">What its create payload says.</param>
    /// <param name="isBound">Whether signatures are bound to object and position, as in our types; else as the original has them.</param>
    internal ObjectAuthority(ReplicatedObject owner, AuthorityRules rules, bool isBound)
    {
        (_owner, Rules, _isBound) = (owner, rules, isBound);
        _reference = ContentHash.TryParse(rules.CapabilityRef, out var id) ? id : null;
        RefTag = new("ref", rules.CapabilityRef);
    }

    /// <summary>What the create payload says.</summary>
    public AuthorityRules Rules { get; }

    /// <summary>The capability object's id; none if the create payload names no possible id, and then nothing is ever allowed.</summary>
    public IReadOnlyList<ContentHash> References => _reference is { } id ? [id] : [];

    /// <summary>The version of the capability object that counts at a version of this one, as judged from a later one.</summary>
    /// <exception cref="MissingDependencyException">The capability object is not here, or lacks an entry.</exception>
    public Position RefVersion(DagVersion at, DagVersion from)
    {
        var caps = Capabilities();
        return caps.Scope.Log.PositionOf(Resolve(caps, at, from));
    }

    /// <summary>Which entries count in views from a version.</summary>
    /// <exception cref="MissingDependencyException">The capability object is not here, or lacks an entry.</exception>
    public Func<int, bool> Counts(DagVersion from)
    {
        if (Log.CountsAll) return _ => true;
        if (_owner.Scope.Parent is null && CheckReadable(from) is Verdict.Waiting(var on)) throw new MissingDependencyException(on);
        // Of what is nested it is looked for when an entry needs it. Where nobody has written yet none does, and one that names what does not exist
        // must not keep its container from being read.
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
            if (Log.IsOfBase(entry) || AuthorTag(entry) is not { } by) return true;   // the create entry, and what was judged before it came here
            if (!Rules.Requirements.TryGetValue(by.Action, out string? capability)) return true;
            caps ??= Capabilities();
            refFrom ??= Resolve(caps, from, from);
            if (_owner.Scope.Rules.JudgesRefAdvances) advances ??= new(this, caps, from, refFrom);
            return caps.HasCapability(by.Author, capability, advances?.VersionFor(entry) ?? Resolve(caps, Log.VersionOf(entry), from), refFrom);
        }
    }

    /// <summary>The entries of the capability object that count at a version: those that the latest ref-advances name, or its id.</summary>
    /// <remarks>Read from this object's log alone.</remarks>
    internal Position NamedAt(DagVersion at)
    {
        ContentHash[] named = [.. Advances(at).SelectMany(advance => _owner.Scope.TagsOf(advance, RefVersionKey)).Select(tag => tag.ValueAsHash!.Value)];
        return Position.Of(named.Length > 0 ? named : [.. References]);
    }

    /// <summary>The latest ref-advances at a version.</summary>
    internal IReadOnlyList<int> Advances(DagVersion at) => Log.Cover(at, AdvanceFilter, _owner.Scope.IsLive);

    /// <summary>Finds the ref-advances of the object.</summary>
    internal TagFilter AdvanceFilter => TagFilter.Of(Own(RefTag));

    internal ObjectScope Scope => _owner.Scope;

    /// <summary>The ref-advance to the version that counts already: it says nothing.</summary>
    internal Literal.Map SameAgain(DagVersion at)
    {
        var caps = Capabilities();
        return AdvanceTo(caps.Scope.Id, caps.Scope.Log.PositionOf(caps.Scope.Log.MinimalCover(Resolve(caps, at, at))));
    }

    /// <summary>Who wrote an entry; null for the create entry.</summary>
    public string? AuthorOf(int entry) => AuthorTag(entry)?.Author;

    /// <summary>Why views at a version cannot be read yet, or ever; null when they can. To be asked before anything below.</summary>
    /// <remarks>Earlier versions of the capability object are in the history of what counts at this one, so they are here too.</remarks>
    internal Verdict? CheckReadable(DagVersion at)
    {
        if (Find(out var caps) is { } missing) return missing;
        return Resolve(caps, at, at, out _) is { } lacking ? new Verdict.Waiting(lacking) : null;
    }

    /// <summary>The condition that somebody has a capability, at what counts of the capability object; null if the argument is something else.</summary>
    /// <remarks>Only a ref-advance can change it, and that can change every condition.</remarks>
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

    /// <summary>Whether an authored operation is signed and allowed on top of a version.</summary>
    internal Verdict Check(Literal.Map payload, DagVersion at)
    {
        var caps = Capabilities();
        if (CheckSignature(caps, payload, at, isOpen: !Rules.Requirements.ContainsKey(payload.Text("action")!), out _) is { } verdict) return verdict;
        return WhyNotAllowed(payload, at) is { } why ? why : Verdict.Valid;
    }

    /// <summary>Why the author of an operation lacks the right to it at a version; null where he has it.</summary>
    internal Reject? WhyNotAllowed(Literal.Map payload, DagVersion at)
    {
        if (!Rules.Requirements.TryGetValue(payload.Text("action")!, out string? capability)) return null;
        var caps = Capabilities();
        var version = Resolve(caps, at, at);
        string author = payload.Text(SignedPayload.Author)!;
        return caps.HasCapability(author, capability, version, version) ? null : Invalid($"author '{author}' does not have capability '{capability}'");
    }

    /// <summary>The index keys of an operation's author, and of a ref-advance.</summary>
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

    /// <summary>The rule set of the capability object, found or assumed; null if that is not here, or of our type.</summary>
    internal RuleSet? ObservedRules => Find(out var caps) is null && caps.Scope.Rules != RuleSet.Ours ? caps.Scope.Rules : null;

    /// <summary>The rule set of the capability object, once that is found; else the one in whose way a creator of that has signed.</summary>
    /// <remarks>Nobody else can write before. A nested object goes with its root, so there the signature alone tells.</remarks>
    internal RuleSet? RulesToldBy(Literal.Map payload, Position prevEntryHashes)
    {
        if (Find(out var caps) is not null) return null;
        if (_owner.Scope.Parent is null && caps.Scope.AreRulesFound && ObservedRules is { } observed) return observed;
        if (payload.Text(SignedPayload.Author) is not { } author || !caps.IsCreator(author) || !caps.TryGetKey(author, out var key)) return null;
        return OriginalSignature.RulesOf(payload, key, _owner.Scope, prevEntryHashes);
    }

    /// <summary>The signature that <see cref="Check"/> will check; null where its key is not known yet.</summary>
    internal SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes)
    {
        if (Find(out var caps) is not null) return null;
        if (payload.Text(SignedPayload.Author) is not { } author || !caps.TryGetKey(author, out var key)) return null;
        if (_isBound) return new(payload, key, new(_owner.Scope, _owner.TypeId, prevEntryHashes));
        return OriginalSignature.ClaimOf(payload, key, _owner.Scope, prevEntryHashes);
    }

    /// <summary>Whether a ref-advance is well-formed, forward, signed and allowed on top of a version.</summary>
    internal Verdict CheckRefAdvance(Literal.Map payload, DagVersion at)
    {
        if (!RefAdvanceFormat.Accepts(_isBound ? payload : Known(payload)))
            return Invalid(RefAdvanceFormat.Refusal(payload, "a ref-advance has a field missing or out of bounds"));
        if (payload.Text("refId") != Rules.CapabilityRef) return Invalid("the ref-advance is not about the object's capability object");
        // The original throws on a value other than "" and calls {} and what is no hash "not monotonic".
        if (!Position.TryRead(payload["refVersion"], Limits.PrevEntryHashesMax, out var hashes, out var why)) return why;
        if (hashes.Count == 0) return Invalid("the ref-advance names no version");
        if (_owner.Scope.Rules.JudgesRefAdvances) return CheckImport(payload, hashes, at);
        // A stranger could name versions that will never be: so first whether the author may name any.
        var caps = Capabilities();
        if (CheckSignature(caps, payload, at, isOpen: false, out string author) is { } verdict) return verdict;
        var version = Resolve(caps, at, at);
        if (!MayAdvance(caps, author, version)) return Invalid($"author '{author}' may not advance the capability reference");
        var log = caps.Scope.Log;
        if (log.MissingOf(hashes) is { Count: > 0 } unknown) return new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id, unknown[0]));
        log.TryVersion(hashes, out var advanced);
        if (_isBound && log.MinimalCover(advanced!).Tips.Length != advanced!.Tips.Length) return Invalid("the entries of the ref-advance reach one another");
        return CheckMonotone(caps, advanced!, at) is { } backwards ? backwards : Verdict.Valid;
    }

    /// <summary>The payload that makes a version of the capability object count.</summary>
    internal static Literal.Map AdvanceTo(ContentHash capabilityRef, Position version) =>
        Literal.Map.Of(("action", RefAdvance), ("refId", capabilityRef.ToString()), ("refVersion", version.ToLiteral()));

    /// <summary>The lower bound of change for this object between two versions, given the bound of its own log.</summary>
    /// <remarks>
    /// Below it an entry counts as it did: each ref-advance that bears on it is there too, and imports nothing but what the capability object says as before.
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
            foreach (int advance in LowestAbove(caps, stable, bound)) below = Log.HistoryWithin(below, advance);
            foreach (int advance in Log.EntriesBetween(below, start, AdvanceFilter).Concat(Log.EntriesBetween(below, end, AdvanceFilter)))
                below = Log.HistoryWithin(below, advance);
            if (Log.Includes(below, bound)) return bound;
            bound = below;
        }
        return DagVersion.Empty;
    }

    // The author's right is judged at the version that he imports, so that has to be here first.
    private Verdict CheckImport(Literal.Map payload, Position hashes, DagVersion at)
    {
        var caps = Capabilities();
        var log = caps.Scope.Log;
        var unknown = log.MissingOf(hashes);
        if (CheckSignature(caps, payload, at, isOpen: unknown.Count > 0, out string author) is { } verdict) return verdict;
        if (unknown.Count > 0) return new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id, unknown[0]));
        log.TryVersion(hashes, out var imported);
        if (log.MinimalCover(imported!).Tips.Length != imported!.Tips.Length) return Invalid("the entries of the ref-advance reach one another");
        if (CheckMonotone(caps, imported, at) is { } backwards) return backwards;
        return MayAdvance(caps, author, imported) ? Verdict.Valid : Invalid($"author '{author}' may not advance the capability reference");
    }

    private bool MayAdvance(ICapabilities caps, string author, DagVersion at) =>
        (Rules.RefAdvanceCreators && caps.IsCreator(author)) || Rules.RefAdvance.Any(capability => caps.HasCapability(author, capability, at, at));

    // At or above what counts at each predecessor separately.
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

    // The lowest ref-advances at a version that import more than another one of the capability object: they only go forward, so all below import less.
    private List<int> LowestAbove(ICapabilities caps, DagVersion stable, DagVersion at)
    {
        var lowest = new List<int>();
        var seen = new HashSet<int>();
        var open = new Stack<int>(Advances(at).Where(IsAbove));
        while (open.TryPop(out int advance))
        {
            if (!seen.Add(advance)) continue;
            int[] below = [.. Advances(Log.VersionOf(Log.PrevOf(advance))).Where(IsAbove)];
            if (below.Length == 0) lowest.Add(advance);
            foreach (int other in below) open.Push(other);
        }
        return lowest;

        bool IsAbove(int advance) => !RefTips(caps, advance).All(tip => caps.Scope.Log.Includes(stable, tip));
    }

    // The original takes further fields in a ref-advance; our types do not.
    private static Literal.Map Known(Literal.Map payload) => Literal.Map.FromPairs([.. payload.Entries.ToArray().Where(e => RefAdvanceFields.Contains(e.Key))]);

    private Verdict? CheckSignature(ICapabilities caps, Literal.Map payload, DagVersion at, bool isOpen, out string author)
    {
        author = payload.Text(SignedPayload.Author) ?? "";
        if (!KeyId.TryParse(author, out _)) return Invalid("the author is not a key id");
        // An identity is never removed, so a key that is not known can only become known. That comes too late where a capability is needed:
        // only enrolled keys are granted one, and the version that counts is here.
        if (!caps.TryGetKey(author, out var key))
            return isOpen ? new Verdict.Waiting(Dependency.OnObject(caps.Scope.Id)) : Invalid($"author '{author}' is not an identity");
        Reject why = default;
        bool good = _isBound
            ? BoundSignature.TryVerify(payload, key, _owner.Scope, _owner.TypeId, Log.PositionOf(at), out why)
            : OriginalSignature.TryVerify(payload, key, _owner.Scope, Log.PositionOf(at), out why);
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
        // Nothing was ever admitted under an authority that cannot be one, but the create entry is there to be looked at.
        _ => throw new InvalidOperationException("the object's capabilityRef is not a capability object"),
    };

    private DagVersion Resolve(ICapabilities caps, DagVersion at, DagVersion from) =>
        Resolve(caps, at, from, out var version) is { } missing ? throw new MissingDependencyException(missing) : version;

    // Which version counts: the union of what is named; its minimal cover where the rule set judges ref-advances.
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

    private Tag Own(Tag tag) => _owner.Scope.Tag(tag.Key, tag.Value);

    private DagLog Log => _owner.Scope.Log;

    private Tag RefTag { get; }

    private static Reject Invalid(string detail) => new(RejectCode.InvalidOperation, detail);

    /// <summary>The operation that makes a later version of the capability object count.</summary>
    public const string RefAdvance = "ref-advance";

    /// <summary>Tag key of an entry's author; the operation's name follows.</summary>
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
