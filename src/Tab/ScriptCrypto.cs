using System.Runtime.InteropServices;
using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;

namespace Hhs.Tab;

/// <summary>
/// Computes SHA-256 hashes, and encrypts and decrypts long inputs, by calling the JavaScript library noble.
/// WebCrypto is not used, because it lacks ChaCha20 and hashes only asynchronously.
/// </summary>
[SupportedOSPlatform("browser")]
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

    public override unsafe bool OpenContent(
        byte[] key, byte[] infoStart, ReadOnlySpan<byte> author, ReadOnlySpan<byte> salt, ReadOnlySpan<byte> text, byte[] plain)
    {
        fixed (byte* keyAt = key, infoAt = infoStart, authorAt = author, saltAt = salt, textAt = text, plainAt = plain)
        {
            return OpenAt((nint)keyAt, (nint)infoAt, infoStart.Length, (nint)authorAt, (nint)saltAt, (nint)textAt, text.Length, (nint)plainAt, plain.Length);
        }
    }

    // Casts a read-only span to a writable one, because JavaScript interop accepts only writable spans. This is safe, because the script only reads it.
    private static Span<byte> View(ReadOnlySpan<byte> bytes) => MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(bytes), bytes.Length);

    [JSImport("hashAt", ScriptModules.Crypto)] private static partial void Sha256(nint bytes, int length, nint digest);

    [JSImport("openAt", ScriptModules.Crypto)]
    private static partial bool OpenAt(nint key, nint info, int infoLength, nint author, nint salt, nint text, int textLength, nint plain, int plainLength);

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
