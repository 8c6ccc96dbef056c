using Hhs.Groups.Tests.Texts;
using Hhs.Model;
using Hhs.Model.Json;
using static Hhs.Groups.Tests.Texts.Minutes;

namespace Hhs.Groups.Tests.Feed;

/// <summary>Eve shapes a write so that it is hard to take back. Ann's revert still gives the items from before it.</summary>
public sealed class HostileRevertTests
{
    [Fact]
    public void An_increment_before_a_put_does_not_falsify_the_revert() =>
        AssertReverted([Literal.Map.Of(("votes", 7))], Increment(1), GroupPayloads.Put("0", Literal.Map.Empty));

    [Fact]
    public void An_increment_does_not_protect_the_value_that_an_update_has_given_a_missing_number() =>
        AssertReverted([Literal.Map.Empty], GroupPayloads.Update("0", Literal.Map.Of(("votes", 1000))), Increment(1));

    [Fact]
    public void The_increments_of_several_properties_take_no_more_operations_to_revert()
    {
        var both = GroupPayloads.Increment("0", Literal.Map.Of(("votes", 1), ("size", 0.1)));

        AssertReverted([Literal.Map.Of(("votes", 7), ("size", 0.2))], [.. Enumerable.Repeat(both, Limits.TransactionOperationsMax)]);
    }

    [Fact]
    public void A_number_that_is_too_large_for_a_further_increment_is_restored() =>
        AssertReverted([Literal.Map.Of(("size", 9e14))], GroupPayloads.Increment("0", Literal.Map.Of(("size", 9e14))));

    [Theory]
    [InlineData(20, 60_000, "true"), InlineData(400, 1, "new.Agenda.where('votes', 1).size() > 0")]
    public void Removed_items_come_back_although_they_need_more_bytes_or_steps_than_a_transaction_has(int count, int length, string addRule)
    {
        var items = Enumerable.Repeat(Literal.Map.Of(("votes", 1), (Field, new string('a', length))), count);

        AssertReverted(With([.. items], addRule), [.. Enumerable.Range(0, count).Select(key => GroupPayloads.Delete($"{key}"))]);
    }

    [Fact]
    public void A_text_that_is_cut_into_very_many_runs_is_restored()
    {
        var before = With([Literal.Map.Of((Field, "kept"))]);
        var runs = Enumerable.Range(0, 50_000).Select(unit => new TextRun(1_000_000_000_000 + (2 * unit), 1));
        var cut = ItemRuns.Store(before[Map]!.With("0", Literal.Map.Of((Field, new string('x', 50_000)))), "0", Field, [.. runs]);

        AssertReverted(before, GroupItems.Of(before.Rules, [(Map, cut)]), Transact(GroupPayloads.Update("0", Literal.Map.Empty)));
    }

    [Fact]
    public void A_replaced_text_comes_back_in_its_order() => AssertReverted(Typed(), [Replace("spam")]);

    [Fact]
    public void A_replaced_text_comes_back_in_its_order_beside_later_typing()
    {
        var (before, after) = (Typed(), After(Typed(), Replace("spam")));
        var typed = After(after, Edit(9_000, [new(0, ">")]));

        Assert.Equal(">You may not go.", NotesAfterRevert(before, after, typed));
    }

    [Fact]
    public void A_text_comes_back_although_the_write_has_deleted_more_runs_than_it_keeps()
    {
        var everyOther = Enumerable.Range(0, SharedText.DeletedRunsMax + 9).Select(unit => new TextRun(1 + (2 * unit), 1)).ToArray();

        AssertReverted([Literal.Map.Of((Field, string.Concat(Enumerable.Repeat("ab", everyOther.Length))))], Edit(99_000, [], everyOther));
    }

    [Fact]
    public void A_write_cannot_stop_its_revert_by_taking_the_ids_of_that() => AssertReverted(Typed(), [Edit(RevertIdOfNot, [new(0, " ")], Not)]);

