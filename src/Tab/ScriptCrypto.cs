using System.Runtime.InteropServices;
using System.Runtime.InteropServices.JavaScript;
using Hhs.Model.Hashing;

namespace Hhs.Tab;

/// <summary>
/// Computes SHA-256 hashes, and encrypts and decrypts long inputs, by calling the JavaScript library noble.
/// WebCrypto is not used, because it lacks ChaCha20 and hashes only asynchronously.
/// </summary>
internal sealed partial class ScriptCrypto : HostCrypto
{
    public override unsafe void Hash(ReadOnlySpan<byte> bytes, Span<byte> digest)
    {
        // Pass raw memory addresses to JavaScript, because marshalling a span allocates an object. This call is frequent: each log entry needs three hashes.
        fixed (byte* from = bytes, to = digest) Sha256((nint)from, bytes.Length, (nint)to);
    }

    public override void Encrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box) =>
        Encrypt(View(key), View(nonce), View(message), box);

    public override bool TryDecrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message) =>
        Decrypt(View(key), View(nonce), View(box), message);

    // Casts a read-only span to a writable one, because JavaScript interop accepts only writable spans. This is safe, because the script only reads it.
    private static Span<byte> View(ReadOnlySpan<byte> bytes) => MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(bytes), bytes.Length);

    [JSImport("hashAt", ScriptModules.Crypto)] private static partial void Sha256(nint bytes, int length, nint digest);

    [JSImport("seal", ScriptModules.Crypto)]
    private static partial void Encrypt(
        [JSMarshalAs<JSType.MemoryView>] Span<byte> key,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> nonce,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> message,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> box);

    [JSImport("open", ScriptModules.Crypto)]
    private static partial bool Decrypt(
        [JSMarshalAs<JSType.MemoryView>] Span<byte> key,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> nonce,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> box,
        [JSMarshalAs<JSType.MemoryView>] Span<byte> message);
}
