using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Log;
using Hhs.Replicas;

namespace Hhs.Tests.Contracts;

/// <summary>Names, joins, invitations and drops of Bob's device, beside Ann's node. Each driver inherits these tests.</summary>
public abstract class DeviceContract : IAsyncLifetime
{
    private readonly List<IAsyncDisposable> _others = [];
    private HhsNode _ann = null!;
    private Running _bob = null!;

    /// <summary>A device with its driver, and a way to set an allow list there.</summary>
    private protected sealed record Running(Device Device, IJournal Store, IAsyncDisposable Driver, Func<ContentHash, KeyId, Task> OfferAsync);

    /// <summary>Starts the device. Each start of one test has the same store.</summary>
    /// <param name="cutOffFrom">A peer that it cannot reach until the next start; null for none.</param>
    private protected abstract Task<Running> StartAsync(KeyId? cutOffFrom);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => (_ann, _bob) = (await ListeningAsync(), await StartAsync(cutOffFrom: null));

    public virtual async ValueTask DisposeAsync()
    {
        await _bob.Driver.DisposeAsync();
        foreach (var other in _others) await other.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Concurrent_writes_to_a_new_name_create_one_object_that_survives_a_restart()
    {
        await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Task.Run(() => Map("todos").PutAsync($"key {i}", "item"))));
        await RestartAsync();
        Assert.Equal(8, await Map("todos").CountAsync());
        Assert.Single(_bob.Store.Objects);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Joining_a_URL_with_the_invitation_in_its_fragment_updates_an_already_open_collection()
    {
        var hers = await AnnsMapAsync();
        var open = Map("todos");
        Assert.Equal(0, await open.CountAsync());
        await Map("todos").JoinAsync($"https://app.example/todos?a=1#{await hers.InviteAsync()}");
        Assert.Equal("bread", (await open.ChangesAsync(withAll: true, Cancel).FirstAsync(Cancel)).Item);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_guest_can_invite_another_peer_and_a_later_join_keeps_the_earlier_inviters()
    {
        var hers = await AnnsMapAsync();
        var his = await JoinedAsync(Map("todos"), await hers.InviteAsync());
        var cid = await ListeningAsync();
        Assert.Equal(his.Id, (await cid.JoinAsync(await his.InviteAsync(Cancel), Cancel)).Id);

        await Map("todos").JoinAsync(Naming(his.Id, cid));
        Assert.Equal([cid.KeyId.Hash, _ann.KeyId.Hash], new StoredInviters(_bob.Store).Of(his.Id)!.Peers.Select(peer => peer.KeyId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Unfinished_joins_resume_after_a_restart_without_opening_their_collections()
    {
        var (open, secret) = (await HandleAsync(await AnnsMapAsync()), await HandleAsync(await AnnsMapAsync("notes", isPrivate: true)));
        await RestartAsync(_ann.KeyId);
        await Map("todos").JoinAsync(await open.InviteAsync(Cancel));
        await Map("notes", isPrivate: true).JoinAsync(await secret.InviteAsync(MemberRight.Write));
        Assert.False(_bob.Store.Contains(open.Id, open.Id) || _bob.Store.Contains(secret.Id, secret.Id));

        await RestartAsync();
        await Eventually.Holds(() => _bob.Store.Contains(open.Id, open.Id), "the open object has come");
        await Eventually.Holds(async () => (await secret.MembersAsync(Cancel)).Count == 2, "Bob has come in");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Dropping_an_object_removes_its_settings_except_the_marker_of_a_dropped_encrypted_object(bool isPrivate)
    {
        var hers = await HandleAsync(await AnnsMapAsync(isPrivate: isPrivate));
        var own = await HandleAsync(Map("own", isPrivate));
        await JoinedAsync(Map("todos", isPrivate), await (isPrivate ? hers.InviteAsync(MemberRight.Write) : hers.InviteAsync(Cancel)));
        await _bob.OfferAsync(hers.Id, _ann.KeyId);
        await _bob.Device.PrivateIndex.UpdateAsync();
        await _bob.Device.Maintenance.MaintainAsync(Cancel);
        Assert.Contains(StoreKeys.Invited + hers.Id, KeysAbout(hers.Id));
        await RestartAsync(_ann.KeyId);   // no session writes beside the drop

        foreach (var id in (ContentHash[])[own.Id, hers.Id])
        {
            await _bob.Device.DropAsync(id, Cancel);
            Assert.False(_bob.Store.Contains(id, id));
            Assert.Equal(isPrivate ? [StoreKeys.DroppedPrivate + id] : [], KeysAbout(id));
        }
        Assert.Empty(new LocalNames(_bob.Store).All);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task DropIfSyncedAsync_refuses_the_last_copy_and_deletes_an_object_that_a_peer_has()
    {
        var own = Map("own");
        await own.AddAsync("eggs");
        var id = (await HandleAsync(own)).Id;
        Assert.Contains("the last copy", await RefusalAsync(_bob.Device.DropIfSyncedAsync(id, Cancel)), StringComparison.Ordinal);
        Assert.Equal(1, await Map("own").CountAsync());

        var his = await JoinedAsync(Map("todos"), await (await AnnsMapAsync()).InviteAsync());
        await new SyncWait(SyncGoal.Both).WaitAsync(his, Cancel);
        await _bob.Device.DropIfSyncedAsync(his.Id, Cancel);
        Assert.False(_bob.Store.Contains(his.Id, his.Id));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task JoinWithItemsAsync_copies_local_items_and_keeps_the_joined_item_for_a_duplicate_key(bool isPrivate)
    {
        var hers = await AnnsMapAsync(isPrivate: isPrivate);
        var (open, joining) = (Map("todos", isPrivate), Map("todos", isPrivate));
        await open.PutAsync([new("first", "cake"), new("second", "eggs")]);
        string invitation = await (isPrivate ? (await HandleAsync(hers)).InviteAsync(MemberRight.Write) : hers.InviteAsync());
        Assert.Contains("JoinWithItemsAsync", await RefusalAsync(joining.JoinAsync(invitation)), StringComparison.Ordinal);

        await joining.JoinWithItemsAsync(invitation, Cancel);
        Assert.Equal(["bread", "eggs"], (await open.ToDictionaryAsync()).Values.Order(StringComparer.Ordinal));
        await Eventually.Holds(async () => await hers.GetAsync("second") == "eggs", "Ann has Bob's item");
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task JoinWithItemsAsync_keeps_list_and_log_order_and_duplicates_nothing_when_repeated_or_interrupted(bool isPrivate)
    {
        ReplicatedList<string> herList = new("list", _ann.Device, new(), isPrivate), list = new("list", _bob.Device, new(), isPrivate);
        ReplicatedLog<string> herLog = new("log", _ann.Device, new(), isPrivate), log = new("log", _bob.Device, new(), isPrivate);
        await Task.WhenAll(herList.AddAsync("bread"), herLog.AppendAsync("bread"));
        await Task.WhenAll(list.AddRangeAsync(["tea", "eggs", "tea"]), log.AppendRangeAsync(["tea", "eggs", "tea"]));
        ObjectHandle[] hers = [await HandleAsync(herList.Items), (await herLog.LogAsync()).Object];
        string[] invitations = await Task.WhenAll(hers.Select(one => isPrivate ? one.InviteAsync(MemberRight.Write) : one.InviteAsync(Cancel)));
        var (ownList, ownLog) = ((await HandleAsync(list.Items)).Id, (await log.LogAsync()).Object.Id);
        Task JoinAsync() => Task.WhenAll(list.JoinWithItemsAsync(invitations[0], Cancel), log.JoinWithItemsAsync(invitations[1], Cancel));
        await Task.WhenAll(JoinAsync(), JoinAsync());

        // As after a crash between the copying and the new name. The app writes on before it joins again.
        await Task.WhenAll(_bob.Device.MoveNameAsync("list", ownList), _bob.Device.MoveNameAsync("log", ownLog));
        await RestartAsync();
        (list, log) = (new("list", _bob.Device, new(), isPrivate), new("log", _bob.Device, new(), isPrivate));
        await Task.WhenAll(list.AddAsync("tea"), log.AppendAsync("tea"));
        await JoinAsync();

        string[] all = ["bread", "tea", "eggs", "tea", "tea"];
        Assert.Equal(all, (await list.ToListAsync()).Select(each => each.Item));
        Assert.Equal(all, (await log.ReadAsync()).Select(each => each.Item!));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task JoinWithItemsAsync_refuses_a_read_only_invitation_and_moving_encrypted_items_to_an_unencrypted_map()
    {
        var own = Map("todos", isPrivate: true);
        await own.PutAsync("second", "eggs");
        var (open, secret) = (await AnnsMapAsync(), await HandleAsync(await AnnsMapAsync("notes", isPrivate: true)));
        Assert.Contains("is not private", await RefusalAsync(own.JoinWithItemsAsync(await open.InviteAsync(), Cancel)), StringComparison.Ordinal);
        await RefusalAsync(own.JoinWithItemsAsync(await secret.InviteAsync(MemberRight.Read), Cancel));
        Assert.Equal(["eggs"], (await Map("todos", isPrivate: true).ToDictionaryAsync()).Values);
    }

    [Theory(Timeout = Hang.Test), InlineData("invite"), InlineData("wait"), InlineData("allow")]
    public async Task A_relay_gets_an_unencrypted_object_only_once_it_is_shared_also_after_a_restart(string way)
    {
        var relay = await ListeningAsync(isRelay: true);
        var board = new ReplicatedMap<string>("board", relay.Device, new(), isPrivate: false);
        string invitation = await board.InviteAsync();
        await Map("before").PutAsync("monday", "biopsy");
        await JoinedAsync(Map("board"), invitation);
        await Map("diary").PutAsync("monday", "biopsy");
        var (before, diary) = ((await HandleAsync(Map("before"))).Id, await HandleAsync(Map("diary")));
        Assert.Empty((await HostedAfterAsync("first")).Intersect([before, diary.Id]));

        await (way switch
        {
            "invite" => Map("diary").InviteAsync(),
            "wait" => diary.WhenSyncedAsync(Cancel),
            _ => _bob.OfferAsync(diary.Id, relay.KeyId),
        });
        await Eventually.Holds(() => relay.Journal.Contains(diary.Id, diary.Id), "the relay has the shared map");

        await RestartAsync();
        await relay.Objects.DropAsync(diary.Id, Cancel);
        await JoinedAsync(Map("board"), invitation);
        await Eventually.Holds(() => relay.Journal.Contains(diary.Id, diary.Id), "the map is still shared");
        Assert.DoesNotContain(before, await HostedAfterAsync("second"));

        // The relay takes requests in order, so it has seen all earlier ones when it has a new private object.
        async Task<IEnumerable<ContentHash>> HostedAfterAsync(string name)
        {
            var marker = (await HandleAsync(Map(name, isPrivate: true))).Id;
            await Eventually.Holds(() => relay.Journal.Contains(marker, marker), "the relay has the private map");
            return (await relay.Peers.HostedAsync(Cancel)).Select(hosted => hosted.Id);
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_shared_object_takes_its_permissions_to_the_relay()
    {
        var relay = await ListeningAsync(isRelay: true);
        await JoinedAsync(Map("board"), await new ReplicatedMap<string>("board", relay.Device, new(), isPrivate: false).InviteAsync());
        foreach (string? seed in (string?[])[null, "our own seed"])
        {
            var team = await CreateAsync($"team {seed}", random => CapabilityPayloads.Create(
                CapabilityType.Ours, random, [_bob.Device.Host.Identity.PublicKey], new Dictionary<string, string[]> { ["write"] = ["creator"] }));
            var rules = new AuthorityRules($"{team.Id}", new Dictionary<string, string> { ["append"] = "write" }, [], RefAdvanceCreators: true);
            var log = await CreateAsync($"log {seed}", random =>
                TypeRegistry.BuiltIn.Describe(LogType.Id)!.Create(new(seed ?? random, null, _bob.Device.Host.Identity.PublicKey, rules)));
            if (seed is null) await log.InviteAsync(Cancel);
            await Eventually.Holds(() => relay.Journal.Contains(log.Id, log.Id) && relay.Journal.Contains(team.Id, team.Id), "the relay has both");
        }

        async Task<ObjectHandle> CreateAsync(string name, Func<string, Literal.Map> create) =>
            (await _bob.Device.OpenAsync(name, create, isPrivate: false, Cancel)).Current.Object;
    }

    private ReplicatedMap<string> Map(string name, bool isPrivate = false) => new(name, _bob.Device, new(), isPrivate);

    private async Task<IReplicatedMap<string>> AnnsMapAsync(string name = "todos", bool isPrivate = false)
    {
        var map = new ReplicatedMap<string>(name, _ann.Device, new(), isPrivate);
        await map.PutAsync("first", "bread");
        return map;
    }

    // Done when Bob reads all that Ann has.
    private async Task<ObjectHandle> JoinedAsync(ReplicatedMap<string> map, string invitation)
    {
        await map.JoinAsync(invitation);
        var handle = await HandleAsync(map);
        await _bob.Device.Entrance.WaitForAccessAsync(handle, Cancel);
        await handle.WhenSyncedAsync(Cancel);
        await Eventually.Holds(() => _bob.Device.Entrance.Pending.Count == 0, "the link is used");
        return handle;
    }

    private async Task RestartAsync(KeyId? cutOffFrom = null)
    {
        await _bob.Driver.DisposeAsync();
        _bob = await StartAsync(cutOffFrom);
    }

    private async Task<HhsNode> ListeningAsync(bool isRelay = false)
    {
        var node = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Relay = new() { Enabled = isRelay } });
        _others.Add(node);
        return node;
    }

    private string[] KeysAbout(ContentHash id) =>
        [.. _bob.Store.Settings("").Select(kept => kept.Key).Where(key => key.Contains(id.ToString(), StringComparison.Ordinal))];

    private static string Naming(ContentHash id, HhsNode only)
    {
        Assert.True(ObjectInvitations.TryWrite(id, "", only.KeyId.Hash, [only.Address()], [], out byte[] bytes, out string why), why);
        return Hhs.Protocols.InvitationUri.Write(bytes);
    }

    private static async Task<ObjectHandle> HandleAsync(IReplicatedMap<string> map) => (await map.RecordAsync()).Object;

    private static async Task<string> RefusalAsync(Task refused) => (await Assert.ThrowsAsync<HhsException>(() => refused)).Message;
}
