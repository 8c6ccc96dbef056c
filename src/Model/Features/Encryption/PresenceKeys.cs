using System.Buffers.Binary;

namespace Hhs.Model;

/// <summary>The keys with which a member encrypts and decrypts presence values (temporary state, such as a cursor position) in a private object.</summary>
/// <remarks>
/// An encrypted value consists of the first 8 bytes of the key's name, a random nonce of 12 bytes, and the ciphertext.
/// The plaintext consists of a 2-byte length field, the JSON, and zeros up to a multiple of 128 bytes.
/// Source: docs/protocol/presence.md#private-objects.
/// </remarks>
/// <param name="Epochs">
/// The keys that only current readers know, with their names. Values are encrypted with the first. If the list is empty, no value is sent or read.
/// </param>
internal sealed record PresenceKeys(IReadOnlyList<(ContentHash Name, byte[] Key)> Epochs)
{
    /// <summary>A sequence number that tells which of two instances is newer. An instance that was computed later has a higher number.</summary>
    public long Number { get; init; }

    /// <summary>True if this member's next write would distribute keys, because a new encryption key is needed or a reader lacks the current key.</summary>
    public bool AreOwed { get; init; }

    public bool HasEpochsOf(PresenceKeys? other) => other?.Epochs.Select(epoch => epoch.Name).SequenceEqual(Epochs.Select(epoch => epoch.Name)) == true;

    /// <summary>Encrypts a presence value. Returns null if there is no key to encrypt with.</summary>
    /// <param name="objectId">The object's id.</param>
    /// <param name="state">The sender's session and the time of the value, encoded as on the wire. The key for this value is derived from them.</param>
    /// <param name="json">The value, at most <see cref="JsonBytesMax"/> bytes.</param>
    /// <param name="random">The source of the nonce. A random nonce is needed because a restarted process can repeat the same session and time.</param>
    public byte[]? Seal(ContentHash objectId, byte[] state, ReadOnlySpan<byte> json, IRandomSource random)
    {
        if (Epochs is not [var (name, key), ..]) return null;
        byte[] plain = new byte[PaddedLength(json.Length)];
        BinaryPrimitives.WriteUInt16BigEndian(plain, (ushort)json.Length);
        json.CopyTo(plain.AsSpan(LengthBytes));
        byte[] value = new byte[BoxOffset + plain.Length + CipherBox.Overhead];
        name.ToBytes().AsSpan(0, NameBytes).CopyTo(value);
        random.Fill(value.AsSpan(NameBytes, NonceBytes));
        using var cipher = CipherFor(key, objectId, state);
        cipher.Seal(value.AsSpan(NameBytes, NonceBytes), plain, value.AsSpan(BoxOffset));
        return value;
    }

    /// <summary>Decrypts a value that a peer sent, and returns its JSON. Returns null if decryption fails, and never throws.</summary>
    public byte[]? Open(ContentHash objectId, byte[] state, byte[] value)
    {
        if (value.Length < BoxOffset + PaddingBytes + CipherBox.Overhead) return null;
        byte[]? key = Epochs.FirstOrDefault(epoch => epoch.Name.ToBytes().AsSpan().StartsWith(value.AsSpan(0, NameBytes))).Key;
        if (key is null) return null;
        byte[] plain = new byte[value.Length - BoxOffset - CipherBox.Overhead];
        using var cipher = CipherFor(key, objectId, state);
        if (!cipher.TryOpen(value.AsSpan(NameBytes, NonceBytes), value.AsSpan(BoxOffset), plain)) return null;
        int length = BinaryPrimitives.ReadUInt16BigEndian(plain);
        if (plain.Length != PaddedLength(length) || plain.AsSpan(LengthBytes + length).ContainsAnyExcept((byte)0)) return null;
        return plain[LengthBytes..(LengthBytes + length)];
    }

    private static CipherBox CipherFor(byte[] key, ContentHash objectId, byte[] state) =>
        CipherBox.Create(KeyDerivation.Derive(key, "presence", objectId.ToBytes(), state));

    private static int PaddedLength(int jsonBytes) => (LengthBytes + jsonBytes + PaddingBytes - 1) / PaddingBytes * PaddingBytes;

    public const int JsonBytesMax = 1024;

    /// <summary>The maximum length of an encrypted value, in bytes.</summary>
    public const int ValueBytesMax = BoxOffset + JsonBytesMax + PaddingBytes + CipherBox.Overhead;

    private const int NameBytes = 8, NonceBytes = 12, BoxOffset = NameBytes + NonceBytes, LengthBytes = 2, PaddingBytes = 128;
}
