using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>Signatures that were found good before the entries that bear them are judged; whoever judges looks here first.</summary>
/// <remarks>One counts for the very payload object that was verified, and only for the key, object, type and position that it was verified for.</remarks>
internal sealed class ProvenSignatures
{
    private Dictionary<Literal.Map, SignatureClaim>? _claims;

    /// <summary>Takes up claims that are true, in place of the ones before.</summary>
    public void Set(IReadOnlyList<SignatureClaim> claims)
    {
        _claims = claims.Count == 0 ? null : new(claims.Count, ReferenceEqualityComparer.Instance);
        foreach (var claim in claims) _claims![claim.Payload] = claim;
    }

    /// <summary>Whether the signature of a payload was verified under a key, for the object and position given.</summary>
    public bool Holds(Literal.Map payload, PublicKey key, SignatureBinding binding) =>
        _claims is not null && _claims.TryGetValue(payload, out var claim) && claim.Key.Equals(key) && claim.Binding.IsSameAs(binding);
}
