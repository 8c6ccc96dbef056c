using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>Signatures over what somebody says apart from any entry, and the one spelling of keys.</summary>
internal static class Statement
{
    /// <summary>The signature of a map under a protocol's name.</summary>
    public static string Sign(Literal.Map said, string protocol, SecretKey by) => Convert.ToBase64String(by.Sign(TextOf(said, protocol)));

    /// <summary>Whether a signature is good, and in its one spelling.</summary>
    public static bool IsSigned(Literal.Map said, string protocol, string? signature, PublicKey by)
    {
        Span<byte> bytes = stackalloc byte[BoundSignature.SignatureBytes];
        return signature is not null && BoundSignature.IsCanonicalBase64(signature, bytes)
            && by.TryVerify(TextOf(said, protocol), bytes, refusesWeak: true, out _);
    }

    /// <summary>Reads a key of the one suite that our types take; null if it is none.</summary>
    public static PublicKey? ReadKey(string? text)
    {
        if (text is not { Length: KeyUnits } || !PublicKey.TryDecodeBase64(text, out var key, out _)) return null;
        return key.Suite == Ed25519.Suite.Name && key.ToBase64() == text ? key : null;
    }

    private static byte[] TextOf(Literal.Map said, string protocol) => CanonicalJson.Write(said.With("protocol", protocol));

    private const int KeyUnits = 60;   // 43 bytes in Base64
}
