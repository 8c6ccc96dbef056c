using System.Collections.Immutable;
using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using static Hhs.Groups.Tests.Items.Shop;

namespace Hhs.Groups.Tests.Items;

public sealed class BaseCodecTests
{
    [Fact]
    public void A_base_has_the_bytes_of_the_format()
    {
        // The two ids sort the other way round as Base64, and the two keys as UTF-8.
        var numbers = ImmutableDictionary<KeyId, long>.Empty.Add(DeviceOf(0xFF), 258).Add(DeviceOf(1), 1);
        var items = Empty.After(Put("\uE000", 1), Put("😀", 2), GroupPayloads.Rules(RulesWith("A")));
        byte[] expected =
        [
            .. Text(RulesWith("A")),
            0, 0, 0, 2, .. DeviceOf(1).Hash.ToBytes(), 0, 0, 0, 0, 0, 0, 0, 1, .. DeviceOf(0xFF).Hash.ToBytes(), 0, 0, 0, 0, 0, 0, 1, 2,
            0, 0, 0, 2, .. Text("A"), 0, 0, 0, 0, .. Text(Stock), 0, 0, 0, 2, .. Text("😀"), .. Text("""{"n":2}"""), .. Text("\uE000"), .. Text("""{"n":1}"""),
        ];

        Assert.Equal(expected, BaseCodec.Write(new(items, numbers)));
        Assert.Equal(expected, BaseCodec.Write(BaseCodec.TryRead(expected)!));
        Assert.Equal(258, BaseCodec.TryRead(expected)!.Numbers[DeviceOf(0xFF)]);
    }

    [Theory]
    [InlineData("""{"n":1}""", true)]
    [InlineData("""{"n":1e+21,"tags":["a\u000a",0,1,2,3,4,5,6,7,8,9,10,11]}""", true)]
    [InlineData("""{"n": 1}""", false)]
    [InlineData("""{"n":1.0}""", false)]
    [InlineData("""{"n":1,"a":1}""", false)]
    [InlineData("""{"n":1,"n":1}""", false)]
    [InlineData("""{"n":null}""", false)]
    [InlineData("""{"n":"\n"}""", false)]
    [InlineData("""{"n":1}x""", false)]
    [InlineData("[1]", false)]
    public void A_base_is_read_only_if_each_item_is_a_canonical_map(string item, bool isRead) =>
        Assert.Equal(isRead, BaseCodec.TryRead(BaseWith(Stock, ("pen", item))) is not null);

    [Fact]
    public void A_base_with_unsorted_or_impossible_names_or_a_deep_item_is_not_read()
    {
        Assert.NotNull(BaseCodec.TryRead(BaseWith(Stock, ("a", "{}"), ("b", "{}"))));
        Assert.Null(BaseCodec.TryRead(BaseWith(Stock, ("b", "{}"), ("a", "{}"))));
        Assert.Null(BaseCodec.TryRead(BaseWith(Stock, ("a", "{}"), ("a", "{}"))));
        Assert.Null(BaseCodec.TryRead(BaseWith(Stock, ("", """{"n":1}"""))));
        Assert.Null(BaseCodec.TryRead(BaseWith(Stock, (new('k', 128), "{}"))));
        Assert.Null(BaseCodec.TryRead(BaseWith("Undeclared")));
        Assert.Null(BaseCodec.TryRead(BaseWith(Stock, ("a", $"{{\"n\":{new string('[', 64)}{new string(']', 64)}}}"))));
    }

    [Fact]
    public void A_base_is_not_read_if_a_character_spans_two_keys()
    {
        byte[] split = BaseWith(Stock, ("a?", "{}"), ("?b", "{}"));
        Assert.NotNull(BaseCodec.TryRead(BaseWith(Stock, ("aé", "{}"), ("b", "{}"))));
        foreach (byte half in (byte[])[0xA9, 0xC3]) split[Array.LastIndexOf(split, (byte)'?')] = half;
        Assert.Null(BaseCodec.TryRead(split));
    }

    [Fact]
    public void A_damaged_base_is_refused_or_is_the_canonical_form_of_a_usable_state()
    {
        var tagged = Transact(Stock, GroupPayloads.Put("ink", Literal.Map.Of(("n", 10), ("tags", new Literal.Array("é\"", 1.5, true)))));
        var numbers = ImmutableDictionary<KeyId, long>.Empty.Add(DeviceOf(1), 1).Add(DeviceOf(2), 2);
        byte[] whole = BaseCodec.Write(new(Empty.After(Put("pen", 1), tagged), numbers));
        var random = new Random(1);

        Assert.All(Enumerable.Range(0, whole.Length), length => Assert.Null(BaseCodec.TryRead(whole.AsMemory(0, length))));
        Assert.Null(BaseCodec.TryRead((byte[])[.. whole, 0]));
        for (int round = 0; round < 3000; round++)
        {
            byte[] damaged = [.. whole];
            damaged[^random.Next(1, 180)] = (byte)random.Next(256);
            if (BaseCodec.TryRead(damaged) is not { Items: var items } state) continue;
            var parsed = items[Stock]!.Items.Aggregate(ItemMap.Empty, (map, item) => map.With(item.Key, item.Value));
            Assert.Equal(damaged, BaseCodec.Write(state with { Items = GroupItems.Of(items.Rules, [(Stock, parsed)]) }));
        }
    }

    private static KeyId DeviceOf(byte each) => new(ContentHash.FromDigest([.. Enumerable.Repeat(each, ContentHash.SizeBytes)]));

    private static byte[] BaseWith(string map, params (string Key, string Json)[] items) =>
    [
        .. Text(RulesWith(Stock)), 0, 0, 0, 0, 0, 0, 0, 1, .. Text(map), 0, 0, 0, (byte)items.Length,
        .. items.SelectMany(item => Text(item.Key).Concat(Text(item.Json))),
    ];

    private static byte[] Text(string text)
    {
        byte[] utf8 = Encoding.UTF8.GetBytes(text);
        return [0, 0, (byte)(utf8.Length >> 8), (byte)utf8.Length, .. utf8];
    }
}
