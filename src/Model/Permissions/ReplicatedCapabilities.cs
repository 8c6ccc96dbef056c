using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Conditions;

namespace Hhs.Model.Types.Capabilities;

/// <summary>A capability (permissions) object: records the enrolled identities, the capabilities, and the holders of each capability.</summary>
/// <remarks>Source: docs/protocol/capabilities.md.</remarks>
public sealed class ReplicatedCapabilities(ObjectScope scope, CapabilityType type, CapabilityCreate create) : ReplicatedObject(scope), ICapabilities
{
    private readonly Dictionary<string, PublicKey> _keys = new(StringComparer.Ordinal);
    private readonly List<ICapabilityJudge> _judges = [];

    /// <inheritdoc/>
    public override string TypeId => Type.TypeId;

    /// <summary>The object's type: this library's own capability type, or the type that is compatible with the TypeScript implementation.</summary>
    public CapabilityType Type { get; } = type;

    /// <summary>The parsed create payload.</summary>
    public CapabilityCreate Create { get; } = create;

    internal CapabilityIndex Index { get; } = new(scope);

    internal SimpleCapabilities Simple => field ??= new(this);

    // A concurrent revoke applies to a version only if it is concurrent with every head of that version.
    // A writer could escape a revoke by adding an old ancestor as an extra head, because that ancestor precedes the revoke.
    // This library's own type therefore drops such redundant heads. The TypeScript-compatible type does not.
    /// <summary>
    /// Returns a view of the capabilities at the version <paramref name="at"/>.
    /// Concurrent revokes and deletions in the later version <paramref name="from"/> are taken into account.
    /// </summary>
    public CapabilityView View(DagVersion at, DagVersion from)
    {
        // Under the newer TypeScript rules, only the grants and revokes in `from` are evaluated. So extend `from` to include `at` if it does not already.
        if (Scope.Rules.HasCapabilitySlots && !Scope.Log.Includes(from, at)) from = Scope.Log.VersionOf([.. from.Tips, .. at.Tips]);
        return new(this, JudgeFrom(from), Type.IsOurs ? Scope.Log.MinimalCover(at) : at);
    }

    /// <summary>Returns a view of the capabilities at a version. Entries outside that version are not considered.</summary>
    public CapabilityView View(DagVersion at) => View(at, at);

    bool ICapabilities.HasCapability(string keyId, string capability, DagVersion at, DagVersion from) => View(at, from).HasCapability(keyId, capability);

    DagVersion ICapabilities.BoundOf(DagVersion start, DagVersion end) => BoundOf(start, end);

    /// <summary>
    /// Returns an earlier version up to which <paramref name="start"/> and <paramref name="end"/> give the same answers about who holds a
    /// capability. Answers about later entries may differ, because one of the two versions may contain a revoke that the other lacks.
    /// </summary>
    internal DagVersion BoundOf(DagVersion start, DagVersion end) => JudgeFrom(end).BoundOf(start);

    /// <summary>Returns true if the key id belongs to a creator.</summary>
    public bool IsCreator(string keyId) => Create.Creators.ContainsKey(keyId);

    /// <summary>Finds the public key of a creator, or of an identity that any entry of the log adds. Returns false if the key is unknown.</summary>
    /// <remarks>The result depends on no version. As in the TypeScript version, a key is known as soon as it is in the log.</remarks>
    public bool TryGetKey(string keyId, [NotNullWhen(true)] out PublicKey? key)
    {
        if (Create.Creators.TryGetValue(keyId, out key) || _keys.TryGetValue(keyId, out key)) return true;
        if (!Index.TryGetIdentity(keyId, out int entry)) return false;
        string text = Scope.TagsOf(entry, CapabilityTags.PublicKey).First().Value;
        // Decoding cannot fail here, because the key was validated before its entry was added to the log.
        if (!PublicKey.TryDecodeBase64(text, out key, out _)) return false;
        if (_keys.Count >= CachedKeysMax) _keys.Clear();
        _keys.Add(keyId, key);
        return true;
    }

    /// <summary>Signs an operation, and returns the payload to append on top of a version.</summary>
    public Literal.Map Sign(Literal.Map operation, DagVersion at, SecretKey author) => Type.IsOurs
        ? BoundSignature.Sign(operation, author, Scope, TypeId, Scope.Log.PositionOf(at))
        : TypeScriptSignature.Sign(operation, author, Scope, Scope.Log.PositionOf(at));

