using System.Buffers;
using System.Buffers.Text;
using System.Runtime.InteropServices;

namespace Hhs.Model.Json;

/// <summary>JSON text of an attachment's piece that is written only when somebody reads it.</summary>
/// <remarks>
/// Messages and stores hold the sealed bytes, and the text is so long that it goes to the large object heap. As memory it passes
/// wherever a payload does, and tells its length for free. Its <c>Span</c> writes the text, so ask <see cref="BoxOf"/> first.
/// </remarks>
internal sealed class PieceJson(byte[] box) : MemoryManager<byte>
{
    private readonly byte[] _box = box;

    public static ReadOnlySpan<byte> Opening => "{\"action\":\"piece\",\"bytes\":\""u8;

    public static ReadOnlySpan<byte> Closing => "\"}"u8;

    private int Length => Opening.Length + Base64.GetMaxEncodedToUtf8Length(_box.Length) + Closing.Length;

    private byte[] Text => field ??= JsonText.Write(Literal.Map.Of(("action", "piece"), ("bytes", new Literal.String(_box))));

    /// <summary>The text of a sealed piece, which nobody may change from now on.</summary>
    public static ReadOnlyMemory<byte> Of(byte[] box)
    {
        var json = new PieceJson(box);
        return json.CreateMemory(json.Length);
    }

    /// <summary>The sealed piece of a whole text that <see cref="Of"/> gave; null for any other text.</summary>
    public static byte[]? BoxOf(ReadOnlyMemory<byte> json) =>
        MemoryMarshal.TryGetMemoryManager(json, out PieceJson? piece) && json.Length == piece.Length ? piece._box : null;

    public override Span<byte> GetSpan() => Text;

    public override MemoryHandle Pin(int elementIndex = 0) => Text.AsMemory(elementIndex).Pin();

    public override void Unpin() { }   // the handle is the array's own

    protected override void Dispose(bool disposing) { }
}
