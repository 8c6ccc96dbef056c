namespace Hhs.Groups;

/// <summary>One signature with its key and message. It is verified at most once, and a page can verify many ahead with WebCrypto.</summary>
internal sealed class SignatureCheck(PublicKey key, byte[] message, ReadOnlyMemory<byte> signature)
{
    private bool? _isValid;

    public PublicKey Key => key;

    public byte[] Message => message;

    public ReadOnlyMemory<byte> Signature => signature;

    /// <summary>Keys of small order are refused, because anybody can sign for them.</summary>
    public bool IsValid => _isValid ??= key.TryVerify(message, signature.Span, refusesWeak: true, out _);

    /// <summary>Records the verdict of a verifier that accepts no more than <see cref="IsValid"/> does.</summary>
    public void MarkValid() => _isValid = true;

    public const int Bytes = 64;
}
