using Hhs.Actors.Tests.Journal;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Attachments;

/// <summary>Pieces go as bytes from message to store and back, and all that others see is what their text would give.</summary>
public sealed class PieceCostTests
{
    [Fact]
    public void An_attachment_piece_held_as_bytes_has_the_same_value_and_hash_as_its_Base64_form()
    {
        foreach (byte[] box in Boxes())
        {
            Literal held = AttachmentPayloads.Piece(box), plain = Plain(box);
            Assert.Equal(plain, held);
            Assert.Equal(plain.GetHashCode(), held.GetHashCode());
            Assert.Equal(CanonicalJson.Hash(plain), CanonicalJson.Hash(held));
            Assert.Equal(AttachmentPayloads.IsPiece(plain), AttachmentPayloads.IsPiece(held));
            Assert.Equal(JsonText.Write(plain), AttachmentPayloads.TextOf(held).ToArray());
            Assert.Equal(AttachmentPayloads.IsPiece(plain), AttachmentPayloads.TryReadPiece(PieceJson.Of(box), out _));
            Assert.Null(PieceJson.CiphertextOf(PieceJson.Of(box)[1..]));
        }
    }

    [Fact, Trait("Category", "Long")]
    public void Attachment_pieces_held_as_bytes_are_packed_like_their_JSON_text_and_round_trip()
    {
        byte[][] boxes = [.. Boxes()];
        foreach (byte[][] together in boxes.Chunk(1).Concat(boxes.Chunk(3)))
        {
            byte[][] texts = [.. together.Select(box => JsonText.Write(Plain(box)))];
            byte[] packed = Pack(together.Select(PieceJson.Of));
            Assert.Equal(Pack(texts.Select(text => (ReadOnlyMemory<byte>)text)), packed);
            int bytes = texts.Sum(text => text.Length);
            Assert.Equal(texts, Unpack(packed, bytes));
            Assert.True(Unpack(packed, bytes - 1).Count < texts.Length);
            Assert.True(Unpack(packed[..^1], bytes).Count < texts.Length);
        }
    }

    // Replicas have to agree on this, whatever a later runtime's decoder lets pass.
    [Fact]
    public void Only_canonical_Base64_is_accepted_in_an_attachment_piece()
    {
        string[] ends = [""];
        for (int length = 1; length <= 5; length++) ends = [.. ends.SelectMany(end => "ABEQ/= \u0141".Select(digit => end + digit)).Append("")];
        var anyLast = Enumerable.Range(0, 128).SelectMany(digit => new[] { $"A{(char)digit}==", $"AA{(char)digit}=", $"AAA{(char)digit}" });
        byte[] bytes = new byte[64];
        foreach (string text in ends.Concat(anyLast).SelectMany(end => new[] { end, new string('x', 40) + end, end + "AAAA" }))
        {
            bool isCanonical = Convert.TryFromBase64String(text, bytes, out int length) && Convert.ToBase64String(bytes, 0, length) == text;
            Assert.True((isCanonical ? length : (int?)null) == AttachmentPayloads.DecodedLength(text), text);
        }
    }

    [Fact]
    public void An_attachment_piece_over_the_payload_size_limit_is_refused()
    {
        var message = Message(new(default, Position.Empty, PieceJson.Of(SampleFiles.Bytes(Limits.PayloadBytesMax / 4 * 3))), new());
        Assert.False(message.TryRead(out _, out _, out var why));
        Assert.Equal(RejectCode.OverLimit, why.Code);
    }

    [Fact]
    public void An_attachment_piece_is_received_stored_and_forwarded_without_allocating_its_Base64_text()
    {
        byte[][] boxes = [.. SampleFiles.Bytes(8 * PieceCodec.EncryptedBytes).Chunk(PieceCodec.EncryptedBytes)];
        byte[] hashes = [.. boxes.SelectMany(box => CanonicalJson.Hash(Plain(box)).ToBytes())];
        var last = Entry.Make(AttachmentPayloads.Create(hashes), Position.Empty);
        var id = last.Hash;
        using var store = new ScratchStore();
        using var journal = store.Open();
        var payloads = new PayloadStore(id, journal, 1 << 20);
        var local = new LocalObject(Replica.Empty(id, payloads, TypeRegistry.BuiltIn), payloads);
        var buffer = new JsonBuffer();
        Store(last);
        long least = long.MaxValue;   // the first pieces make buffers grow
        for (int number = 1; number <= boxes.Length; number++)
        {
            var message = Message(new(default, Position.Of(last.Hash), JsonText.Write(Plain(boxes[number - 1]))), buffer);
            byte[] received = buffer.Written.ToArray();
            buffer.Clear();
            long before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(message.TryRead(out var entries, out _, out _));
            Store(last = entries[0].Entry);
            Assert.True(payloads.TryReadUncached(last.Hash, number, out var json));
            EntriesWriter.WriteResponse(Request, 0, [new(last.Header, json)], buffer);
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.Equal(received, buffer.Written.ToArray());
        }
        // Five copies of the bytes. One text would add more than another.
        Assert.InRange(least, PieceCodec.Bytes, 6 * PieceCodec.Bytes);

        void Store(Entry entry)
        {
            Assert.Empty(local.Judge([entry]).Refused);
            var unstored = local.TakeNextUnstored();
            journal.Append([new(id, unstored)]);
            local.MarkStored(unstored);
        }
    }

    // Short ones, one that is as long as a hash, and some whose Base64 looks like a word are packed in other ways.
    private static IEnumerable<byte[]> Boxes()
    {
        var random = new Random(1);
        foreach (int length in Enumerable.Range(0, 70).Concat([PieceCodec.EncryptedBytes - 1, PieceCodec.EncryptedBytes, PieceCodec.EncryptedBytes + 1]))
        {
            byte[] box = new byte[length];
            random.NextBytes(box);
            yield return box;
            yield return [.. new byte[random.Next(44, 50)], .. box];
        }
    }

    private static Literal.Map Plain(byte[] box) => Literal.Map.Of(("action", "piece"), ("bytes", Convert.ToBase64String(box)));

    private static byte[] Pack(IEnumerable<ReadOnlyMemory<byte>> texts)
    {
        var packer = new TextPacker();
        foreach (var text in texts) packer.Add(text);
        return packer.ToArray();
    }

    private static List<byte[]> Unpack(byte[] packed, int bytesMax)
    {
        List<byte[]> texts = [];
        if (!TextUnpacker.TryOpen(packed, bytesMax, out var unpacker, out _)) return texts;
        while (unpacker.TryReadNext(out var json, out _)) texts.Add(json.ToArray());
        return texts;
    }

    private static EntriesMessage Message(EntryText entry, JsonBuffer buffer)
    {
        buffer.Clear();
        EntriesWriter.WriteResponse(Request, 0, [entry], buffer);
        Assert.True(EntriesMessage.TryOpen(buffer.Written.ToArray(), out var message, out _));
        return message;
    }

    private const string Request = "0123456789abcdef";
}
