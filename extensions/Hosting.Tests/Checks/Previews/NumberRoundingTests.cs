using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>A check sees the number that the class has read, whereas the stored one reaches the other devices.</summary>
public sealed class NumberRoundingTests
{
    [Theory]
    [InlineData("{'price':-1e-40}", "price")]
    [InlineData("{'price':'-0.00000000000000000000000000000001'}", "price")]
    [InlineData("{'price':'100.00000000000000000000000000000001'}", "price")]
    [InlineData("{'hours':'-1e-400'}", "hours")]
    [InlineData("{'hours':'9007199254740993'}", "hours")]
    [InlineData("{'hours':'24.00000000000000000001'}", "hours")]
    [InlineData("{'ratio':-1e-50}", "ratio")]
    [InlineData("{'ratio':'1.00000000000000000001'}", "ratio")]
    [InlineData("{'weight':-1e-10}", "weight")]
    [InlineData("{'limit':1e39}", "limit")]
    [InlineData("{'stock':-1e-40}", "stock")]
    [InlineData("{'parts':[{'price':1},{'price':-1e-40}]}", "parts[1].price")]
    [InlineData("{'prices':{'pen':-1e-40}}", "prices.pen")]
    public void A_number_that_its_type_cannot_hold_is_refused_and_the_reason_names_the_property(string item, string path) =>
        Assert.Equal($"The item is not valid: '{path}' is a number that its type cannot hold", Problem(item));

    [Theory]
    [InlineData("{'count':1.5}"), InlineData("{'count':-1e-40}"), InlineData("{'count':'-1e-40'}"), InlineData("{'count':2147483648}")]
    [InlineData("{'id':'9223372036854775808'}"), InlineData("{'level':-1}"), InlineData("{'level':256}")]
    [InlineData("{'price':1e29}"), InlineData("{'hours':'1e400'}"), InlineData("{'ratio':1e39}"), InlineData("{'weight':70000}")]
    [InlineData("{'hours':'-1e-99999999999'}")]
    public void A_fraction_for_an_integer_and_a_number_beyond_the_range_of_its_type_are_refused(string item) => Assert.NotNull(Problem(item));

    [Fact]
    public void A_dictionary_key_that_its_type_cannot_hold_is_refused() =>
        Assert.Contains("has a key that is a number that its type cannot hold", Problem("{'byPrice':{'-1e-40':1}}"));

    [Theory]
    [InlineData("{'converted':-1e-40}"), InlineData("{'converted':'100.00000000000000000000000000000001'}")]
    public void A_number_that_a_converter_of_the_app_cannot_hold_is_refused(string item) => Assert.Contains("'converted'", Problem(item));

    [Theory]
    [InlineData("0.30000000000000004"), InlineData("0.3333333333333333"), InlineData("-1234.5678901234567"), InlineData("0"), InlineData("1e-7")]
    [InlineData("'1.10'"), InlineData("'0.30000000000000004'"), InlineData("'-0.00'"), InlineData("'1E2'")]
    public void The_ordinary_numbers_of_a_page_are_accepted_for_each_type_that_rounds(string number)
    {
        foreach (string property in (string[])["price", "hours", "ratio", "weight", "converted"]) Assert.Null(Problem($"{{'{property}':{number}}}"));
    }

    [Theory]
    [InlineData("{'price':5.551115123125783e-17,'ratio':5.551115123125783e-17,'hours':5e-324}")]
    [InlineData("{'price':'0.3333333333333333333333333333','id':'9223372036854775807','ratio':1767225600001}")]
    [InlineData("{'byPrice':{'1.10':1},'limit':'Infinity'}")]
    public void Tiny_large_and_long_numbers_are_accepted_if_their_types_hold_them(string item) => Assert.Null(Problem(item));

    [Fact]
    public void A_stored_number_that_its_type_cannot_hold_does_not_prevent_an_edit() =>
        Assert.Null(Problem("{'price':-1e-40,'count':1}", before: "{'price':-1e-40}"));

    private static string? Problem(string item, string? before = null) =>
        new StrictItemReader<Measures>(new(ItemOptions.ForWeb<Measures>(null)), allowUnknownProperties: false)
            .Read(new("k", before is null ? null : Json(before), Json(item)), out _, out _);

    internal sealed class Measures
    {
        public decimal Price { get; set; }
        public double Hours { get; set; }
        public float? Ratio { get; set; }
        public Half Weight { get; set; }
        public int Count { get; set; }
        public long Id { get; set; }
        public byte Level { get; set; }
        [Counter] public decimal Stock { get; set; }
        [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] public float Limit { get; set; }
        [JsonConverter(typeof(DelegatingConverter))] public decimal Converted { get; set; }
        public List<Piece>? Parts { get; set; }
        public Dictionary<string, decimal?>? Prices { get; set; }
        public Dictionary<decimal, int>? ByPrice { get; set; }
    }

    internal sealed record Piece(decimal Price);

    internal sealed class DelegatingConverter : JsonConverter<decimal>
    {
        public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<decimal>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
    }
}
