using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests.Items;

/// <summary>Verdicts of the rules of format 2, most of them under those of samples/Association.</summary>
public sealed class AssociationVerdictTests
{
    private GroupItems _items = GroupItems.Empty(AssociationRules());
    private long _now = 1_803_924_000;

    [Fact]
    public void Shares_must_add_up_to_the_cent()
    {
        Assert.Equal(Live, Write("Flats", Flat));
        Assert.Equal(Live, Write("Expenses", Expense(0.3, 0.1, 0.2)));
        Assert.Equal("The shares must add up.", Write("Expenses", Expense(100, 33.33, 33.33, 33.33)));
        Assert.Equal(RuleJudge.Misfit, Write("Expenses", Expense(0.005, 0.005)));
    }

    [Fact]
    public void Increments_of_decimals_are_exact_and_so_is_their_total()
    {
        _items = GroupItems.Empty(RuleBook.TryRead(AccountRules, out _)!);
        Assert.Equal(Live, Write("Accounts", Account("a", 0.1), Account("b", 99_999_999_999)));
        Assert.Equal(Live, Write("Accounts", Add("a", 0.2), Add("b", -0.2)));
        Assert.Equal("""a{"balance":0.3} b{"balance":99999999998.8}""", _items.Describe("Accounts"));
        Assert.Equal("Money is only moved.", Write("Accounts", Add("a", 0.01)));
        Assert.Equal("Inapplicable", Write("Accounts", Add("a", -1.2), Add("b", 1.2)));
    }

    [Fact]
    public void A_member_has_at_most_three_future_bookings_as_time_passes_and_bookings_change()
    {
        Assert.Equal(Live, Write("Bookings", Booking(1, "ann"), Booking(2, "ann"), Booking(3, "ann"), Booking(4, "bob")));
        Assert.Equal(ThreeAlready, Write("Bookings", Booking(5, "ann")));
        Assert.Equal(Live, Write("Bookings", Booking(2, "bob"), Booking(5, "ann")));
        Assert.Equal(ThreeAlready, Write("Bookings", Booking(6, "bob"), Booking(7, "bob")));
        Assert.Equal(Live, Write("Bookings", GroupPayloads.Delete(KeyOf(4)), Booking(6, "bob"), Booking(7, "bob")));
        _now += 24 * 3600;
        Assert.Equal(Live, Write("Bookings", Booking(8, "ann")));
    }

    [Fact]
    public void A_vote_counts_until_its_deadline_and_again_if_the_clock_goes_back()
    {
        Assert.Equal(Live, Write("Flats", Flat));
        Assert.Equal(Live, Write("Residents", GroupPayloads.Put("ann", Literal.Map.Of(("name", "Ann"), ("flat", "A1")))));
        Assert.Equal(RuleJudge.Misfit, Write("Proposals", Proposal("2027-03-01T18:00:01Z")));
        Assert.Equal(Live, Write("Proposals", Proposal("2027-03-01T18:00:01.000Z")));
        var vote = GroupPayloads.Put("roof:A1", Literal.Map.Of(("proposal", "roof"), ("yes", true)));
        _now++;
        Assert.Equal("The vote has closed.", Write("Ballots", vote));
        _now--;
        Assert.Equal(Live, Write("Ballots", vote));
    }

    [Theory]
    [InlineData(900_000_000_000_000, Live), InlineData(1_844_674_407_370_956, "R")]
    public void An_int_whose_ten_thousandths_overflow_is_added_to_no_decimal(long whole, string verdict)
    {
        _items = GroupItems.Empty(BookWith($"{whole} + after.n > 0"));
        Assert.Equal(verdict, Write("M", GroupPayloads.Put("k", Literal.Map.Of(("n", 0.5)))));
    }

    [Fact]
    public void An_amendment_has_the_time_too()
    {
        const string Rules = """{ "amend": { "Too late.": "now < timestamp('2027-03-01T18:00:01Z')" }, "maps": {} }""";
        var items = GroupItems.Empty(RuleBook.TryRead(Rules, out _)!);

        Assert.True(items.Judge(GroupPayloads.Rules(Rules), Shop.Ann with { Now = _now }).Verdict.IsLive);
        Assert.False(items.Judge(GroupPayloads.Rules(Rules), Shop.Ann with { Now = _now + 1 }).Verdict.IsLive);
    }

