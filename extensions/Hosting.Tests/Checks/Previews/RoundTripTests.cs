using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Hhs.Login;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>A page reads the stored JSON, so the class must read the same values. Each case runs with reflection and with generated metadata.</summary>
public sealed partial class RoundTripTests
{
    [Theory]
    [InlineData("{'hours':'NaN'}", "hours")]
    [InlineData("{'hours':'Infinity'}", "hours")]
    [InlineData("{'ratio':'-Infinity'}", "ratio")]
    [InlineData("{'ratio':1e39}", "ratio")]
    [InlineData("{'samples':[1,'NaN']}", "samples[1]")]
    [InlineData("{'vector':['NaN']}", "vector[0]")]
    [InlineData("{'rates':{'a':'NaN'}}", "rates.a")]
    public void The_server_refuses_an_item_with_a_number_that_is_not_finite_and_names_the_property(string item, string path) =>
        Assert.Equal($"The item is not valid: '{path}' is not a finite number", Problem(null, item));

    [Fact]
    public void The_server_refuses_an_item_with_NaN_as_a_dictionary_key() =>
        Assert.Contains("has a key that is not a finite number", Problem(null, "{'byRate':{'NaN':1}}"));

    [Fact]
    public void The_server_refuses_NaN_as_an_item_of_a_collection_of_doubles() => Assert.Contains("it is not a finite number", Problem<double>("'NaN'"));

    [Theory]
    [InlineData("{'count':-5}", "count")]
    [InlineData("{'code':'ADMIN'}", "code")]
    [InlineData("{'code':null}", "code")]
    [InlineData("{'code':' 1'}", "code")]
    [InlineData("{'lines':[{'price':1,'count':2,'total':3}]}", "lines[0].total")]
    [InlineData("{'lines':[{'price':1,'count':2,'total':'free'}]}", "lines[0].total")]
    [InlineData("{'lines':[{'price':1,'count':5000}]}", "lines[0].count")]
    [InlineData("{'lines':[{'price':1,'count':2}],'counts':[3]}", "counts[0]")]
    [InlineData("{'byDay':{'1':{'price':1,'count':5000}}}", "byDay.1.count")]
    [InlineData("{'tags':['a','a']}", "tags")]
    [InlineData("{'firstTwo':[1,2,3]}", "firstTwo")]
    [InlineData("{'state':'Open, Closed'}", "state")]
    [InlineData("{'day':'2030-01-01T10:00:00Z'}", "day")]
    [InlineData("{'cost':{'cents':-5}}", "cost.cents")]
    [InlineData("{'extra':{'list':[{'role':'user','ROLE':'admin'}]}}", "extra")]
    public void A_value_that_changes_when_deserialized_is_refused_even_if_unknown_properties_are_allowed(string item, string path)
    {
        string expected = $"The item is not valid: '{path}' is read as another value by the server's class";
        Assert.Equal(expected, Problem(null, item));
        Assert.Equal(expected, Problem(null, item, allowUnknown: true));
    }

    [Theory]
    [InlineData("{'cost':{'cents':5,'free':true}}", "cost.free")]
    [InlineData("{'payment':{'$type':'gift'}}", "payment.$type")]
    [InlineData("{'obsolete':1}", "obsolete")]
    public void A_property_that_deserialization_drops_is_refused_as_unknown(string item, string path)
    {
        Assert.Equal($"The item is not valid: '{path}' is not a known property", Problem(null, item));
        Assert.Null(Problem(null, item, allowUnknown: true));
    }

    [Fact]
    public void An_undefined_enum_value_is_refused_with_a_converter_too() => Assert.Contains("'phase' is not a valid State", Problem(null, "{'phase':9}"));

