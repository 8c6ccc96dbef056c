using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A server is restored from a backup that lacks Eve's saved card, and the operator then removes Eve.</summary>
public sealed class RestoreTests : IDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();
    private readonly MemoryJournal _ofAnn = new(), _ofEve = new(), _ofVic = new();

    public void Dispose()
    {
        _folder.Dispose();
        _backup.Dispose();
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public async Task After_a_restore_a_removed_users_saved_write_stays_if_a_teammate_syncs_it_before_the_removal(bool wasRemoved)
    {
        await WriteAfterBackupAsync(wasRemoved);
        await using var server = await StartAsync(_backup);
        await using var ann = await UserDevice.LogInAsync(server, "ann", _ofAnn);
        await Eventually.Holds(async () => (await server.TitlesAsync()).Contains("by the server"), "the newest card is back");
        await server.GiveAsync("eve", Access.None);

        await PassOnLateWriteAsync(ann, server);
        await ann.LeaveAsync();
        await ann.ComeBackAsync(server);
        await server.Boards["a"].AddAsync(new("after"));
        await ann.SeesAsync("after");
        await ann.SaveAsync("by ann");
        string[] titles = ["after", "by ann", "by eve", "by the server"];
        Assert.Equal(titles, await server.TitlesAsync());
        Assert.Equal(titles, await ann.TitlesAsync());
        Assert.Empty((await ann.SavedAsync()).Rejected);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData("ann", false), InlineData("ann", true), InlineData("vic", true)]
    public async Task A_teammate_sees_a_users_saved_write_as_rejected_if_that_user_is_removed_before_a_restore_is_noticed(string user, bool wasRemoved)
    {
        await WriteAfterBackupAsync(wasRemoved);
        await using var server = await StartAsync(_backup);
        await server.GiveAsync("eve", Access.None);
        var journal = user == "ann" ? _ofAnn : _ofVic;
        await using (var first = await UserDevice.LogInAsync(server, user, journal))
        {
            await first.WhenAsync(state => state is { Status: SyncStatus.Online, Rejected.Count: 1 });
            await PassOnLateWriteAsync(first, server);
            Assert.Equal(["by the server"], await first.TitlesAsync());
        }

        await using (var restarted = await UserDevice.LogInAsync(server, user, journal))
        {
            var (before, version) = Assert.Single((await restarted.SavedAsync()).Rejected);
            var record = await (await restarted.OpenAsync()).RecordAsync();
            Assert.Empty(await record.FieldsAsync(before));
            Assert.All(await record.FieldsAsync(version), field => Assert.Contains("by eve", field.Name));
            Assert.NotEmpty(await record.FieldsAsync(version));
            await restarted.Peer.Loop.InvokeAsync(() => restarted.Peer.Login.Dismiss(restarted.IdOf("boards/a")));
            await restarted.WhenAsync(state => state.Rejected.Count == 0);
        }

        await using var dismissed = await UserDevice.LogInAsync(server, user, journal);
        Assert.Empty((await dismissed.SavedAsync()).Rejected);
        Assert.Equal(["by the server"], await server.TitlesAsync());
    }

    private static Task<TeamServer> StartAsync(DataFolder folder) =>
        new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);

    // A teammate's device takes Eve's late write directly, as a changed client could, and sends it to the server.
    private async Task PassOnLateWriteAsync(UserDevice teammate, TeamServer server)
    {
        await server.EndRecoveryAsync();
        await using var eve = await UserDevice.LogInAsync(server, "eve", _ofEve);
        await eve.WhenAsync(state => state is { Access: Access.None, Rejected.Count: > 0 });
        var id = eve.IdOf("boards/a");
        var late = await (await eve.Peer.FollowAsync(id)).LogAsync().LastAsync();
        await eve.Peer.SetAllowListAsync(id, null);
        await teammate.Peer.SetAllowListAsync(id, null);
        eve.Meet(teammate);
        await Eventually.Holds(() => server.Node.Journal.Contains(id, late.Hash), "the late write has reached the server");
    }

    private async Task WriteAfterBackupAsync(bool wasRemoved)
    {
        await using (var first = await StartAsync(_folder))
        {
            await using var annBefore = await UserDevice.LogInAsync(first, "ann", _ofAnn);
            await using var eveBefore = await UserDevice.LogInAsync(first, "eve", _ofEve);
            await annBefore.OpenAsync();
            await eveBefore.OpenAsync();
        }
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));

        await using var server = await StartAsync(_folder);
        await using var ann = await UserDevice.LogInAsync(server, "ann", _ofAnn);
        await using var eve = await UserDevice.LogInAsync(server, "eve", _ofEve);
        await eve.SaveAsync("by eve");
        await eve.LeaveAsync();
        await (await eve.OpenAsync()).AddAsync(new("late"));
        if (wasRemoved) await server.GiveAsync("eve", Access.None);
        await server.Boards["a"].AddAsync(new("by the server"));
        await ann.SeesAsync("by the server");
        await using var vic = await UserDevice.LogInAsync(server, "vic", _ofVic);
        await vic.SeesAsync("by the server");
    }
}
