using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Capabilities;

/// <summary>
/// The two types of capability (permissions) objects: the TypeScript version's <c>hhs/cap_v1</c>, and the native, replay-safe <c>hhs-actors/cap_v1</c>.
/// </summary>
/// <remarks>
/// Both share their payload fields, rules and views, but the native type is stricter. Its signatures cover the object and the position.
/// Its revoke and delete-cap name the origins of the capability. A capability's managers come from all its surviving origins.
/// Keys and signatures must be canonically encoded. Source: docs/protocol/capabilities.md#the-two-types.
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
    public static readonly CapabilityType Original = new("hhs/cap_v1", isOurs: false);

    /// <summary>The native type, which is the default.</summary>
    public static readonly CapabilityType Ours = new("hhs-actors/cap_v1", isOurs: true);

    /// <inheritdoc/>
    public string TypeId { get; }

    /// <summary>True for the native type, false for the TypeScript version's type.</summary>
    public bool IsOurs { get; }

    /// <summary>
    /// Always false, because other objects must find a capability object by its own id, and the TypeScript version's loader ignores a parent.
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

    /// <summary>Returns true if a Base64 text is a public key with the given key id. The native type also requires Ed25519 and canonical Base64.</summary>
    internal bool TryReadKey(string text, string keyId)
    {
        if (!PublicKey.TryDecodeBase64(text, out var key, out _) || key.KeyId.ToString() != keyId) return false;
        if (!IsOurs) return true;
        Span<byte> serialized = stackalloc byte[Ed25519SerializedBytes];
        return key.Suite == Ed25519.Suite.Name && BoundSignature.IsCanonicalBase64(text, serialized);
    }

    /// <summary>The reserved manager name that means the creators of the capability object.</summary>
    public const string CreatorManager = "creator";

    private const int Ed25519SerializedBytes = 4 + 7 + 32;
}
