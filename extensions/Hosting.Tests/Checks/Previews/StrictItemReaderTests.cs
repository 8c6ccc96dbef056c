using System.Text.Json;
using System.Text.Json.Serialization;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Model.Json;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.Previews.PreviewedRecord;

namespace Hhs.Hosting.Tests.Login.Previews;

/// <summary>Which items fit a class. Each case runs with reflection and with generated metadata.</summary>
public sealed partial class StrictItemReaderTests
{
    private const string Zeros = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
    private const string File = $"'attachment':'{Zeros}','key':'{Zeros}','name':'a','size':1";

    [Theory]
    [InlineData("{'title':'a'}")]
    [InlineData("{'name':'a'}")]
    [InlineData("{'title':'a','note':null,'price':'1.10','state':'closed','due':'2030-01-01T00:00:00.000Z'}")]
    [InlineData("{'title':'a','lines':[{'part':'p','count':1,'twice':2}],'hints':[null],'byDay':{'1':{'part':'p','count':0}}}")]
    [InlineData("{'title':'a','payment':{'$type':'card','number':'1'},'extra':{'any':[null]},'open':{'id':1,'more':2}}")]
    [InlineData("{'title':'a','photo':{" + File + ",'type':'image/png','preview':{" + File + "}}}")]
    public void Valid_items_in_the_formats_that_a_page_writes_are_accepted(string item) => Assert.Null(Problem(null, item));

    [Theory]
    [InlineData("5", "cannot be read")]
    [InlineData("null", "cannot be read")]
    [InlineData("true", "'title' is missing")]
    [InlineData("{'title':7}", "not a valid String")]
    [InlineData("{'title':null}", "'title' cannot be null")]
    [InlineData("{'Title':'a'}", "'Title' must be spelled 'title'")]
    [InlineData("{'title':'a','TITLE':'b'}", "must be spelled")]
    [InlineData("{'title':'a','name':'b'}", "'name' has been renamed to 'title'")]
    [InlineData("{'title':'a','state':9}", "'state' is not a valid State")]
    [InlineData("{'title':'a','price':null}", "cannot be read")]
    [InlineData("{'title':'a','lines':null}", "'lines' cannot be null")]
    [InlineData("{'title':'a','lines':[null]}", "'lines[0]' cannot be null")]
    [InlineData("{'title':'a','lines':[{'count':1}]}", "'lines[0].part' is missing")]
    [InlineData("{'title':'a','lines':[{'part':'p'}]}", "'lines[0].count' is missing")]
    [InlineData("{'title':'a','lines':[{'part':'p','count':1,'Count':9}]}", "'lines[0].Count' must be spelled")]
    [InlineData("{'title':'a','byDay':{'1':{'part':'p','count':1},'01':{'part':'q','count':1}}}", "'byDay' is read as another value")]
    [InlineData("{'title':'a','payment':{'$type':'card'}}", "'payment.number' is missing")]
    [InlineData("{'title':'a','photo':{" + File + ",'more':{" + File + "}}}", "further attachment")]
    [InlineData("{'title':'a','photo':{" + File + ",'preview':{" + File + ",'preview':{" + File + "}}}}", "further attachment")]
    public void An_item_that_does_not_match_its_class_is_refused_even_if_unknown_properties_are_allowed(string item, string reason)
    {
        Assert.Contains(reason, Problem(null, item));
        Assert.Contains(reason, Problem(null, item, allowUnknown: true));
    }

    [Theory]
    [InlineData("{'title':'a','admin':true}", "admin")]
    [InlineData("{'title':'a','secret':'s'}", "secret")]
    [InlineData("{'title':'a','total':0}", "total")]
    [InlineData("{'title':'a','revision':'r'}", "revision")]
    [InlineData("{'title':'a','lines':[{'part':'p','count':1,'free':true}]}", "lines[0].free")]
    [InlineData("{'title':'a','payment':{'number':'1'}}", "payment.number")]
    [InlineData("{'title':'a','photo':{" + File + ",'url':'u'}}", "photo.url")]
    public void A_property_that_the_server_check_cannot_see_is_accepted_only_if_unknown_properties_are_allowed(string item, string path)
    {
        Assert.Equal($"The item is not valid: '{path}' is not a known property", Problem(null, item));
        Assert.Null(Problem(null, item, allowUnknown: true));
    }

    [Theory]
    [InlineData("{'old':1}", "{'old':1,'note':'n'}")]
    [InlineData("{'title':null}", "{'title':null,'note':'n'}")]
    [InlineData("{'TITLE':'a'}", "{'TITLE':'b'}")]
    [InlineData("{'name':'a'}", "{'name':'a','title':'b'}")]
    [InlineData("{'name':'a','title':'b'}", "{'name':'a','title':'c'}")]
    [InlineData("{'lines':[{'old':1}]}", "{'lines':[{'part':'p','count':1},{'old':1}]}")]
    [InlineData("{'state':9}", null)]
    public void An_item_of_an_earlier_app_version_can_be_changed(string before, string? after) => Assert.Null(Problem(before, after));

