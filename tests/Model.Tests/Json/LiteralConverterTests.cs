using System.Numerics;
using System.Text;
using System.Text.Json;
using FsCheck;
using FsCheck.Fluent;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Tests.Json;

/// <summary>Our values in the JSON of System.Text.Json: what it writes it reads back, and what is no value it refuses with the reason.</summary>
public sealed class LiteralConverterTests
{
    private static readonly JsonSerializerOptions Deep = new() { MaxDepth = 200 };

    [Fact, Trait("Category", "Long")]
    public void Every_JSON_value_round_trips_through_JsonSerializer() => Prop.ForAll(Literals.Arbitrary, literal =>
    {
        string text = JsonSerializer.Serialize(literal, Deep);
        Assert.Equal(literal, JsonSerializer.Deserialize<Literal>(text, Deep));
        Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(text), out var ours, out var why), why.Detail);
        Assert.Equal(literal, ours);
        Assert.All(text, unit => Assert.False(unit is '<' or '>' or '&' or > '~'));   // it can stand in a web page
    }).Check(Config.QuickThrowOnFailure.WithMaxTest(500));

    [Fact]
    public void Every_power_of_two_round_trips_through_JsonSerializer() =>
        Assert.All(Enumerable.Range(-1074, 2098).Select(power => (Literal)Math.ScaleB(1, power)), number => Assert.Equal(number, JsonSerializer.Deserialize<Literal>(JsonSerializer.Serialize(number))));

    [Fact]
    public void JsonSerializer_writes_and_reads_a_Literal_value_as_plain_JSON()
    {
        var map = Literal.Map.Of(("name", "ann"), ("age", 42), ("tags", new Literal.Array(true, 1.5)));
        Assert.Equal("""{"age":42,"name":"ann","tags":[true,1.5]}""", JsonSerializer.Serialize<Literal>(map));
        Assert.Equal("""{"age":42,"name":"ann","tags":[true,1.5]}""", JsonSerializer.Serialize(map));
        Assert.Equal(map, JsonSerializer.Deserialize<Literal.Map>("""{"name":"ann","age":42,"tags":[true,1.5]}"""));
    }

    [Theory]
    [InlineData("[null]", "null is not a literal")]
    [InlineData("1e999", "not finite")]
    [InlineData("[1e999]", "not finite")]
    [InlineData("{\"id\":725653563933458433}", "write it as text")]
    public void Deserializing_null_or_an_inexact_number_as_a_Literal_value_throws_with_the_reason(string text, string why) =>
        Assert.Contains(why, Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Literal>(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Deserializing_a_Literal_value_enforces_the_depth_and_size_limits_of_payloads()
    {
        string deep = new string('[', Limits.JsonTextDepthMax + 1) + new string(']', Limits.JsonTextDepthMax + 1);
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Literal>(deep));
        Assert.Contains("nested", Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Literal>(deep, Deep)).Message, StringComparison.Ordinal);
        string wide = $"\"{new string('x', Limits.PayloadBytesMax)}\"";
        Assert.Contains("at most", Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Literal>(wide)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Deserializing_keeps_the_last_duplicate_key_and_replaces_lone_surrogates_only_in_values()
    {
        Assert.Equal(Literal.Map.Of(("a", 2)), JsonSerializer.Deserialize<Literal>("""{"a":1,"a":2}"""));
        Assert.Equal((Literal)"\ufffd", JsonSerializer.Deserialize<Literal>("\"\\ud800\""));
        var map = Literal.Map.Of(("\ud800", "<"), ("\ud801", 2));
        Assert.Equal(map, JsonSerializer.Deserialize<Literal>(JsonSerializer.Serialize<Literal>(map)));
    }

    [Fact]
    public void Deserializing_an_array_as_a_map_throws() =>
        Assert.Contains("Map", Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Literal.Map>("[1]")).Message, StringComparison.Ordinal);

    [Fact]
    public void Ids_serialize_as_strings_both_as_values_and_as_dictionary_keys()
    {
        var hash = ContentHash.Of([1]);
        var key = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]).PublicKey;
        Assert.Equal($"\"{hash}\"", JsonSerializer.Serialize(hash));
        Assert.Equal($"\"{key.KeyId}\"", JsonSerializer.Serialize(key.KeyId));
        Assert.Equal($"\"{key.ToBase64()}\"", JsonSerializer.Serialize(key));
        Assert.Equal(key, JsonSerializer.Deserialize<PublicKey>(JsonSerializer.Serialize(key)));
        var byId = new Dictionary<ContentHash, int> { [hash] = 1 };
        Assert.Equal($$"""{"{{hash}}":1}""", JsonSerializer.Serialize(byId));
        Assert.Equal(byId, JsonSerializer.Deserialize<Dictionary<ContentHash, int>>(JsonSerializer.Serialize(byId)));
        var byKey = new Dictionary<KeyId, int> { [key.KeyId] = 1 };
        Assert.Equal(byKey, JsonSerializer.Deserialize<Dictionary<KeyId, int>>(JsonSerializer.Serialize(byKey)));
    }

    [Theory]
    [InlineData("1", "a string was expected")]
    [InlineData("\"\"", "44 characters")]
    [InlineData("\"short\"", "44 characters")]
    [InlineData("null", "")]
    public void Deserializing_an_invalid_id_throws_with_the_reason(string text, string why)
    {
        Assert.Contains(why, Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<ContentHash>(text)).Message, StringComparison.Ordinal);
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<KeyId>(text));
    }

    [Fact]
    public void Deserializing_refuses_oversized_id_strings_and_big_integers()
    {
        string Refusal<T>(string json, JsonSerializerOptions? options = null) => Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<T>(json, options)).Message;
        var exact = new JsonSerializerOptions { Converters = { new ExactNumberConverter() } };
        Assert.Equal(BigInteger.Pow(10, 63), JsonSerializer.Deserialize<BigInteger>($"{BigInteger.Pow(10, 63)}", exact));
        Assert.Contains("at most 64 digits", Refusal<BigInteger>($"{BigInteger.Pow(10, 64)}", exact), StringComparison.Ordinal);
        Assert.Contains("44 characters", Refusal<ContentHash>($"\"{new string('A', 65_536)}\""), StringComparison.Ordinal);
        Assert.Contains("at most 65536 bytes", Refusal<ContentHash>($"\"{new string('A', 65_537)}\""), StringComparison.Ordinal);
    }

    [Fact]
    public void Serializing_or_deserializing_a_secret_key_throws()
    {
        var secret = SecretKey.FromSeed(new byte[SecretKey.SeedBytes]);
        Assert.Contains("secret", Assert.Throws<NotSupportedException>(() => JsonSerializer.Serialize(secret)).Message, StringComparison.Ordinal);
        Assert.Throws<NotSupportedException>(() => JsonSerializer.Serialize(new { Identity = secret }));
        Assert.Throws<NotSupportedException>(() => JsonSerializer.Deserialize<SecretKey>("{}"));
    }
}
