namespace Hhs.Model.Types.Capabilities;

/// <summary>
/// The two types of capability (permissions) objects: <c>hhs/cap_v1</c> of the TypeScript implementation, and this library's own <c>hhs-actors/cap_v1</c>.
/// </summary>
/// <remarks>
/// <para>Both have the same payload fields, rules and views, but this library's type is stricter.
/// Its signatures cover the object's id and the entry's predecessors, which prevents replays.
/// Its keys and signatures must be canonically encoded.</para>
/// <para>Several concurrent entries can create the same capability.
/// In this library's type, the managers from all of those entries apply. A revoke or deletion lists the creating entries that it refers to.
/// Source: docs/protocol/capabilities.md#the-two-types.</para>
/// </remarks>
public sealed class CapabilityType : IReplicatedType
{
    private CapabilityType(string typeId, bool isOurs)
    {
        (TypeId, IsOurs) = (typeId, isOurs);
        CreateFormat = CapabilityFormats.Create(typeId, isOurs);
    }

    /// <summary>
    /// The type for objects that are shared with the TypeScript version. In this type, anybody can replay an old signed grant after it was revoked.
    /// </summary>
    internal static readonly CapabilityType Original = new("hhs/cap_v1", isOurs: false);

    /// <summary>This library's own capability type, which is the default. The TypeScript implementation cannot read it.</summary>
    public static readonly CapabilityType Ours = new("hhs-actors/cap_v1", isOurs: true);

    /// <inheritdoc/>
    public string TypeId { get; }

    /// <summary>True for this library's own capability type, false for the type that is compatible with the TypeScript implementation.</summary>
    public bool IsOurs { get; }

    /// <summary>
    /// Always false. A capability object cannot be nested, because other objects look it up by its own id.
    /// The TypeScript implementation does not load it as a nested object either.
    /// </summary>
    public bool CanBeNested => false;

    internal PayloadFormat CreateFormat { get; }

    /// <inheritdoc/>
    public TypeDescription Description => SharedDescription;

    private static readonly TypeDescription SharedDescription = new("capabilities", "a capability object")
    {
        ShortName = "caps", Begins = "TEXT...",
        Create = request => CapabilityPayloads.Create(
            request.ForOriginals ? Original : Ours, request.Seed, [request.Creator!],
            request.Items.ToDictionary(name => ((Literal.String)name).Value, _ => (string[])[CreatorManager], StringComparer.Ordinal)),
    };

    /// <inheritdoc/>
    public Reject? CheckCreate(Literal create, TypeRegistry types, ObjectScope? parent) =>
        CapabilityCreate.TryRead(create, this, out var why) is null ? why : null;

    /// <inheritdoc/>
    public ReplicatedObject Open(ObjectScope scope, Literal.Map create)
    {
        var read = CapabilityCreate.TryRead(create, this, out var why) ?? throw new ArgumentException(why.ToString(), nameof(create));
        return new ReplicatedCapabilities(scope, this, read);
    }

    /// <summary>
    /// Returns true if a Base64 text is a public key with the given key id. If <c>IsOurs</c> is true, the key must also be Ed25519, in canonical Base64.
    /// </summary>
    internal bool TryReadKey(string text, string keyId)
    {
        if (!PublicKey.TryDecodeBase64(text, out var key, out _) || key.KeyId.ToString() != keyId) return false;
        if (!IsOurs) return true;
        Span<byte> serialized = stackalloc byte[Ed25519SerializedBytes];
        return key.Suite == Ed25519.Suite.Name && BoundSignature.IsCanonicalBase64(text, serialized);
    }

    /// <summary>The reserved manager name that means the creators of the capability object.</summary>
    internal const string CreatorManager = "creator";

    private const int Ed25519SerializedBytes = 4 + 7 + 32;
}