    // Validates an operation in the order of docs/protocol/capabilities.md#payloads: its format, that an added key matches its id, the
    // signature, that the named capability exists, and the author's rights. The result is always valid or refused, never a request to wait.
    /// <inheritdoc/>
    public override Verdict Check(Literal payload, DagVersion at)
    {
        if (payload is not Literal.Map map || map.Text("action") is not { } action) return Invalid("an operation is a map with an action");
        if (CapabilityFormats.Operation(action, Type.IsOurs) is not { } format) return Invalid("unknown action of a capability object");
        if (!format.Accepts(payload)) return Invalid(format.ErrorMessage(payload, $"the {action} has a field missing, unknown or out of bounds"));
        if (Type.IsOurs && CheckPosition(at) is { } misplaced) return misplaced;
        if (action == "add-identity" && !Type.TryReadKey(map.Text("publicKey")!, map.Text("keyId")!))
            return Invalid("the key is none, or does not have the key id");
        string author = map.Text(SignedPayload.Author)!;
        if (!KeyId.TryParse(author, out _)) return Invalid("the author is not a key id");
        // Refuse an unknown author at once instead of waiting.
        // An author needs a capability, which requires enrollment in the entry's history, and that whole history has already arrived.
        if (!TryGetKey(author, out var key)) return Invalid($"author '{author}' is not an identity");
        Reject why = default;
        bool good = Type.IsOurs
            ? BoundSignature.TryVerify(map, key, Scope, TypeId, Scope.Log.PositionOf(at), out why)
            : TypeScriptSignature.TryVerify(map, key, Scope, Scope.Log.PositionOf(at), out why);
        return good ? CheckAllowed(map, at) : why;
    }

    internal override bool AffectsConcurrentWrites(Literal.Map payload) => payload.Text("action") is "delete-cap" or "revoke";

    internal override Reject? CheckPermission(Literal.Map payload, DagVersion at) => CheckAllowed(payload, at) is Verdict.Refused(var why) ? why : null;

    internal override IEnumerable<int> RequiredAncestors(Literal.Map payload, DagVersion at)
    {
        string cap = payload.Text("capName") ?? "", grantee = payload.Text("grantee") ?? "";
        return RightsOf(payload.Text(SignedPayload.Author)!, at)
            .Concat(PayloadFormat.Texts(payload["managedBy"]).Append(cap).SelectMany(name => Latest(at, CapabilityTags.Caps, name)))
            .Concat(Latest(at, CapabilityTags.Ids, grantee)).Concat(Latest(at, CapabilityTags.Grants, PairOf(grantee, cap)));
    }

    /// <summary>
    /// Returns the entries that determine an identity's rights at a version.
    /// These are the identity's latest grants and revokes of each capability.
    /// The latest creations and deletions of those capabilities are included too.
    /// </summary>
    internal IEnumerable<int> RightsOf(string keyId, DagVersion at) => IsCreator(keyId) ? []
        : Scope.TagsWithKey(CapabilityTags.Creates).Select(tag => tag.Value).Distinct().Where(cap => Index.GranteesOf(cap).Contains(keyId))
            .SelectMany(cap => Latest(at, CapabilityTags.Caps, cap).Concat(Latest(at, CapabilityTags.Grants, PairOf(keyId, cap))));

    private IReadOnlyList<int> Latest(DagVersion at, string key, string value) => Scope.Log.Cover(at, TagFilter.Of(Scope.Tag(key, value)));

    /// <summary>
    /// Builds a filler operation that changes nothing: it enrolls an identity that is already known. Returns null if the author may not enroll identities.
    /// </summary>
    internal override Literal.Map? PreparatoryOperation(Literal.Map payload, DagVersion at, SecretKey author)
    {
        if (!View(at).HasCapability(author.KeyId.ToString(), Create.EnrollCapability)) return null;
        if (Scope.TagsWithKey(CapabilityTags.Ids).FirstOrDefault() is { Value: { } known } && TryGetKey(known, out var key))
            return CapabilityPayloads.AddIdentity(key);
        return CapabilityPayloads.AddIdentity(author.PublicKey);
    }

