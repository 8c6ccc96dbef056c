using System.Buffers;
using System.Buffers.Text;
using System.Runtime.InteropServices;

namespace Hhs.Model;

/// <summary>The JSON payload of one encrypted piece of an attached file. The JSON text is generated only when somebody reads it.</summary>
/// <remarks>
/// Messages and stores need only the encrypted bytes, and the text is so long that it would be allocated on the large object heap.
/// This class backs a <c>ReadOnlyMemory</c>, so it can be passed like any other payload, and its length is known without generating the text.
/// Reading <c>Span</c> generates the text, so try <see cref="CiphertextOf"/> first.
/// </remarks>
internal sealed class PieceJson(byte[] ciphertext) : MemoryManager<byte>
{
    private readonly byte[] _ciphertext = ciphertext;

    public static ReadOnlySpan<byte> Opening => "{\"action\":\"piece\",\"bytes\":\""u8;

    public static ReadOnlySpan<byte> Closing => "\"}"u8;

    private int Length => Opening.Length + Base64.GetMaxEncodedToUtf8Length(_ciphertext.Length) + Closing.Length;

    private byte[] Text => field ??= JsonText.Write(Literal.Map.Of(("action", "piece"), ("bytes", new Literal.String(_ciphertext))));

    /// <summary>
    /// Returns the JSON payload for one encrypted piece of an attached file. The text is generated only when it is read.
    /// The array is not copied, so do not change it afterwards.
    /// </summary>
    public static ReadOnlyMemory<byte> Of(byte[] ciphertext)
    {
        var json = new PieceJson(ciphertext);
        return json.CreateMemory(json.Length);
    }

    /// <summary>
    /// Returns the encrypted bytes that were passed to <see cref="Of"/>, without generating the JSON text.
    /// Returns null if the memory did not come from that method, or is only a slice of its result.
    /// </summary>
    public static byte[]? CiphertextOf(ReadOnlyMemory<byte> json) =>
        MemoryMarshal.TryGetMemoryManager(json, out PieceJson? piece) && json.Length == piece.Length ? piece._ciphertext : null;

    public override Span<byte> GetSpan() => Text;

    public override MemoryHandle Pin(int elementIndex = 0) => Text.AsMemory(elementIndex).Pin();

    public override void Unpin() { }   // Nothing to do: the handle that Pin returns unpins the array when it is disposed.

    protected override void Dispose(bool disposing) { }
}