    [Fact]
    public void An_index_is_built_once_and_outlasts_refusals_and_snapshots()
    {
        Write("Bookings", Booking(1, "ann"), Booking(2, "ann"), Booking(3, "ann"));
        _items = GroupItems.Of(_items.Rules, _items.Maps.Select(map => (map.Name, WithoutIndexes(_items[map.Name]!))));

        // Building an index would give the keys of Ann a new set.
        Assert.Equal(Live, Write("Bookings", Booking(4, "bob")));
        var (before, ofAnn) = (_items, KeysOfAnn());
        Assert.Equal(Live, Write("Bookings", Booking(5, "bob")));
        Assert.Same(ofAnn, KeysOfAnn());
        _items = ItemsSnapshot.Save(new(), [_items], indexes: null)[0];
        Assert.Same(ofAnn, KeysOfAnn());

        // Only `new` is searched, so the state before has the index only if the judge gives it one. That needs memory for each item.
        var many = Enumerable.Range(0, 5_000).Aggregate(before["Bookings"]!, (items, i) => items.With($"k{i}", Literal.Map.Of(("by", $"p{i}"))));
        _items = GroupItems.Of(before.Rules, before.Maps.Select(map => (map.Name, map.Name == "Bookings" ? WithoutIndexes(many) : ItemMap.Empty)));
        Assert.Equal(ThreeAlready, Write("Bookings", Booking(6, "ann")));
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(ThreeAlready, Write("Bookings", Booking(6, "ann")));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 100_000);

        object KeysOfAnn() => _items["Bookings"]!.IndexOn("by").KeysOf(RuleValue.Of("ann"));