    internal override Literal.Map SignAgainAt(Literal.Map payload, DagVersion at, SecretKey author) => Sign(payload, at, author);

    internal override bool IsAdministeredBy(KeyId key) => Type.IsOurs && IsCreator(key.ToString());

    internal override SignatureClaim? SignatureOf(Literal.Map payload, Position prevEntryHashes)
    {
        if (payload.Text(SignedPayload.Author) is not { } author || !TryGetKey(author, out var key)) return null;
        if (Type.IsOurs) return new(payload, key, new(Scope, TypeId, prevEntryHashes));
        return TypeScriptSignature.ClaimOf(payload, key, Scope, prevEntryHashes);
    }

    /// <summary>
    /// Validates an operation whose signature the caller has verified.
    /// Checks everything except the position and the signature, and returns null if it is valid.
    /// </summary>
    internal Reject? CheckAuthored(Literal.Map map, DagVersion at)
    {
        if (map.Text("action") is not { } action || CapabilityFormats.Operation(action, Type.IsOurs) is not { } format)
            return Invalid("unknown action of a capability object");
        if (!format.Accepts(map)) return Invalid(format.ErrorMessage(map, $"the {action} has a field missing, unknown or out of bounds"));
        if (action == "add-identity" && !Type.TryReadKey(map.Text("publicKey")!, map.Text("keyId")!))
            return Invalid("the key is none, or does not have the key id");
        return CheckAllowed(map, at) is Verdict.Refused(var why) ? why : null;
    }

    /// <summary>
    /// Checks that the author may perform an operation, and that the capabilities, identities and creating entries that it refers to exist.
    /// Its format and signature must already be validated.
    /// </summary>
    internal Verdict CheckAllowed(Literal.Map map, DagVersion at)
    {
        var view = View(at);
        string author = map.Text(SignedPayload.Author)!, cap = map.Text("capName") ?? "";
        switch (map.Text("action"))
        {
            case "add-identity":
                return view.HasCapability(author, Create.EnrollCapability) ? Verdict.Valid : Invalid($"author '{author}' lacks the enroll capability");
            case "create-cap":
                if (!IsCreator(author)) return Invalid($"author '{author}' is not a creator");
                if (view.Exists(cap)) return Invalid($"capability '{cap}' exists");
                foreach (string manager in PayloadFormat.Texts(map["managedBy"]))
                {
                    if (manager != CapabilityType.CreatorManager && !view.Exists(manager)) return Invalid($"manager capability '{manager}' does not exist");
                }
                return Verdict.Valid;
            case "delete-cap":
                if (!IsCreator(author)) return Invalid($"author '{author}' is not a creator");
                if (!view.Exists(cap)) return Invalid($"capability '{cap}' does not exist");
                return CheckOrigins(map, cap, view);
            case "grant":
                if (!view.Exists(cap)) return Invalid($"capability '{cap}' does not exist");
                if (!view.IsIdentity(map.Text("grantee")!)) return Invalid("the grantee is not an identity");
                return Manages(view, author, cap) ? CheckOrigins(map, cap, view) : Invalid($"author '{author}' may not manage '{cap}'");
            default:
                if (!view.Exists(cap)) return Invalid($"capability '{cap}' does not exist");
                // The grantee must be a key id. Revokes are indexed by the text "capability:grantee", which would otherwise be ambiguous:
                // revoking "a" from "b:key" would look like revoking "a:b" from "key".
                if (Type.IsOurs && !KeyId.TryParse(map.Text("grantee")!, out _)) return Invalid("the grantee is not a key id");
                return Manages(view, author, cap) ? CheckOrigins(map, cap, view) : Invalid($"author '{author}' may not manage '{cap}'");
        }
    }

    private bool Manages(CapabilityView view, string author, string cap) =>
        IsCreator(author) || view.ManagedBy(cap).Any(manager => manager != CapabilityType.CreatorManager && view.HasCapability(author, manager));

    private static Verdict CheckOrigins(Literal.Map map, string cap, CapabilityView view)
    {
        if (!map.Has("capOrigins")) return Verdict.Valid;
        var expected = view.SurvivingOrigins(cap).Take(CapabilityFormats.OriginsMax).Select(origin => origin.ToString());
        return PayloadFormat.Texts(map["capOrigins"]).SequenceEqual(expected) ? Verdict.Valid : Invalid($"capOrigins are not the surviving origins of '{cap}'");
    }

