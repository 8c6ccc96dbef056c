using Hhs.Model.Types.Sealed;

namespace Hhs.Groups;

/// <summary>A device's write as it is encrypted: its number, and the JSON of its transaction.</summary>
internal sealed record PlainWrite(KeyId Device, long Number, ReadOnlyMemory<byte> Json)
{
    /// <summary>Returns the id that apps know. It stays the same when the write is encrypted again for a later chapter.</summary>
    public ContentHash IdIn(ContentHash group) => GroupCrypto.Labelled("write").Hash(group).KeyId(Device).Long(Number).Fixed(Json.Span).ToHash();
}

/// <summary>Pads, encrypts and decrypts transactions. Source: docs/protocol/groups.md#transactions.</summary>
internal static class TransactionCipher
{
    /// <summary>Encrypts a write. The salt follows from the text, so even a restored device never uses one key for two texts.</summary>
    public static ChapterEntry.Transaction Encrypt(PlainWrite write, ContentHash chapter, ContentHash after, byte[] chapterKey)
    {
        var plain = new FieldWriter().Long(write.Number).Bytes(write.Json.Span);
        plain.Fixed(new byte[ContentCipher.PaddedLength(plain.Length) - plain.Length]);
        var salt = ContentHash.FromDigest(GroupCrypto.Labelled("salt").KeyId(write.Device).Hash(after).Fixed(plain.Written).ToKey(chapterKey));
        return new(chapter, after, salt, GroupCrypto.Encrypt(KeyFor(chapterKey, write.Device, salt), plain.Written));
    }

    /// <summary>Returns the write of a transaction entry, or null if it does not open or is padded wrongly. All readers get the same result.</summary>
    public static PlainWrite? TryDecrypt(GroupEntry entry, byte[] chapterKey)
    {
        var transaction = (ChapterEntry.Transaction)entry.Body;
        if (GroupCrypto.TryDecrypt(KeyFor(chapterKey, entry.Author, transaction.Salt), transaction.Box.Span) is not { } plain) return null;
        var reader = new FieldReader(plain);
        var write = new PlainWrite(entry.Author, reader.Long(), reader.Bytes());
        int length = HeaderBytes + write.Json.Length;
        bool isZero = !reader.Fixed(ContentCipher.PaddedLength(length) - length).Span.ContainsAnyExcept((byte)0);
        return isZero && reader.Error is null ? write : null;
    }

    private static byte[] KeyFor(byte[] chapterKey, KeyId author, ContentHash salt) =>
        GroupCrypto.Labelled("transaction").KeyId(author).Hash(salt).ToKey(chapterKey);

    private const int HeaderBytes = sizeof(long) + sizeof(int);
}
