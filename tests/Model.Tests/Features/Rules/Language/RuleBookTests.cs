using static Hhs.Model.Tests.Types.Ruled.RuleTrial;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The texts that are malformed, the mistakes that a writer is told of, and the messages for both.</summary>
public sealed class RuleBookTests
{
    [Theory]
    [InlineData("", "not valid JSON at line 1")]
    [InlineData("{\n\"maps\":{},\n}", "not valid JSON at line 3")]
    [InlineData("""{"maps":{}} // why""", "not valid JSON")]
    [InlineData("""{"maps":{}}{}""", "not valid JSON")]
    [InlineData("\ufeff{\"maps\":{}}", "not valid JSON")]
    [InlineData("[]", "the rules must be a JSON object")]
    [InlineData("{}", "'maps' is missing")]
    [InlineData("""{"maps":{},"Amend":{}}""", "'Amend' is unknown")]
    [InlineData("""{"maps":{},"amend":null}""", "amend must be a JSON object")]
    [InlineData("""{"maps":{},"m\u0061ps":{}}""", "'maps' occurs twice")]
    [InlineData("""{"maps":{},"amend":{"R":"false","R":"true"}}""", "amend: 'R' occurs twice")]
    [InlineData("""{"maps":{},"amend":{"":"true"}}""", "a rule needs a reason")]
    [InlineData("""{"maps":{},"amend":{"R":true}}""", "the expression must be a string")]
    [InlineData("""{"maps":{},"amend":{"R":"'\ud800' == ''"}}""", "lone surrogate")]
    [InlineData("""{"maps":{},"amend":{"\udc00":"true"}}""", "lone surrogate")]
    [InlineData("""{"maps":{"M":{"fields":{}},"M":{"fields":{}}}}""", "maps: 'M' occurs twice")]
    [InlineData("""{"maps":{"M":{}}}""", "'M.fields' is missing")]
    [InlineData("""{"maps":{"M":{"fields":{},"read":{}}}}""", "M: 'read' is unknown: every member reads everything")]
    [InlineData("""{"maps":{"M":{"fields":{},"delete":{}}}}""", "M: 'delete' is unknown")]
    [InlineData("""{"maps":{"":{"fields":{}}}}""", "must begin with a letter")]
    [InlineData("""{"maps":{"_M":{"fields":{}}}}""", "must begin with a letter")]
    [InlineData("""{"maps":{"M":{"fields":{"gr\u00fcn":"int"}}}}""", "only ASCII")]
    [InlineData("""{"maps":{"M":{"fields":{"a/b":"int"}}}}""", "only ASCII")]
    [InlineData("""{"maps":{"M":{"fields":{"by":"string","By":"string"}}}}""", "only in case")]
    [InlineData("""{"maps":{"M":{"fields":{"null":"bool"}}}}""", "cannot be named 'null'")]
    [InlineData("""{"maps":{"M":{"fields":{"absent":"bool"}}}}""", "cannot be named 'absent'")]
    [InlineData("""{"maps":{"M":{"fields":{"a":"int??"}}}}""", "the type of 'a' must be")]
    [InlineData("""{"maps":{"M":{"fields":{"a":"decimal(5)"}}}}""", "the type of 'a' must be")]
    [InlineData("""{"maps":{"M":{"fields":{"a":"order","b":"order?"}}}}""", "only one property can have the type order")]
    [InlineData("""{"maps":{"M":{"fields":{},"overwrite":[1]}}}""", "M.overwrite must be a list")]
    [InlineData("""{"maps":{"M":{"fields":{"a":{}}}}}""", "the type of 'a' must be")]
    public void A_malformed_text_is_refused_with_the_reason(string text, string reason)
    {
        Assert.Null(RuleBook.TryRead(text, out var why));
        Assert.Equal(RejectCode.Malformed, why.Code);
        Assert.Contains(reason, why.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Deep_JSON_and_an_unescaped_lone_surrogate_are_malformed()
    {
        Assert.Null(RuleBook.TryRead(Repeat("[", 60_000), out _));
        Assert.Null(RuleBook.TryRead("{\"maps\":{},\"amend\":{\"\ud800\":\"true\"}}", out _));
    }

    [Theory]
    [InlineData("key.matches('^a.*')", "column 5: 'matches' is not supported")]
    [InlineData("links.where('a', 1)", "column 7: 'where' follows old.Map or new.Map: for a list, write 'filter'")]
    [InlineData("old.M.where(key, 1)", "column 13: expected a property in quotes, but found 'key'")]
    [InlineData("duration('1d')", "column 10: '1d' is not a duration: write it like '1h30m'")]
    [InlineData("links.exists_one(x, true)", "column 7: 'exists_one' is not supported")]
    [InlineData("has(after.n)", "column 1: 'has' is not supported: compare with null")]
    [InlineData("double(1.5) == 1", "column 1: 'double' is not supported")]
    [InlineData("after.n > 1.5", "column 11: the number '1.5' is not supported")]
    [InlineData("1u", "column 1: the number '1u' is not supported")]
    [InlineData("0x10", "column 1: the number '0x10' is not supported")]
    [InlineData("9223372036854775808", "column 1: the number '9223372036854775808' is not supported: it does not fit")]
    [InlineData("{'a': 1}", "column 1: map and message literals are not supported")]
    [InlineData("key == Thing{}", "column 8: the name 'Thing' is unknown")]
    [InlineData("b'a'", "column 1: bytes are not supported")]
    [InlineData("r'a'", "column 1: raw strings are not supported")]
    [InlineData("'''a'''", "column 1: strings in triple quotes are not supported")]
    [InlineData("'a\\t'", "column 3: the escape '\\t' is not supported")]
    [InlineData("'a\\", "column 1: the string does not end")]
    [InlineData("'a\nb'", "column 1: the string does not end")]
    [InlineData("true // why", "column 6: comments are not supported")]
    [InlineData("after.?n", "column 6: optional values are not supported")]
    [InlineData("key == auth.id", "column 8: the name 'auth' is unknown: write 'author'")]
    [InlineData("author in Admins", "column 11: the name 'Admins' is unknown: for a map, write old.Admins")]
    [InlineData("exists(key)", "column 1: 'exists' is not supported: to test for an item")]
    [InlineData("key = author", "column 5: '=' is not supported: write '=='")]
    [InlineData("key === author", "column 5: '===' is not supported: write '=='")]
    [InlineData("key == \u2018a\u2019", "column 8: the character U+2018 is not supported")]
    [InlineData("'\ud83d\ude00' == request.auth", "column 8: the name 'request' is unknown")]
    [InlineData("links.all(x, true) && x", "column 23: the name 'x' is unknown")]
    [InlineData("links.all(if, true)", "column 11: 'if' is a reserved word")]
    [InlineData("links.all(i, x, true)", "column 14: the name 'x' is unknown")]
    [InlineData(".key", "column 1: a name with a leading dot is not supported")]
    [InlineData("after.in", "column 7: expected a property, but found 'in'")]
    [InlineData("", "column 1: expected a value, but found the end")]
    [InlineData("(true", "column 6: expected ')', but found the end")]
    [InlineData("[1 2]", "column 4: expected ']', but found '2'")]
    [InlineData("[,]", "column 2: expected a value, but found ','")]
    [InlineData("true and true", "column 6: expected an operator, but found 'and'")]
    [InlineData("true ? true ? 1 : 2 : 3", "column 13: expected ':', but found '?'")]
    public void An_expression_outside_the_subset_is_refused_by_name_with_map_rule_and_column(string expression, string mistake)
    {
        Assert.Null(RuleBook.TryRead(WithRule(expression), out var why));
        Assert.StartsWith($"M.edit, rule \"R\", {mistake}", why.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("edit", "after.N == 1", "column 7: M has no property 'N'")]
    [InlineData("edit", "before['x'] == 1", "column 7: M has no property 'x'")]
    [InlineData("edit", "links.all(l, old.M[l].x == 1)", "column 23: M has no property 'x'")]
    [InlineData("edit", "true ? true : [after.x] == []", "column 22: M has no property 'x'")]
    [InlineData("edit", "old.M.where('x', 1) == []", "column 7: M has no property 'x'")]
    [InlineData("edit", "old.M.where('n', 1).filter(m, true).all(m, m.x)", "column 46: M has no property 'x'")]
    [InlineData("edit", "key in new.N", "column 12: the map 'N' is not declared")]
    [InlineData("edit", "net.N.n == 0", "column 5: the map 'N' is not declared")]
    [InlineData("edit", "net.M.text == 0", "column 7: 'net' sums only int and decimal properties, and 'text' is none")]
    [InlineData("edit", "!('Text' in changed)", "column 10: M has no property 'Text'")]
    [InlineData("edit", "changed == ['n', 'x']", "column 9: M has no property 'x'")]
    [InlineData("edit", "changed == ['text', 'n']", "column 9: 'changed' is sorted: write ['n', 'text']")]
    [InlineData("edit", "changed.all(p, p != 'Text')", "column 18: M has no property 'Text'")]
    [InlineData("edit", "changed.all(p, p in ['n', 'x'])", "column 18: M has no property 'x'")]
    [InlineData("edit", "right != 'writer'", "column 7: 'right' is 'write', 'manage' or 'own', and never 'writer'")]
    [InlineData("edit", "size(old.M) < 9", "column 1: a whole map allows only [key], 'in' and 'where'")]
    [InlineData("edit", "after.m.all(k, true)", "column 9: 'all' over a map is not supported")]
    [InlineData("edit", "'text' in after", "column 8: a declared property is always in its item: compare 'text' with null")]
    [InlineData("edit", "old.M[key] == null", "column 12: a missing item is an error, and never null: test its key with 'in'")]
    [InlineData("edit", "author.id == key", "column 8: 'author' is a string, so it has no property 'id'")]
    [InlineData("edit", "after.text.length < 5", "column 12: 'text' is declared as string, so it has no property 'length'")]
    [InlineData("edit", "after.n != '1'", "column 9: 'n' is declared as int, so it never equals the string '1'")]
    [InlineData("add", "before.n == 1", "column 8: 'before' is null in add, so it has no property 'n'")]
    [InlineData("remove", "after.n == 1", "column 7: 'after' is null in remove, so it has no property 'n'")]
    public void A_likely_mistake_is_reported_with_map_rule_and_column(string action, string expression, string mistake) =>
        Assert.Equal($"M.{action}, rule \"R\", {mistake}", Book(WithRule(expression, action)).FindMistake());

    [Theory]
    [InlineData("after.notes == before.notes", true)]
    [InlineData("!(before['notes'] != after.notes)", true)]
    [InlineData("after.notes == before.draft && after.title == before.title && after.notes == old.M['form'].notes", false)]
    public void A_text_that_is_guarded_only_by_its_string_is_reported(string expression, bool isReported)
    {
        var book = Book($$"""{"maps":{"M":{"fields":{"notes":"text","draft":"text","title":"string"},"edit":{"R":"{{expression}}"} } } }""");

        Assert.Equal(isReported ? true : null, book.FindMistake()?.EndsWith("\"'notes' in changed\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("changed == []", "column 1: 'changed' is not available in amend")]
    [InlineData("key in new.M", "column 8: 'new' is not available in amend")]
    [InlineData("after.n == 1", "column 7: the text of the rules has no property 'n'")]
    public void A_name_that_an_amendment_lacks_is_reported(string expression, string mistake) =>
        Assert.Equal($"amend, rule \"R\", {mistake}", Book($$"""{"maps":{},"amend":{"R":"{{expression}}"} }""").FindMistake());

    [Theory]
    [InlineData("add", "old.M[after.text] != null")]
    [InlineData("check", "before == null || before.n < after.n")]
    [InlineData("add", "before == null && after.m.anything.deeper == 1 && 'x' in after.m")]
    [InlineData("edit", "after.v.all(after, after.anything == 1) && changed.all(p, before[p] != null)")]
    [InlineData("edit", "changed.all(p, p != 'n') && links.all(p, p != 'x') && right in ['manage', 'own'] && old.M.someKey.n == 1")]
    public void A_sound_rule_has_no_mistake(string action, string expression) => Assert.Null(Book(WithRule(expression, action)).FindMistake());
}
