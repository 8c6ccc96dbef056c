using System.Runtime.InteropServices;
using System.Runtime.InteropServices.JavaScript;
using Hhs.Model.Hashing;

namespace Hhs.Tab;

/// <summary>
/// Hashes, and encrypts long inputs, with JavaScript (noble.js). WebCrypto is not used, because it lacks ChaCha20 and hashes only asynchronously.
/// </summary>
internal sealed partial class ScriptCrypto : HostCrypto
{
    public override unsafe void Hash(ReadOnlySpan<byte> bytes, Span<byte> digest)
    {
        // Pass addresses, because each entry needs three hashes, and memory views allocate.
        fixed (byte* from = bytes, to = digest) Sha256((nint)from, bytes.Length, (nint)to);
    }

    public override void Encrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box) =>
        Encrypt(View(key), View(nonce), View(message), box);

    public override bool TryDecrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message) =>
        Decrypt(View(key), View(nonce), View(box), message);

    // JavaScript interop accepts only a writable span. The script copies the span and does not write to it.
    private static Span<byte> View(ReadOnlySpan<byte> bytes) => MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(bytes), bytes.Length);

    [JSImport("hashAt", "crypto")] private static partial void Sha256(nint bytes, int length, nint digest);

    [JSImport("seal", "crypto")]
    private static partial void Encrypt(
        [JSMarshalAs<JSType.MemoryView>] Span<byte> key,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> nonce,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> message,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> box);

    [JSImport("open", "crypto")]
    private static partial bool Decrypt(
        [JSMarshalAs<JSType.MemoryView>] Span<byte> key,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> nonce,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> box,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> message);
}
