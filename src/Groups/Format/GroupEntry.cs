namespace Hhs.Groups;

/// <summary>One signed entry of a group: a request, a seal, a takeover, a key, a welcome or a transaction.</summary>
/// <remarks>
/// Shape: its kind, its author's public key, its body, and a signature of its id. The id covers the group and all but the signature.
/// An instance is well formed, but its signatures are verified only by <see cref="IsSigned"/>, so that cheaper checks can come first.
/// Source: docs/protocol/groups.md#entries.
/// </remarks>
internal sealed class GroupEntry
{
    private readonly ContentHash _group;
    private readonly PublicKey _key;

    private GroupEntry(ContentHash group, ReadOnlyMemory<byte> bytes, PublicKey key, EntryBody body)
    {
        (_group, Bytes, _key, Body) = (group, bytes, key, body);
        Id = IdOf(group, bytes.Span[..^SignatureCheck.Bytes]);
    }

    public ContentHash Id { get; }

    public ReadOnlyMemory<byte> Bytes { get; }

    public EntryBody Body { get; }

    public KeyId Author => _key.KeyId;

    /// <summary>The author's signature, and those inside the body.</summary>
    public IReadOnlyList<SignatureCheck> Signatures =>
        field ??= [new(_key, MessageOf(Id), Bytes[^SignatureCheck.Bytes..]), .. Body.InnerSignatures(_group, Author)];

    public bool IsSigned => Signatures.All(signature => signature.IsValid);

    /// <summary>Signs a body. <paramref name="group"/> is all zeros for <c>create</c>.</summary>
    /// <exception cref="ArgumentException">A field is beyond its bound.</exception>
    public static GroupEntry Sign(ContentHash group, EntryBody body, SecretKey author)
    {
        var writer = new FieldWriter().Byte((int)body.Kind).Key(author.PublicKey);
        body.Write(writer);
        writer.Fixed(author.Sign(MessageOf(IdOf(group, writer.Written))));
        var entry = TryRead(group, writer.ToArray(), out var why) ?? throw new ArgumentException(why.Detail, nameof(body));
        entry.Signatures[0].MarkValid();
        return entry;
    }

    /// <summary>Parses untrusted bytes. Returns null and the reason if they are malformed.</summary>
    public static GroupEntry? TryRead(ContentHash group, ReadOnlyMemory<byte> bytes, out Reject why)
    {
        var reader = new FieldReader(bytes);
        var kind = (EntryKind)reader.Byte((int)EntryKind.Create, (int)EntryKind.Transaction, "the kind of an entry");
        var key = reader.Key();
        var body = EntryBody.Read(kind, reader, group);
        reader.Fixed(SignatureCheck.Bytes);
        why = reader.Error ?? default;
        return reader.Error is null ? new(group, bytes, key, body) : null;
    }

    /// <summary>Reads an entry that is a field. Returns null after an error, which the reader then has.</summary>
    public static GroupEntry? Read(ContentHash group, FieldReader reader)
    {
        var entry = TryRead(group, reader.Bytes(), out var why);
        if (entry is null) reader.Fail(why.Code, why.Detail);
        return entry;
    }

    /// <summary>Parses an entry from the local store.</summary>
    public static GroupEntry ReadStored(ContentHash group, ReadOnlyMemory<byte> bytes) =>
        TryRead(group, bytes, out var why) ?? throw new InvalidDataException($"a stored entry of a group is damaged: {why.Detail}");

    private static ContentHash IdOf(ContentHash group, ReadOnlySpan<byte> unsigned) => GroupCrypto.Labelled("entry").Hash(group).Fixed(unsigned).ToHash();

    private static byte[] MessageOf(ContentHash id) => GroupCrypto.Labelled("signature").Hash(id).ToArray();
}
