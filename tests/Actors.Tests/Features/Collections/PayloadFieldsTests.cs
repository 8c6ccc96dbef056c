using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed class PayloadFieldsTests
{
    [Theory]
    [InlineData(1), InlineData(2), InlineData(3)]
    public void PayloadFields_TryFind_locates_each_field_whose_value_is_a_JSON_object_in_random_payloads(int seed)
    {
        var random = new Random(seed);
        for (int i = 0; i < 500; i++)
        {
            var fields = MapOf(random, depth: 3);
            byte[] payload = JsonText.Write(Literal.Map.Of(("action", Any(random, 2)), ("fields", fields), ("later", Any(random, 2))));
            var reader = new PayloadFields(payload);
            foreach (var (name, value) in fields.Entries.ToArray().Where(_ => random.Next(3) > 0))   // others are passed over
            {
                Assert.Equal(value is Literal.Map, reader.TryFind(name, out var map));
                if (value is Literal.Map) Assert.Equal(JsonText.Write(value), map.ToArray());
            }
            Assert.False(reader.TryFind("not there", out _));
        }
    }

    [Fact]
    public void TryFind_does_not_confuse_a_field_name_with_its_escaped_form()
    {
        var payload = JsonText.Write(Literal.Map.Of(("fields", Literal.Map.Of((@"a\b", Literal.Map.Empty)))));
        Assert.True(new PayloadFields(payload).TryFind(@"a\b", out _));
        Assert.False(new PayloadFields(payload).TryFind(@"a\\b", out _));
    }

    private static Literal.Map MapOf(Random random, int depth) =>
        Literal.Map.FromPairs([.. Enumerable.Range(0, random.Next(5)).Select(_ => Text(random)).Distinct().Select(name => KeyValuePair.Create(name, Any(random, depth - 1)))]);

    private static Literal Any(Random random, int depth) => random.Next(depth > 0 ? 6 : 4) switch
    {
        0 => random.Next(2) == 0,
        1 => random.Next(-5, 1000) / 4.0,
        2 or 3 => Text(random),
        4 => new Literal.Array([.. Enumerable.Range(0, random.Next(4)).Select(_ => Any(random, depth - 1))]),
        _ => MapOf(random, depth),
    };

    private static string Text(Random random) => string.Concat(Enumerable.Range(0, random.Next(4)).Select(_ => Parts[random.Next(Parts.Length)]));

    private static readonly string[] Parts = ["a", "\"", "\\", "{", "}", "[", "]", ",", ":", "\n", "é", "🙂", "fields", "/", new('x', 33), new('y', 70)];
}
