namespace Hhs.Protocols;

/// <summary>The identity and the key agreements of this node, used both as initiator and as responder of a handshake.</summary>
/// <param name="Own">The secret key of this node.</param>
/// <param name="Agreements">The supported key agreements, in order of preference. At least one is required.</param>
internal sealed record HandshakeSettings(SecretKey Own, IReadOnlyList<KeyAgreement> Agreements)
{
    /// <summary>The supported key agreements, in order of preference.</summary>
    /// <exception cref="ArgumentException">The list is empty.</exception>
    public IReadOnlyList<KeyAgreement> Agreements { get; } =
        Agreements.Count > 0 ? Agreements : throw new ArgumentException("a handshake needs a key agreement", nameof(Agreements));

    /// <summary>
    /// Creates settings that prefer this library's key agreement. The key agreement of the TypeScript implementation is an optional fallback.
    /// </summary>
    /// <param name="own">The secret key of this node.</param>
    /// <param name="refuseOriginal">True to disable the fallback, in which an eavesdropper can learn the initiator's identity.</param>
    public static HandshakeSettings For(SecretKey own, bool refuseOriginal = false) =>
        new(own, refuseOriginal ? [KeyAgreement.Native] : [KeyAgreement.Native, KeyAgreement.Original]);

    internal KeyAgreement? Find(string name)
    {
        foreach (var agreement in Agreements) if (agreement.Name == name) return agreement;
        return null;
    }
}
