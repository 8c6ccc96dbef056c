using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using FsCheck;
using FsCheck.Fluent;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Json;

public class CanonicalJsonTests
{
    private static readonly JsonElement[] Cases = [.. Vector.File("canonical_json.json").GetProperty("cases").EnumerateArray()];

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    public void Canonical_JSON_hashes_and_parse_errors_match_the_TypeScript_vectors(int number)
    {
        var vector = Cases[number];
        bool read = LiteralReader.TryRead(Encoding.UTF8.GetBytes(vector.Text("json")), out var literal, out var why);
        if (vector.TryGetProperty("error", out _))
        {
            Assert.False(read);
            Assert.Equal(RejectCode.Malformed, why.Code);
            return;
        }
        Assert.True(read, why.Detail);
        byte[] canonical = CanonicalJson.Write(literal);
        Assert.Equal(vector.Text("canonicalUtf8Hex"), Convert.ToHexStringLower(canonical));
        if (vector.TryGetProperty("canonical", out var text)) Assert.Equal(text.GetString(), Encoding.UTF8.GetString(canonical));
        Assert.Equal(vector.Text("sha256B64"), CanonicalJson.Hash(literal).ToString());

        // The other direction: what we write for the wire and the journal stands for the same literal.
        Assert.True(LiteralReader.TryRead(JsonText.Write(literal), out var again, out why), why.Detail);
        Assert.Equal(literal, again);
        Assert.Equal(canonical, CanonicalJson.Write(again));
    }

    [Fact]
    public void The_test_vector_file_for_canonical_JSON_has_all_69_TypeScript_cases() => Assert.Equal(69, Cases.Length);

    [Fact]
    public void HasEscapes_is_true_only_for_control_characters_and_lone_surrogates() =>
        Assert.All(Enumerable.Range(0, 1 << 16), unit => Assert.Equal(unit < 0x20 || char.IsSurrogate((char)unit), JsonText.HasEscapes($"a{(char)unit}b")));

    [Fact]
    public void Canonical_JSON_does_not_depend_on_the_key_order_of_the_input() => Prop.ForAll(
        (from key in Literals.Texts from value in Literals.Of(3) select KeyValuePair.Create(key, value)).ArrayOf().ToArbitrary(),
        Gen.Choose(0, int.MaxValue).ToArbitrary(),
        (pairs, seed) =>
        {
            pairs = [.. pairs.DistinctBy(p => p.Key)];
            byte[] canonical = CanonicalJson.Write(Literal.Map.FromPairs([.. pairs]));
            new System.Random(seed).Shuffle(pairs);
            string text = "{" + string.Join(" , ", pairs.Select(p => $"{KeyText(p.Key)}:{p.Value}")) + "}";
            Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(text), out var read, out var why), why.Detail);
            Assert.Equal(canonical, CanonicalJson.Write(read));
        }).QuickCheckThrowOnFailure();

    [Fact]
    public void Map_keys_are_sorted_by_UTF_16_code_units() => Prop.ForAll(Literals.Arbitrary, literal =>
    {
        if (literal is not Literal.Map map) return;
        for (int i = 1; i < map.Count; i++) Assert.True(string.CompareOrdinal(map.Entries[i - 1].Key, map.Entries[i].Key) < 0);
    }).QuickCheckThrowOnFailure();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(10)]
    [InlineData(11)]
    [InlineData(19)]
    [InlineData(20)]
    [InlineData(99)]
    [InlineData(100)]
    [InlineData(101)]
    [InlineData(1000)]
    [InlineData(1001)]
    [InlineData(12345)]
    public void Canonical_JSON_orders_array_items_by_their_indices_as_strings(int length)
    {
        Literal array = new Literal.Array([.. Enumerable.Range(0, length).Select(i => (Literal)i)]);
        var indices = Enumerable.Range(0, length).Select(i => i.ToString()).Order(StringComparer.Ordinal);
        Assert.Equal($"[{string.Join(',', indices)}]", Encoding.UTF8.GetString(CanonicalJson.Write(array)));
    }

    [Fact]
    public void The_hash_of_a_JSON_value_is_the_SHA_256_of_its_canonical_text() => Prop.ForAll(Literals.Arbitrary, literal =>
        Assert.Equal(SHA256.HashData(CanonicalJson.Write(literal)), CanonicalJson.Hash(literal).ToBytes())).QuickCheckThrowOnFailure();

    public static TheoryData<int> CaseNumbers => [.. Enumerable.Range(0, Cases.Length)];

    private static string KeyText(string key)
    {
        var buffer = new JsonBuffer();
        JsonText.WriteString(key, buffer);
        return Encoding.UTF8.GetString(buffer.Written);
    }
}
