namespace Hhs.Groups;

/// <summary>A base in encrypted pieces. Every device with the same state and key computes the same bytes, and so can check a base.</summary>
internal sealed record EncryptedBase(ContentHash Digest, byte[][] Pieces)
{
    public ContentHash[] Hashes { get; } = Array.ConvertAll(Pieces, piece => ContentHash.Of(piece));

    public ContentHash File => BaseCipher.FileOf(Digest, Hashes);
}

/// <summary>Encrypts and decrypts the text of a base. Source: docs/protocol/groups.md#bases.</summary>
internal static class BaseCipher
{
    public static EncryptedBase Encrypt(byte[] text, byte[] chapterKey)
    {
        var digest = DigestOf(text, chapterKey);
        var pieces = PiecesOf(text).Select((piece, index) => GroupCrypto.Encrypt(KeyFor(chapterKey, digest, index), piece));
        return new(digest, [.. pieces]);
    }

    /// <summary>Returns the text, or null if the pieces are not its encryption.</summary>
    public static byte[]? TryDecrypt(ContentHash digest, IEnumerable<ReadOnlyMemory<byte>> pieces, byte[] chapterKey)
    {
        var padded = new FieldWriter();
        foreach (var (index, piece) in pieces.Index())
        {
            if (GroupCrypto.TryDecrypt(KeyFor(chapterKey, digest, index), piece.Span) is not { } plain) return null;
            padded.Fixed(plain);
        }
        return padded.Written.TrimEnd((byte)0) is [.. var text, EndMark] && DigestOf(text, chapterKey) == digest ? text.ToArray() : null;
    }

    public static ContentHash FileOf(ContentHash digest, ContentHash[] pieces)
    {
        var input = GroupCrypto.Labelled("file").Hash(digest);
        return input.List(pieces, piece => input.Hash(piece)).ToHash();
    }

    // The last piece is padded. Otherwise the sizes of two bases would show the exact length of a write between them.
    private static IEnumerable<byte[]> PiecesOf(byte[] text)
    {
        int rest = text.Length % GroupLimits.PieceBytes;
        byte[] last = new byte[ContentCipher.PaddedLength(rest + 1)];
        text.AsSpan(^rest).CopyTo(last);
        last[rest] = EndMark;
        return text.Chunk(GroupLimits.PieceBytes).Take(text.Length / GroupLimits.PieceBytes).Append(last);
    }

    // The digest is keyed, so that the relay cannot test a guess at the state.
    private static ContentHash DigestOf(ReadOnlySpan<byte> text, byte[] chapterKey) =>
        ContentHash.FromDigest(GroupCrypto.Labelled("digest").Hash(ContentHash.Of(text)).ToKey(chapterKey));

    // The key depends on the digest, so one key never encrypts two texts.
    private static byte[] KeyFor(byte[] chapterKey, ContentHash digest, int index) => GroupCrypto.Labelled("base").Hash(digest).Int(index).ToKey(chapterKey);

    private const byte EndMark = 1;
}
