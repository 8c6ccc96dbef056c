using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>Builds the unsigned payloads of a space.</summary>
/// <remarks>Source: docs/protocol/spaces.md#payloads.</remarks>
internal static class SpacePayloads
{
    /// <summary>The reserved name that an operation uses in place of an object's id to address the space's permissions.</summary>
    public const string Capabilities = "capabilities";

    /// <summary>Builds the create payload of a new space.</summary>
    /// <remarks><see cref="SpaceOptions.HasNoSealAuthority"/> overrides <see cref="SpaceOptions.SealAuthority"/>.</remarks>
    /// <exception cref="ArgumentException">The options restrict enrolling, but define no capabilities.</exception>
    public static Literal.Map Create(SpaceOptions options)
    {
        if (options is { Capabilities: null, EnrollCapability: not null })
            throw new ArgumentException("EnrollCapability needs Capabilities, or anybody could write", nameof(options));
        var create = NativeCreate.Of(SpaceType.Id, options.Seed)
            .With("creators", Texts(options.Creators.Select(key => key.KeyId.ToString())))
            .With("creatorKeys", Texts(options.Creators.Select(key => key.ToBase64())));
        if (options.HasNoSealAuthority) create = create.With("sealAuthority", SpaceCreate.NoSealAuthority);
        else if (options.SealAuthority is { } authority) create = create.With("sealAuthority", authority.ToString());
        if (options.Capabilities is { } capabilities)
        {
            var caps = capabilities.Select(cap => KeyValuePair.Create(cap.Key, (Literal)Literal.Map.Of(("managedBy", Texts(cap.Value)))));
            var section = Literal.Map.Of(("initialCaps", Literal.Map.FromPairs([.. caps])))
                .WithIf("enrollCapability", options.EnrollCapability is { } enroll ? (Literal)enroll : null);
            create = create.With("capabilities", section);
        }
        // Expand the wildcard "all" to every action except "resolve".
        // A capability for "resolve" lets its holders retry or dismiss other people's transactions, so it must be given explicitly.
        return options.Requires.Count == 0 ? create : create.With("requires", Map(AuthorityRules.ExpandAll(options.Requires, ["member", "op", "transact"])));
    }

    /// <summary>Builds the payload that adds an object (a member) to the space.</summary>
    /// <param name="name">The member's display name.</param>
    /// <param name="create">The create payload of the member's type.</param>
    /// <param name="requires">Maps each action on the member to the capability that it requires. Null means no requirements.</param>
    public static Literal.Map Member(string name, Literal.Map create, IReadOnlyDictionary<string, string>? requires = null) =>
        Literal.Map.Of(("action", "member"), ("name", name), ("create", create)).WithIf("requires", requires is null ? null : Map(requires));

    /// <summary>Builds the payload of a single operation on a member, outside any transaction.</summary>
    public static Literal.Map Op(string member, Literal.Map payload) => Literal.Map.Of(("action", "op"), ("member", member), ("payload", payload));

    /// <summary>Builds the payload of a transaction.</summary>
    /// <param name="require">The conditions that must hold.</param>
    /// <param name="ops">The operations to apply in order if the conditions hold.</param>
    /// <param name="isReviewed">
    /// Determines what happens if the transaction is rolled back. If true, it is marked as pending, for a user to retry or dismiss.
    /// If false, it is only rolled back.
    /// </param>
    public static Literal.Map Transact(IEnumerable<Literal> require, IEnumerable<(string Member, Literal.Map Payload)> ops, bool isReviewed) => Literal.Map.Of(
        ("action", "transact"),
        ("require", new Literal.Array([.. require])),
        ("ops", new Literal.Array([.. ops.Select(op => (Literal)Literal.Map.Of(("member", op.Member), ("payload", op.Payload)))])),
        ("onConflict", isReviewed ? "review" : "void"));

    /// <summary>Builds a transaction's condition on one object in the space.</summary>
    public static Literal.Map Condition(string member, string kind, Literal argument) => Literal.Map.Of(("member", member), (kind, argument));

    /// <summary>Builds the payload that retries or dismisses a rolled-back transaction.</summary>
    public static Literal.Map Resolve(ContentHash transaction, bool isRetried) =>
        Literal.Map.Of(("action", "resolve"), ("transaction", transaction.ToString()), ("how", isRetried ? "retry" : "dismiss"));

    /// <summary>The payload of a seal, which makes all entries in its history final.</summary>
    public static readonly Literal.Map Seal = Literal.Map.Of(("action", "seal"));

    /// <summary>Adds the author's public key, key id and signature to a payload. The signature is valid only for the given space and predecessors.</summary>
    public static Literal.Map Sign(Literal.Map payload, SecretKey author, ObjectScope space, Dag.Position prevEntryHashes) =>
        BoundSignature.Sign(payload.With(PublicKeyField, author.PublicKey.ToBase64()), author, space, SpaceType.Id, prevEntryHashes);

    /// <summary>Records in a transaction that it replaces the entry <paramref name="original"/>, so that an app can still find it by that hash.</summary>
    /// <remarks>The hash goes into the nonce of the first operation, which the rules of a space ignore.</remarks>
    internal static Literal.Map WithOriginal(Literal.Map transaction, ContentHash original)
    {
        var operations = ((Literal.Array)transaction["ops"]!).Items;
        var first = (Literal.Map)operations[0];
        var marked = ((Literal.Map)first["payload"]!).With(GuardedObject.Nonce, OriginalPrefix + original);
        return transaction.With("ops", new Literal.Array([first.With("payload", marked), .. operations[1..]]));
    }

    /// <summary>Returns the hash that <see cref="WithOriginal"/> has recorded, or null.</summary>
    internal static ContentHash? OriginalOf(Literal.Map payload)
    {
        if (payload["ops"] is not Literal.Array { Items: [Literal.Map first, ..] }) return null;
        string? nonce = (first["payload"] as Literal.Map)?.Text(GuardedObject.Nonce);
        if (nonce?.StartsWith(OriginalPrefix, StringComparison.Ordinal) != true) return null;
        return ContentHash.TryParse(nonce.AsSpan(OriginalPrefix.Length), out var original) ? original : null;
    }

    /// <summary>Returns the members that the operations of a well-formed payload name.</summary>
    internal static IEnumerable<string> MembersIn(Literal.Map payload)
    {
        if (payload["ops"] is Literal.Array ops) return ops.Items.ToArray().Select(op => ((Literal.Map)op).Text("member")!);
        return payload.Text("member") is { } member ? [member] : [];
    }

    internal const string PublicKeyField = "publicKey";

    private const string OriginalPrefix = "replaces:";

    private static Literal.Array Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (Literal)text)]);

    private static Literal.Map Map(IReadOnlyDictionary<string, string> texts) =>
        Literal.Map.FromPairs([.. texts.Select(pair => KeyValuePair.Create(pair.Key, (Literal)pair.Value))]);
}
