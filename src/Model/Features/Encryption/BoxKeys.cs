using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Model.Types.Sealed;

/// <summary>Public keys under which a reader is given the keys of epochs: X25519, and X-Wing.</summary>
internal sealed class BoxKeys(byte[] bytes)
{
    /// <summary>Both.</summary>
    public byte[] Bytes => bytes;

    public ReadOnlySpan<byte> Short => bytes.AsSpan(0, X25519.SizeBytes);

    public ReadOnlySpan<byte> Long => bytes.AsSpan(X25519.SizeBytes);

    public override string ToString() => Convert.ToBase64String(bytes);

    /// <summary>Reads what a peer sent; null if it is none. Whether a key takes boxes shows when one is made.</summary>
    public static BoxKeys? Read(string? text)
    {
        var read = new byte[X25519.SizeBytes + XWing.PublicKeyBytes];
        return text is not null && BoundSignature.IsCanonicalBase64(text, read) ? new(read) : null;
    }
}
