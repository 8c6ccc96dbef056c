using System.Runtime.InteropServices;
using System.Runtime.InteropServices.JavaScript;
using Hhs.Model.Hashing;

namespace Hhs.Tab;

/// <summary>Hashing, and encryption of long inputs, in JavaScript (noble.js). WebCrypto has no ChaCha20, and hashes only asynchronously.</summary>
internal sealed partial class ScriptCrypto : HostCrypto
{
    public override unsafe void Hash(ReadOnlySpan<byte> bytes, Span<byte> digest)
    {
        fixed (byte* from = bytes, to = digest) Sha256((nint)from, bytes.Length, (nint)to);   // addresses: an entry takes three hashes, and views allocate
    }

    public override void Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> message, Span<byte> box) =>
        Encrypt(View(key), View(nonce), View(message), box);

    public override bool TryOpen(ReadOnlySpan<byte> key, ReadOnlySpan<byte> nonce, ReadOnlySpan<byte> box, Span<byte> message) =>
        Decrypt(View(key), View(nonce), View(box), message);

    // Only a writable span can be passed. The script copies it, and writes nothing.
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
