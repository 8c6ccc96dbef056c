using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Groups.Tests.Items;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Groups.Tests.Viewing;

/// <summary>Ann edits the number of pens, but Bob's edit is sealed first.</summary>
public sealed class ConflictReviewTests
{
    private readonly FakeGroup _group = new();

    [Fact]
    public void The_review_has_both_values_and_a_retry_overwrites_only_the_one_that_was_shown()
    {
        var write = LoseAgainstBob(format: 2);
        Assert.EndsWith("Stock 'pen' has n = 3, and you wrote 2.", ReasonInReview(), StringComparison.Ordinal);

        _group.Seal(Shop.Put("pen", 4));
        Assert.Contains("has n = 4", _group.RefusalOf(SpacePayloads.Resolve(write, isRetried: true)).Why.Detail, StringComparison.Ordinal);
        _group.Write(SpacePayloads.Resolve(write, isRetried: true));
        _group.Seal(Shop.Put("pen", 5));
        _group.SealPending();
        Assert.EndsWith("has n = 5, and you wrote 2.", ReasonInReview(), StringComparison.Ordinal);

        _group.Write(SpacePayloads.Resolve(_group.Review.Keys.Single(), isRetried: true));
        _group.SealPending();
        Assert.Equal("""pen{"n":2}""", _group.Final.Describe());
    }

    [Fact]
    public void A_retry_quotes_no_replaced_value_if_the_item_has_the_written_one_by_now()
    {
        var write = LoseAgainstBob(format: 2);
        _group.Seal(Shop.Put("pen", 2));

        _group.Write(SpacePayloads.Resolve(write, isRetried: true));

        var retry = (Literal.Map)((Literal.Array)Assert.Single(_group.Pending).Transaction["ops"]!).Items[0];
        Assert.Equal(Literal.Map.Of(("n", 2)), ((Literal.Map)retry["payload"]!)["was"]);
    }

