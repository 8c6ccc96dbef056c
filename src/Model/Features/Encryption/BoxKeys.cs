namespace Hhs.Model;

/// <summary>
/// The two public keys of one reader of an encrypted object: an X25519 key and a post-quantum X-Wing key.
/// Others use them to send the object's encryption keys to that reader.
/// </summary>
internal sealed class BoxKeys(byte[] bytes)
{
    /// <summary>The X25519 key, followed by the X-Wing key.</summary>
    public byte[] Bytes => bytes;

    public ReadOnlySpan<byte> Short => bytes.AsSpan(0, X25519.SizeBytes);

    public ReadOnlySpan<byte> Long => bytes.AsSpan(X25519.SizeBytes);

    public override string ToString() => Convert.ToBase64String(bytes);

    /// <summary>
    /// Parses a reader's public keys that a peer sent, or returns null if the text is malformed.
    /// A well-formed but unusable key is detected only later, when something is encrypted for it.
    /// </summary>
    public static BoxKeys? Read(string? text)
    {
        var read = new byte[X25519.SizeBytes + XWing.PublicKeyBytes];
        return text is not null && BoundSignature.IsCanonicalBase64(text, read) ? new(read) : null;
    }
}
