using System.Collections.Concurrent;
using System.Security.Cryptography;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Node.Tests.Commands;

/// <summary>Ann's app shares a private map with Eve's through <c>hhs relay</c>, and removes her.</summary>
[Trait("Category", "Long")]
public sealed class RemovedMemberRelayTests : IDisposable
{
    private readonly DataFolder _relay = new(), _ann = new(), _eve = new();
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly TaskCompletionSource _network = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Dispose()
    {
        _relay.Dispose();
        _ann.Dispose();
        _eve.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_removed_members_writes_do_not_fill_the_objects_quota_and_her_sync_ends_with_a_warning()
    {
        await using var relay = _relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--object-bytes-max", "1536KiB");
        string address = (await relay.LineWithAsync("listening")).Split(' ')[^1];
        await using var ann = Open(_ann, address);
        await PostAsync(ann, "welcome");
        await using (var joining = Open(_eve, address))
        {
            await ForumOf(joining).JoinAsync(await ForumOf(ann).InviteAsync(MemberRight.Write));
            await SyncAsync(joining);
        }
        await RemoveEveAsync(ann);

        await using var eve = new HhsPeer { Folder = _eve.Path, Peers = [address], Warn = _warnings.Enqueue, Connect = ConnectAsync };
        await PutLongItemsAsync(ForumOf(eve), 30);
        _network.SetResult();
        await SyncAsync(eve);

        Assert.Contains(_warnings, warning => warning.Contains("this device was removed from 'forum'", StringComparison.Ordinal));
        await PostAsync(ann, "later");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_a_relay_a_removed_members_sync_gives_up_her_later_file_with_a_warning()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false });
        var files = ann.Map<Filler>("files", isPrivate: true);
        var group = (await files.RecordAsync()).Object;
        await using (var joining = new HhsPeer { Folder = _eve.Path })
        {
            await joining.Map<Filler>("files", isPrivate: true).JoinAsync(await files.InviteAsync(MemberRight.Write));
            await Eventually.Holds(async () => (await group.MembersAsync()).Count == 2, "Eve has joined");
        }
        await group.RemoveMemberAsync((await group.MembersAsync()).Single(member => member.Right == MemberRight.Write).Person);

        await using var eve = new HhsPeer { Folder = _eve.Path, Warn = _warnings.Enqueue, Connect = ConnectAsync };
        await eve.Map<Filler>("files", isPrivate: true).PutAsync("late", new(await eve.Attachments.AddAsync(new MemoryStream([1]), "late")));
        _network.SetResult();
        _ = eve.SyncAsync(Hang.Wait, TestContext.Current.CancellationToken);

