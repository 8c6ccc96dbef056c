using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Calls;

/// <summary>A page that is opened with somebody's invitation.</summary>
public sealed class InvitationCallsTests : IAsyncLifetime
{
    private readonly MemoryJournal _store = new();
    private HhsNode _ann = null!;
    private LoopPeer _tab = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] });
        _tab = new(_store, WebSocketFrames.ConnectAsync);
    }

    public async ValueTask DisposeAsync()
    {
        await _tab.DisposeAsync();
        await _ann.DisposeAsync();
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false, "todos")]
    [InlineData(true, "todos-2")]
    public async Task An_invitation_opens_the_invited_map_without_replacing_existing_items_and_reopens_it_offline(bool hasList, string name)
    {
        var todos = await _ann.MapAsync<string>("todos", cancel: Cancel);
        for (int i = 0; i < 20; i++) await todos.AddAsync($"item {i}", Cancel);
        string link = $"#{await todos.InviteAsync(Cancel)}";
        var own = await NamedAsync("record", "");
        if (hasList) await DoAsync("map.add", own, ("item", "eggs"));

        var invited = await NamedAsync("record", link);
        Assert.Equal((name, 20), (invited.Text("name"), await CountAsync(invited)));
        await ReloadOfflineAsync();
        Assert.Equal(invited, await NamedAsync("record", link));
        Assert.Equal(hasList ? 1 : 20, await CountAsync(await NamedAsync("record", "")));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Joining_with_items_copies_local_items_once_and_never_into_the_map_of_a_second_invitation()
    {
        var (todos, other) = (await _ann.MapAsync<string>("todos", cancel: Cancel), await _ann.MapAsync<string>("other", cancel: Cancel));
        await todos.AddAsync("bread", Cancel);
        await DoAsync("map.add", await NamedAsync("record", ""), ("item", "eggs"));
        string link = await todos.InviteAsync(Cancel);

        var joined = await NamedAsync("record", link, ("withItems", true));
        Assert.Equal(joined, await NamedAsync("record", link, ("withItems", true)));
        Assert.Equal(("todos", 2), (joined.Text("name"), await CountAsync(joined)));
        var second = await NamedAsync("record", await other.InviteAsync(Cancel), ("withItems", true));
        Assert.Equal(("todos-2", 0), (second.Text("name"), await CountAsync(second)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Joining_a_list_with_items_puts_the_local_items_after_those_of_the_inviter()
    {
        var list = await _ann.Objects.CreateAsync<SequenceHandle>();
        await list.Object.ApplyAsync(new Actors.Objects.ObjectMessages.Do("insert", 0, "bread"));
        await DoAsync("object.do", await NamedAsync("list", ""), ("what", "insert"), ("with", new Literal.Array(0, "eggs", "milk", "eggs")));
        var joined = await NamedAsync("list", await list.Object.InviteAsync(Cancel), ("withItems", true));
        Assert.Equal<Literal>(new Literal.Array("bread", "eggs", "milk", "eggs"), await DoAsync("object.value", joined));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_invitation_to_an_object_of_the_wrong_type_or_encryption_is_refused_and_assigns_no_name()
    {
        string link = await (await _ann.MapAsync<string>("todos", cancel: Cancel)).InviteAsync(Cancel);
        Assert.Contains("of the type record, not text", await RefusalAsync(NamedAsync("text", link)), StringComparison.Ordinal);
        Assert.Contains("is not private", await RefusalAsync(NamedAsync("record", link, ("private", true))), StringComparison.Ordinal);
        Assert.Empty(_tab.Names.All);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_can_read_an_encrypted_text_as_soon_as_whenHere_returns()
    {
        var joined = await JoinAsync(await (await DiaryAsync()).InviteAsync(MemberRight.Write, cancel: Cancel));
        Assert.Equal("text", ((Literal.Map)await DoAsync("object.whenHere", joined)).Text("type"));
        Assert.Equal("zebras", ((Literal.Map)await DoAsync("text.all", joined)).Text("value"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task For_a_non_member_whenHere_returns_an_encrypted_object_without_its_type()
    {
        _tab.AddPeer(_ann.Address());
        var followed = Literal.Map.Of(("id", (await DiaryAsync()).Id.ToString()));
        Assert.Equal("", ((Literal.Map)await DoAsync("object.whenHere", followed)).Text("type"));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_used_up_invitation_fails_each_call_even_after_a_reload_until_a_new_invitation_gives_access()
    {
        var diary = await DiaryAsync();
        string link = await diary.InviteAsync(MemberRight.Write, cancel: Cancel);
        await using (var bob = await HhsNode.StartAsync(new HhsSettings()))
        {
            await bob.JoinAsync(link, Cancel);
            await Actors.Tests.Eventually.Holds(async () => (await diary.MembersAsync(Cancel)).Count == 2, "Ann has heard of Bob");
        }
        Assert.Contains("used up", await RefusalAsync(NamedAsync("text", link)), StringComparison.Ordinal);
        Assert.Empty(_tab.Names.All);
        var joined = await JoinAsync(link);
        await EachCallSaysSoAsync();
        await ReloadOfflineAsync();
        await EachCallSaysSoAsync();

        await _tab.DisposeAsync();
        _tab = new(_store, WebSocketFrames.ConnectAsync);
        await NamedAsync("text", await diary.InviteAsync(MemberRight.Read, cancel: Cancel));
        Assert.Equal("zebras", ((Literal.Map)await DoAsync("text.all", joined)).Text("value"));

        async Task EachCallSaysSoAsync()
        {
            foreach (string call in (string[])["object.whenHere", "object.whenSynced", "text.all", "text.insert"])
                Assert.Contains("used up", await RefusalAsync(DoAsync(call, joined, ("index", 0), ("text", "a"))), StringComparison.Ordinal);
            var changes = PageChanges.WatchAsync(_tab, Literal.Map.Of(("id", joined["id"]!)), Cancel);
            Assert.Contains("used up", await RefusalAsync(changes.FirstAsync(Cancel).AsTask()), StringComparison.Ordinal);
        }
    }

    private async Task<ObjectHandle> DiaryAsync()
    {
        var diary = await _ann.Objects.CreateAsync<TextHandle>(isPrivate: true, cancel: Cancel);
        await diary.InsertAsync(0, "zebras");
        return diary.Object;
    }

    private async Task ReloadOfflineAsync()
    {
        await _tab.DisposeAsync();
        _tab = new(_store, _ => throw new IOException("nobody is there"));
    }

    private async Task<Literal.Map> JoinAsync(string link) => (Literal.Map)await CallTable.InvokeAsync(_tab, "peer.join", Literal.Map.Of(("invitation", link)));

    private async Task<Literal.Map> NamedAsync(string type, string link, params (string, Literal)[] more) =>
        (Literal.Map)await CallTable.InvokeAsync(_tab, "peer.named", Literal.Map.Of([("type", type), ("name", "todos"), ("invitation", link), .. more]));

    private Task<Literal> DoAsync(string call, Literal.Map of, params (string, Literal)[] more) =>
        CallTable.InvokeAsync(_tab, call, Literal.Map.Of([("id", of["id"]!), .. more]));

    private async Task<int> CountAsync(Literal.Map of) => ((Literal.Array)await DoAsync("map.all", of)).Items.Length;

    private static async Task<string> RefusalAsync(Task refused) => (await Assert.ThrowsAsync<HhsException>(() => refused)).Message;
}
