using System.Runtime.InteropServices;
using System.Runtime.InteropServices.JavaScript;
using Hhs.Model.Hashing;

namespace Hhs.Tab;

/// <summary>Hashing and encryption of long inputs in JavaScript (noble.js). WebCrypto has no ChaCha20, and hashes only asynchronously.</summary>
internal sealed partial class ScriptCrypto : HostCrypto
{
    public override void Hash(ReadOnlySpan<byte> bytes, Span<byte> digest) => Sha256(View(bytes), digest);

    public override void Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box) =>
        Encrypt(View(key), View(nonce), View(message), box);

    public override bool TryOpen(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message) =>
        Decrypt(View(key), View(nonce), View(box), message);

    // Only a writable span can be passed. The script copies it, and writes nothing.
    private static Span<byte> View(ReadOnlySpan<byte> bytes) => MemoryMarshal.CreateSpan(ref MemoryMarshal.GetReference(bytes), bytes.Length);

    [JSImport("hash", "crypto")]
    private static partial void Sha256([JSMarshalAs<JSType.MemoryView>] Span<byte> bytes, [JSMarshalAs<JSType.MemoryView>] Span<byte> digest);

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