    /// <inheritdoc/>
    protected override Condition? ConditionOf(string kind, Literal argument, DagVersion at)
    {
        if (kind != "holds" || !ObjectAuthority.TryReadHolds(argument, out string keyId, out string capability)) return null;
        return new((at, from) =>
        {
            bool holds = View(at, from).HasCapability(keyId, capability);
            return (holds, holds);
        // A creator never loses a capability. For anybody else, every operation except an enrollment may make the condition false.
        // Even a grant may: a query answers no once the delegations become too deep or have too many cycles.
        }, operation => !IsCreator(keyId) && operation.Text("action") != "add-identity");
    }

    private Verdict? CheckPosition(DagVersion at)
    {
        if (at.Tips.Length == 0) return Invalid("an operation must have predecessors");
        return Scope.Log.MinimalCover(at).Tips.Length == at.Tips.Length ? null : Invalid("the predecessors reach one another");
    }

    /// <inheritdoc/>
    protected override IEnumerable<Tag> DescribeCreate() => Create.InitialCaps.Keys.SelectMany(name => new Tag[]
    {
        new(CapabilityTags.Caps, name), new(CapabilityTags.Creates, name),
    });

    /// <inheritdoc/>
    public override IEnumerable<Tag> Describe(Literal.Map payload, ContentHash entry)
    {
        string action = payload.Text("action")!, cap = payload.Text("capName") ?? "";
        switch (action)
        {
            case "add-identity":
                yield return new Tag(CapabilityTags.Ids, payload.Text("keyId")!);
                yield return new Tag(CapabilityTags.PublicKey, payload.Text("publicKey")!);
                break;
            case "create-cap":
                yield return new Tag(CapabilityTags.Caps, cap);
                yield return new Tag(CapabilityTags.Creates, cap);
                foreach (string manager in PayloadFormat.Texts(payload["managedBy"])) yield return new Tag(CapabilityTags.Manager, manager);
                break;
            case "delete-cap":
                yield return new Tag(CapabilityTags.Caps, cap);
                yield return new Tag(CapabilityTags.Barrier, "t");
                foreach (string origin in PayloadFormat.Texts(payload["capOrigins"])) yield return new Tag(CapabilityTags.Deletes, $"{origin}:{cap}");
                break;
            default:
                yield return new Tag(CapabilityTags.Grants, PairOf(payload.Text("grantee")!, cap));
                yield return new Tag(CapabilityTags.GrantedCap, cap);
                yield return new Tag(CapabilityTags.Author, payload.Text(SignedPayload.Author)!);
                foreach (string origin in PayloadFormat.Texts(payload["capOrigins"])) yield return new Tag(CapabilityTags.Origin, origin);
                if (action == "revoke") yield return new Tag(CapabilityTags.Barrier, "t");
                break;
        }
    }

    /// <inheritdoc/>
    public override CapabilityDelta Delta(DagVersion start, DagVersion end) => CapabilityDelta.Between(this, start, end);

    internal override IEnumerable<StateCollection> StateAt(DagVersion at) => CapabilityCollections.Of(this, at);

    internal static string PairOf(string grantee, string capName) => $"{capName}:{grantee}";

    // Returns the evaluator that takes into account the entries of `from`.
    // The last few evaluators are cached, because a protected object checks many of its entries against the same version.
    internal ICapabilityJudge JudgeFrom(DagVersion from)
    {
        for (int i = 0; i < _judges.Count; i++)
        {
            var judge = _judges[i];
            if (!judge.From.Tips.SequenceEqual(from.Tips)) continue;
            if (i > 0)
            {
                _judges.RemoveAt(i);
                _judges.Insert(0, judge);
            }
            return judge;
        }
        if (_judges.Count == CachedJudgesMax) _judges.RemoveAt(CachedJudgesMax - 1);
        _judges.Insert(0, ICapabilityJudge.Of(this, from));
        return _judges[0];
    }

    private const int CachedJudgesMax = 4;
    private const int CachedKeysMax = 4096;
}