        await Eventually.Holds(() => _warnings.Any(warning => warning.Contains("was removed from 'files'", StringComparison.Ordinal)), "Eve is warned");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Without_a_relay_a_demoted_writers_sync_does_not_wait_for_the_file_of_her_rolled_back_post()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false });
        var album = await ann.Groups.OpenAsync<Album>("album", """{ "maps": { "Files": { "fields": { "file": "map" }, "add": {} } } }""");
        await using (var joining = new HhsPeer { Folder = _eve.Path })
            await joining.Groups.JoinAsync<Album>("album", await album.InviteAsync(MemberRight.Write));
        await album.SetRightAsync((await album.MembersAsync()).Single(member => member.Right == MemberRight.Write).Person, MemberRight.Read);

        await using var eve = new HhsPeer { Folder = _eve.Path, Warn = _warnings.Enqueue, Connect = ConnectAsync };
        var group = await eve.Groups.OpenAsync<Album>("album");
        await group.Map(maps => maps.Files).PutAsync("late", new(await eve.Attachments.AddAsync(new MemoryStream([1]), "late")));
        _network.SetResult();
        await Eventually.Holds(async () => (await group.ReviewAsync()).Count == 1, "the post is rolled back");

        // Without a relay, no peer takes Eve's home object. So each sync times out, and names what it has waited for.
        await Eventually.Holds(async () =>
        {
            await eve.SyncAsync(TimeSpan.FromSeconds(3), TestContext.Current.CancellationToken);
            return _warnings.Any(warning => warning.EndsWith("attachments of the list of your private objects", StringComparison.Ordinal));
        }, "the sync does not wait for the file");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_object_that_counts_against_a_removed_members_full_quota_moves_to_a_members_quota()
    {
        await using var relay = _relay.StartHere("relay", "--listen", "ws://127.0.0.1:0", "--bytes-per-key-max", "1MiB");
        Assert.True(PeerAddress.TryParse((await relay.LineWithAsync("listening")).Split(' ')[^1], out var address, out _));
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")], Introduce = false });
        await using var eve = await HhsNode.StartAsync(new() { Peers = [address], Introduce = false });
        var forum = ann.Map<string>("forum", isPrivate: true);
        await forum.PutAsync("welcome", "hello");
        var group = (await forum.RecordAsync()).Object;
        await eve.Map<string>("forum", isPrivate: true).JoinAsync(await forum.InviteAsync(MemberRight.Write));
        await UploadAsync(await eve.OpenAsync(group.Id));
        await Eventually.Holds(async () => (await group.MembersAsync()).Count == 2, "Eve has joined");
        ann.Peers.Add(address);
        await group.RemoveMemberAsync(await eve.Devices.PersonIdAsync());
        await UploadAsync(group);
        var file = await eve.Attachments.AddAsync(new MemoryStream(new byte[700_000]), "filler");
        await eve.Map<Filler>("files").PutAsync("filler", new(file));
        await Eventually.Holds(async () => await BytesOfAsync(eve) > 700_000, "the relay has Eve's file");

        await PutLongItemsAsync(forum, 7);

        await Eventually.Holds(async () => await BytesOfAsync(ann) > 400_000, "Ann pays");
        await forum.PutAsync("later", "hello");
        await UploadAsync(group);

        Task UploadAsync(ObjectHandle handle) => new SyncWait(SyncGoal.PeerHasOurs) { Keys = [address.KeyId] }.WaitAsync(handle);
    }

    private sealed record Filler(Attachment File);

    private sealed record Album(MapMember<Filler> Files);

    private async Task<long> BytesOfAsync(HhsNode payer) => (await _relay.HhsAsync("relay", "list", "--json")).Json
        .Where(row => row.GetProperty("keyId").GetString() == $"{payer.KeyId}").Sum(row => row.GetProperty("bytes").GetInt64());

    private static IReplicatedMap<string> ForumOf(HhsPeer app) => app.Map<string>("forum", isPrivate: true);

    private static async Task SyncAsync(HhsPeer app) => Assert.True(await app.SyncAsync(Hang.Wait, TestContext.Current.CancellationToken));

    private static async Task PostAsync(HhsPeer app, string text)
    {
        await ForumOf(app).PutAsync(text, text);
        await SyncAsync(app);
    }

    private static async Task PutLongItemsAsync(IReplicatedMap<string> forum, int count)
    {
        for (int i = 0; i < count; i++) await forum.PutAsync($"{i}", RandomNumberGenerator.GetHexString(60_000));
    }

    private static async Task RemoveEveAsync(HhsPeer ann)
    {
        var group = (await ForumOf(ann).RecordAsync()).Object;
        await Eventually.Holds(async () => (await group.MembersAsync()).Count == 2, "Eve has joined");
        await group.RemoveMemberAsync((await group.MembersAsync()).Single(member => member.Right == MemberRight.Write).Person);
        await SyncAsync(ann);
    }

    private async Task<IFrameTransport> ConnectAsync(Uri to)
    {
        await _network.Task;
        return await WebSocketFrames.ConnectAsync(to);
    }

    private HhsPeer Open(DataFolder folder, string relay) => new() { Folder = folder.Path, Peers = [relay], Warn = _warnings.Enqueue };
}
