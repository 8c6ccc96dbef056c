using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Hhs.Replicas;

/// <summary>Compresses and encrypts a snapshot, so that it opens only for the same object, build and member keys.</summary>
/// <remarks>Shape: the salt, and then a box with the plaintext's length and its Deflate stream. Source: docs/internals/snapshots.md.</remarks>
/// <param name="objectId">The private object.</param>
/// <param name="keys">All member keys of the device.</param>
internal sealed class SnapshotCipher(ContentHash objectId, IReadOnlyList<MemberSecret> keys)
{
    /// <summary>Identifies the code that computes and encodes the contents. Every change of that code gives another id.</summary>
    public Guid Build { get; init; } = typeof(DecryptedContents).Module.ModuleVersionId;

    public byte[] Encrypt(ReadOnlySpan<byte> plain)
    {
        using var stream = new MemoryStream(plain.Length / 2);
        stream.SetLength(stream.Position = SaltBytes + sizeof(int));
        var options = new ZLibCompressionOptions { CompressionLevel = DeflateLevel };
        using (var deflate = new DeflateStream(stream, options, leaveOpen: true)) deflate.Write(plain);
        stream.SetLength(stream.Length + CipherBox.Overhead);

        byte[] snapshot = stream.ToArray();
        SystemRandom.Instance.Fill(snapshot.AsSpan(..SaltBytes));
        var box = snapshot.AsSpan(SaltBytes);
        BinaryPrimitives.WriteInt32LittleEndian(box, plain.Length);
        using var cipher = CipherFor(snapshot[..SaltBytes]);
        cipher.Seal(Nonce, box[..^CipherBox.Overhead], box);
        return snapshot;
    }

    /// <summary>Returns the plaintext, or null if the snapshot is damaged or foreign.</summary>
    public byte[]? Decrypt(byte[] snapshot)
    {
        int length = snapshot.Length - SaltBytes - CipherBox.Overhead;
        if (length < sizeof(int)) return null;
        byte[] packed = new byte[length];
        using var cipher = CipherFor(snapshot[..SaltBytes]);
        if (!cipher.TryOpen(Nonce, snapshot.AsSpan(SaltBytes), packed)) return null;
        return Deflate.TryDecompress(packed.AsMemory(sizeof(int)), BinaryPrimitives.ReadInt32LittleEndian(packed), out byte[] plain) ? plain : null;
    }

    private CipherBox CipherFor(byte[] salt)
    {
        var keyIds = ContentHash.Of(Encoding.UTF8.GetBytes(string.Concat(keys.Select(key => key.Id))));
        return CipherBox.Create(keys[0].Derive("snapshot", objectId.ToBytes(), Build.ToByteArray(), keyIds.ToBytes(), salt));
    }

    /// <summary>The length of the salt with which a snapshot begins. The rest cannot be decrypted without it.</summary>
    public const int SaltBytes = 32;

    private const int DeflateLevel = 2;   // Higher levels save little, and a page waits for them.

    // A constant nonce is safe, because each salt gives a new key.
    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];
}
