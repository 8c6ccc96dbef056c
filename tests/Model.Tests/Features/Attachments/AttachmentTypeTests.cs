using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Model.Tests.Types.Attachments;

public sealed class AttachmentTypeTests
{
    private static readonly Literal.Map First = AttachmentPayloads.Piece([1]), Second = AttachmentPayloads.Piece([2]);

    [Fact]
    public void Attachment_padding_encryption_and_ids_match_the_test_vectors()
    {
        var vectors = Vector.File("attachments.json");
        foreach (var one in vectors.GetProperty("padded").EnumerateArray())
        {
            long size = one.GetProperty("size").GetInt64();
            Assert.Equal((one.GetProperty("length").GetInt64(), one.GetProperty("pieces").GetInt32()), (PieceCodec.PaddedLength(size), PieceCodec.CountOf(size)));
        }
        foreach (var one in vectors.GetProperty("files").EnumerateArray())
        {
            var reference = one.GetProperty("reference");
            (byte[] key, int size) = (reference.GetProperty("key").GetBytesFromBase64(), reference.GetProperty("size").GetInt32());
            byte[] file = [.. Enumerable.Range(0, (int)PieceCodec.PaddedLength(size)).Select(i => (byte)(i < size ? i % 251 : 0))];
            Literal.Map[] pieces = [.. file.Chunk(PieceCodec.Bytes).Select((piece, k) => AttachmentPayloads.Piece(PieceCodec.Encrypt(key, k, piece)))];
            Assert.Equal(one.GetProperty("create").AsLiteral(), Listing(pieces));
            var replica = MemoryReplica.Of(Listing(pieces));
            Assert.Equal(reference.Text("attachment"), replica.Replica.Id.ToString());
            Assert.Equal(one.Texts("entries"), pieces.Select(piece => replica.Append(piece).ToString()).ToArray());
        }
    }

    [Fact]
    public void An_attachment_of_the_maximum_size_has_the_maximum_number_of_pieces() =>
        Assert.Equal((PieceCodec.CountMax, PieceCodec.CountMax + 512), (PieceCodec.CountOf(PieceCodec.FileBytesMax), PieceCodec.CountOf(PieceCodec.FileBytesMax + 1)));

    [Fact]
    public void An_attachment_piece_decrypts_only_with_its_own_key_and_piece_number()
    {
        byte[] key = new byte[32], box = PieceCodec.Encrypt(key, 3, [7]);
        Assert.Equal([7], PieceCodec.Decrypt(key, 3, box));
        Assert.Null(PieceCodec.Decrypt(key, 4, box));
        Assert.Null(PieceCodec.Decrypt([.. key[1..], 1], 3, box));
        Assert.Null(PieceCodec.Decrypt(key, 3, box.AsSpan(0, 15)));
    }

    [Fact]
    public void An_attachment_accepts_only_the_file_pieces_that_it_lists_and_only_in_order()
    {
        var replica = MemoryReplica.Of(Listing(First, Second));
        var id = replica.Replica.Id;
        AssertRefused(replica, Second, id);
        AssertRefused(replica, First.With("nonce", "n"), id);
        AssertRefused(replica, First);
        var first = replica.Append(First);
        replica = replica.Reopen();
        AssertRefused(replica, Second, id);
        AssertRefused(replica, Second, id, first);
        AssertRefused(replica, First, first);
        var second = replica.Append(Second);
        AssertRefused(replica, Second, second);
        Assert.Equal([AttachmentType.MarkerTag], replica.Log.TagsOf(0));
        Assert.Empty(replica.Log.TagsOf(2));
    }

    [Theory]
    [InlineData("AQ==", true), InlineData("AQI=", true), InlineData("AQID", true)]
    [InlineData("", false), InlineData("AQ", false), InlineData("AR==", false), InlineData("AQJ=", false), InlineData("A===", false)]
    [InlineData("====", false), InlineData("AQ==AQ==", false), InlineData("AQID    ", false), InlineData("    AQID", false), InlineData("AQ-_", false)]
    public void An_attachment_piece_is_accepted_only_if_its_bytes_are_canonical_Base64(string text, bool isValid)
    {
        var piece = First.With("bytes", text);
        var replica = MemoryReplica.Of(Listing(piece));
        Assert.Equal(isValid, replica.Admit(Entry.Make(piece, replica.Log.Frontier)) is Judgement.Admitted);
        Assert.Equal(isValid, AttachmentPayloads.TryReadPiece(JsonText.Write(piece), out byte[]? box));
        if (isValid) Assert.Equal(JsonText.Write(piece), PieceJson.Of(box!).ToArray());
    }

    [Fact]
    public void An_attachment_is_refused_if_its_create_payload_is_malformed_or_nested_in_another_object()
    {
        foreach (var create in (Literal.Map[])[AttachmentPayloads.Create(new byte[33]), Listing().With("seed", "s"), Listing().With("pieces", 0)])
            AssertRefused(new(Entry.Make(create, Position.Empty).Hash), create);
        var record = MemoryReplica.Of(RecordPayloads.Create("r"));
        AssertRefused(record, RecordPayloads.Add("file", Listing()), record.Replica.Id);
    }

    private static Literal.Map Listing(params Literal.Map[] pieces) =>
        AttachmentPayloads.Create([.. pieces.SelectMany(piece => CanonicalJson.Hash(piece).ToBytes())]);

    private static void AssertRefused(MemoryReplica replica, Literal.Map payload, params ContentHash[] on) =>
        Assert.Equal(RejectCode.InvalidOperation, Assert.IsType<Judgement.Refused>(replica.Admit(Entry.Make(payload, Position.Of(on)))).Why.Code);
}
