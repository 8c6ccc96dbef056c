using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Dag;

public class HeaderTests
{
    private const string A = "YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGk=";
    private const string B = "pjJqooXG9SJCwPBngicc8Xpu44+D6FKSsh54cY96HmI=";

    [Fact]
    public void An_entry_header_is_written_as_canonical_JSON_and_round_trips() => Prop.ForAll(
        Gen.Choose(0, 40).SelectMany(n => Gen.Choose(0, int.MaxValue).ArrayOf(n)).ToArbitrary(),
        numbers =>
        {
            var prev = Position.Of([.. numbers.Select(n => ContentHash.Of(BitConverter.GetBytes(n)))]);
            var header = new Header(ContentHash.Of([1]), prev);
            var text = new JsonBuffer();
            header.Write(text);
            Assert.True(LiteralReader.TryRead(text.Written, out var literal, out _));
            Assert.Equal(CanonicalJson.Write(literal), text.Written.ToArray());
            Assert.Equal(CanonicalJson.Hash(literal), header.Hash);
            Assert.Equal(prev.ToLiteral(), ((Literal.Map)literal)["prevEntryHashes"]);
            Assert.True(Header.TryRead(literal, out var read, out _));
            Assert.Equal((header.Hash, header.PayloadHash, header.PrevEntryHashes), (read.Hash, read.PayloadHash, read.PrevEntryHashes));
        }).QuickCheckThrowOnFailure();

    [Theory]
    [InlineData("7")]
    [InlineData("[]")]
    [InlineData("{}")]
    [InlineData("{\"payloadHash\":\"" + A + "\"}")]
    [InlineData("{\"prevEntryHashes\":{}}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHashes\":{},\"extra\":1}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHash\":{}}")]
    [InlineData("{\"payloadHash\":1,\"prevEntryHashes\":{}}")]
    [InlineData("{\"payloadHash\":\"abc=\",\"prevEntryHashes\":{}}")]
    [InlineData("{\"payloadHash\":\"YeG+SWyMfUqORJixEoqT++55nDRqVnnbbttTptLaNGl=\",\"prevEntryHashes\":{}}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHashes\":[\"" + B + "\"]}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHashes\":\"\"}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHashes\":{\"" + B + "\":\"x\"}}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHashes\":{\"" + B + "\":true}}")]
    [InlineData("{\"payloadHash\":\"" + A + "\",\"prevEntryHashes\":{\"x\":\"\"}}")]
    public void Parsing_refuses_an_entry_header_with_missing_extra_or_malformed_fields(string text)
    {
        Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(text), out var literal, out _));
        Assert.False(Header.TryRead(literal, out _, out var why));
        Assert.Equal(RejectCode.Malformed, why.Code);
    }

    [Fact]
    public void Parsing_refuses_an_entry_header_with_too_many_predecessors()
    {
        Assert.True(Header.TryRead(WithPrev(Limits.PrevEntryHashesReadMax), out _, out _));
        Assert.False(Header.TryRead(WithPrev(Limits.PrevEntryHashesReadMax + 1), out _, out var why));
        Assert.Equal(RejectCode.OverLimit, why.Code);

        static Literal WithPrev(int count) => Literal.Map.Of(
            ("payloadHash", A),
            ("prevEntryHashes", Position.Of([.. Enumerable.Range(0, count).Select(i => ContentHash.Of(BitConverter.GetBytes(i)))]).ToLiteral()));
    }

    [Fact]
    public void Parsing_refuses_null_as_an_entry_header_or_a_set_of_history_heads()
    {
        Assert.False(Header.TryRead(null, out _, out _));
        Assert.False(Position.TryRead(null, 10, out _, out _));
    }

    [Fact]
    public void Sets_of_history_heads_are_equal_regardless_of_the_order_and_repetition_of_their_hashes()
    {
        ContentHash a = ContentHash.Parse(A), b = ContentHash.Parse(B);
        Assert.Equal(Position.Of(a, b), Position.Of(b, a, b, a));
        Assert.Equal(Position.Of(a, b).GetHashCode(), Position.Of(b, a).GetHashCode());
        Assert.Equal([a, b], Position.Of(b, a));
        Assert.NotEqual(Position.Of(a), Position.Of(b));
        Assert.True(Position.Of(a, b).Contains(b));
        Assert.False(Position.Of(a).Contains(b));
        Assert.Same(Position.Empty, Position.Of());
    }
}
