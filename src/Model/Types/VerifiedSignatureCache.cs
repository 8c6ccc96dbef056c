namespace Hhs.Model;

/// <summary>A cache of signatures that were verified ahead of their batch of entries. Validation checks it before it verifies a signature.</summary>
/// <remarks>A result applies only to the same payload instance, and to the key, object, type and predecessors that it was verified for.</remarks>
internal sealed class VerifiedSignatureCache
{
    private Dictionary<Literal.Map, SignatureClaim>? _claims;

    /// <summary>One further verified signature, for an entry that is validated after its batch has left the cache.</summary>
    public SignatureClaim? Extra { get; set; }

    /// <summary>The signature that this process has made last. Verifying it would cost more than making it.</summary>
    public SignatureClaim? Own { get; set; }

    /// <summary>True while the entries that are being validated come from the device's own server, which has verified their signatures.</summary>
    public bool IsSenderTrusted { get; set; }

    /// <summary>Replaces the cache's content with the given signatures, which the caller must have verified.</summary>
    public void Set(IReadOnlyList<SignatureClaim> claims)
    {
        _claims = claims.Count == 0 ? null : new(claims.Count, ReferenceEqualityComparer.Instance);
        foreach (var claim in claims) _claims![claim.Payload] = claim;
    }

    /// <summary>
    /// Returns true if the payload's signature was already verified for this key, and for the object and predecessors in <paramref name="binding"/>.
    /// </summary>
    public bool Contains(Literal.Map payload, PublicKey key, SignatureBinding binding) =>
        Find(payload) is { } claim && claim.Key.Equals(key) && claim.Binding.IsSameAs(binding);

    /// <summary>Returns the payload's verified signature, or null if the cache has none.</summary>
    public SignatureClaim? Find(Literal.Map payload)
    {
        if (ReferenceEquals(Own?.Payload, payload)) return Own;
        return ReferenceEquals(Extra?.Payload, payload) ? Extra : _claims?.GetValueOrDefault(payload);
    }
}
