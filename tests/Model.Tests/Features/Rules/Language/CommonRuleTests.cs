using System.Text.Json;
using Hhs.Model.Json;
using static Hhs.Model.Tests.Types.Ruled.RuleTrial;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>Kinds of rules that apps of other systems have, in our language. Each allows one change and refuses another.</summary>
public sealed class CommonRuleTests
{
    // A row has the expression, the item before, the item after, and the item after a refused change. Without that, Bob's attempt is refused.
    [Theory]
    // The TypeScript implementation of the protocol.
    [InlineData("before.by == author && !('by' in changed)", "{by:'ann'}", "{by:'ann',body:''}", null)]
    [InlineData("key == author", null, "{}", null)]
    [InlineData("after.page in new.Pages", null, "{page:'p'}", "{page:'q'}")]
    [InlineData("!('page' in changed)", "{page:'p'}", "{page:'p',body:''}", "{page:'q'}")]
    [InlineData("'writer:' + author in old.Grants", null, "{}", null)]
    [InlineData("before.by == author || 'manager:' + author in old.Grants", "{by:'ann'}", null, null)]
    [InlineData("'deployer:' + author in old.Grants", "{}", "{body:''}", null)]
    // Firestore.
    [InlineData("before.by == author && after.by == author", "{by:'ann'}", "{by:'ann',body:''}", "{by:'bob'}")]
    [InlineData("after.cast[author] == 'owner'", null, "{cast:{ann:'owner'}}", null)]
    [InlineData("before.cast[author] == 'owner' || before.cast[author] == 'writer' && changed == ['body']",
        "{cast:{ann:'writer'}}", "{cast:{ann:'writer'},body:''}", "{cast:{ann:'owner'},body:''}")]
    [InlineData("after.by == author && author in old.Stories[after.story].cast", null, "{by:'ann',story:'s'}", "{by:'ann',story:'gone'}")]
    [InlineData("changed.all(p, p != 'name' && before[p] != null && after[p] != null)", "{likes:1}", "{likes:2}", "{}")]
    [InlineData("after.score - before.score == new.Throws[after.last].points", "{score:1}", "{score:4,last:'t'}", "{score:5,last:'t'}")]
    // InstantDB.
    [InlineData("after.featured == null || author in old.Admins", null, "{featured:true}", null)]
    [InlineData("before.by == author || changed.all(p, p in ['likes', 'title']) && after.likes >= 0 && after.title.size() < 101",
        "{by:'bob',likes:0,title:''}", "{by:'bob',likes:1,title:''}", "{by:'bob',likes:-1,title:''}")]
    [InlineData("key in [author + ':1', author + ':2']", null, "{}", null, "ann:2")]
    [InlineData("links.exists(l, old.Invites[l].role == 'editor')", null, "{}", null)]
    // Jazz.
    [InlineData("!before.done", "{done:false}", "{done:true}", "{done:false}", "ann", "{done:true}")]
    [InlineData("after.parent == null || new.Blocks[after.parent].page == after.page", null, "{parent:'b',page:'p'}", "{parent:'b',page:'q'}")]
    public void A_common_rule_allows_one_change_and_refuses_another(
        string expression, string? before, string? allowed, string? refused, string key = "ann", string? beforeRefused = null)
    {
        string action = before is null ? "add" : allowed is null ? "remove" : "edit";
        var maps = Others.Entries.ToArray().Select(map => $$""" "{{map.Key}}": { "fields": {{Fields}} }""");
        var book = Book($$"""
            { "maps": { {{string.Join(',', maps)}}, "M": { "fields": {{Fields}}, "{{action}}": { "R": {{JsonSerializer.Serialize(expression)}} } } } }
            """);
        Literal.Map State(string? item) => item is null ? Others : Others.With("M", Literal.Map.Of((key, Short(item))));

        Assert.Null(book.FindMistake());
        Assert.Null(Judge(book, State(before), State(allowed), out _));
        var author = refused is null ? Ann with { Person = "bob", Links = ["j"] } : Ann;
        Assert.Equal("R", Judge(book, State(beforeRefused ?? before), State(refused ?? allowed), out _, author)?.Reason);
    }

    // Reads JSON with bare keys and single quotes.
    private static Literal.Map Short(string text) => Map(System.Text.RegularExpressions.Regex.Replace(text, @"(?<=[{,])(\w+):", "'$1':").Replace('\'', '"'));

    private static readonly Literal.Map Others = Short("{Admins:{ann:{}},Blocks:{b:{page:'p'}},Grants:{'writer:ann':{},'deployer:ann':{}},"
        + "Invites:{k:{role:'editor'}},Pages:{p:{}},Stories:{s:{cast:{ann:''}}},Throws:{t:{points:3}}}");

    private const string Fields = """
        { "body": "string?", "by": "string?", "cast": "map?", "done": "bool?", "featured": "bool?", "last": "string?", "likes": "int?", "name": "string?",
          "page": "string?", "parent": "string?", "points": "int?", "role": "string?", "score": "int?", "story": "string?", "title": "string?" }
        """;
}
