using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.App;

/// <summary>An app creates its private list at the first start, and the user types the recovery phrase afterwards.</summary>
public sealed class NewPhoneTests : Apps
{
    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task Recovery_replaces_an_empty_encrypted_list_with_the_list_of_the_same_name_from_the_old_phone()
    {
        var (relay, words) = await OldPhoneAsync();
        var phone = Start("new", relay);
        var todos = Todos(phone);
        using var rows = todos.Live();
        await rows.Loaded;

        var restored = await phone.Devices.AddAsync(words, Cancel);

        Assert.Equal(await IdOfAsync(todos), Assert.Single(restored));
        await Eventually.Holds(() => rows.Count == 1, "the live list shows the old phone's item");
        await todos.AddAsync(new("new"));
        Assert.Equal(["old", "new"], await TextsAsync(Todos(phone)));
        Assert.Equal("todos", Assert.Single(phone.Opened.Names.All).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_recovery_a_page_opens_the_list_of_the_old_phone_by_its_name()
    {
        var (relay, words) = await OldPhoneAsync();
        var page = Start("page", relay).Opened;
        var named = Literal.Map.Of(("name", "todos"), ("type", "record"), ("private", true));
        await CallTable.InvokeAsync(page, "peer.named", named);

        var restored = await CallTable.InvokeAsync(page, "person.addDevice", Literal.Map.Of(("words", words)));

        var opened = (Literal.Map)await CallTable.InvokeAsync(page, "peer.named", named);
        Assert.Equal(new Literal.Array(opened["id"]!), restored);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_recovery_phrase_typed_offline_recreates_the_empty_list_and_restores_the_old_list_once_online()
    {
        var (relay, words) = await OldPhoneAsync();
        var phone = Start("new");
        var before = await IdOfAsync(Todos(phone));

        var owned = Assert.Single(await phone.Devices.AddAsync(words, Cancel));

        Assert.NotEqual(before, owned);
        Assert.Equal(owned, await IdOfAsync(Todos(phone)));
        await phone.DisposeAsync();
        phone = Start("new", relay);
        await phone.Devices.AddAsync(words, Cancel);
        Assert.Equal(["old"], await TextsAsync(Todos(phone)));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("item")]
    [InlineData("removed item")]
    [InlineData("initial value")]
    [InlineData("member")]
    public async Task Recovery_is_refused_if_the_device_already_has_an_encrypted_object_with_data_or_members(string use)
    {
        var (phone, other) = (Start("new"), Start("other"));
        var todos = Todos(phone);
        var id = await IdOfAsync(todos);
        if (use.EndsWith("item", StringComparison.Ordinal)) await todos.AddAsync(new("bread"));
        if (use == "removed item") await todos.RemoveAsync((await todos.ToListAsync())[0].Key);
        if (use == "member") await (await todos.Items.RecordAsync()).Object.AddMemberAsync(await other.Devices.CardAsync(Cancel), MemberRight.Write, Cancel);
        if (use == "initial value")
            await CallTable.InvokeAsync(phone.Opened, "peer.named", Literal.Map.Of(("name", "pin"), ("type", "register"), ("private", true), ("initial", "1234")));
        string words = (await other.Devices.WordsAsync(Cancel))!;

        var refusal = await Assert.ThrowsAsync<HhsException>(() => phone.Devices.AddAsync(words, Cancel));

        Assert.Contains("written down", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hhs ", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(id, await IdOfAsync(Todos(phone)));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task An_item_that_is_added_during_the_recovery_is_kept()
    {
        var (relay, words) = await OldPhoneAsync();
        var network = new TaskCompletionSource();
        var phone = StartWithLateNetwork(relay, network.Task);
        var todos = Todos(phone);
        var before = await IdOfAsync(todos);

        var recovery = phone.Devices.AddAsync(words, Cancel);
        await Eventually.Holds(async () => recovery.IsCompleted || await phone.Devices.WordsAsync(Cancel) is null, "the phrase is accepted");
        await todos.AddAsync(new("meanwhile"));
        network.SetResult();
        await recovery;

        Assert.Equal(["old", "meanwhile"], await TextsAsync(todos));
        Assert.Equal(before, await IdOfAsync(phone.List("todos-old", TodoJson.Default.Todo, isPrivate: true)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_list_that_is_first_opened_during_the_recovery_becomes_the_list_of_the_old_phone()
    {
        var (relay, words) = await OldPhoneAsync();
        var network = new TaskCompletionSource();
        var phone = StartWithLateNetwork(relay, network.Task);

        var recovery = phone.Devices.AddAsync(words, Cancel);
        await Eventually.Holds(async () => recovery.IsCompleted || await phone.Devices.WordsAsync(Cancel) is null, "the phrase is accepted");
        var todos = Todos(phone);
        await IdOfAsync(todos);
        network.SetResult();
        await recovery;

        Assert.Equal(["old"], await TextsAsync(todos));
        Assert.Equal("todos", Assert.Single(phone.Opened.Names.All).Name);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_recovery_counts_a_peer_that_the_event_loop_has_not_added_yet()
    {
        var relay = await RelayAsync();
        var phone = Start("new").Opened;
        var release = new TaskCompletionSource();
        phone.Loop.Post(release.Task.Wait);
        phone.AddPeer(relay.Address());

        var hasPeers = ((IPersonHost)phone).HasPeersAsync();
        release.SetResult();

        Assert.True(await hasPeers);
    }

    [Fact]
    public void An_object_is_found_by_the_name_that_it_has_on_any_device()
    {
        var (id, device) = (ContentHash.Of("list"u8), SecretKey.Generate(SystemRandom.Instance).KeyId);
        var record = new HomeRecord([Named("first", "todos-2"), Named("second", "todos")], new());

        Assert.Equal(id, Assert.Single(record.ObjectsNamed("todos")).Id);
        Assert.Empty(record.ObjectsNamed("notes"));

        HomeField Named(string key, string name) => new($"{id}", key, Literal.Map.Of(("name", name)), device);
    }

    private HhsPeer StartWithLateNetwork(HhsNode relay, Task network)
    {
        return Ended(new HhsPeer { Folder = FolderOf("new"), Peers = [$"{relay.Address()}"], Connect = ConnectAsync });

        async Task<IFrameTransport> ConnectAsync(Uri address)
        {
            await network;
            return await WebSocketFrames.ConnectAsync(address);
        }
    }

    private async Task<(HhsNode Relay, string Words)> OldPhoneAsync()
    {
        var relay = await RelayAsync();
        await using var phone = Start("old", relay);
        await Todos(phone).AddAsync(new("old"));
        Assert.True(await phone.SyncAsync(Hang.Wait, Cancel));
        return (relay, (await phone.Devices.WordsAsync(Cancel))!);
    }

    private static IReplicatedList<Todo> Todos(HhsPeer phone) => phone.List("todos", TodoJson.Default.Todo, isPrivate: true);

    private static async Task<ContentHash> IdOfAsync(IReplicatedList<Todo> list) => (await list.Items.RecordAsync()).Object.Id;

    private static async Task<IEnumerable<string>> TextsAsync(IReplicatedList<Todo> list) => (await list.ToListAsync()).Select(one => one.Item.Text);
}