    [Fact]
    public void A_write_on_an_earlier_version_quotes_no_replaced_value_if_the_item_has_the_written_one_by_now()
    {
        _group.Seal(Shop.Put("pen", 1));
        var seen = _group.View.Show().Position;
        _group.Seal(Shop.Put("pen", 2));

        Assert.IsType<ObjectProtocol.Applied>(_group.Apply(new ObjectMessages.At(seen, PutCommand(2))));

        var write = (Literal.Map)((Literal.Array)Assert.Single(_group.Pending).Transaction["ops"]!).Items[0];
        Assert.Equal(Literal.Map.Of(("n", 2)), ((Literal.Map)write["payload"]!)["was"]);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_retry_or_a_write_on_an_earlier_version_drops_an_alternative_that_quotes_a_replaced_value(bool isRetry)
    {
        Literal.Map Has(int n) => SpacePayloads.Condition(Shop.Stock, "equals", Literal.Map.Of(("pen/n", n)));
        Literal.Map AnyOf(params Literal[] parts) => Literal.Map.Of(("anyOf", new Literal.Array(parts)));
        var ink = GroupPayloads.Put("ink", Literal.Map.Of(("n", 1)));
        var transaction = SpacePayloads.Transact([AnyOf(Has(1), Has(2))], [(Shop.Stock, ink)], isReviewed: true);
        _group.Seal(Shop.Put("pen", 1));
        IObjectCommand command = new ObjectMessages.At(_group.View.Show().Position, new SpaceMessages.Write(transaction));
        if (isRetry) command = new SpaceMessages.Write(SpacePayloads.Resolve(_group.Write(transaction), isRetried: true));
        _group.Seal(Shop.Put("pen", 3));
        _group.SealPending();
        _group.Seal(Shop.Put("pen", 2));

        Assert.IsType<ObjectProtocol.Applied>(_group.Apply(command));

        Assert.Equal(new Literal.Array(AnyOf(Has(2))), Assert.Single(_group.Pending).Transaction["require"]);
    }

    [Fact]
    public void In_format_1_a_condition_keeps_the_other_value()
    {
        LoseAgainstBob(format: 1);
        Assert.EndsWith("Stock 'pen' has n = 3", ReasonInReview(), StringComparison.Ordinal);
        Assert.Equal(1, GroupTransactions.FormatOf(_group.Review.Values.Single().Write.Transaction));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void In_format_1_a_retry_overwrites_only_a_value_that_was_shown(bool changesAgain)
    {
        var retry = SpacePayloads.Resolve(LoseAgainstBob(format: 1), isRetried: true);
        if (changesAgain)
        {
            _group.Seal(Shop.Put("pen", 4));
            Assert.Contains("has n = 4, and you wrote 2", _group.RefusalOf(retry).Why.Detail, StringComparison.Ordinal);
        }

        _group.Write(retry);
        _group.SealPending();

        Assert.Equal("""pen{"n":2}""", _group.Final.Describe());
    }

    [Fact]
    public void In_format_1_a_retry_keeps_the_apps_own_condition()
    {
        _group.View.Format = 1;
        var draft = new TransactionDraft(_group.View.Show().Settlement, [SpacePayloads.Condition(Shop.Stock, "absent", "pen/")], isReviewed: true);
        draft.Add(Shop.Stock, GroupPayloads.Put("pen", Literal.Map.Of(("n", 2))), Literal.Map.Empty);
        var retry = SpacePayloads.Resolve(_group.Write(draft.ToPayload()), isRetried: true);
        _group.Seal(Shop.Put("pen", 3));
        _group.SealPending();

        for (int attempt = 0; attempt < 2; attempt++) Assert.Contains("does not hold", _group.RefusalOf(retry).Why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void In_format_1_a_retry_renews_more_conditions_than_a_transaction_can_list()
    {
        _group.View.Format = 1;
        string[] keys = [.. Enumerable.Range(0, 100).Select(number => $"pen{number}")];
        _group.Seal(Shop.Transact(Shop.Stock, [.. keys.Select(key => GroupPayloads.Put(key, Literal.Map.Of(("n", 1))))]));
        var draft = new TransactionDraft(_group.View.Show().Settlement, [], isReviewed: true);
        foreach (string key in keys) draft.Add(Shop.Stock, GroupPayloads.Put(key, Literal.Map.Of(("n", 2))), Literal.Map.Empty);
        var retry = SpacePayloads.Resolve(_group.Write(draft.ToPayload()), isRetried: true);
        _group.Seal(Shop.Put("pen99", 3));
        _group.SealPending();

        Assert.Contains("'pen99' has n = 3, and you wrote 2", _group.RefusalOf(retry).Why.Detail, StringComparison.Ordinal);
        _group.Write(retry);
        _group.SealPending();

        Assert.All(keys, key => Assert.Equal(Literal.Map.Of(("n", 2)), _group.Final[Shop.Stock]![key]));
    }

    [Theory]
    [InlineData(1), InlineData(2)]
    public void An_addition_does_not_replace_another_members_item(int format)
    {
        _group.View.Format = format;
        Put(2);
        _group.Seal(Shop.Put("pen", 3));
        _group.SealPending();

        Assert.Equal("""pen{"n":3}""", _group.Final.Describe());
        Assert.Single(_group.Review);
    }

    [Fact]
    public void Format_1_refuses_new_syntax_with_the_way_to_raise_it()
    {
        _group.View.Format = 1;
        var put = GroupPayloads.Put("pen", Literal.Map.Of(("n", 1))).With("was", Literal.Map.Empty);
        Assert.Contains("raise its format", _group.RefusalOf(Shop.Transact(Shop.Stock, put)).Why.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Hers", true), InlineData("Others", false)]
    public void New_rules_replace_only_the_rules_that_their_author_has_seen_until_she_retries(string map, bool isConflict)
    {
        var (own, others) = (Shop.RulesWith(map), Shop.RulesWith("Others"));
        var write = Assert.IsType<ObjectProtocol.Applied>(_group.Apply(new RuleMessages.SetRules(own, null))).Entry;
        Assert.Equal(2, GroupTransactions.FormatOf(_group.Pending[0].Transaction));
        _group.Seal(_group.NewWrite(GroupPayloads.Rules(others)) with { Author = Shop.Ann });
        _group.SealPending();
        Assert.Equal((others, isConflict), (_group.Final.Rules.Text, _group.Review.ContainsKey(write)));
        if (!isConflict) return;

        Assert.Equal(write, Assert.Single(_group.Ask<ReviewMessages.Lost[]>(new ReviewMessages.GetLost(0, 10))).Account.Entry);
        Assert.Contains("changed the rules meanwhile", ReasonInReview(), StringComparison.Ordinal);
        _group.Write(SpacePayloads.Resolve(write, isRetried: true));
        _group.SealPending();
        Assert.Equal(own, _group.Final.Rules.Text);
    }

    private ContentHash LoseAgainstBob(int format)
    {
        _group.View.Format = format;
        _group.Seal(Shop.Put("pen", 1));
        var write = Put(2);
        _group.Seal(Shop.Put("pen", 3));
        _group.SealPending();
        Assert.Equal("""pen{"n":3}""", _group.Final.Describe());
        return write;
    }

    private ContentHash Put(int n) => Assert.IsType<ObjectProtocol.Applied>(_group.Apply(PutCommand(n))).Entry;

    private static GroupMapMessages.Write PutCommand(int n) => new(Shop.Stock, new MapMessages.Put([new StoredItem("pen", true, Literal.Map.Of(("n", n)))]));

    private string ReasonInReview() => SpaceText.Reason(Assert.Single(_group.Ask<Explanation[]>(new SpaceMessages.Review(0, 10))), id => id);
}
