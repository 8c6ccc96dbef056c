using System.Diagnostics.CodeAnalysis;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Parses public keys and key ids from the command line.</summary>
internal static class Keys
{
    /// <summary>Parses a key id. A public key is accepted too, and its id is returned.</summary>
    public static KeyId ParseId(string text)
    {
        if (KeyId.TryParse(NameNormalizer.Clean(text), out var id)) return id;
        if (TryReadKey(text, out var key)) return key.KeyId;
        throw InvalidKeyError(text, $"a key id: expected {ContentHash.TextLength} characters of Base64, as 'hhs id' shows them on that device");
    }

    /// <summary>
    /// Parses a public key. A key id (the hash of a key) gets its own error.
    /// It is Base64 too, so it could otherwise be mistaken for a key with an unknown signature algorithm.
    /// </summary>
    public static PublicKey ParseKey(string text)
    {
        if (KeyId.TryParse(NameNormalizer.Clean(text), out _))
            throw CommandException.BadInput($"'{text}' is a key id: 'hhs permissions enroll' needs the public key, which 'hhs id' shows below it");
        return TryReadKey(text, out var key) ? key : throw InvalidKeyError(text, "a public key: expected what 'hhs id' shows on its owner's machine");
    }

    private static CommandException InvalidKeyError(string text, string expected) =>
        CommandException.BadInput(CardText.TryRead(text, out _, out _) ? $"that is a card, not {expected}" : $"'{Reject.Excerpt(text)}' is not {expected}");

    // Decodes a Base64 public key, and accepts it only if its signature algorithm is known. Without that check, many ordinary words would decode as keys.
    private static bool TryReadKey(string text, [NotNullWhen(true)] out PublicKey? key) =>
        PublicKey.TryDecodeBase64(NameNormalizer.Clean(text), out key, out _) && SignatureSuites.Find(key.Suite) is not null;
}
