using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>Signs and verifies statements that are independent of any entry, such as cards. Also parses public keys in their canonical encoding.</summary>
internal static class Statement
{
    /// <summary>Signs a map together with a protocol name, and returns the signature in Base64.</summary>
    public static string Sign(Literal.Map said, string protocol, SecretKey by) => Convert.ToBase64String(by.Sign(TextOf(said, protocol)));

    /// <summary>Returns true if the signature is valid and in canonical Base64.</summary>
    public static bool IsSigned(Literal.Map said, string protocol, string? signature, PublicKey by)
    {
        Span<byte> bytes = stackalloc byte[BoundSignature.SignatureBytes];
        return signature is not null && BoundSignature.IsCanonicalBase64(signature, bytes)
            && by.TryVerify(TextOf(said, protocol), bytes, refusesWeak: true, out _);
    }

    /// <summary>Parses an Ed25519 public key in canonical Base64. Returns null for any other text.</summary>
    public static PublicKey? ReadKey(string? text)
    {
        if (text is not { Length: KeyUnits } || !PublicKey.TryDecodeBase64(text, out var key, out _)) return null;
        return key.Suite == Ed25519.Suite.Name && key.ToBase64() == text ? key : null;
    }

    private static byte[] TextOf(Literal.Map said, string protocol) => CanonicalJson.Write(said.With("protocol", protocol));

    private const int KeyUnits = 60;   // A serialized key has 43 bytes, which are 60 characters in Base64.
}
