using Hhs.Actors.Collections;
using Hhs.Actors.Spaces;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Rules;

/// <summary>The key that <c>AddAsync</c> chooses in a group.</summary>
public sealed class AddedKeyTests : Apps
{
    [Fact]
    public void A_generated_key_never_looks_like_a_number()
    {
        var keys = Enumerable.Range(0, 30_000).Select(_ => StoredItem.NewKey()).Concat(StoredItem.NewSortedKeys(30_000));

        Assert.DoesNotContain(keys, key => key.All(char.IsAsciiDigit));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("key.endsWith(author)", true)]
    [InlineData("key.endsWith(author) || right == 'own'", false)]
    [InlineData("key.size() <= 16", false)]
    public async Task A_new_key_names_its_author_only_if_the_rules_demand_it_and_a_refusal_does_not_blame_the_key(string rule, bool namesAuthor)
    {
        var box = await Start("app").Groups.OpenAsync<Box>("box", $$"""
            { "maps": { "Notes": { "fields": { "text": "string" }, "add": { "Bad key.": "{{rule}}", "Write something.": "after.text != ''" } } } }
            """);
        var notes = box.Map(b => b.Notes);

        string key = await notes.AddAsync(new("Hello"));
        var refusal = await Assert.ThrowsAsync<TransactionRefusedException>(() => notes.AddAsync(new("")));

        Assert.Equal(namesAuthor, key.EndsWith(box.Me, StringComparison.Ordinal));
        Assert.Equal([key], (await notes.ToDictionaryAsync()).Keys);
        Assert.Equal("Write something.", refusal.Message);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_under_a_key_with_its_author_has_the_values_from_the_time_of_the_call()
    {
        var box = await Start("app").Groups.OpenAsync<Drafts>("box", """
            { "maps": { "Notes": { "fields": { "text": "string" }, "add": { "Bad key.": "key.endsWith(author)" } } } }
            """);
        var notes = box.Map(b => b.Notes);
        var draft = new Dictionary<string, string> { ["text"] = "Hello" };

        var adding = notes.AddAsync(draft);
        draft["text"] = "";

        Assert.Equal("Hello", (await notes.GetAsync(await adding))!["text"]);
    }

    private sealed record Drafts(MapMember<Dictionary<string, string>> Notes);

    private sealed record Note(string Text);

    private sealed record Box(MapMember<Note> Notes);
}
