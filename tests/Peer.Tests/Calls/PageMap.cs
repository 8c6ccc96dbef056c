using System.Text;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>A page with one map, and a store of its own. Arguments and answers are JSON, with <c>'</c> for <c>"</c>.</summary>
internal sealed class PageMap : IAsyncDisposable
{
    private readonly MemoryJournal _store = new();
    private Literal.Map _about = Literal.Map.Empty;
    private bool _isGroup;

    private PageMap() => Tab = new(_store, WebSocketFrames.ConnectAsync);

    public LoopPeer Tab { get; private set; }

    public static async Task<PageMap> MakeAsync(bool isPrivate = false, string? versionIn = null, string type = "record")
    {
        var page = new PageMap();
        var made = (Literal.Map)await CallTable.InvokeAsync(page.Tab, "peer.create", Literal.Map.Of(("type", type), ("private", isPrivate)));
        page._about = Literal.Map.Of(("id", made["id"]!), ("private", isPrivate), ("versionIn", CallResults.OrNull(versionIn)));
        return page;
    }

    /// <summary>A page that has founded a group, which it seals, under the name <c>town</c>.</summary>
    public static async Task<PageMap> FoundAsync(string rules)
    {
        var page = new PageMap();
        var made = (Literal.Map)await CallTable.InvokeAsync(page.Tab, "group.named", Literal.Map.Of(("name", "town"), ("rules", rules)));
        page._isGroup = true;
        page._about = Literal.Map.Of(("id", made["id"]!), ("private", true));
        return page;
    }

    /// <summary>The page's object.</summary>
    public Task<ObjectHandle> ObjectAsync() => new CallArguments(Tab, _about).GetObjectAsync();

    /// <summary>A page that has the map of an invitation, and stays connected.</summary>
    public static async Task<PageMap> JoinAsync(string invitation, string? versionIn = null)
    {
        var page = new PageMap();
        var joined = (Literal.Map)await CallTable.InvokeAsync(page.Tab, "peer.join", Literal.Map.Of(("invitation", invitation)));
        page._about = Literal.Map.Of(("id", joined["id"]!), ("versionIn", CallResults.OrNull(versionIn)));
        await page.DoAsync("object.whenSynced");
        return page;
    }

    /// <summary>Somebody else's page, which has all that this one has, and is apart from it.</summary>
    public async Task<PageMap> GuestAsync()
    {
        var guest = new PageMap { _about = _about, _isGroup = _isGroup };
        if (_about["private"] is Literal.Boolean { Value: true })
            await DoAsync("members.add", $"{{'card':{Text(await CallTable.InvokeAsync(guest.Tab, "person.card", Literal.Map.Empty))}}}");
        await MeetAsync(guest);
        return guest;
    }

    /// <summary>Syncs with another page, and parts from it again.</summary>
    public async Task MeetAsync(PageMap other)
    {
        if (_isGroup && (await GroupStatusAsync()).IsSealer) await WhenSealedAsync();
        var (here, there) = MemoryFrames.Pair();
        Tab.Accept(here, other.Tab.Identity.KeyId);
        other.Tab.Accept(there, expectedKey: null);
        await Task.WhenAll(DoAsync("object.whenHere"), other.DoAsync("object.whenHere"));
        if (_isGroup) await Eventually.Holds(() => HasSameItemsAsync(other), "both have the same items");
        else await Eventually.Holds(async () => (await FrontierAsync()).Equals(await other.FrontierAsync()), "both have the same entries");
        here.Close("they part");
        there.Close("they part");
        await Eventually.Holds(async () => await IsAloneAsync() && await other.IsAloneAsync(), "they have parted");
    }

    public Task WhenSealedAsync() => Eventually.Holds(async () => (await GroupStatusAsync()).Unsealed == 0, "the own writes are final");

    /// <summary>Returns the ids of the group's writes, once all are final.</summary>
    public async Task<ContentHash[]> WritesAsync()
    {
        await WhenSealedAsync();
        return [.. (await new GroupHandle(await ObjectAsync()).LogAsync()).Writes.Select(write => write.Id)];
    }

    /// <summary>Opens the page's group as an app would.</summary>
    public async Task<IGroup<T>> TypedAsync<T>() where T : class =>
        await TypedGroup<T>.OpenAsync("town", await ObjectAsync(), new(typeof(T), null), rules: null, CancellationToken.None);

    public async Task RestartAsync()
    {
        await Tab.DisposeAsync();
        Tab = new(_store, WebSocketFrames.ConnectAsync);
    }

    public Task<Literal> AskAsync(string call, string arguments = "{}") => CallTable.InvokeAsync(Tab, call, With(arguments));

    /// <summary>Makes a call with an argument that must stay as it is.</summary>
    public Task<Literal> AskAsync(string call, string name, Literal value) => CallTable.InvokeAsync(Tab, call, _about.With(name, value));

    public async Task<string> DoAsync(string call, string arguments = "{}") => Text(await AskAsync(call, arguments));

    public async Task<string> RefusalAsync(string call, string arguments) => (await Assert.ThrowsAsync<HhsException>(() => AskAsync(call, arguments))).Message;

    public IAsyncEnumerator<Literal> Listen(string arguments) =>
        PageChanges.WatchAsync(Tab, With(arguments), TestContext.Current.CancellationToken).GetAsyncEnumerator(TestContext.Current.CancellationToken);

    public ValueTask DisposeAsync() => Tab.DisposeAsync();

    public static string Text(Literal answer) => Encoding.UTF8.GetString(ItemJson.Write(JsonText.Write(answer))).Replace('"', '\'');

    private async Task<Literal> FrontierAsync() => ((Literal.Map)await AskAsync("object.status"))["frontier"]!;

    private async Task<GroupStatus> GroupStatusAsync() => await new GroupHandle(await ObjectAsync()).StatusAsync();

    private async Task<bool> HasSameItemsAsync(PageMap other)
    {
        GroupStatus[] both = [await GroupStatusAsync(), await other.GroupStatusAsync()];
        if (both.Any(status => !status.IsReady || status.Unsent > 0)) return false;
        if (both.Any(status => status.IsSealer) && both.Any(status => status.Unsealed > 0)) return false;
        foreach (var map in await new SpaceHandle(await ObjectAsync(), null).MembersAsync())
        {
            string member = $"{{'member':'{map.Name}'}}";
            if (await DoAsync("space.items", member) != await other.DoAsync("space.items", member)) return false;
        }
        return true;
    }

    private Task<bool> IsAloneAsync() => Tab.RunAndCommitAsync(() => Task.FromResult(Tab.Sessions.Count == 0));

    private Literal.Map With(string arguments)
    {
        string json = arguments.Replace("null", "{'null':true}", StringComparison.Ordinal).Replace('\'', '"');
        Assert.True(LiteralReader.TryRead(Encoding.UTF8.GetBytes(json), out var read, out var why), $"{why.Detail}: {json}");
        return Literal.Map.FromPairs([.. _about.Entries, .. ((Literal.Map)read).Entries]);
    }
}
