namespace Hhs.Model;

/// <summary>
/// Signs and verifies JSON maps that are valid outside any log entry, such as the declaration that a device belongs to a person.
/// Also parses public keys in their canonical encoding.
/// </summary>
internal static class SignedStatement
{
    /// <summary>Signs a map together with a protocol name, and returns the signature in Base64.</summary>
    public static string Sign(Literal.Map statement, string protocol, SecretKey signer) =>
        Convert.ToBase64String(signer.Sign(SignedBytesOf(statement, protocol)));

    /// <summary>Returns true if the signature is valid and in canonical Base64.</summary>
    public static bool IsSigned(Literal.Map statement, string protocol, string? signature, PublicKey signer)
    {
        Span<byte> bytes = stackalloc byte[BoundSignature.SignatureBytes];
        return signature is not null && BoundSignature.IsCanonicalBase64(signature, bytes)
            && signer.TryVerify(SignedBytesOf(statement, protocol), bytes, refusesWeak: true, out _);
    }

    /// <summary>Parses an Ed25519 public key in canonical Base64. Returns null for any other text.</summary>
    public static PublicKey? ReadKey(string? text)
    {
        if (text is not { Length: KeyUnits } || !PublicKey.TryDecodeBase64(text, out var key, out _)) return null;
        return key.Suite == Ed25519.Suite.Name && key.ToBase64() == text ? key : null;
    }

    private static byte[] SignedBytesOf(Literal.Map statement, string protocol) => CanonicalJson.Write(statement.With("protocol", protocol));

    private const int KeyUnits = 60;   // A serialized key has 43 bytes, which are 60 characters in Base64.
}
