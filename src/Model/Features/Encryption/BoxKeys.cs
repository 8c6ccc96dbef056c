using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>The public keys, X25519 and X-Wing, with which epoch seeds are encrypted for one reader.</summary>
internal sealed class BoxKeys(byte[] bytes)
{
    /// <summary>The X25519 key, followed by the X-Wing key.</summary>
    public byte[] Bytes => bytes;

    public ReadOnlySpan<byte> Short => bytes.AsSpan(0, X25519.SizeBytes);

    public ReadOnlySpan<byte> Long => bytes.AsSpan(X25519.SizeBytes);

    public override string ToString() => Convert.ToBase64String(bytes);

    /// <summary>Parses keys that a peer sent, or returns null if they are malformed. An unusable key is only detected when a box is made for it.</summary>
    public static BoxKeys? Read(string? text)
    {
        var read = new byte[X25519.SizeBytes + XWing.PublicKeyBytes];
        return text is not null && BoundSignature.IsCanonicalBase64(text, read) ? new(read) : null;
    }
}
