using Hhs.Model.Settling;
using static Hhs.Model.Tests.Types.Ruled.RuleTrial;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The checks of a changed item, and their order.</summary>
public sealed class RuleJudgeTests
{
    [Theory]
    [InlineData("string", "\"\"", "1"), InlineData("bool", "false", "0"), InlineData("list", "[]", "{}"), InlineData("map", "{}", "[]")]
    [InlineData("int", "-999999999999999", "1000000000000000"), InlineData("int?", "1.0", "1.5"), InlineData("number", "1e300", "\"1\""), InlineData("number", "1", "true")]
    public void A_property_must_have_its_declared_type(string type, string fitting, string other)
    {
        string rules = WithRule("true", "add", $$"""{"p":"{{type}}"}""");
        Assert.Null(Judge(rules, "{}", Item($$"""{"p":{{fitting}} }""")));
        Assert.Equal(RuleJudge.Misfit, Judge(rules, "{}", Item($$"""{"p":{{other}} }"""))?.Reason);
    }

    [Theory]
    [InlineData("{}", "the property 'n' is required")]
    [InlineData("""{"n":1,"N":2}""", "the property 'N' is not declared")]
    [InlineData("""{"n":"1"}""", "the property 'n' is declared as int, but is a string")]
    public void A_new_item_that_does_not_fit_is_refused_with_details(string item, string error) =>
        Assert.Equal(new("M", "k", RuleJudge.Misfit) { Error = error }, Judge(WithRule("true", "add"), "{}", Item(item)));

    [Theory]
    [InlineData("""{"n":"old","legacy":1}""", """{"n":"old","legacy":1,"text":""}""", true)]
    [InlineData("""{"n":1,"legacy":1}""", """{"n":1}""", true)]
    [InlineData("{}", """{"text":""}""", true)]
    [InlineData("""{"n":1,"legacy":1}""", """{"n":1,"legacy":2}""", false)]
    [InlineData("""{"n":1}""", "{}", false)]
    public void An_edit_must_fit_only_in_the_properties_that_it_changes(string before, string after, bool fits) =>
        Assert.Equal(fits ? null : RuleJudge.Misfit, Judge(WithRule("true"), Item(before), Item(after))?.Reason);

    [Fact]
    public void A_missing_action_allows_nobody_and_an_empty_one_allows_all_writers()
    {
        const string Rules = """{"maps":{"M":{"fields":{"n":"int?"},"add":{},"check":{"R":"true"}}}}""";
        Assert.Null(Judge(Rules, "{}", Item("{}")));
        Assert.Equal(new("M", "k", RuleJudge.NoRule) { Error = "M has no rule for edit, and 'k' already exists" },
            Judge(Rules, Item("{}"), Item("""{"n":1}""")));
        Assert.Equal(new("M", "k", RuleJudge.NoRule) { Error = "M has no rule for remove, so 'k' stays" }, Judge(Rules, Item("{}"), "{}"));
    }

    [Fact]
    public void An_item_that_ends_as_it_began_is_not_judged() =>
        Assert.Null(Judge(WithRule("false"), Item("""{"n":1,"v":[{"a":1}]}"""), Item("""{"n":1,"v":[{"a":1}]}""")));

    [Fact]
    public void Check_follows_add_and_edit_but_not_remove()
    {
        const string Rules = """{"maps":{"M":{"fields":{"n":"int"},"add":{"Z":"after.n > 0"},"edit":{},"remove":{},"check":{"A":"false"}}}}""";
        Assert.Equal("Z", Judge(Rules, "{}", Item("""{"n":0}"""))?.Reason);
        Assert.Equal("A", Judge(Rules, "{}", Item("""{"n":1}"""))?.Reason);
        Assert.Equal("A", Judge(Rules, Item("""{"n":0}"""), Item("""{"n":1}"""))?.Reason);
        Assert.Null(Judge(Rules, Item("""{"n":0}"""), "{}"));
    }

    [Fact]
    public void The_first_failure_is_a_misfit_and_then_follows_the_ordinal_order_of_maps_keys_and_reasons()
    {
        const string Rules = """{"maps":{"a":{"fields":{}},"B":{"fields":{},"add":{"a":"false","B":"false"}}}}""";
        Assert.Equal(new("B", "B", "B"), Judge(Rules, "{}", """{"a":{"A":{}},"B":{"a":{},"B":{}}}"""));
        Assert.True(Judge(Rules, "{}", """{"a":{"A":{"x":1}},"B":{"B":{}}}""") is { Map: "a", Reason: RuleJudge.Misfit });
    }

    [Theory]
    [InlineData("false", null)]
    [InlineData("after.n", "the result is an int, not true or false")]
    [InlineData("old.M['x'].n == 1", "column 6: there is no item 'x'")]
    [InlineData("after.m.a == 1", "column 9: null has no property 'a'")]
    [InlineData("true && after.n < 'a'", "column 17: '<' does not apply to an int and a string")]
    public void A_failed_rule_gives_its_reason_to_the_user_and_its_error_to_the_developer(string expression, string? error) =>
        Assert.Equal(new("M", "k", "R") { Error = error }, Edit(expression, out _));

    [Fact]
    public void Changed_lists_all_properties_of_an_added_or_removed_item()
    {
        Assert.Null(Judge(WithRule("changed == ['n', 'text']", "add"), "{}", Item("""{"text":"","n":1}""")));
        Assert.Null(Judge(WithRule("changed == ['n'] && net.M.n == -5", "remove"), Item("""{"n":5}"""), "{}"));
    }

    [Fact]
    public void Net_counts_a_value_of_an_earlier_type_as_zero() =>
        Assert.Null(Judge(WithRule("net.M.n == 5"), Item("""{"n":2.5}"""), Item("""{"n":5}""")));

    [Fact]
    public void An_int_equals_a_large_stored_number_of_exactly_the_same_value()
    {
        var large = ("v", (Model.Json.Literal)new Model.Json.Literal.Array(9_007_199_254_740_992.0));
        Assert.Null(Edit("after.v == [9007199254740992] && after.v[0] != 9007199254740993 && after.v[0] < 9007199254740993", out _, large));
    }

    [Fact]
    public void An_amendment_is_judged_by_the_present_rules_which_see_its_key_and_both_texts()
    {
        var book = Book("""
            { "amend": { "Vote first.": "old.Motions[key].yes >= 2 && old.Motions[key].text == after && before.contains('Vote first.')" },
              "maps": { "Motions": { "fields": { "text": "string", "yes": "int" } } } }
            """);
        var maps = Maps(Map("""{"Motions":{"p":{"text":"new","yes":2},"q":{"text":"new","yes":1}}}"""));
        SettledReason.RuleFails? Amend(string? key, string text) => RuleJudge.JudgeAmendment(book, Ann, maps, key, text);
        Assert.Null(Amend("p", "new"));
        Assert.Equal(new("", "p", "Vote first."), Amend("p", "other"));
        Assert.Equal(new("", "q", "Vote first."), Amend("q", "new"));
        Assert.NotNull(Amend(null, "new")?.Error);
    }

    [Theory]
    [InlineData("""{"maps":{}}""", RuleJudge.NoRule), InlineData("""{"maps":{},"amend":{"R":"changed == []"}}""", "R")]
    public void Rules_without_amend_are_permanent_and_an_amendment_has_no_changed_item(string rules, string reason) =>
        Assert.Equal(reason, RuleJudge.JudgeAmendment(Book(rules), Ann with { Right = "own" }, _ => ItemMap.Empty, null, "{}")?.Reason);

    private static string Item(string json) => """{"M":{"k":""" + json + "}}";
}
