using System.Text;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;

namespace Hhs.Groups.Tests.Feed;

/// <summary>The hidden map <c>MAP/history</c>. The first test is the vector of docs/protocol/groups.md#kept-history.</summary>
public sealed class KeptHistoryTests
{
    private GroupItems _items = GroupItems.Empty(RuleBook.TryRead(Rules, out _)!);

    [Fact]
    public void Each_transaction_appends_its_effect_and_a_base_has_the_list()
    {
        Write(Bob, Put("""{"amount":12,"notes":"a"}"""));
        Write(Ann, Update("""{"amount":13,"paid":true}"""), GroupPayloads.Increment("V1", Literal.Map.Of(("amount", 2))));
        Write(Bob, Update("""{"notes":"b"}"""));
        Write(Bob, Update("""{"amount":15}"""));
        Write(Bob, GroupPayloads.Delete("V1"));

        string expected = $$$"""
            {"entries":[{"at":1803924000,"by":"{{{Bob.Person}}}","did":"add","write":"{{{Id}}}"},
            {"at":1803924000,"by":"{{{Ann.Person}}}","did":"edit","was":{"amount":12,"paid":{"null":true}},"write":"{{{Id}}}"},
            {"at":1803924000,"by":"{{{Bob.Person}}}","did":"remove","was":{"amount":15,"notes":"b","paid":true},"write":"{{{Id}}}"}]}
            """;
        _items = BaseCodec.TryRead(BaseCodec.Write(new(_items, new())))!.Items;
        Assert.Equal(expected.ReplaceLineEndings(""), Encoding.UTF8.GetString(Stored.Find("V1")!.Text));
        Write(Ann, Put("""{"amount":1}"""));
        Assert.Equal("add remove edit add", Kinds);
    }

    [Fact]
    public void Only_an_owner_erases_which_leaves_one_entry_or_nothing_of_a_removed_item()
    {
        Write(Bob, Put("""{"amount":12}"""));
        Write(Bob, Update("""{"amount":13}"""));

        Assert.Equal(EntryJudge.Refusal("Only an owner may erase a history."), Judge(Bob with { Right = "manage" }, Erase));
        Write(Ann, Erase);
        Assert.Equal("erase", Kinds);
        Write(Ann, Erase, GroupPayloads.Delete("V1"));
        Assert.Equal(0, Stored.Count);
        Assert.Equal(2, GroupTransactions.FormatOf(Transact(Erase)));
    }

    [Fact]
    public void A_refused_write_leaves_no_entry_and_rules_without_history_delete_it()
    {
        Write(Bob, Put("""{"amount":12}"""));
        Assert.NotNull(Judge(Bob, Update("""{"amount":"much"}""")));
        Assert.Equal("add", Kinds);

        _items = _items.Judge(GroupPayloads.Rules(Rules), Ann).After;
        Assert.Equal("add", Kinds);
        _items = _items.Judge(GroupPayloads.Rules(Rules.Replace("true", "false", StringComparison.Ordinal)), Ann).After;
        Write(Bob, Update("""{"amount":13}"""));
        Assert.Equal(0, Stored.Count);
    }

    [Theory]
    [InlineData("\"did\":\"add\"", "\"did\":\"remove\",\"was\":{}")]
    [InlineData("\"did\":\"add\"", "\"did\":\"edit\"")]
    [InlineData("\"did\":\"add\"", "\"did\":\"add\",\"was\":{}")]
    [InlineData("1803924000", "1e300")]
    [InlineData("\"by\":\"", "\"by\":\"x")]
    [InlineData("entries", "others")]
    public void A_stored_history_that_is_malformed_or_does_not_fit_counts_as_missing(string right, string wrong)
    {
        Write(Bob, Put("""{"amount":12}"""));
        var forged = Stored.With("V1", Json(Encoding.UTF8.GetString(Stored.Find("V1")!.Text).Replace(right, wrong, StringComparison.Ordinal)));
        _items = GroupItems.Of(_items.Rules, [("Bills", _items["Bills"]!), ("Bills/history", forged)]);

        Write(Bob, Update("""{"amount":13}"""));
        Assert.Equal("edit", Kinds);
    }

    [Fact]
    public void After_random_writes_a_device_that_loads_bases_agrees_and_the_history_has_each_change_since_the_last_erasure()
    {
        var (random, newcomer) = (new Random(1), _items);
        List<(Literal.Map? Before, Literal.Map? After)> changes = [];
        for (int write = 0; write < 400; write++)
        {
            var (author, before) = (random.Next(3) == 0 ? Ann : Bob, _items["Bills"]!["V1"]);
            Literal.Map[] operations = [.. Enumerable.Range(0, random.Next(1, 3)).Select(_ => RandomOperation(random))];
            bool isErased = Judge(author, operations) is null && operations.Any(HistoryRecorder.IsErasure);
            newcomer = BaseCodec.TryRead(BaseCodec.Write(new(newcomer.Judge(Transact(operations), author).After, new())))!.Items;
            Assert.Equal(BaseCodec.Write(new(_items, new())), BaseCodec.Write(new(newcomer, new())));

            var after = _items["Bills"]!["V1"];
            if (isErased) changes.Clear();
            else if (!Equals(before, after)) changes.Add((before, after));
            var gap = FeedWrite.Gap(FeedPosition.After(ChapterPlace.StartOf(default), 0), newcomer, new("Bills", "V1"));
            var unfolded = ItemHistory.Unfold(gap, KeptHistory.Of(newcomer["Bills"]!, "V1")).Skip(1).SelectMany(entry => entry.Effects);
            Assert.Equal(changes, unfolded.Select(change => (change.Before, change.After)));
        }
    }

