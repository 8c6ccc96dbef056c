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
    public void Only_a_canonical_text_is_kept_and_every_text_gives_the_hash_of_its_value(string json, bool isCanonical) =>
        Assert.Equal(isCanonical, ReadAndCompare(json).CanonicalText is not null);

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
            ReadAndCompare($"{(random.Next(2) == 0 ? "-" : "")}{(random.Next(3) == 0 ? 0 : Digits())}{fraction}");
        }

        long Digits() => random.NextInt64((long)Math.Pow(10, random.Next(1, 18)));
    }

    private static Entry ReadAndCompare(string json)
    {
        var previous = Position.Of(ContentHash.Of([1]));
        Assert.True(Entry.TryRead(Encoding.UTF8.GetBytes(json), previous, Spelling.Ours, out var entry, out _));
        Assert.Equal(Entry.Make(entry.Payload, previous).Hash, entry.Hash);
        Assert.Equal(SpellingDifferences.Of(entry.Payload), entry.SpellingDifference);
        if (entry.CanonicalText is { } kept) Assert.Equal(JsonText.Write(entry.Payload), kept);
        return entry;
    }
}
