using Hhs.Model.Json;

namespace Hhs.Peer.Tests.Calls;

/// <summary>Versions of items in pages, and forms that are saved at them.</summary>
public sealed class FormCallsTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_edits_saved_by_a_page_from_one_item_version_merge_and_conflict_only_in_a_property_that_both_changed(bool isPrivate)
    {
        await using var page = await PageMap.MakeAsync(isPrivate, "_rev");
        var opened = await SaveAsync(page, Literal.Map.Of(("name", "Pen"), ("price", 2), ("stock", 10)));
        await page.DoAsync("map.increment", "{'key':'pen','amounts':{'stock':-1}}");
        await SaveAsync(page, opened.With("name", "Blue pen"));
        var merged = await SaveAsync(page, opened.With("price", 3));
        Assert.Equal("{'_rev':0,'name':'Blue pen','price':3,'stock':9}", PageMap.Text(merged.With("_rev", 0)));
        Assert.Equal((merged, "[]"), (await page.AskAsync("map.get", "{'key':'pen'}"), await page.DoAsync("object.conflicts")));

        await SaveAsync(page, merged.With("name", "Red pen"));
        await page.RestartAsync();
        await SaveAsync(page, merged.With("name", "Green pen"));
        var conflict = (Literal.Map)Assert.Single(((Literal.Array)await page.AskAsync("object.conflicts")).Items.ToArray());
        var names = ((Literal.Array)conflict["candidates"]!).Items.ToArray().Select(one => ((Literal.Map)one).Text("value")).Order(StringComparer.Ordinal);
        Assert.Equal("pen/name: Green pen, Red pen", $"{conflict.Text("subject")}: {string.Join(", ", names)}");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Every_read_returns_the_version_property_of_an_item_and_no_write_stores_it()
    {
        await using var page = await PageMap.MakeAsync(versionIn: "_rev");
        string before = PageMap.Text(((Literal.Map)await page.AskAsync("object.status"))["frontier"]!);
        await page.DoAsync("map.put", "{'key':'pen','item':{'name':'Pen','_rev':'put'}}");
        await page.DoAsync("map.update", "{'key':'pen','item':{'price':1,'_rev':'update'}}");
        var pen = await SaveAsync(page, ((Literal.Map)await page.AskAsync("map.get", "{'key':'pen'}")).With("price", 2));
        string now = PageMap.Text(((Literal.Map)await page.AskAsync("object.status"))["frontier"]!), all = $"[{{'item':{PageMap.Text(pen)},'key':'pen'}}]";
        Assert.NotEmpty(pen.Text("_rev")!);
        Assert.Equal(all, await page.DoAsync("map.all"));
        Assert.Equal(all, await page.DoAsync("map.find", "{'query':{}}"));
        Assert.Equal(all, await page.DoAsync("object.compare", $"{{'as':'map','from':{before},'to':{now}}}"));
        await using var changes = page.Listen("{'as':'map','all':true}");
        await using var answers = page.Listen("{'as':'query','query':{'take':1}}");
        Assert.True(await changes.MoveNextAsync() && await answers.MoveNextAsync());
        Assert.Equal((all, $"{{'found':{all}}}"), (PageMap.Text(changes.Current), PageMap.Text(answers.Current)));

        await page.DoAsync("map.add", "{'item':{'_rev':'add'}}");
        Assert.DoesNotContain("_rev", await page.DoAsync("object.log"), StringComparison.Ordinal);
        foreach (string plain in (string[])["'text'", "[1]", "null"])
            Assert.Equal(plain, await page.DoAsync("map.save", $"{{'key':'plain','item':{plain}}}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_a_versioned_item_from_a_page_removes_omitted_properties_and_its_undo_keeps_the_changes_of_others()
    {
        await using var page = await PageMap.MakeAsync(versionIn: "_rev");
        var opened = await SaveAsync(page, Literal.Map.Of(("name", "Pen"), ("note", "old")));
        await page.DoAsync("map.update", "{'key':'pen','item':{'price':2}}");
        string form = $"{{'key':'pen','item':{{'name':'Blue pen','_rev':'{opened.Text("_rev")}'}},'step':true}}";
        var step = (Literal.Map)await page.AskAsync("map.save", form);
        Assert.Equal("{'name':'Blue pen','price':2}", await page.DoAsync("map.get", "{'key':'pen','versionIn':null}"));
        await page.DoAsync("object.undo", $"{{'entries':{PageMap.Text(step["wrote"]!)}}}");
        Assert.Equal("{'name':'Pen','note':'old','price':2}", await page.DoAsync("map.get", "{'key':'pen','versionIn':null}"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Saving_an_item_from_a_page_is_refused_with_a_wrong_version_or_if_the_map_was_opened_without_item_versions()
    {
        await using var page = await PageMap.MakeAsync(versionIn: "_rev");
        string pen = PageMap.Text(await SaveAsync(page, Literal.Map.Of(("name", "Pen"))));
        await page.DoAsync("map.put", "{'key':'ink','item':{'name':'Ink'}}");
        string before = await page.DoAsync("map.all");
        Assert.Contains("{ version: '_rev' }", await page.RefusalAsync("map.save", $"{{'key':'pen','item':{pen},'versionIn':null}}"), StringComparison.Ordinal);
        Assert.Contains("'_rev' is to be a text", await page.RefusalAsync("map.save", "{'key':'pen','item':{'_rev':1}}"), StringComparison.Ordinal);
        Assert.Contains("version", await page.RefusalAsync("map.save", "{'key':'pen','item':{'_rev':'1-abc'}}"), StringComparison.Ordinal);
        Assert.Contains("version", await page.RefusalAsync("map.save", $"{{'key':'ink','item':{pen}}}"), StringComparison.Ordinal);
        Assert.Equal(before, await page.DoAsync("map.all"));
    }

    private static async Task<Literal.Map> SaveAsync(PageMap page, Literal.Map form) =>
        (Literal.Map)await page.AskAsync("map.save", $"{{'key':'pen','item':{PageMap.Text(form)}}}");
}
