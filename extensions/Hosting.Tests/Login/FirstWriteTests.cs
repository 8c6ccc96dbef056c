using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types.Record;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A grant stays with its device until the first write. Source: docs/protocol/login.md#deferred-grants.</summary>
public sealed class FirstWriteTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task Opening_for_writing_appends_nothing_and_only_a_device_that_writes_adds_its_grant()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await OpenAsync(server, "ann");
        await using var eve = await OpenAsync(server, "eve");
        await eve.WhenAsync(state => state is { Access: Access.Write, Status: SyncStatus.Online, Unsaved: 0 });
        Assert.Equal([1, 1], EntryCounts(server, ann));

        await ann.SaveAsync("first");
        await ann.SaveAsync("second");
        await eve.SeesAsync("second");
        Assert.Equal([4, 3], EntryCounts(server, ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_makes_its_first_write_offline_after_a_restart_and_needs_no_new_grant()
    {
        await using var server = await new TeamServer().StartAsync();
        var journal = new MemoryJournal();
        await using (var first = await UserDevice.LogInAsync(server, "ann", journal)) await first.OpenAsync();

        await using var ann = await UserDevice.LogInAsync(server, "ann", journal);
        await ann.SavedAsync();
        Assert.DoesNotContain(ann.Heard, message => message is LoginMessage.Opened { Grant: not null });
        await ann.LeaveAsync();
        await (await ann.OpenAsync()).PutAsync("offline", new("offline"));
        await ann.WhenAsync(state => state is { Access: Access.Write, Unsaved: 1 });

        await ann.ComeBackAsync(server);
        await ann.SavedAsync();
        Assert.Equal(["offline"], await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_can_be_based_on_a_version_from_before_the_devices_first_write()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await OpenAsync(server, "ann");
        var handle = await ann.Peer.FollowAsync(ann.IdOf(Board));

        foreach (string field in (string[])["first", "second"])
            await handle.ApplyAsync(new ObjectMessages.At(Position.Of(handle.Id), new ObjectMessages.Operation(RecordPayloads.Remove(field))));

        await ann.SavedAsync();
        Assert.Equal([4, 3], EntryCounts(server, ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_grant_that_is_uploaded_after_its_revocation_gives_no_right()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var hidden = await OpenAsync(server, "eve");
        await hidden.LeaveAsync();
        await server.GiveAsync("eve", Access.Read);
        await (await hidden.OpenAsync()).AddAsync(new("smuggled"));
        var smuggled = await (await hidden.Peer.FollowAsync(hidden.IdOf(Board))).LogAsync().LastAsync();

        await using var viewer = await OpenAsync(server, "eve");
        foreach (var id in ObjectsOf(viewer))
        {
            await hidden.Peer.SetAllowListAsync(id, null);
            await viewer.Peer.SetAllowListAsync(id, null);
        }
        hidden.Meet(viewer);
        await Eventually.Holds(() => server.Node.Journal.Contains(viewer.IdOf(Board), smuggled.Hash), "the entry has reached the server");
        Assert.Empty(await server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_move_to_a_new_generation_adds_only_the_grant_of_a_device_with_unsaved_writes()
    {
        await using var server = await new TeamServer().StartAsync();
        await using var ann = await OpenAsync(server, "ann");
        await using var eve = await OpenAsync(server, "eve");
        var former = eve.IdOf(Board);
        await ann.LeaveAsync();
        await (await ann.OpenAsync()).PutAsync("offline", new("offline"));

        await server.Boards.ForgetHistoryAsync("a");
        await Eventually.Holds(() => eve.IdOf(Board) != former, "the device has moved");
        await ann.ComeBackAsync(server);

        await eve.SeesAsync("offline");
        Assert.Equal([3, 3], EntryCounts(server, eve));
        await eve.SaveAsync("after the move");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_server_merges_the_heads_of_the_permissions_when_many_devices_have_written()
    {
        await using var server = await new TeamServer().StartAsync();
        ContentHash permissions = default;
        for (int number = 0; number <= PermissionHeads.GrantsMax; number++)
        {
            server.Rights[($"user{number}", Board)] = Access.Write;
            await using var device = await OpenAsync(server, $"user{number}");
            await device.SaveAsync($"{number}");
            permissions = ObjectsOf(device)[1];
        }

        await Eventually.Holds(() => server.Node.Journal.TryGetSummary(permissions, out var summary) && summary.Frontier is [_], "one head");
        Assert.Equal(PermissionHeads.GrantsMax + 1, (await server.TitlesAsync()).Length);
    }

    private static async Task<UserDevice> OpenAsync(TeamServer server, string user)
    {
        var device = await UserDevice.LogInAsync(server, user);
        await device.OpenAsync();
        return device;
    }

    private static IReadOnlyList<ContentHash> ObjectsOf(UserDevice device) => device.Heard.OfType<LoginMessage.Opened>().Last().Objects;

    // Returns the number of entries that the server has of the collection, and of its permissions.
    private static int[] EntryCounts(TeamServer server, UserDevice device) => [.. ObjectsOf(device).Select(id => server.Node.Journal.ReadIndex(id).Count())];

    private const string Board = "boards/a";
}