    [Theory]
    [InlineData("{'title':'a'}", "{'note':'n'}", "'title' is missing")]
    [InlineData("{'old':1}", "{'old':2}", "not a known property")]
    [InlineData("{'name':null,'title':'a'}", "{'name':null}", "cannot be null")]
    [InlineData("{'Title':'a'}", "{'Title':'a','title':'b'}", "another value")]
    [InlineData("{'Title':'a','title':'b'}", null, "must repair")]
    [InlineData("{'title':7}", "{'title':'mine'}", "must repair")]
    public void An_invalid_stored_item_does_not_let_an_edit_bypass_validation(string before, string? after, string reason) =>
        Assert.Contains(reason, Problem(before, after));

    [Fact]
    public void Items_serialized_by_CSharp_are_accepted_in_maps_and_logs_with_either_naming_policy()
    {
        var order = new Order("a") { Lines = [new("p") { Count = 2 }], Payment = new CardPayment("1"), Price = 1.10m, Hints = [null] };
        var (web, plain) = (new ItemSerializer<Order>(ItemOptions.ForWeb<Order>(null)), new ItemSerializer<Order>());
        foreach (var (writer, reader) in new[] { (web, web), (plain, plain), (web, plain) })
        {
            var strict = new StrictItemReader<Order>(reader, allowUnknownProperties: false);
            Assert.Null(strict.Read(new("k", null, writer.Write("k", order).Properties), out _, out _));
            Assert.Null(strict.Read(new("k", null, writer.Write(order)) { IsStoredWhole = true }, out _, out var read));
            Assert.Equal(order.Lines, read!.Lines);
        }
    }

    [Fact]
    public void Booleans_arrays_and_dictionaries_are_validated_as_their_collection_would_read_them()
    {
        Assert.Null(Problem<bool>(new("k", false, true)));
        Assert.Null(Problem<int[]>(new("k", null, Json("[1]"))));
        Assert.Null(Problem<Dictionary<string, int>>(new("k", true, Json("{'id':1,'ID':2}"))));
        Assert.NotNull(Problem<bool>(new("k", null, Json("{'hidden':1}"))));
        Assert.NotNull(Problem<Payment>(new("k", null, true) { IsStoredWhole = true }));
    }

    [Fact]
    public void Server_validation_accepts_missing_properties_in_the_first_part_of_an_item_too_large_for_one_entry()
    {
        var large = Literal.Map.Of([.. Enumerable.Range(0, 20).Select(i => ($"a{i}", (Literal)new string('x', 65_000))), ("title", "last")]);
        var first = ItemBatches.Of([new("k", true, large)]).First().Single().Properties;
        Assert.False(first.Has("title"));
        Assert.Null(Problem(null, $"{first}", allowUnknown: true));
    }

    private static string? Problem<T>(StoredItemChange change) where T : notnull => new StrictItemReader<T>(new(), false).Read(change, out _, out _);

    private static string? Problem(string? before, string? after, bool allowUnknown = false)
    {
        var change = new StoredItemChange("k", before is null ? null : Json(before), after is null ? null : Json(after));
        var readers = new[] { null, OrderJson.Default.Order }.Select(type => new StrictItemReader<Order>(new(ItemOptions.ForWeb(type)), allowUnknown));
        return Assert.Single(readers.Select(reader => reader.Read(change, out _, out _)).Distinct());
    }

    internal enum State { Open, Closed }

    internal sealed record Order([FormerNames("name")] string Title, string? Note = null, State State = State.Open)
    {
        public decimal Price { get; init; }
        public DateTimeOffset? Due { get; init; }
        public List<Line> Lines { get; init; } = [];
        public string?[] Hints { get; init; } = [];
        public Dictionary<int, Line>? ByDay { get; init; }
        public Payment? Payment { get; init; }
        public Attachment? Photo { get; init; }
        public JsonElement? Extra { get; init; }
        public OpenEnded? Open { get; init; }
        public decimal Total => Price * 2;
        [JsonIgnore] public string? Secret { get; set; }
        [Version] public string? Revision { get; init; }
    }

    internal sealed record Line(string Part)
    {
        public required int Count { get; init; }
        public string Unit { get; init; } = "piece";
        public int Twice => Count * 2;
    }

    [JsonDerivedType(typeof(CardPayment), "card")]
    internal record Payment;

    internal sealed record CardPayment(string Number) : Payment;

    internal sealed class OpenEnded
    {
        public int Id { get; set; }
        [JsonExtensionData] public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    [JsonSerializable(typeof(Order))]
    private sealed partial class OrderJson : JsonSerializerContext;
}