    [Fact]
    public void A_revert_fails_if_a_later_write_has_put_other_letters_under_its_ids()
    {
        var after = After(Typed(), Edit(9_000, [], Not));

        Assert.Null(NotesAfterRevert(Typed(), after, After(after, Edit(RevertIdOfNot, [new(0, "    ")]))));
    }

    [Theory]
    [InlineData(false, 7), InlineData(true, 3)]
    public void Two_members_revert_an_increment_once_but_each_undoes_her_own(bool isUndo, int votes)
    {
        var before = With([Literal.Map.Of(("votes", 7))]);
        var (after, order) = (After(before, Increment(4)), new List<GroupWrite>());
        var revert = new FeedRevert(FeedChange.AllOf(Transact(Increment(4)), before, after));
        Typist ann = new("ann", after, order, new Random(1)), bob = new("bob", after, order, new Random(2));

        Assert.All([ann, bob], member => Assert.NotNull(member.Write(isUndo ? revert with { IsUndo = true } : revert)));
        ann.Sync();
        bob.Sync();

        Assert.Equal(Literal.Map.Of(("votes", votes)), bob.View.Final[Map]!["0"]);
        Assert.Equal(isUndo ? 0 : 1, bob.Review.Length);
    }

    // Returns null if the revert is refused.
    private static string? NotesAfterRevert(GroupItems before, GroupItems after, GroupItems present)
    {
        var ann = new Typist("ann", present, [], new Random(1));
        var revert = new FeedRevert([FeedChange.Of(new(Map, "0"), before, after, [])]);
        return ann.Write(revert) is null ? null : ann.View.Shown[Map]!["0"]!.Text(Field);
    }

    private static GroupItems Typed() => After(With([Literal.Map.Of((Field, "You may go."))]), Edit(Not.First, [new(8, "not ")]));

    private static GroupItems After(GroupItems items, Literal.Map operation) => items.Judge(Transact(operation), Author("eve")).After;

    private static Literal.Map Replace(string text) => GroupPayloads.Update("0", Literal.Map.Of((Field, text)));

    private static Literal.Map Edit(long id, TextInsert[] inserts, params TextRun[] deletions) =>
        new TextOperation(id, inserts, deletions).ToPayload("0", Field);

    private static void AssertReverted(Literal.Map[] items, params Literal.Map[] operations) => AssertReverted(With(items), operations);

    private static void AssertReverted(GroupItems before, Literal.Map[] operations)
    {
        var (verdict, after) = before.Judge(Transact(operations), Author("eve"));
        Assert.Null(verdict.Reason);
        AssertReverted(before, after, Transact(operations));
    }

    private static void AssertReverted(GroupItems before, GroupItems after, Literal.Map write)
    {
        var ann = new Typist("ann", after, [], new Random(1));

        Assert.NotNull(ann.Write(new FeedRevert(FeedChange.AllOf(write, before, after))));
        ann.Sync();

        Assert.Empty(before[Map]!.KeysDifferingFrom(ann.View.Final[Map]!));
    }

    private static GroupItems With(Literal.Map[] items, string addRule = "true")
    {
        string rules = $$"""
            { "maps": { "Agenda": { "fields": { "votes": "int?", "size": "number?", "notes": "text?" },
              "add": { "No.": "{{addRule}}" }, "edit": {}, "remove": {} } } }
            """;
        var map = items.Index().Aggregate(ItemMap.Empty, (some, each) => some.With($"{each.Index}", each.Item));
        return GroupItems.Of(RuleBook.TryRead(rules, out _)!, [(Map, map)]);
    }

    private static Literal.Map Increment(int votes) => GroupPayloads.Increment("0", Literal.Map.Of(("votes", votes)));

    private static readonly TextRun Not = new(500, 4);
    private static readonly long RevertIdOfNot = new TextChange([], [(Not, "not ")]).RevertId;
}
