namespace Hhs.Model;

/// <summary>The stored JSON of a validated entry that has only content. Its fields are at fixed offsets, so it needs no parsing.</summary>
/// <remarks>All fields are in Base64. A writer can put any string into <see cref="Text"/>, so its reader must decline all other characters.</remarks>
internal readonly ref struct ContentEnvelope(ReadOnlySpan<byte> json)
{
    private readonly ReadOnlySpan<byte> _json = json;

    /// <summary>False if the entry has another layout. The other members are then meaningless.</summary>
    public bool IsUsual => _json.Length >= TextStart + TailBytes
        && _json.StartsWith("{\"action\":\"seal\",\"author\":\""u8)
        && _json[(AuthorStart + HashBytes)..].StartsWith("\",\"content\":{\"epoch\":\""u8)
        && _json[(EpochStart + HashBytes)..].StartsWith("\",\"text\":\""u8)
        && _json[^TailBytes..].StartsWith("\"},\"salt\":\""u8);

    public ReadOnlySpan<byte> Author => _json.Slice(AuthorStart, HashBytes);

    public ReadOnlySpan<byte> Epoch => _json.Slice(EpochStart, HashBytes);

    /// <summary>The ciphertext. If the entry also has keys, they are part of this span, which then is no Base64.</summary>
    public ReadOnlySpan<byte> Text => _json[TextStart..^TailBytes];

    public ReadOnlySpan<byte> Salt => _json.Slice(_json.Length - SaltFromEnd, HashBytes);

    // The numbers are the lengths of the JSON between the values, and the 88 characters of the signature.
    private const int HashBytes = ContentHash.TextLength;
    private const int AuthorStart = 27;
    private const int EpochStart = AuthorStart + HashBytes + 22;
    private const int TextStart = EpochStart + HashBytes + 10;
    private const int SaltFromEnd = HashBytes + 15 + 88 + 2;
    private const int TailBytes = 11 + SaltFromEnd;
}
