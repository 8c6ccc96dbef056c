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

    /// <summary>The payload of a sealed piece.</summary>
    public static Literal.Map Piece(ReadOnlySpan<byte> box) => Literal.Map.Of(("action", "piece"), ("bytes", Convert.ToBase64String(box)));

    /// <summary>Number of pieces that a create payload lists; null if it is no valid one of an attachment.</summary>
    public static int? PiecesOf(Literal create)
    {
        if (create is not Literal.Map { Count: 3 } map || map.Text("action") != "create" || map.Text("type") != AttachmentType.Id) return null;
        if (BytesIn(map.Text("pieces")) is not { } bytes || bytes % ContentHash.SizeBytes != 0) return null;
        return bytes / ContentHash.SizeBytes is var count and <= Pieces.CountMax ? count : null;
    }

    /// <summary>Whether a payload has the form of a piece.</summary>
    public static bool IsPiece(Literal payload) =>
        payload is Literal.Map { Count: 2 } map && map.Text("action") == "piece" && BytesIn(map.Text("bytes")) is > 0 and <= Pieces.SealedBytes;

    /// <summary>Whether stored JSON text begins as the payloads of attachments do.</summary>
    public static bool IsText(ReadOnlySpan<byte> json) => json.StartsWith(PieceOpening) || json.StartsWith(CreateOpening);

    /// <summary>The sealed piece in stored JSON text; false unless <see cref="PieceText"/> gives the same text back.</summary>
    public static bool TryReadPiece(ReadOnlySpan<byte> json, [NotNullWhen(true)] out byte[]? box)
    {
        box = null;
        if (json.Length <= PieceOpening.Length + Closing.Length || !json.StartsWith(PieceOpening) || !json.EndsWith(Closing)) return false;
        var text = json[PieceOpening.Length..^Closing.Length];
        int length = (text.Length / 4 * 3) - (text.Length - text.TrimEnd((byte)'=').Length);
        if (text.Length % 4 != 0 || length is <= 0 or > Pieces.SealedBytes) return false;
        var bytes = new byte[length];
        if (Base64.DecodeFromUtf8(text, bytes, out _, out int written) != OperationStatus.Done || written != length) return false;
        if (Base64Spelling.IsCanonical(text, bytes)) box = bytes;
        return box is not null;
    }

    /// <summary>The JSON text of <see cref="Piece"/>, which is its canonical text too.</summary>
    public static byte[] PieceText(ReadOnlySpan<byte> box)
    {
        var json = new byte[PieceOpening.Length + Base64.GetMaxEncodedToUtf8Length(box.Length) + Closing.Length];
        PieceOpening.CopyTo(json);
        Base64.EncodeToUtf8(box, json.AsSpan(PieceOpening.Length), out _, out _);
        Closing.CopyTo(json.AsSpan(^Closing.Length));
        return json;
    }

    /// <summary>Number of bytes in Base64 text; null unless it is their one spelling. So a store may keep the bytes in its place.</summary>
    public static int? BytesIn(string? text)
    {
        if (text is null || text.Length % 4 != 0) return null;
        var digits = text.AsSpan().TrimEnd('=');
        int padding = text.Length - digits.Length;
        if (padding > 2 || digits.ContainsAnyExcept(Digits)) return null;
        bool hasSpareBits = padding > 0 && Alphabet.IndexOf(digits[^1], StringComparison.Ordinal) % (1 << (2 * padding)) != 0;
        return hasSpareBits ? null : (text.Length / 4 * 3) - padding;
    }

    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static readonly SearchValues<char> Digits = SearchValues.Create(Alphabet);

    private static ReadOnlySpan<byte> CreateOpening => "{\"action\":\"create\",\"pieces\":\""u8;
    private static ReadOnlySpan<byte> PieceOpening => "{\"action\":\"piece\",\"bytes\":\""u8;
    private static ReadOnlySpan<byte> Closing => "\"}"u8;
}
