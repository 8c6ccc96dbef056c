using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;

namespace Hhs.Model.Types.Attachments;

/// <summary>Payloads of an attachment: the list of its pieces' hashes, and the pieces.</summary>
/// <remarks>Source: docs/protocol/attachments.md#the-object.</remarks>
internal static class AttachmentPayloads
{
    /// <summary>The create payload.</summary>
    /// <param name="hashes">The payload hashes of all pieces, one after another.</param>
    public static Literal.Map Create(ReadOnlySpan<byte> hashes) =>
        Literal.Map.Of(("action", "create"), ("pieces", Convert.ToBase64String(hashes)), ("type", AttachmentType.Id));

    /// <summary>The payload of a sealed piece, which nobody may change from now on.</summary>
    public static Literal.Map Piece(byte[] box) => Literal.Map.Of(("action", "piece"), ("bytes", new Literal.String(box)));

    /// <summary>Number of pieces that a create payload lists; null if it is no valid one of an attachment.</summary>
    public static int? PiecesOf(Literal create)
    {
        if (create is not Literal.Map { Count: 3 } map || map.Text("action") != "create" || map.Text("type") != AttachmentType.Id) return null;
        if (BytesIn(map.Text("pieces")) is not { } bytes || bytes % ContentHash.SizeBytes != 0) return null;
        return bytes / ContentHash.SizeBytes is var count and <= Pieces.CountMax ? count : null;
    }

    /// <summary>Whether a payload has the form of a piece.</summary>
    public static bool IsPiece(Literal payload) => BytesOf(payload) is { } text && (text.Bytes?.Length ?? BytesIn(text.Value)) is > 0 and <= Pieces.SealedBytes;

    /// <summary>Whether stored JSON text begins as the payloads of attachments do.</summary>
    public static bool IsText(ReadOnlyMemory<byte> json) =>
        PieceJson.BoxOf(json) is not null || json.Span.StartsWith(PieceJson.Opening) || json.Span.StartsWith(CreateOpening);

    /// <summary>The sealed piece in stored JSON text; false unless <see cref="PieceJson"/> gives the same text back.</summary>
    public static bool TryReadPiece(ReadOnlyMemory<byte> json, [NotNullWhen(true)] out byte[]? box)
    {
        box = PieceJson.BoxOf(json) is { Length: > 0 and <= Pieces.SealedBytes } held ? held : null;
        if (box is not null) return true;
        if (!json.Span.StartsWith(PieceJson.Opening) || !json.Span[PieceJson.Opening.Length..].EndsWith(PieceJson.Closing)) return false;
        var text = json.Span[PieceJson.Opening.Length..^PieceJson.Closing.Length];
        int length = (text.Length / 4 * 3) - (text.Length - text.TrimEnd((byte)'=').Length);
        if (text.Length % 4 != 0 || length is <= 0 or > Pieces.SealedBytes) return false;
        var bytes = new byte[length];
        if (Base64.DecodeFromUtf8(text, bytes, out _, out int written) != OperationStatus.Done || written != length) return false;
        if (Base64Spelling.IsCanonical(text, bytes)) box = bytes;
        return box is not null;
    }

    /// <summary>The JSON text of any payload; of one that <see cref="Piece"/> made, a <see cref="PieceJson"/>.</summary>
    public static ReadOnlyMemory<byte> TextOf(Literal payload) => BytesOf(payload)?.Bytes is { } box ? PieceJson.Of(box) : JsonText.Write(payload);

    /// <summary>Number of bytes in Base64 text; null unless it is their one spelling. So a store may keep the bytes in its place.</summary>
    public static int? BytesIn(string? text) =>
        text is not null && Base64.IsValid(text, out int bytes) && Base64.GetMaxEncodedToUtf8Length(bytes) == text.Length ? bytes : null;

    private static Literal.String? BytesOf(Literal payload) =>
        payload is Literal.Map { Count: 2 } map && map.Text("action") == "piece" ? map["bytes"] as Literal.String : null;

    private static ReadOnlySpan<byte> CreateOpening => "{\"action\":\"create\",\"pieces\":\""u8;
}