    [Fact]
    public void A_log_item_with_a_wrong_computed_property_is_refused()
    {
        Assert.Null(Problem<Line>("{'price':1,'count':2,'total':2}"));
        Assert.Contains("'total' is read as another value", Problem<Line>("{'price':1,'count':2,'total':0}"));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("{'hours':'7.50','ratio':0.123456789012,'count':'3','id':'9007199254740993','price':5.551115123125783e-17}")]
    [InlineData("{'limit':'Infinity','limits':['NaN'],'range':{'max':'Infinity'},'code':'nan','note':'NaN'}")]
    [InlineData("{'state':'CLOSED','phase':'closed','days':'tuesday, monday'}")]
    [InlineData("{'state':1,'phase':1,'days':3}")]
    [InlineData("{'due':'2030-01-01T00:00:00.000Z','start':'2030-01-01','at':'08:30','span':'1.02:00:00.500'}")]
    [InlineData("{'due':'2030-01-01T08:30','start':'2030-01-01T08:30:00.000+02:00','day':'2030-01-01T00:00:00.000Z'}")]
    [InlineData("{'guid':'0F8FAD5B-D9CB-469F-A165-70867728950E','bytes':'AQI=','link':'HTTP://LOCALHOST'}")]
    [InlineData("{'lines':[{'price':'1.10','count':3},{'price':1.1,'count':3,'total':3.3000000000000003}]}")]
    [InlineData("{'tags':['b','a'],'byDay':{'01':{'price':1,'count':1}},'vector':[0.5],'ratio':null}")]
    [InlineData("{'cost':{'cents':'5'},'extra':{'a':[null,'1.10',{'b':1e21}]},'any':{'b':1,'B':null},'wrapped':[1]}")]
    [InlineData("{'payment':{'$type':'card','number':'1'},'stamp':{}}")]
    public void All_JSON_formats_that_a_page_normally_writes_are_accepted(string item) => Assert.Null(Problem(null, item));

    [Theory]
    [InlineData("{'count':-5,'hours':'NaN'}", "{'count':-5,'hours':'NaN','note':'n'}")]
    [InlineData("{'lines':[{'count':2,'total':9}]}", "{'lines':[{'count':1},{'count':2,'total':9}]}")]
    [InlineData("{'cost':{'cents':5,'old':1}}", "{'cost':{'cents':6,'old':1}}")]
    [InlineData("{'lines':[],'counts':[]}", "{'lines':[{'count':1}],'counts':[]}")]
    public void An_invalid_value_that_was_already_stored_does_not_prevent_an_edit(string before, string after) => Assert.Null(Problem(before, after));

    [Theory]
    [InlineData("{'count':-5}", "{'count':-6}", "count")]
    [InlineData("{'lines':[{'price':1,'count':2,'total':2}]}", "{'lines':[{'price':1,'count':9,'total':2}]}", "lines[0].total")]
    [InlineData("{'lines':[{'count':5000}]}", "{'lines':[{'count':5000},{'count':5000}]}", "lines[1].count")]
    [InlineData("{'count':5,'reserved':5}", "{'count':1,'reserved':5}", "reserved")]
    public void An_edit_that_makes_a_value_change_when_deserialized_is_refused(string before, string after, string path) =>
        Assert.Contains($"'{path}' is read as another value", Problem(before, after));

    [Fact]
    public void An_item_with_many_property_types_that_CSharp_has_serialized_is_accepted()
    {
        var sheet = new Sheet
        {
            Hours = 0.1 + 0.2, Ratio = 0.1f, Id = long.MaxValue, Price = 1.10m, Limit = double.NaN, Count = -5, Code = "A", Days = Days.Monday | Days.Tuesday,
            Due = DateTimeOffset.UnixEpoch, Start = DateTime.UnixEpoch, Day = DateTime.UnixEpoch, Tags = ["b", "a"], Bytes = [1], Vector = new[] { 0.1f },
            Lines = [new(1.10m, 3)], ByDay = new() { [1] = new(1, 1) }, Cost = new(5), Extra = new() { ["a"] = 1.10m }, Payment = new Card("1"), Wrapped = [1],
        };
        var serializer = new ItemSerializer<Sheet>(ItemOptions.ForWeb<Sheet>(null));
        var reader = new StrictItemReader<Sheet>(serializer, allowUnknownProperties: false);
        Assert.Null(reader.Read(new("k", null, serializer.Write("k", sheet).Properties), out _, out _));
        Assert.Null(reader.Read(new("k", null, serializer.Write(sheet)) { IsStoredWhole = true }, out _, out _));
    }

    private static string? Problem<T>(string logItem) where T : notnull =>
        new StrictItemReader<T>(new(ItemOptions.ForWeb<T>(null)), false).Read(new("k", null, Json(logItem)) { IsStoredWhole = true }, out _, out _);

