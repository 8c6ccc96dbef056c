using System.Buffers;
using System.Buffers.Text;
using System.Runtime.InteropServices;

namespace Hhs.Model.Json;

/// <summary>The JSON text of an attachment piece, which is generated only when it is read.</summary>
/// <remarks>
/// Messages and stores need only the encrypted bytes, and the text is long enough for the large object heap. As a <c>ReadOnlyMemory</c>, it can be passed
/// like any other payload, and its length is known without generating it. Reading <c>Span</c> generates the text, so try <see cref="CiphertextOf"/> first.
/// </remarks>
internal sealed class PieceJson(byte[] ciphertext) : MemoryManager<byte>
{
    private readonly byte[] _ciphertext = ciphertext;

    public static ReadOnlySpan<byte> Opening => "{\"action\":\"piece\",\"bytes\":\""u8;

    public static ReadOnlySpan<byte> Closing => "\"}"u8;

    private int Length => Opening.Length + Base64.GetMaxEncodedToUtf8Length(_ciphertext.Length) + Closing.Length;

    private byte[] Text => field ??= JsonText.Write(Literal.Map.Of(("action", "piece"), ("bytes", new Literal.String(_ciphertext))));

    /// <summary>Returns the lazy JSON of an encrypted piece. The array is not copied, so do not change it afterwards.</summary>
    public static ReadOnlyMemory<byte> Of(byte[] ciphertext)
    {
        var json = new PieceJson(ciphertext);
        return json.CreateMemory(json.Length);
    }

    /// <summary>Returns the encrypted piece if the memory is an unsliced result of <see cref="Of"/>, and otherwise null.</summary>
    public static byte[]? CiphertextOf(ReadOnlyMemory<byte> json) =>
        MemoryMarshal.TryGetMemoryManager(json, out PieceJson? piece) && json.Length == piece.Length ? piece._ciphertext : null;

    public override Span<byte> GetSpan() => Text;

    public override MemoryHandle Pin(int elementIndex = 0) => Text.AsMemory(elementIndex).Pin();

    public override void Unpin() { }   // The handle from Pin unpins the array itself.

    protected override void Dispose(bool disposing) { }
}