    [Fact]
    public void An_entry_costs_a_step()
    {
        var (maps, before) = (new MapNames(), new GroupSpaceState(_items.Rules));
        before = EntryJudge.WithRules(before, _items.Rules, maps);
        var transaction = (SpaceEntry.Transact)GroupTransactions.Parse(Transact(Erase), name => maps[name]);
        var after = before;

        Assert.Null(HistoryRecorder.Record(transaction, Ann, before, ref after, RuleEvaluator.StepsMax - 1));
        Assert.NotNull(HistoryRecorder.Record(transaction, Ann, before, ref after, RuleEvaluator.StepsMax));
    }

    [Fact]
    public void An_entry_shares_the_steps_of_its_transaction()
    {
        // Each of these deletions pays for 1,998 times 64 units, for two runs, and for itself.
        const int Units = 1_998 * 64;
        var deletions = Enumerable.Repeat(new TextOperation(1, [], [new(1, 1)]).ToPayload("V1", "notes"), RuleEvaluator.StepsMax / 2_000).ToArray();
        var typing = new TextOperation(1, [new(0, new('a', Units), [new(1, 1, Age: 1), new(2, Units)])], []);
        Write(Bob, Put("""{"amount":12}"""), typing.ToPayload("V1", "notes"));

        Write(Bob, deletions);
        Assert.NotNull(Judge(Bob, [.. deletions, Update("""{"amount":13}""")]));
    }

    [Fact]
    public void Rules_with_a_history_need_format_2() => Assert.Equal(2, RuleBook.TryRead("""{"maps":{"M":{"fields":{},"history":true}}}""", out _)!.Format);

    [Fact]
    public void An_attachment_stays_until_the_history_that_refers_to_it_is_erased()
    {
        var network = new TestNetwork(rules: Rules.Replace("bool?", "map?", StringComparison.Ordinal));
        var receipt = Actors.Attachments.Attachment.Create(Id, Id.ToBytes(), "receipt.jpg", 1, null, null);

        Assert.Equal([Id], LiveAfter(GroupPayloads.Put("V1", Literal.Map.Of(("amount", 1), ("paid", receipt.ToLiteral())))));
        Assert.Equal([Id], LiveAfter(GroupPayloads.Delete("V1")));
        Assert.Empty(LiveAfter(Erase));

        ContentHash[] LiveAfter(Literal.Map operation)
        {
            network.Ann.Replica.Add(Transact(operation));
            network.Ann.Advance();
            network.Sync(network.Relay, network.Ann);
            return [.. network.Ann.Replica.Parts.SeenAttachments.FindLive()];
        }
    }

    private ItemMap Stored => _items["Bills"]!.Hidden(HiddenMaps.History);

    private string Kinds => string.Join(' ', KeptHistory.Of(_items["Bills"]!, "V1").NewestFirst.Select(entry => entry.Did));

    private void Write(RuleAuthor author, params Literal.Map[] operations) => Assert.Null(Judge(author, operations));

    private SettledReason? Judge(RuleAuthor author, params Literal.Map[] operations)
    {
        Assert.Null(GroupItems.CheckForm(Transact(operations)));
        (var verdict, _items) = _items.Judge(Transact(operations), author);
        return verdict.Reason;
    }

    private static Literal.Map RandomOperation(Random random) => random.Next(10) switch
    {
        0 => Erase,
        1 => GroupPayloads.Delete("V1"),
        2 or 3 => GroupPayloads.Put("V1", Literal.Map.Of(("amount", random.Next(3)))),
        4 or 5 => GroupPayloads.Increment("V1", Literal.Map.Of(("amount", 1))),
        6 or 7 => GroupPayloads.Update("V1", Literal.Map.Of(("paid", true))),
        _ => GroupPayloads.Update("V1", Literal.Map.Of(("paid", ItemMap.Null))),
    };

    private static Literal.Map Transact(params Literal.Map[] operations) => SpacePayloads.Transact([], operations.Select(each => ("Bills", each)), true);

    private static Literal.Map Put(string item) => GroupPayloads.Put("V1", Json(item));

    private static Literal.Map Update(string properties) => GroupPayloads.Update("V1", Json(properties));

    private static Literal.Map Json(string text) => (Literal.Map)LiteralReader.ReadTrusted(Encoding.UTF8.GetBytes(text));

    private static Literal.Map Erase => GroupPayloads.EraseHistory("V1");

    private static ContentHash Id => ContentHash.Of("write"u8);

    private static RuleAuthor Ann => new($"{ContentHash.Of("ann"u8)}", "own", []) { Now = 1_803_924_000, Write = Id };

    private static RuleAuthor Bob => Ann with { Person = $"{ContentHash.Of("bob"u8)}", Right = "write" };

    private const string Rules = """
        { "amend": {}, "maps": { "Bills": {
          "fields": { "amount": "int", "paid": "bool?", "notes": "text?" }, "history": true, "add": {}, "edit": {}, "remove": {} } } }
        """;
}
