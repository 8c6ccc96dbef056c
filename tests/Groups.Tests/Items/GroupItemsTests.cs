using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using static Hhs.Groups.Tests.Items.Shop;

namespace Hhs.Groups.Tests.Items;

public sealed class GroupItemsTests
{
    [Fact]
    public void A_refused_transaction_has_the_reason_of_a_space_with_rules_and_changes_nothing()
    {
        var items = Empty.After(Put("pen", 1));

        Assert.Equal(new SettledReason.RuleFails(Stock, "pen", "No stock is negative."), ReasonOf(Add("pen", -2), Bob));
        Assert.IsType<SettledReason.ConditionFails>(ReasonOf(Claim("pen", 5), Bob));
        Assert.IsType<SettledReason.Inapplicable>(ReasonOf(Add("ink", 1), Bob));
        Assert.Equal(new SettledReason.RuleFails("Other", "", RuleJudge.NoMap), ReasonOf(Put("pen", 1, "Other"), Bob));
        Assert.Equal(new SettledReason.RuleFails("", "", "Only owners amend."), ReasonOf(GroupPayloads.Rules(RulesWith("Other")), Bob));
        Assert.Equal(EntryJudge.MayNotWrite, ReasonOf(Put("ink", 1), null));
        Assert.Equal([Stock], items.Maps.Select(map => map.Name));

        SettledReason ReasonOf(Literal.Map transaction, RuleAuthor? author)
        {
            Assert.Null(GroupItems.CheckForm(transaction));
            var (verdict, after) = items.Judge(transaction, author);
            Assert.Same(items, after);
            Assert.Equal(verdict.Reason, ReasonCodec.Read(ReasonCodec.Write(verdict.Reason!)));
            return verdict.Reason!;
        }
    }

    [Fact]
    public void An_amendment_keeps_the_items_of_a_map_that_it_leaves_out_and_does_not_change_the_earlier_state()
    {
        var before = Empty.After(Put("pen", 1));

        var after = before.After(GroupPayloads.Rules(RulesWith("Other")), Put("ink", 2, "Other"));

        Assert.Equal(("""pen{"n":1}""", """ink{"n":2}"""), (after.Describe(), after.Describe("Other")));
        Assert.False(after.Judge(Put("pen", 2), Ann).Verdict.IsLive);
        Assert.Null(before["Other"]);
    }

    [Fact]
    public void Only_a_well_formed_transaction_or_amendment_passes_the_check_of_the_form()
    {
        var deep = Enumerable.Range(0, Limits.JsonDepthMax).Aggregate((Literal)1, (inner, _) => new Literal.Array(inner));
        Literal.Map[] malformed =
        [
            Literal.Map.Empty, SpacePayloads.Seal, SpacePayloads.Resolve(ContentHash.Of([]), isRetried: true), GroupPayloads.Rules("{"),
            Transact(Stock), Transact(Stock, Literal.Map.Empty), Put("pen", 1).Without("onConflict"), Put("", 1),
            Put("pen", 1).With("require", new Literal.Array(1)), Transact(Stock, GroupPayloads.Put("pen", Literal.Map.Of(("tags", deep)))),
        ];

        Assert.All(malformed, transaction => Assert.NotNull(GroupItems.CheckForm(transaction)));
        Assert.Null(GroupItems.CheckForm(Put("pen", 1).With("nonce", "start")));
    }

    [Fact]
    public void A_snapshot_restores_states_that_have_different_rules_and_maps()
    {
        var first = Empty.After(Put("pen", 1), Put("ink", 2));
        GroupItems[] states =
        [
            first.After(Delete("pen"), GroupPayloads.Rules(RulesWith("A", Stock)), Put("a", 1, "A")), first, first.After(GroupPayloads.Rules(RulesWith("B"))),
        ];
        var writer = new SnapshotWriter();

        var saved = ItemsSnapshot.Save(writer, states, null);
        var restored = ItemsSnapshot.Restore(new(writer.ToArray()));

        Assert.Equal(states.Select(BytesOf), saved.Select(BytesOf));
        Assert.Equal(states.Select(BytesOf), restored.Select(BytesOf));
        Assert.Equal("""ink{"n":3}""", restored[0].After(Add("ink", 1)).Describe());

        static byte[] BytesOf(GroupItems items) => BaseCodec.Write(new(items, []));
    }

    [Fact]
    public void A_stored_reason_keeps_its_form_and_an_unknown_one_is_still_read()
    {
        Assert.Equal(new SettledReason.RuleFails("M", "k", "r") { Error = "e" }, ReasonCodec.Read("""["rule","M","k","r","e"]"""u8));
        Assert.Equal(new SettledReason.Inapplicable(2, new(RejectCode.OverLimit, "d")), ReasonCodec.Read("""["inapplicable",2,"OverLimit","d"]"""u8));
        Assert.Equal(new SettledReason.ConditionFails(1, true), ReasonCodec.Read("""["condition",1,true]"""u8));
        Assert.IsType<SettledReason.RuleFails>(ReasonCodec.Read("""["later"]"""u8));
    }
}
