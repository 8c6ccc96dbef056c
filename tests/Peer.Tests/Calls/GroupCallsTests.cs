using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>A group, as a page uses it.</summary>
public sealed class GroupCallsTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_puts_updates_increments_and_deletes_and_its_items_outlast_a_restart()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await ann.DoAsync("space.transact", "{'do':[['Accounts','put','a',{'minutes':60}],['Accounts','put','__proto__',{'minutes':0}]]}");
        await ann.DoAsync("space.transact", "{'do':[['Accounts','increment','a',{'minutes':-20}],['Accounts','increment','__proto__',{'minutes':20}]]}");
        string me = await ann.DoAsync("rules.author");
        await ann.DoAsync("space.transact", $"{{'do':[['Posts','put','p',{{'by':{me},'text':'a','likes':1}}],['Posts','put','q',{{'by':{me},'text':'b'}}]]}}");
        await ann.DoAsync("space.transact", "{'require':[['Posts','has','q']],'do':[['Posts','update','p',{'text':'c','likes':null}],['Posts','delete','q']]}");
        Assert.Contains("does not hold", (await Assert.ThrowsAsync<TransactionRefusedException>(() =>
            ann.AskAsync("space.transact", "{'require':[['Posts','lacks','p']],'do':[['Posts','delete','p']]}"))).Message);

        await ann.RestartAsync();
        var again = (Literal.Map)await CallTable.InvokeAsync(ann.Tab, "group.named", Literal.Map.Of(("name", "town")));
        Assert.Equal(("group", (await ann.ObjectAsync()).Id.ToString()), (again.Text("type"), again.Text("id")));
        Assert.Equal("{'__proto__':{'minutes':20},'a':{'minutes':40}}", await ann.DoAsync("space.items", "{'member':'Accounts'}"));
        Assert.Equal($"{{'p':{{'by':{me},'text':'c'}}}}", await ann.DoAsync("space.items", "{'member':'Posts'}"));
        Assert.Contains("'name':'Accounts','value':{'__proto__':{'minutes':20},'a':{'minutes':40}}", await ann.DoAsync("space.values"));
        Assert.Equal(me, PageMap.Text(await CallTable.InvokeAsync(ann.Tab, "person.id", Literal.Map.Empty)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_of_the_group_takes_the_calls_of_an_ordinary_map_and_writes_one_transaction_for_each()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        string me = await ann.DoAsync("rules.author"), key = await PostsAsync(ann, "add", $"'item':{{'by':{me},'text':'a','likes':1}}");
        int before = (await ann.WritesAsync()).Length;
        await PostsAsync(ann, "put", $"'key':'~','item':{{'by':{me},'text':'b','likes':7,'replyTo':null}}");
        Assert.Equal("true", await PostsAsync(ann, "update", $"'key':{key},'item':{{'text':'c'}}"));
        Assert.Equal($"{{'by':{me},'likes':3,'text':'c'}}", await PostsAsync(ann, "increment", $"'key':{key},'amounts':{{'likes':2}}"));
        await PostsAsync(ann, "put", $"'key':'~','item':{{'by':{me},'text':'b'}}");
        Assert.Equal(before + 4, (await ann.WritesAsync()).Length);

        await PostsAsync(ann, "put", $"'key':'~','item':{{'by':{me},'text':'b','likes':null}}");
        Assert.Equal("false", await PostsAsync(ann, "update", "'key':'none','item':{'text':'c'}"));
        Assert.Equal("null", await PostsAsync(ann, "increment", "'key':'none','amounts':{'likes':1}"));
        Assert.Equal("false", await PostsAsync(ann, "remove", "'key':'none'"));
        Assert.Equal(before + 4, (await ann.WritesAsync()).Length);

        Assert.Equal($"{{'by':{me},'text':'b'}}", await PostsAsync(ann, "get", "'key':'~'"));
        Assert.Equal($"[{{'item':{{'by':{me},'text':'b'}},'key':'~'}}]", await PostsAsync(ann, "find", "'query':{'orderBy':'text','take':1}"));
        Assert.Equal("1", await PostsAsync(ann, "count", "'query':{'where':{'likes':{'$gt':2}}}"));
        Assert.Equal("true", await PostsAsync(ann, "remove", $"'key':{key}"));
        Assert.Equal($"[{{'item':{{'by':{me},'text':'b'}},'key':'~'}}]", await PostsAsync(ann, "all", "'at':null"));
        Assert.Equal("0", await PostsAsync(ann, "count", "'query':{'where':{'likes':{'$gt':2}}}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Of_two_forms_that_save_one_property_at_once_the_second_is_refused()
    {
        await using var ann = await TownWithPostAsync();
        var form = (Literal.Map)await ann.AskAsync("map.get", "{'groupMap':'Posts','versionIn':'_rev','key':'p'}");
        Task Save(string text) => PostsAsync(ann, "save", $"'versionIn':'_rev','key':'p','item':{PageMap.Text(form.With("text", text))}");

        // Answers wait for the commit of the first write, so both forms read the item before either writes.
        var saves = await ann.Tab.Loop.GetAsync(() => new[] { PostsAsync(ann, "update", "'key':'p','item':{'likes':1}"), Save("first"), Save("second") });

        Assert.Contains("has changed since", (await Assert.ThrowsAsync<HhsException>(() => Task.WhenAll(saves))).Message, StringComparison.Ordinal);
        _ = Assert.Single(saves, save => save.IsFaulted);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_update_does_not_bring_back_an_item_that_is_removed_while_it_runs()
    {
        await using var ann = await TownWithPostAsync();
        string me = await ann.DoAsync("rules.author");

        await await ann.Tab.Loop.GetAsync(() => Task.WhenAll(
            ann.DoAsync("space.transact", "{'do':[['Posts','update','p',{'likes':1}]]}"),
            PostsAsync(ann, "update", $"'key':'p','item':{{'by':{me},'text':'again'}}"),
            ann.DoAsync("space.transact", "{'do':[['Posts','delete','p']]}")));

        Assert.Equal("null", await PostsAsync(ann, "get", "'key':'p'"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_without_properties_is_an_empty_object_in_each_read()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await ann.DoAsync("map.put", "{'groupMap':'Moderators','key':'bob','item':{}}");
        Assert.Equal("{}", await ann.DoAsync("map.get", "{'groupMap':'Moderators','key':'bob'}"));
        Assert.Equal("[{'item':{},'key':'bob'}]", await ann.DoAsync("map.find", "{'groupMap':'Moderators','query':{'orderBy':'level'}}"));
        Assert.Equal("{'bob':{}}", await ann.DoAsync("space.items", "{'member':'Moderators'}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Each_add_of_a_batch_is_judged_alone()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        var about = Literal.Map.Of(("id", (await ann.ObjectAsync()).Id.ToString()), ("groupMap", "Accounts"));
        string[] items = ["""{"item":{"minutes":1}}""", """{"item":{"minutes":-1}}""", """{"item":{"minutes":2}}"""];
        var results = (Literal.Array)await AddBatch.InvokeAsync(ann.Tab, string.Join('\n', [about.ToString(), .. items]));
        Assert.Contains("Not enough time.", ((Literal.Map)results.Items[1]).Text("error"));
        Assert.Equal("2", await ann.DoAsync("map.count", "{'groupMap':'Accounts','query':{}}"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("map.put", "{'groupMap':'Accounts','key':'a','item':5}", "must be an object")]
    [InlineData("map.put", "{'groupMap':'Accounts','key':'a','item':null}", "must be an object")]
    [InlineData("map.put", "{'groupMap':'Accounts','key':'a','item':{'minutes':1},'at':[]}", "'at' does not apply")]
    [InlineData("map.put", "{'groupMap':'Acounts','key':'a','item':{'minutes':1}}", "no such map")]
    [InlineData("map.increment", "{'groupMap':'Accounts','key':'a','amounts':{'minutes':0.00005}}", "whole numbers")]
    [InlineData("map.authors", "{'groupMap':'Accounts'}", "MapAuthors does not apply")]
    [InlineData("space.transact", "{'do':[['Accounts','put','a',[1]]]}", "must be an object")]
    [InlineData("space.transact", "{'do':[['Accounts','put','',{'minutes':1}]]}", "cannot be a key")]
    [InlineData("space.transact", "{'do':[['Accounts','set','a/minutes',1]]}", "'do' is to hold")]
    [InlineData("space.transact", "{'do':[['Accounts','update','b',{'minutes':1}]]}", "there is no item 'b'")]
    [InlineData("space.transact", "{'do':[['Acounts','delete','a']]}", "'Acounts' is not")]
    [InlineData("rules.setRules", "{'rules':'[]'}", "rules")]
    public async Task A_call_that_does_not_fit_is_refused_and_writes_nothing(string call, string arguments, string reason)
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await ann.DoAsync("map.put", "{'groupMap':'Accounts','key':'a','item':{'minutes':60}}");
        int before = (await ann.WritesAsync()).Length;
        Assert.Contains(reason, (await Assert.ThrowsAnyAsync<HhsException>(() => ann.AskAsync(call, arguments))).Message);
        Assert.Equal(before, (await ann.WritesAsync()).Length);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_mistake_in_the_rules_creates_nothing()
    {
        var options = Literal.Map.Of(("rules", TownRules.Text.Replace("after.by", "after.bye")));
        Assert.Contains("bye", await RefusalOfOpeningAsync(options));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Amended_rules_count_and_a_page_that_brings_the_old_text_gets_a_warning()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        var warnings = new List<string>();
        ann.Tab.Logged += warnings.Add;
        var options = Literal.Map.Of(("name", "town"), ("rules", TownRules.Text));
        await CallTable.InvokeAsync(ann.Tab, "group.named", options);
        Assert.Empty(warnings);
        Assert.Contains("no map 'Credits'", await ann.DoAsync("rules.checkMap", "{'member':'Credits'}"));

        string amended = TownRules.Text.Replace("Accounts", "Credits");
        Assert.Equal("live", ((Literal.Map)await ann.AskAsync("rules.setRules", "rules", amended)).Text("fate"));
        Assert.Equal(amended, await ann.AskAsync("rules.text"));
        Assert.Equal("''", await ann.DoAsync("rules.checkMap", "{'member':'Credits'}"));
        await ann.DoAsync("map.put", "{'groupMap':'Credits','key':'a','item':{'minutes':60}}");
        await CallTable.InvokeAsync(ann.Tab, "group.named", options);
        Assert.Contains("rules differ", Assert.Single(warnings));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refusal_and_a_check_give_the_reason_of_the_rule_and_its_error()
    {
        await using var ann = await TownWithPostAsync();
        await using var bob = await ann.GuestAsync();
        Assert.Equal("{'error':null,'isAllowed':true,'reason':null}", await ann.DoAsync("rules.check", "{'do':[['Posts','delete','p']]}"));
        var check = (Literal.Map)await bob.AskAsync("rules.check", "{'do':[['Posts','delete','p']]}");
        Assert.Equal((false, "Ask a moderator."), (((Literal.Boolean)check["isAllowed"]!).Value, check.Text("reason")));
        Assert.NotEmpty(check.Text("error")!);

        var refused = await Assert.ThrowsAsync<TransactionRefusedException>(() => PostsAsync(bob, "remove", "'key':'p'"));
        var told = Literal.Map.Of(("map", "Posts"), ("key", "p"), ("reason", "Ask a moderator."), ("error", check["error"]!));
        Assert.Equal($"-RuleFails {told}", CallText.FormatError(refused));
        Assert.Equal("1", await PostsAsync(ann, "count", "'query':{}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_is_final_once_it_is_sealed_and_a_watcher_of_the_group_hears_of_the_seal()
    {
        await using var ann = await PageMap.FoundAsync(TownRules.Text);
        await using var bob = await ann.GuestAsync();
        await PostsAsync(bob, "put", $"'key':'p','item':{{'by':{await bob.DoAsync("rules.author")},'text':'a'}}");
        await using var changes = bob.Listen("{'all':true}");
        Assert.True(await changes.MoveNextAsync());
        Assert.DoesNotContain("'p':", await bob.DoAsync("group.readFinal"));
        Assert.Equal("false", await bob.DoAsync("rules.isFinal", "{'member':'Posts','key':'p'}"));

        await ann.MeetAsync(bob);
        Assert.True(await changes.MoveNextAsync());
        Assert.Contains("'p':", await bob.DoAsync("group.readFinal"));
        Assert.Equal("true", await bob.DoAsync("rules.isFinal", "{'member':'Posts','key':'p'}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_rolled_back_write_leaves_the_views_of_its_map_and_waits_in_the_review_until_it_is_retried()
    {
        await using var ann = await TownWithPostAsync();
        await using var bob = await ann.GuestAsync();
        string me = await bob.DoAsync("rules.author"), reply = $"{{'by':{me},'replyTo':'p','text':'I do.'}}";
        await PostsAsync(bob, "put", $"'key':'r','item':{reply}");
        await using var all = bob.Listen("{'as':'map','groupMap':'Posts','all':true}");
        await using var replies = bob.Listen("{'as':'query','groupMap':'Posts','all':true,'query':{'where':{'replyTo':'p'},'take':9}}");
        Assert.Contains(reply, await NextAsync(all));
        Assert.Equal($"{{'found':[{{'item':{reply},'key':'r'}}]}}", await NextAsync(replies));

        await PostsAsync(ann, "remove", "'key':'p'");
        await ann.MeetAsync(bob);
        Assert.Equal("{'found':[]}", await NextAsync(replies));
        while (!(await NextAsync(all)).Contains("{'key':'r','removed':true}", StringComparison.Ordinal)) { }
        var lost = (Literal.Map)Assert.Single(((Literal.Array)await bob.AskAsync("space.review")).Items.ToArray());
        Assert.Equal(("That post is gone.", me), (lost.Text("reason"), PageMap.Text(lost["author"]!)));
        Assert.Equal($"[['Posts','put','r',{reply}]]", PageMap.Text(lost["do"]!));
        await Assert.ThrowsAsync<TransactionRefusedException>(() => bob.AskAsync("space.retry", "entry", lost["entry"]!));

        await PostsAsync(bob, "put", $"'key':'p','item':{{'by':{me},'text':'Again?'}}");
        await bob.AskAsync("space.retry", "entry", lost["entry"]!);
        Assert.Equal($"{{'found':[{{'item':{reply},'key':'r'}}]}}", await NextAsync(replies));
        Assert.Equal("[]", await bob.DoAsync("space.review"));
    }

    private static async Task<PageMap> TownWithPostAsync()
    {
        var ann = await PageMap.FoundAsync(TownRules.Text);
        await PostsAsync(ann, "put", $"'key':'p','item':{{'by':{await ann.DoAsync("rules.author")},'text':'Who mends bicycles?'}}");
        return ann;
    }

    private static Task<string> PostsAsync(PageMap page, string call, string arguments) => page.DoAsync($"map.{call}", $"{{'groupMap':'Posts',{arguments}}}");

    private static async Task<string> NextAsync(IAsyncEnumerator<Literal> changes)
    {
        Assert.True(await changes.MoveNextAsync());
        return PageMap.Text(changes.Current);
    }

    private static async Task<string> RefusalOfOpeningAsync(Literal.Map options)
    {
        await using var tab = new LoopPeer(new MemoryJournal(), WebSocketFrames.ConnectAsync);
        var refused = await Assert.ThrowsAsync<HhsException>(() => CallTable.InvokeAsync(tab, "group.named", options.With("name", "town")));
        Assert.Empty(tab.Names.All);
        return refused.Message;
    }
}
