namespace Hhs.Groups;

/// <summary>A device's write as it is encrypted: its number, a nonce, and the JSON of its transaction.</summary>
/// <remarks>Ids appear in warnings and logs. The nonce keeps their readers from confirming a guess at the text, even former members.</remarks>
internal sealed record PlainWrite(KeyId Device, long Number, ReadOnlyMemory<byte> Nonce, ReadOnlyMemory<byte> Json)
{
    /// <summary>Makes a device's own write. The nonce is derived, so that a restored device comes to the same id when it repeats an upgrade.</summary>
    /// <remarks>Equal writes with one number get different ids if they have different times.</remarks>
    public static PlainWrite Create(MemberSecret device, ContentHash group, long number, ReadOnlyMemory<byte> json, long? time = null)
    {
        var subject = GroupCrypto.Labelled("nonce").Hash(group).Long(number).Fixed(json.Span);
        byte[] nonce = (time is null ? subject : subject.Long(time.Value)).ToKey(GroupCrypto.RootOf(device));
        return new(device.Signing.KeyId, number, nonce.AsMemory(0, NonceBytes), json);
    }

    public static PlainWrite Read(KeyId device, FieldReader reader) => new(device, reader.Long(), reader.Fixed(NonceBytes), reader.Bytes());

    public FieldWriter Write(FieldWriter writer) => writer.Long(Number).Fixed(Nonce.Span).Bytes(Json.Span);

    /// <summary>Returns the id that apps know. It stays the same when the write is encrypted again for a later chapter.</summary>
    public ContentHash IdIn(ContentHash group) => Write(GroupCrypto.Labelled("write").Hash(group).KeyId(Device)).ToHash();

    public const int NonceBytes = 16;
}

/// <summary>Pads, encrypts and decrypts transactions. Source: docs/protocol/groups.md#transactions.</summary>
internal static class TransactionCipher
{
    /// <summary>Encrypts a write. The salt follows from the text, so even a restored device never uses one key for two texts.</summary>
    public static ChapterEntry.Transaction Encrypt(PlainWrite write, ContentHash chapter, ContentHash after, byte[] chapterKey)
    {
        var plain = write.Write(new());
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
        var write = PlainWrite.Read(entry.Author, reader);
        int length = HeaderBytes + write.Json.Length;
        bool isZero = !reader.Fixed(ContentCipher.PaddedLength(length) - length).Span.ContainsAnyExcept((byte)0);
        return isZero && reader.Error is null ? write : null;
    }

    private static byte[] KeyFor(byte[] chapterKey, KeyId author, ContentHash salt) =>
        GroupCrypto.Labelled("transaction").KeyId(author).Hash(salt).ToKey(chapterKey);

    private const int HeaderBytes = sizeof(long) + PlainWrite.NonceBytes + sizeof(int);
}
