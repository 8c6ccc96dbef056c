using Hhs.Model.Identity;

namespace Hhs.Model.Types.Authority;

/// <summary>A signature that will be checked when an entry is judged, found before that: whose it should be, and over what.</summary>
/// <remarks>Immutable, so any thread can verify it. It says nothing of whether the entry is valid.</remarks>
/// <param name="Payload">The signed payload.</param>
/// <param name="Key">The key of the author that it names.</param>
/// <param name="Binding">Where the entry stands, and how it is signed.</param>
internal sealed record SignatureClaim(Literal.Map Payload, PublicKey Key, SignatureBinding Binding)
{
    /// <summary>Those of the claims that are true.</summary>
    /// <remarks>They are verified together, and only if that fails each alone: a wrong one costs its sender a little time, and no verdict.</remarks>
    public static IReadOnlyList<SignatureClaim> Verify(IReadOnlyList<SignatureClaim> claims)
    {
        var possible = new List<SignatureClaim>(claims.Count);
        var batch = new SignatureBatch();
        foreach (var claim in claims)
        {
            if (claim.ReadSignature() is { } signature && batch.TryAdd(claim.Key, claim.Message, signature)) possible.Add(claim);
        }
        return batch.Verify() ? possible : [.. possible.Where(claim => claim.Key.TryVerify(claim.Message, claim.ReadSignature(), out _))];
    }

    /// <summary>What is signed.</summary>
    public byte[] Message => Binding.MessageOf(Payload);

    /// <summary>The signature; null where the payload has none that can be one.</summary>
    public byte[]? ReadSignature()
    {
        if (Binding.TypeId is null)
        {
            if (!SignedPayload.TryReadSignature(Payload, Key, out byte[]? found, out _)) return null;
            return Binding.Rules.RefusesWeakSignatures && WeakSignature.Is(Key.Key.Span, found) ? null : found;
        }
        var signature = new byte[BoundSignature.SignatureBytes];
        return BoundSignature.TryReadSignature(Payload, signature) ? signature : null;
    }
}

/// <summary>Object and position of a signed operation, which its signature names in most rule sets.</summary>
/// <param name="Scope">The object.</param>
/// <param name="TypeId">Type id, where it is signed as in <see cref="BoundSignature"/>; null for <see cref="OriginalSignature"/>.</param>
/// <param name="PrevEntryHashes">The entry's predecessors.</param>
internal sealed record SignatureBinding(ObjectScope Scope, string? TypeId, Position PrevEntryHashes)
{
    /// <summary>Rule set in whose way it is signed; kept here since the object may turn out to follow another while other threads verify.</summary>
    public RuleSet Rules { get; init; } = RuleSet.Ours;

    /// <summary>What is signed.</summary>
    public byte[] MessageOf(Literal.Map payload) => TypeId is null
        ? OriginalSignature.MessageOf(payload, Rules, Scope, PrevEntryHashes) : BoundSignature.MessageOf(payload, Scope, TypeId, PrevEntryHashes);

    /// <summary>Whether the same payload has the same message under both.</summary>
    public bool IsSameAs(SignatureBinding other) =>
        Scope.Id == other.Scope.Id && TypeId == other.TypeId && Rules == other.Rules && PrevEntryHashes.Equals(other.PrevEntryHashes);
}
