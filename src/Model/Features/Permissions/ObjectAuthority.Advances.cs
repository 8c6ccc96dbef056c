using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>Admission of ref-advances, and how far down one changes what counts.</summary>
public sealed partial class ObjectAuthority
{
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

    private static readonly string[] RefAdvanceFields = ["action", "refId", "refVersion", SignedPayload.Author, SignedPayload.Signature];

    private static readonly PayloadFormat RefAdvanceFormat = new(
        ("action", true, PayloadFormat.Constant(RefAdvance)),
        ("refId", true, PayloadFormat.Text(256)),
        ("refVersion", true, PayloadFormat.Anything),
        (SignedPayload.Author, true, PayloadFormat.Text(int.MaxValue)),
        (SignedPayload.Signature, true, PayloadFormat.Text(int.MaxValue)));
}
