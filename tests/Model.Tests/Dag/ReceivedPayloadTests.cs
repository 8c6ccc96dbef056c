using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Dag;

/// <summary>A received payload is hashed and stored as it came only if writing its value would give the same bytes.</summary>
public sealed class ReceivedPayloadTests
{
    [Theory]
    [InlineData("""{"a":[1,-2.5,0,true],"b":{"c":"ü \" \\ 😀"},"d":1e+21,"e":0.30000000000000004}""", true)]
    [InlineData("[0,1,2,3,4,5,6,7,8,9]", true)]
    [InlineData("[0,1,2,3,4,5,6,7,8,9,10]", false)]
    [InlineData("""{"b":1,"a":2}""", false)]
    [InlineData("""{"a":1,"a":2}""", false)]
    [InlineData("""{"a":1,"a b":2,"ü":{},"€":[]}""", true)]
    [InlineData("""{"a b":1,"a":2}""", false)]
    [InlineData("""{"#":1,"\"":2}""", false)]
    [InlineData("{\"\uff00\":1,\"😀\":2}", false)]
    [InlineData("""{"a": 1}""", false)]
    [InlineData(""" {"a":1}""", false)]
    [InlineData("""{"a":1} """, false)]
    [InlineData("[ ]", false)]
    [InlineData("""["\u000a"]""", false)]
    [InlineData("""["\u0041"]""", false)]
    [InlineData("""["\/"]""", false)]
    [InlineData("[-0]", false)]
    [InlineData("[1.0]", false)]
    [InlineData("[1e2]", false)]
    [InlineData("[0.0000001]", false)]
    [InlineData("[9007199254740993]", false)]
    public void Only_a_canonical_text_is_kept_and_every_text_gives_the_hash_of_its_value(string json, bool isCanonical)
    {
        Assert.Equal(isCanonical, ReadAndCompare(json).CanonicalText is not null);
        Assert.Equal(isCanonical, ReadAndCompare(InItem(json)).CanonicalText is not null);
    }

    [Fact]
    public void An_item_in_a_payload_is_parsed_only_when_it_is_used()
    {
        var entry = Read(InItem("[1.5,true]"))!;
        var item = (Literal.Map)((Literal.Map)((Literal.Map)entry.Payload)["fields"]!)["key/"]!;
        Assert.True(PayloadValue.IsWithinLimit(item));
        Assert.NotNull(item.UnparsedText);
        Assert.Equal(new Literal.Array(1.5, true), item["value"]);
        Assert.Null(item.UnparsedText);
    }

    [Fact]
    public void A_damaged_item_is_accepted_only_if_the_parser_accepts_it()
    {
        string valid = InItem("""{"a":[-0.5,10,false,{}],"ab":"x\"y","b":0}""");
        for (int at = 0; at < valid.Length; at++)
        {
            var replaced = "{}[],:\"\\ -.019eatn\n".SelectMany(other => new[] { valid.Insert(at, $"{other}"), valid.Remove(at, 1).Insert(at, $"{other}") });
            foreach (string json in replaced.Append(valid[..at]).Append(valid.Remove(at, 1)))
            {
                if (LiteralReader.TryRead(Encoding.UTF8.GetBytes(json), out _, out _)) ReadAndCompare(json);
                else Assert.Null(Read(json));
            }
        }
    }

    [Theory]
    [InlineData("[", "]")]
    [InlineData("""{"a":""", "}")]
    public void A_text_that_is_too_deep_for_a_payload_is_not_kept(string opening, string closing)
    {
        Assert.NotNull(ReadAndCompare(Nest(Limits.JsonDepthMax)).CanonicalText);
        Assert.Null(ReadAndCompare(Nest(Limits.JsonDepthMax + 1)).CanonicalText);

        string Nest(int depth) => $"{string.Concat(Enumerable.Repeat(opening, depth))}1{string.Concat(Enumerable.Repeat(closing, depth))}";
    }

    [Fact]
    public void Random_decimals_give_the_hash_of_their_value()
    {
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++)
        {
            string fraction = random.Next(4) == 0 ? "" : $".{new string('0', random.Next(8))}{Digits()}";
            string number = $"{(random.Next(2) == 0 ? "-" : "")}{(random.Next(3) == 0 ? 0 : Digits())}{fraction}";
            ReadAndCompare(i % 2 == 0 ? number : InItem(number));
        }

        long Digits() => random.NextInt64((long)Math.Pow(10, random.Next(1, 18)));
    }

    private static string InItem(string value) => """{"fields":{"key/":{"value":""" + value + "}}}";

    private static Entry? Read(string json) => Entry.TryRead(Encoding.UTF8.GetBytes(json), Previous, Spelling.Ours, out var entry, out _) ? entry : null;

    private static Entry ReadAndCompare(string json)
    {
        Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(json), out var value, out _));
        var entry = Assert.IsType<Entry>(Read(json));
        Assert.Equal(Entry.Make(value, Previous).Hash, entry.Hash);
        Assert.Equal(SpellingDifferences.Of(value), entry.SpellingDifference);
        Assert.Equal(JsonText.Write(value), entry.CanonicalText ?? JsonText.Write(entry.Payload));
        Assert.Equal(value, entry.Payload);
        return entry;
    }

    private static readonly Position Previous = Position.Of(ContentHash.Of([1]));
}
