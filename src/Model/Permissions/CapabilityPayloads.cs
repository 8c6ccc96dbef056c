namespace Hhs.Model.Types.Capabilities;

/// <summary>Builds the unsigned payloads of a capability object. <see cref="ReplicatedCapabilities.Sign"/> signs them.</summary>
/// <remarks>Source: docs/protocol/capabilities.md#payloads.</remarks>
public static class CapabilityPayloads
{
    /// <summary>Builds the create payload of a capability object.</summary>
    /// <param name="type">This library's own capability type, or the type that is compatible with the TypeScript implementation.</param>
    /// <param name="seed">A text of at most 1024 UTF-16 code units. It distinguishes objects that have the same creators and capabilities.</param>
    /// <param name="creators">The public keys of 1 to 64 creators.</param>
    /// <param name="initialCaps">
    /// Maps each capability name to the capabilities whose holders may grant and revoke it. Each of those is an initial capability or <c>creator</c>.
    /// </param>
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
    internal static Literal.Map CreateCap(string capName, params IEnumerable<string> managedBy)
    {
        ThrowIfReserved(capName);
        return Literal.Map.Of(("action", "create-cap"), ("capName", capName), ("managedBy", Texts(managedBy)));
    }

    /// <summary>Builds the operation that deletes a capability, so that all its holders lose it.</summary>
    /// <param name="capName">The capability's name.</param>
    /// <param name="capOrigins">
    /// The entries that created the capability, from <c>CapabilityView.SurvivingOrigins</c>. Pass null if the object has the TypeScript-compatible type.
    /// </param>
    internal static Literal.Map DeleteCap(string capName, IReadOnlyList<ContentHash>? capOrigins) =>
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
    /// <param name="capOrigins">
    /// The entries that created the capability, from <c>CapabilityView.SurvivingOrigins</c>. Pass null if the object has the TypeScript-compatible type.
    /// </param>
    public static Literal.Map Revoke(string grantee, string capName, IReadOnlyList<ContentHash>? capOrigins) =>
        WithOrigins(Literal.Map.Of(("action", "revoke"), ("grantee", grantee), ("capName", capName)), capOrigins);

    /// <summary>Builds a ref-advance: the operation that makes a protected object use the given version of its capability (permissions) object.</summary>
    public static Literal.Map RefAdvance(ContentHash capabilityRef, Dag.Position version) => Authority.ObjectAuthority.AdvanceTo(capabilityRef, version);

    // Throws if the name is "creator". In a list of managers that name means the object's creators, so holders of a capability with that
    // name would manage nothing. Only local writes are checked: a peer may still use the name, because the TypeScript implementation allows it.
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
