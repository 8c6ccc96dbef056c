namespace Hhs.Groups;

/// <summary>Ed25519 and X25519 for many keys at once, as a browser supplies them. They answer later, and are much faster there than managed code.</summary>
internal abstract class BatchCrypto
{
    /// <summary>The host's implementation, which is set once at startup. Null where the runtime's own is fast enough.</summary>
    public static BatchCrypto? Installed { get; set; }

    /// <summary>Marks valid signatures. It may leave any unmarked, but must never mark one that <see cref="SignatureCheck.IsValid"/> refuses.</summary>
    public abstract Task VerifyAsync(IReadOnlyList<SignatureCheck> checks);

    /// <summary>Works like <see cref="MultiplyAll"/>. It returns null after any failure, and the managed code then runs.</summary>
    public abstract Task<byte[]?> MultiplyAllAsync(byte[] scalar, byte[] points);
}
