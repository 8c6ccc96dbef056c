using Hhs.Model.Identity;

namespace Hhs.Model.Types.Capabilities;

/// <summary>Builds the unsigned payloads of a capability object. <see cref="ReplicatedCapabilities.Sign"/> signs them.</summary>
/// <remarks>Source: docs/protocol/capabilities.md#payloads.</remarks>
public static class CapabilityPayloads
{
    /// <summary>Builds the create payload of a capability object.</summary>
    /// <param name="type">The native type, or the TypeScript version's type.</param>
    /// <param name="seed">A text of at most 1024 UTF-16 code units. It distinguishes objects that have the same creators and capabilities.</param>
    /// <param name="creators">The public keys of 1 to 64 creators.</param>
    /// <param name="initialCaps">Maps each capability name to its managers, which are names of initial capabilities or <c>creator</c>.</param>
    /// <param name="enrollCapability">The capability whose holders may add identities. Null means <c>enroll</c>, which need not exist.</param>
    /// <exception cref="ArgumentException">A capability is named <c>creator</c>, see <see cref="CapabilityType.CreatorManager"/>.</exception>
    public static Literal.Map Create(CapabilityType type, string seed, IReadOnlyList<PublicKey> creators,
        IReadOnlyDictionary<string, string[]> initialCaps, string? enrollCapability = null)
    {
        foreach (string capName in initialCaps.Keys) ThrowIfReserved(capName);
        var caps = initialCaps.Select(cap => KeyValuePair.Create(cap.Key, (Literal)Literal.Map.Of(("managedBy", Texts(cap.Value)))));
        var payload = Literal.Map.Of(
            ("action", "create"),
            ("type", type.TypeId),
            ("seed", seed),
            ("creators", Texts(creators.Select(key => key.KeyId.ToString()))),
            ("creatorKeys", Texts(creators.Select(key => key.ToBase64()))),
            ("initialCaps", Literal.Map.FromPairs([.. caps])));
        if (!type.IsOurs) payload = payload.With("hashAlgorithm", "sha256");
        return enrollCapability is null ? payload : payload.With("enrollCapability", enrollCapability);
    }

    /// <summary>Builds the operation that enrolls an identity.</summary>
    public static Literal.Map AddIdentity(PublicKey key) =>
        Literal.Map.Of(("action", "add-identity"), ("keyId", key.KeyId.ToString()), ("publicKey", key.ToBase64()));

    /// <summary>Builds the operation that creates a capability.</summary>
    /// <exception cref="ArgumentException">The capability is named <c>creator</c>, see <see cref="CapabilityType.CreatorManager"/>.</exception>
    public static Literal.Map CreateCap(string capName, params IEnumerable<string> managedBy)
    {
        ThrowIfReserved(capName);
        return Literal.Map.Of(("action", "create-cap"), ("capName", capName), ("managedBy", Texts(managedBy)));
    }

    /// <summary>Builds the operation that deletes a capability, so that all its holders lose it.</summary>
    /// <param name="capName">The capability's name.</param>
    /// <param name="capOrigins">The capability's surviving origins for the native type, or null for the TypeScript version's type.</param>
    public static Literal.Map DeleteCap(string capName, IReadOnlyList<ContentHash>? capOrigins) =>
        WithOrigins(Literal.Map.Of(("action", "delete-cap"), ("capName", capName)), capOrigins);

    /// <summary>Builds the operation that grants a capability to an identity.</summary>
    /// <param name="grantee">The key id of an enrolled identity.</param>
    /// <param name="capName">The capability's name.</param>
    /// <param name="capOrigins">The result of <see cref="CapabilityView.SurvivingOrigins"/> for the capability.</param>
    public static Literal.Map Grant(string grantee, string capName, IReadOnlyList<ContentHash> capOrigins) =>
        WithOrigins(Literal.Map.Of(("action", "grant"), ("grantee", grantee), ("capName", capName)), capOrigins);

    /// <summary>Builds the operation that revokes a capability from an identity.</summary>
    /// <param name="grantee">The identity's key id.</param>
    /// <param name="capName">The capability's name.</param>
    /// <param name="capOrigins">The capability's surviving origins for the native type, or null for the TypeScript version's type.</param>
    public static Literal.Map Revoke(string grantee, string capName, IReadOnlyList<ContentHash>? capOrigins) =>
        WithOrigins(Literal.Map.Of(("action", "revoke"), ("grantee", grantee), ("capName", capName)), capOrigins);

    /// <summary>Builds a ref-advance: the operation that applies a version of a capability object to an object that it protects.</summary>
    public static Literal.Map RefAdvance(ContentHash capabilityRef, Dag.Position version) => Authority.ObjectAuthority.AdvanceTo(capabilityRef, version);

    // Peers may still define this name, because the TypeScript version allows it. The name would mislead, since its holders manage nothing.
    private static void ThrowIfReserved(string capName)
    {
        if (capName != CapabilityType.CreatorManager) return;
        throw new ArgumentException(
            $"'{capName}' is reserved: in a list of managers it means the creators, so no capability can have this name", nameof(capName));
    }

    private static Literal.Map WithOrigins(Literal.Map payload, IReadOnlyList<ContentHash>? origins) => origins is null ? payload
        : payload.With("capOrigins", Texts(origins.Take(CapabilityFormats.OriginsMax).Select(origin => origin.ToString())));

    private static Literal.Array Texts(IEnumerable<string> texts) => new([.. texts.Select(text => (Literal)text)]);
}