        static ItemMap WithoutIndexes(ItemMap items) => ItemTableBuilder.Build([items], []).ToMaps()[0];
    }

    [Theory]
    [InlineData("size(after.v) == 300", 306, 6)]
    [InlineData("size(after.v.map(x, [x, x])) == 300", null, 1507)]
    [InlineData("after.v.sum() == 0", null, 306)]
    [InlineData("size(new.M.where('n', 1)) == 1", null, 9)]
    public void Each_format_has_its_own_prices(string rule, int? stepsInFormat1, int stepsInFormat2)
    {
        var book = BookWith(rule);
        var after = ItemMap.Empty.With("k", Literal.Map.Of(("n", 1), ("v", new Literal.Array([.. Enumerable.Repeat((Literal)0, 300)]))));
        Assert.Equal((stepsInFormat1, stepsInFormat2), (book.Format == 1 ? StepsAt(null) : (int?)null, StepsAt(_now)));

        int StepsAt(long? now)
        {
            Assert.Null(RuleJudge.JudgeTransaction(book, Shop.Ann with { Now = now }, _ => ItemMap.Empty, _ => after, [("M", "k")], out int steps));
            return steps;
        }
    }

    [Fact]
    public void Format_1_computes_with_no_decimal()
    {
        var items = GroupItems.Empty(BookWith("after.n > 0 || after.n + 1 > 0")).After(Put(0.5));
        foreach (var transaction in new[] { Put(-0.5), Shop.Transact("M", GroupPayloads.Increment("k", Literal.Map.Of(("n", 1)))) })
        {
            Assert.False(items.Judge(transaction, Shop.Ann).Verdict.IsLive);
            Assert.True(items.Judge(transaction, Shop.Ann with { Now = _now }).Verdict.IsLive);
        }
        Assert.Equal((1, 2), (WriteFormats.FormatOf(Add("k", 1)), WriteFormats.FormatOf(Add("k", 0.5))));

        static Literal.Map Put(double n) => Shop.Transact("M", GroupPayloads.Put("k", Literal.Map.Of(("n", n))));
    }

    [Theory]
    [InlineData("[1].filter(x, true) == []"), InlineData("[1].map(x, x) == []"), InlineData("[1].sum() == 1"), InlineData("old.M.where('n', 1) == []")]
    [InlineData("string(1) == key"), InlineData("int(key) == 1"), InlineData("now == 1"), InlineData("decimal('1') == 1")]
    [InlineData("timestamp('2027-03-01T18:00:00Z') == 1"), InlineData("duration('1h') == 1")]
    public void New_syntax_needs_format_2(string rule) => Assert.Equal(2, BookWith(rule).Format);

    [Theory]
    [InlineData("""{"let":{},"maps":{}}""", 2), InlineData("""{"maps":{"M":{"fields":{},"overwrite":[]}}}""", 2)]
    [InlineData("""{"maps":{"M":{"fields":{"a":"time?"}}}}""", 2), InlineData("""{"maps":{"M":{"fields":{"a":"decimal(2)"}}}}""", 2)]
    [InlineData("""{"maps":{"M":{"fields":{"a":"order"}}}}""", 2), InlineData("""{"maps":{"M":{"fields":{"a":"text"}}}}""", 2)]
    [InlineData("""{"maps":{},"amend":{"R":"links.all(now, now.map == now.where.sum)"}}""", 1)]
    public void New_declarations_need_format_2_and_old_uses_of_the_new_words_do_not(string rules, int format) =>
        Assert.Equal(format, RuleBook.TryRead(rules, out _)!.Format);

    [Fact]
    public void The_rules_search_at_most_four_properties_of_a_map_for_short_values()
    {
        static string Searches(string fields) => string.Join(" + ", fields.Select(field => $"old.M.where('{field}', 1)"));
        Assert.NotNull(RuleBook.TryRead(RulesWith(Searches("abcdd")), out _));
        Assert.Null(RuleBook.TryRead(RulesWith(Searches("abcde")), out _));
        Assert.Equal([true, false], new[] { 256, 257 }.Select(length => FieldIndex.CanSearchFor(RuleValue.Of(new string('a', length)))));
    }

    private string Write(string map, params Literal.Map[] operations)
    {
        var transaction = Shop.Transact(map, operations);
        Assert.Null(GroupItems.CheckForm(transaction));
        (var verdict, _items) = _items.Judge(transaction, Shop.Ann with { Now = _now });
        return (verdict.Reason as Model.Settling.SettledReason.RuleFails)?.Reason ?? verdict.Reason?.GetType().Name ?? Live;
    }

    private static RuleBook AssociationRules() =>
        RuleSource.TryRead(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "association-rules.json")), out _)!;

    private static Literal.Map Flat => GroupPayloads.Put("A1", Literal.Map.Of(("area", 71)));

    private static Literal.Map Expense(double amount, params double[] shares) => GroupPayloads.Put("e", Literal.Map.Of(
        ("date", "2027-02-01"), ("category", "Water"), ("text", ""), ("amount", amount),
        ("shares", new Literal.Array([.. shares.Select(share => Literal.Map.Of(("flat", "A1"), ("amount", share)))]))));

    private static Literal.Map Proposal(string closes) => GroupPayloads.Put("roof", Literal.Map.Of(("question", "Renew the roof?"), ("closes", closes)));

    private static Literal.Map Account(string key, double balance) => GroupPayloads.Put(key, Literal.Map.Of(("balance", balance)));

    private static Literal.Map Add(string key, double amount) => GroupPayloads.Increment(key, Literal.Map.Of(("balance", amount)));

    private static Literal.Map Booking(int daysAhead, string by) =>
        GroupPayloads.Put(KeyOf(daysAhead), Literal.Map.Of(("by", by), ("start", $"2027-03-{1 + daysAhead:00}T07:00:00.000Z")));

    private static string KeyOf(int daysAhead) => $"{new DateTimeOffset(2027, 3, 1 + daysAhead, 7, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds()}";

    private static RuleBook BookWith(string rule) => RuleBook.TryRead(RulesWith(rule), out _)!;

    private static string RulesWith(string rule) =>
        $$"""{ "maps": { "M": { "fields": { "n": "number", "v": "list?" }, "add": {}, "edit": {}, "check": { "R": "{{rule}}" } } } }""";

    private const string Live = "live";

    private const string ThreeAlready = "You have three bookings already.";

    private const string AccountRules = """
        { "maps": { "Accounts": { "fields": { "balance": "decimal(2)" }, "add": {}, "edit": { "Money is only moved.": "net.Accounts.balance == 0" } } } }
        """;
}
