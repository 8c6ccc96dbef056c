using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Collections;

public sealed class ItemTextReaderTests : IPayloadSource
{
    private readonly Dictionary<ContentHash, Literal.Map> _payloads = [];
    private readonly List<int> _readEntries = [];
    private readonly Replica _replica;

    public ItemTextReaderTests()
    {
        var create = RecordPayloads.Create("items");
        _replica = Replica.Empty(Entry.Make(create, Position.Empty).Hash, this, TypeRegistry.BuiltIn);
        Append(create, Position.Empty);
    }

    private ReplicatedRecord Record => (ReplicatedRecord)_replica.Object!;

    private DagLog Log => _replica.Log;

    [Fact]
    public void Reading_all_items_reads_each_payload_once_and_in_the_order_of_the_log()
    {
        for (int i = 0; i < 50; i++)
        {
            Append(RecordPayloads.Set(($"{i}/", Literal.Map.Of(("a", "old"), ("c", "old")))), Log.Frontier);
            if (i % 3 == 0) Append(RecordPayloads.Set(($"{i / 2}/a", "new"), ($"{i / 2}/b", "new")), Log.Frontier);
            if (i % 10 == 9) Append(RecordPayloads.Remove($"{i - 5}/"), Log.Frontier);
        }
        _readEntries.Clear();

        var items = MapItems.At(Record, Log.FrontierVersion);

        Assert.Equal(45, items.CountItems());
        Assert.Equal("""{"a":"new","b":"new","c":"old"}""", TextOf(items.Get("3")));
        Assert.Equal(_readEntries.Distinct().Order(), _readEntries);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void Items_that_are_read_together_equal_items_that_are_read_one_by_one_after_random_concurrent_writes(int seed)
    {
        var random = new Random(seed);
        var keys = new HashSet<string>();
        for (int round = 0; round < 12; round++)
        {
            // Long rounds leave most items unread, and short ones only a few.
            for (int write = round % 3 == 0 ? 400 : 20; write > 0; write--)
            {
                string key = $"{random.Next(150)}{(random.Next(10) == 0 ? KeyEndings[random.Next(KeyEndings.Length)] : "")}";
                keys.Add(key);
                Append(RandomOperation(random, key), random.Next(4) > 0 ? Log.Frontier : Log.PositionOf([random.Next(Log.Count)]));
            }
            var at = round % 4 == 3 ? Log.VersionOf(random.Next(Log.Count)) : Log.FrontierVersion;
            var items = MapItems.At(Record, at);
            items.ReadAll();
            foreach (string key in keys) Assert.Equal(TextOf(items.GetEarlier(key, at)), TextOf(items.Get(key)));
            Assert.Equal(keys.Count(key => items.Get(key) is not null), items.CountItems());
        }
    }

    [Theory]
    [InlineData(1), InlineData(2), InlineData(3)]
    public void The_changes_from_the_empty_version_name_each_item_that_has_a_changed_field(int seed)
    {
        var random = new Random(seed);
        for (int write = 0; write < 200; write++)
            Append(RandomOperation(random, $"{random.Next(60)}"), random.Next(4) > 0 ? Log.Frontier : Log.PositionOf([random.Next(Log.Count)]));

        foreach (var at in (DagVersion[])[Log.VersionOf(50), Log.FrontierVersion, Log.VersionOf(120)])
        {
            var changes = (IReadOnlyList<StoredItem>)new MapMessages.Changes().Between(Record, DagVersion.Empty, at)!;

            Assert.Equal(MapItems.KeysOf(Record.FieldsBetween(DagVersion.Empty, at)).Order(), changes.Select(item => item.Key).Order());
            Assert.All(changes, item => Assert.Equal(TextOf(MapItems.At(Record, at).GetEarlier(item.Key, at)), TextOf(item.Itself is null ? null : item)));
        }
    }

    [Fact]
    public void A_cache_that_most_of_the_log_has_passed_by_shows_the_new_version_after_steps()
    {
        for (int i = 0; i < 10; i++) Append(RecordPayloads.Set(($"{i}/", Literal.Map.Of(("a", "old")))), Log.Frontier);
        Assert.Equal(10, MapItems.At(Record, Log.FrontierVersion).CountItems());
        Append(RecordPayloads.Set(("1/a", "new")), Log.Frontier);
        Append(RecordPayloads.Remove("2/"), Log.Frontier);
        for (int i = 10; i < 4100; i++) Append(RecordPayloads.Set(($"{i}/", Literal.Map.Of(("a", "old")))), Log.Frontier);

        do _readEntries.Clear();
        while (MapItems.ReadStep(Record, Log.FrontierVersion, null) && _readEntries.Count <= 1001);
        var items = MapItems.At(Record, Log.FrontierVersion);

        Assert.Equal(4099, items.CountItems());
        Assert.InRange(_readEntries.Count, 1, 1000);
        Assert.Equal("""{"a":"new"}""", TextOf(items.Get("1")));
        Assert.Null(items.Get("2"));
    }

    [Fact]
    public void The_scanner_for_browsers_finds_the_end_of_a_JSON_value()
    {
        Literal[] nested = [new Literal.Array(Values), Literal.Map.Of(("\\", new Literal.Array(Values)), ("\"]", Literal.Map.Empty))];
        foreach (var value in (Literal[])["", "\\", "}\"{[", "größe", .. nested])
        {
            byte[] json = [.. "[1,"u8, .. JsonText.Write(value), .. ",\"]\"]"u8];
            Assert.Equal(json.Length - 5, JsonMembers.ScanToEnd(json, 3));
        }
    }

    Literal.Map IPayloadSource.PayloadOf(ContentHash entry)
    {
        if (Log.TryIndex(entry, out int number)) _readEntries.Add(number);
        return _payloads[entry];
    }

    private void Append(Literal.Map payload, Position at)
    {
        var entry = Entry.Make(payload, at);
        _payloads[entry.Hash] = payload;
        Assert.True(_replica.Admit(entry) is Judgement.Admitted or Judgement.Known);
    }

    private static Literal.Map RandomOperation(Random random, string key)
    {
        (string, Literal) main = ($"{key}/", random.Next(8) == 0 ? Value() : Literal.Map.Of([.. Properties("")]));
        return random.Next(12) switch
        {
            0 => RecordPayloads.Remove($"{key}/"),
            1 => RecordPayloads.Remove($"{key}/{Name()}"),
            2 => RecordPayloads.Set([main, .. Addition(), ($"{key}/{(random.Next(2) == 0 ? "a b" : "b")}", Value())]),
            3 or 4 or 5 => RecordPayloads.Set(main),
            _ => RecordPayloads.Set([main, .. Properties($"{key}/")]),
        };

        (string, Literal)[] Properties(string prefix) => [.. Enumerable.Range(0, random.Next(4)).Select(_ => (prefix + Name(), Value()))];

        (string, Literal)[] Addition() => new ItemAddition(2, IsExact: random.Next(2) == 0).FieldsFor($"{key}/a", random.Next(9));

        string Name() => random.Next(15) > 0 ? UsualNames[random.Next(UsualNames.Length)] : UnusualNames[random.Next(UnusualNames.Length)];

        Literal Value() => Values[random.Next(Values.Length)];
    }

    private static string? TextOf(StoredItem? item) => item is null ? null : Encoding.UTF8.GetString(item.ToText());

    private static readonly string[] KeyEndings = ["/a", "/a", "ü", "\""];
    private static readonly string[] UsualNames = ["a", "ab", "a b", "b", "Z", "size"];
    private static readonly string[] UnusualNames = ["A", "SIZE", "ſize", "größe", "a\"", "a\n", "a/b", "+", "", "🙂"];
    private static readonly Literal[] Values = [true, false, 1.5, "}\"{", ItemLayout.Absent, ItemJson.Null, new Literal.Array("]"), Literal.Map.Of(("a", "x"))];
}
