using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Peer.Tests.Calls;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Rules;

/// <summary>Ann and Bob write while they are apart. Ann is the sealer, so her writes come first.</summary>
public sealed class ConcurrentWriteTests : IAsyncLifetime
{
    private PageMap _ann = null!, _bob = null!;

    public async ValueTask InitializeAsync()
    {
        _ann = await PageMap.FoundAsync(Rules);
        await WriteAsync(_ann, "'put','old',{'text':'a'}", "'put','jam',{'count':5}", "'put','tea',{'count':5}", "'put','oil',{'count':5}");
        _bob = await _ann.GuestAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _bob.DisposeAsync();
        await _ann.DisposeAsync();
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Writes_that_build_on_a_rolled_back_addition_leave_the_item_of_another(bool storesId)
    {
        string bob = storesId ? await IdAsync(_bob) : "bob";
        await WriteAsync(_bob, $"'put','a',{{'by':'{bob}','text':'agenda','count':0}}");
        await _bob.RestartAsync();
        await WriteAsync(_bob, "'increment','a',{'count':1}");
        await _bob.DoAsync("map.update", "{'groupMap':'Items','key':'a','item':{'text':'mine'}}");
        await _bob.DoAsync("map.remove", "{'groupMap':'Items','key':'a'}");
        await WriteAsync(_ann, "'put','a',{'by':'ann','text':'agenda','count':0}");
        await MeetAsync();
        Assert.Equal(Literal.Map.Of(("by", "ann"), ("text", "agenda"), ("count", 0)), await GetAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Giving_back_a_rolled_back_claim_leaves_the_claim_of_another()
    {
        await WriteAsync(_bob, $"'update','old',{{'by':'{await IdAsync(_bob)}'}}");
        await WriteAsync(_bob, "'put','old',{'text':'a'}");
        await WriteAsync(_ann, "'update','old',{'by':'ann'}");
        await MeetAsync();
        Assert.Equal("ann", (await GetAsync("old")).Text("by"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Retrying_the_review_does_not_bring_back_an_item_that_its_author_has_removed()
    {
        await _bob.DoAsync("space.transact", "{'require':[['Items','lacks','lock']],'do':[['Items','put','a',{'text':'oops'}]]}");
        await WriteAsync(_bob, "'delete','a'");
        await WriteAsync(_ann, "'put','lock',{}");
        await MeetAsync();
        await WriteAsync(_bob, "'delete','lock'");

        var space = await HandleAsync(_bob);
        var review = await space.ReviewAsync();
        foreach (var lost in review) await space.RetryAsync(lost.Entry);
        Assert.Equal((2, ItemJson.Null), (review.Count, await GetAsync("a")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_put_in_the_transaction_of_a_page_keeps_a_concurrent_edit_of_another_property()
    {
        await WriteAsync(_bob, "'put','old',{'text':'b'}");
        await WriteAsync(_ann, "'update','old',{'count':1}");
        await MeetAsync();
        Assert.Equal(Literal.Map.Of(("text", "b"), ("count", 1)), await GetAsync("old"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_removal_of_an_own_final_item_counts_despite_a_concurrent_edit()
    {
        await WriteAsync(_bob, "'put','a',{'text':'a'}");
        await WriteAsync(_bob, "'update','a',{'text':'b'}");
        await MeetAsync();
        await WriteAsync(_bob, "'delete','a'");
        await WriteAsync(_ann, "'update','a',{'text':'c'}");
        await MeetAsync();
        Assert.Equal(ItemJson.Null, await GetAsync("a"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_increments_of_a_missing_number_add_up_and_leave_the_review_empty()
    {
        await WriteAsync(_ann, "'increment','old',{'count':1}");
        await (await _bob.TypedAsync<Shop>()).Map(shop => shop.Items).UpdateAsync("old", item => new((item.Count ?? 0) + 2));
        await MeetAsync();
        Assert.Equal(3, (await GetAsync("old"))["count"]);
        var space = await HandleAsync(_bob);
        Assert.Equal((0, 0), ((await space.ReviewAsync()).Count, (await space.ReadAsync()).OpenCount));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refused_increment_of_a_missing_number_writes_nothing()
    {
        await Assert.ThrowsAsync<TransactionRefusedException>(() => WriteAsync(_bob, "'increment','old',{'count':-1}"));
        Assert.False((await GetAsync("old")).Has("count"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_that_sets_a_counter_is_rolled_back_instead_of_erasing_an_addition()
    {
        var shop = await _bob.TypedAsync<Shop>();
        await shop.TransactAsync((s, tx) => tx.Put(s.Items, "jam", new(4)));
        await shop.TransactAsync((s, tx) => tx.Set(s.Items, "tea", item => item.Count, 4));
        await shop.Map(s => s.Items).PutAsync("oil", new(4));
        await WriteAsync(_ann, "'increment','jam',{'count':-2}", "'increment','tea',{'count':-2}", "'increment','oil',{'count':-2}");
        await MeetAsync();
        Assert.Equal(["jam", "tea", "oil"], (await shop.ReviewAsync()).SelectMany(lost => lost.ItemsOf(s => s.Items).Keys));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_added_preconditions_never_make_a_transaction_too_large()
    {
        var keys = Enumerable.Range(0, 200).ToList();
        foreach (int[] some in keys.Chunk(40)) await WriteAsync(_bob, [.. some.Select(key => $"'put','{key}',{{'text':'{new string('x', 1000)}'}}")]);
        await WriteAsync(_bob, [.. keys.Select(key => $"'delete','{key}'")]);
        Assert.Equal(ItemJson.Null, await GetAsync("199"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_form_of_a_page_keeps_an_edit_that_arrived_while_it_was_open()
    {
        const string Item = "'groupMap':'Items','versionIn':'_rev','key':'jam'";
        string? version = ((Literal.Map)await _bob.AskAsync("map.get", $"{{{Item}}}")).Text("_rev");
        await WriteAsync(_ann, "'update','jam',{'count':9}");
        await MeetAsync();
        await _bob.DoAsync("map.save", $"{{{Item},'item':{{'_rev':'{version}','count':5,'text':'plum'}}}}");
        Assert.Equal(Literal.Map.Of(("count", 9), ("text", "plum")), await GetAsync("jam"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Writes_on_a_rolled_back_addition_without_texts_or_with_a_missing_number_leave_the_item_of_another()
    {
        await _bob.DoAsync("space.transact", "{'require':[['Items','lacks','a']],'do':[['Items','put','a',{'count':2}],['Items','put','b',{'by':'bob'}]]}");
        await WriteAsync(_bob, "'update','a',{'count':3}");
        await WriteAsync(_bob, "'increment','b',{'count':1}");
        await WriteAsync(_ann, "'put','a',{'count':6}", "'put','b',{'by':'ann'}");
        await MeetAsync();
        Assert.Equal((Literal.Map.Of(("count", 6)), Literal.Map.Of(("by", "ann"))), (await GetAsync("a"), await GetAsync("b")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_of_an_own_new_item_needs_no_values_under_a_generated_key_and_only_one_of_several_ids()
    {
        string bob = await IdAsync(_bob), key = GeneratedKey;
        await WriteAsync(_bob, $"'put','{key}',{{'text':'a'}}", $"'put','a',{{'by':'{bob}','text':'{bob}'}}");
        var shop = await _bob.TypedAsync<Shop>();
        var outcome = await shop.TransactAsync((s, tx) => tx.Set(s.Items.Record, $"{key}/count", 1).Set(s.Items.Record, "a/count", 1));
        Assert.True(Assert.IsType<Literal.Map>(Assert.Single(outcome.Account.Require)).Has("anyOf"));
    }

    [Theory(Timeout = Hang.Test), InlineData(GeneratedKey), InlineData("job")]
    public async Task Giving_back_a_rolled_back_claim_of_an_own_new_item_leaves_the_claim_of_another(string key)
    {
        string bob = await IdAsync(_bob);
        await using var cy = await _ann.GuestAsync();
        await WriteAsync(_bob, $"'put','{key}',{{'text':'{bob}'}}");
        await _bob.MeetAsync(cy);
        await WriteAsync(_bob, $"'update','{key}',{{'by':'{bob}'}}");
        await WriteAsync(_bob, $"'update','{key}',{{'by':null}}");
        await _ann.MeetAsync(cy);
        await WriteAsync(_ann, $"'update','{key}',{{'by':'ann'}}");
        await MeetAsync();
        Assert.Equal("ann", (await GetAsync(key)).Text("by"));
    }

    [Theory(Timeout = Hang.Test), InlineData(true), InlineData(false)]
    public async Task Ending_a_lost_loan_of_an_own_tool_leaves_the_winner_although_the_key_has_the_own_id(bool storesId)
    {
        string bob = await IdAsync(_bob), key = $"drill:{bob}";
        await _bob.DoAsync("space.transact", $"{{'do':[['Tools','put','{key}',{{}}]]}}");
        await WriteAsync(_bob, $"'put','{key}',{{'by':'{(storesId ? bob : "bob")}'}}");
        await WriteAsync(_bob, $"'delete','{key}'");
        await WriteAsync(_ann, $"'put','{key}',{{'by':'ann'}}");
        await MeetAsync();
        Assert.Equal("ann", (await GetAsync(key)).Text("by"));
    }

    [Theory(Timeout = Hang.Test), InlineData("2027010210001100", false), InlineData("20270102100011a1", true)]
    public async Task Cancelling_a_lost_booking_whose_key_resembles_a_generated_one_leaves_the_winner(string key, bool storesId)
    {
        await WriteAsync(_bob, $"'put','{key}',{{'by':'{(storesId ? await IdAsync(_bob) : "bob")}'}}");
        await WriteAsync(_bob, $"'delete','{key}'");
        await WriteAsync(_ann, $"'put','{key}',{{'by':'ann'}}");
        await MeetAsync();
        Assert.Equal("ann", (await GetAsync(key)).Text("by"));
    }

    private Task MeetAsync() => _ann.MeetAsync(_bob);

    private async Task<Literal.Map> GetAsync(string key) => (Literal.Map)await _bob.AskAsync("map.get", $"{{'groupMap':'Items','key':'{key}'}}");

    private static Task<string> WriteAsync(PageMap device, params string[] operations) =>
        device.DoAsync("space.transact", $"{{'do':[{string.Join(',', operations.Select(operation => $"['Items',{operation}]"))}]}}");

    private static async Task<string> IdAsync(PageMap device) => ((Literal.String)await device.AskAsync("rules.author")).Value;

    private static async Task<SpaceHandle> HandleAsync(PageMap device) => new(await device.ObjectAsync(), null);

    private const string GeneratedKey = "9f3c07be51d2a864";
    private const string Rules = """
        { "maps": { "Items": { "fields": { "by": "string?", "text": "string?", "count": "int?" }, "add": {}, "remove": {},
            "edit": { "It is taken.": "before.by == null || after.by == null || after.by == before.by" },
            "check": { "Sold out.": "after.count == null || after.count >= 0" } },
          "Tools": { "fields": {}, "add": {} } } }
        """;

    private sealed record Shop(MapMember<Article> Items);

    private sealed record Article([Counter] long? Count);
}
