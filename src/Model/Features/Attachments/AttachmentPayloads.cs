using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model;

/// <summary>
/// Builds and parses the payloads in an attached file's log.
/// The first payload lists the hashes of the file's pieces, and each later payload holds one encrypted piece.
/// </summary>
/// <remarks>Source: docs/protocol/attachments.md#the-object.</remarks>
internal static class AttachmentPayloads
{
    /// <summary>Returns the payload of an attachment's first entry, which lists the hashes of the file's pieces.</summary>
    /// <param name="hashes">The concatenated payload hashes of all pieces.</param>
    public static Literal.Map Create(ReadOnlySpan<byte> hashes) =>
        Literal.Map.Of(("action", "create"), ("pieces", Convert.ToBase64String(hashes)), ("type", AttachmentType.Id));

    /// <summary>Returns the payload for an encrypted piece. The array is not copied, so do not change it afterwards.</summary>
    public static Literal.Map Piece(byte[] ciphertext) => Literal.Map.Of(("action", "piece"), ("bytes", new Literal.String(ciphertext)));

    /// <summary>
    /// Returns the number of pieces in an attached file, given the payload of the attachment's first entry. Returns null if that payload is invalid.
    /// </summary>
    public static int? PieceCountOf(Literal create)
    {
        if (create is not Literal.Map { Count: 3 } map || map.Text("action") != "create" || map.Text("type") != AttachmentType.Id) return null;
        if (DecodedLength(map.Text("pieces")) is not { } bytes || bytes % ContentHash.SizeBytes != 0) return null;
        return bytes / ContentHash.SizeBytes is var count and <= PieceCodec.CountMax ? count : null;
    }

    /// <summary>Returns true if the payload has the format of one encrypted piece of an attached file.</summary>
    public static bool IsPiece(Literal payload) =>
        BytesOf(payload) is { } text && (text.Bytes?.Length ?? DecodedLength(text.Value)) is > 0 and <= PieceCodec.EncryptedBytes;

    /// <summary>Returns true if stored JSON starts like one of an attachment's payloads.</summary>
    public static bool IsAttachmentJson(ReadOnlyMemory<byte> json) =>
        PieceJson.CiphertextOf(json) is not null || json.Span.StartsWith(PieceJson.Opening) || json.Span.StartsWith(CreateOpening);

    /// <summary>
    /// Extracts the encrypted bytes from the JSON payload of one piece of an attached file.
    /// Returns false unless <see cref="PieceJson"/> can rebuild exactly the same JSON from those bytes.
    /// </summary>
    public static bool TryReadPiece(ReadOnlyMemory<byte> json, [NotNullWhen(true)] out byte[]? ciphertext)
    {
        ciphertext = PieceJson.CiphertextOf(json) is { Length: > 0 and <= PieceCodec.EncryptedBytes } existing ? existing : null;
        if (ciphertext is not null) return true;
        if (!json.Span.StartsWith(PieceJson.Opening) || !json.Span[PieceJson.Opening.Length..].EndsWith(PieceJson.Closing)) return false;
        var text = json.Span[PieceJson.Opening.Length..^PieceJson.Closing.Length];
        int length = (text.Length / 4 * 3) - (text.Length - text.TrimEnd((byte)'=').Length);
        if (text.Length % 4 != 0 || length is <= 0 or > PieceCodec.EncryptedBytes) return false;
        var bytes = new byte[length];
        if (Base64.DecodeFromUtf8(text, bytes, out _, out int written) != OperationStatus.Done || written != length) return false;
        if (CanonicalBase64.IsCanonical(text, bytes)) ciphertext = bytes;
        return ciphertext is not null;
    }

    /// <summary>
    /// Returns the JSON text of any payload. If the payload came from <see cref="Piece"/>, the text is generated only when it is read.
    /// See <see cref="PieceJson"/>.
    /// </summary>
    public static ReadOnlyMemory<byte> TextOf(Literal payload) =>
        BytesOf(payload)?.Bytes is { } ciphertext ? PieceJson.Of(ciphertext) : JsonText.Write(payload);

    /// <summary>
    /// Returns the decoded length of Base64 text, or null unless the text is exactly what an encoder would write.
    /// Such text can be rebuilt from its bytes, so a store can keep only the bytes.
    /// </summary>
    public static int? DecodedLength(string? text) =>
        text is not null && Base64.IsValid(text, out int bytes) && Base64.GetMaxEncodedToUtf8Length(bytes) == text.Length ? bytes : null;

    private static Literal.String? BytesOf(Literal payload) =>
        payload is Literal.Map { Count: 2 } map && map.Text("action") == "piece" ? map["bytes"] as Literal.String : null;

    private static ReadOnlySpan<byte> CreateOpening => "{\"action\":\"create\",\"pieces\":\""u8;
}
