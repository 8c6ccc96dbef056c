using System.Buffers.Binary;
using Hhs.Model.Identity;

namespace Hhs.Model.Types.Sealed;

/// <summary>Keys under which a member seals and opens the presence of a private object, as its log stood at some time.</summary>
/// <remarks>
/// Shape of a value: 8 bytes of the epoch's name, a nonce of 12 random bytes, the box. In the box: a length (2 bytes), JSON, zeros to a multiple of 128.
/// Source: docs/protocol/presence.md#private-objects.
/// </remarks>
/// <param name="Epochs">The epochs that only readers know. Values are sealed under the first. Without any, nothing is said or read.</param>
internal sealed record PresenceKeys(IReadOnlyList<(ContentHash Name, byte[] Key)> Epochs)
{
    /// <summary>Higher for keys that were read from the log later.</summary>
    public long Number { get; init; }

    /// <summary>Whether this member's next write would hand out keys: a new epoch is needed, or a reader lacks the present one.</summary>
    public bool AreOwed { get; init; }

    public bool HasEpochsOf(PresenceKeys? other) => other?.Epochs.Select(epoch => epoch.Name).SequenceEqual(Epochs.Select(epoch => epoch.Name)) == true;

    /// <summary>Seals a value; null without an epoch.</summary>
    /// <param name="objectId">The object.</param>
    /// <param name="state">Session and time of the state, as a frame has them.</param>
    /// <param name="json">At most <see cref="JsonBytesMax"/> bytes.</param>
    /// <param name="random">For the nonce. A session outlives its process, so its time alone could come twice.</param>
    public byte[]? Seal(ContentHash objectId, byte[] state, ReadOnlySpan<byte> json, IRandomSource random)
    {
        if (Epochs is not [var (name, key), ..]) return null;
        byte[] plain = new byte[PaddedLength(json.Length)];
        BinaryPrimitives.WriteUInt16BigEndian(plain, (ushort)json.Length);
        json.CopyTo(plain.AsSpan(LengthBytes));
        byte[] value = new byte[BoxAt + plain.Length + SealedBox.Overhead];
        name.ToBytes().AsSpan(0, NameBytes).CopyTo(value);
        random.Fill(value.AsSpan(NameBytes, NonceBytes));
        using var cipher = CipherFor(key, objectId, state);
        cipher.Seal(value.AsSpan(NameBytes, NonceBytes), plain, value.AsSpan(BoxAt));
        return value;
    }

    /// <summary>The JSON in a value that a peer sent; null if it does not open. Never throws.</summary>
    public byte[]? Open(ContentHash objectId, byte[] state, byte[] value)
    {
        if (value.Length < BoxAt + Step + SealedBox.Overhead) return null;
        byte[]? key = Epochs.FirstOrDefault(epoch => epoch.Name.ToBytes().AsSpan().StartsWith(value.AsSpan(0, NameBytes))).Key;
        if (key is null) return null;
        byte[] plain = new byte[value.Length - BoxAt - SealedBox.Overhead];
        using var cipher = CipherFor(key, objectId, state);
        if (!cipher.TryOpen(value.AsSpan(NameBytes, NonceBytes), value.AsSpan(BoxAt), plain)) return null;
        int length = BinaryPrimitives.ReadUInt16BigEndian(plain);
        if (plain.Length != PaddedLength(length) || plain.AsSpan(LengthBytes + length).ContainsAnyExcept((byte)0)) return null;
        return plain[LengthBytes..(LengthBytes + length)];
    }

    private static SealedBox CipherFor(byte[] key, ContentHash objectId, byte[] state) =>
        SealedBox.Under(Derivation.Of(key, "presence", objectId.ToBytes(), state));

    private static int PaddedLength(int jsonBytes) => (LengthBytes + jsonBytes + Step - 1) / Step * Step;

    public const int JsonBytesMax = 1024;

    /// <summary>Length of the longest value, sealed.</summary>
    public const int ValueBytesMax = BoxAt + JsonBytesMax + Step + SealedBox.Overhead;

    private const int NameBytes = 8, NonceBytes = 12, BoxAt = NameBytes + NonceBytes, LengthBytes = 2, Step = 128;
}
