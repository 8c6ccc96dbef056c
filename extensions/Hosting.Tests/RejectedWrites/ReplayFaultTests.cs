using System.Collections.Concurrent;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Peer.Tests.Store;
using static Hhs.Hosting.Tests.Login.Replay.PartsServer;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>A crash, a full disk or a broken connection during a replay loses nothing, and counts nothing twice.</summary>
public sealed class ReplayFaultTests
{
    private readonly MemoryFile _file = new();

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task A_device_that_crashes_at_any_commit_of_a_replay_reaches_the_same_result_after_a_restart(bool isEvicted)
    {
        await using var server = await StartAsync(devicesMax: 1);
        ConcurrentQueue<byte[]> crashes = [];
        await using (var ann = await WriteOfflineAsync(server))
        {
            if (isEvicted) await NewKeyReplayTests.EvictAsync(server);
            _file.Crashes = () =>
            {
                crashes.Enqueue([.. _file.Bytes]);
                return false;
            };
            await AssertResultAsync(server, ann, await ann.ReturnAsync(server));
        }

        // Each state of the file is recorded twice: with half a record, and then with the whole record.
        Assert.NotEmpty(crashes);
        foreach (byte[] bytes in crashes.DistinctBy(bytes => bytes.Length))
        {
            await server.AllGoneAsync("ann");
            await using var restarted = await UserDevice.LogInAsync(server, "ann", new FileJournal(new MemoryFile { Bytes = bytes }));
            await AssertResultAsync(server, restarted, await restarted.SavedAsync(Map));
        }
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_full_disk_during_a_replay_is_reported_and_the_replay_finishes_when_space_is_free()
    {
        await using var server = await StartAsync();
        await using var ann = await WriteOfflineAsync(server);
        _file.Room = _file.Length;
        await ann.ComeBackAsync(server);
        var full = await ann.WhenAsync(state => state.Trouble?.Contains("no more room") == true, Map);
        Assert.Equal((3, 0), (full.Unsaved, full.Refused.Count));
        Assert.Equal(4, await (await ann.MapAsync<Part>(Map)).CountAsync());

        _file.Room = long.MaxValue;
        await AssertResultAsync(server, ann, await ann.SavedAsync(Map));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Refusals_that_are_cut_off_by_a_disconnect_are_sent_again_on_the_next_connection()
    {
        await using var server = await StartAsync();
        await using var ann = await WriteOfflineAsync(server);
        ann.Incoming = message => message is LoginMessage.Refused { More: false } ? null : message;
        await ann.ComeBackAsync(server);
        await Eventually.Holds(() => ann.Heard.Any(message => message is LoginMessage.Refused { More: false }), "the round was sent");
        await ann.LeaveAsync();

        ann.Incoming = message => message;
        await AssertResultAsync(server, ann, await ann.ReturnAsync(server));
    }

    private async Task<UserDevice> WriteOfflineAsync(TeamServer server)
    {
        await server.Parts().PutAsync("pen", new("pen"));
        var ann = await UserDevice.LogInAsync(server, "ann", new FileJournal(_file));
        var parts = await ann.MapAsync<Part>(Map);
        await ann.LeaveAsync();
        await parts.PutAsync(new Dictionary<string, Part> { ["x"] = new("bad"), ["y"] = new("bad"), ["ink"] = new("ink") });
        await parts.AddStockAsync("pen", -7);
        await parts.AddStockAsync("pen", 2);
        return ann;
    }

    private static async Task AssertResultAsync(TeamServer server, UserDevice device, SyncState state)
    {
        Dictionary<string, Part> expected = new() { ["pen"] = new("pen", Stock: 2), ["ink"] = new("ink") };
        Assert.Equal(expected, await server.Parts().ToDictionaryAsync());
        Assert.Equal(expected, await (await device.MapAsync<Part>(Map)).ToDictionaryAsync());
        Assert.Equal(["x", "y", "pen"], state.Refused.Select(write => write.Key));
    }
}