    private static string? Problem(string? before, string after, bool allowUnknown = false)
    {
        var change = new StoredItemChange("k", before is null ? null : Json(before), Json(after));
        var readers = new[] { null, SheetJson.Default.Sheet }.Select(type => new StrictItemReader<Sheet>(new(ItemOptions.ForWeb(type)), allowUnknown));
        return Assert.Single(readers.Select(reader => reader.Read(change, out _, out _)).Distinct());
    }

    internal enum State { Open, Closed }

    [Flags]
    internal enum Days { None = 0, Monday = 1, Tuesday = 2 }

    internal sealed class Sheet
    {
        public double Hours { get; set; }
        public float? Ratio { get; set; }
        public long Id { get; set; }
        public decimal Price { get; set; }
        public double[]? Samples { get; set; }
        public ReadOnlyMemory<float> Vector { get; set; }
        public Dictionary<string, double>? Rates { get; set; }
        [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] public double Limit { get; set; }
        [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] public List<double>? Limits { get; set; }
        public OpenRange? Range { get; set; }
        public int Count { get; set => field = Math.Max(value, 0); }
        public int Reserved { get => Math.Min(field, Count); set; }
        public string? Code { get; set => field = value?.Trim().ToLowerInvariant() ?? ""; } = "";
        public string? Note { get; set; }
        public int Obsolete { private get; set; }
        public Dictionary<double, int>? ByRate { get; set; }
        public State State { get; set; }
        [JsonConverter(typeof(JsonStringEnumConverter<State>))] public State Phase { get; set; }
        public Days Days { get; set; }
        public DateTimeOffset? Due { get; set; }
        public DateTime Start { get; set; }
        [JsonConverter(typeof(DayConverter))] public DateTime Day { get; set; }
        public TimeOnly At { get; set; }
        public TimeSpan Span { get; set; }
        public Guid Guid { get; set; }
        public byte[]? Bytes { get; set; }
        public Uri? Link { get; set; }
        public List<Line> Lines { get; set; } = [];
        public IEnumerable<int> Counts => Lines.Select(line => line.Count);
        public Dictionary<int, Line>? ByDay { get; set; }
        public SortedSet<string>? Tags { get; set; }
        public int[]? FirstTwo { get; set => field = value?.Take(2).ToArray(); }
        [JsonConverter(typeof(DelegatingConverter))] public int[]? Wrapped { get; set; }
        public Money? Cost { get; set; }
        public JsonObject? Extra { get; set; }
        public JsonElement? Any { get; set; }
        public Payment? Payment { get; set; }
        public Stamp? Stamp { get; set; }
        public double MeanCount => Lines.Average(line => line.Count);   // It throws without lines. A map does not store it.
    }

    internal sealed record Line(decimal Price, int Count)
    {
        public int Count { get; } = Math.Min(Count, 1000);
        public decimal Total => Price * Count;
    }

    [JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)]
    internal sealed record OpenRange(double Max);

    internal sealed class Stamp
    {
        public Guid Id { get; set; } = Guid.NewGuid();
    }

    [JsonPolymorphic(IgnoreUnrecognizedTypeDiscriminators = true), JsonDerivedType(typeof(Card), "card")]
    internal record Payment;

    internal sealed record Card(string Number) : Payment;

    [JsonConverter(typeof(MoneyConverter))]
    internal sealed record Money(int Cents);

    internal sealed class MoneyConverter : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(Math.Abs(int.Parse(JsonElement.ParseValue(ref reader).GetProperty("cents").ToString(), CultureInfo.InvariantCulture)));

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            new JsonObject { ["cents"] = value.Cents }.WriteTo(writer);
    }

    internal sealed class DayConverter : JsonConverter<DateTime>
    {
        public override DateTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => reader.GetDateTime().Date;

        public override void Write(Utf8JsonWriter writer, DateTime value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture));
    }

    // It would call itself without end if the options had it too.
    internal sealed class DelegatingConverter : JsonConverter<int[]>
    {
        public override int[]? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<int[]>(ref reader, options);

        public override void Write(Utf8JsonWriter writer, int[] value, JsonSerializerOptions options) => JsonSerializer.Serialize(writer, value, options);
    }

    [JsonSerializable(typeof(Sheet))]
    private sealed partial class SheetJson : JsonSerializerContext;
}
