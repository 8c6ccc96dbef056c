using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Hosting.Tests.Generations;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The staging server of docs/server/hosting.md, and a copy that has another identity. All devices name the same address at both servers.</summary>
public sealed class StagingTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task The_manuals_staging_server_has_the_data_works_at_once_and_shares_no_device_with_the_original()
    {
        await using var live = await new RestorableServer(isChecked: true).StartAsync();
        var ann = await live.LogInAsync("ann");
        await ann.SaveAsync("real");

        await using var staging = await FollowManualAsync(live);
        var eve = await staging.LogInAsync("eve");
        await eve.SaveAsync("test");
        await staging.App.Boards.DeleteAsync("b");
        await ann.LeaveAsync();
        await (await ann.OpenAsync()).PutAsync("unsaved", new("unsaved"));

        Assert.Contains("this is a staging server", await RefusedAsync(staging, ann));
        Assert.Contains("belongs to a staging server", await RefusedAsync(live, eve));
        await live.SyncAsync(ann);
        Assert.Equal(["real", "test"], await staging.App.TitlesAsync());
        Assert.Equal(["real", "unsaved"], await live.App.TitlesAsync());
        Assert.Equal((RecoveryStatus.None, RecoveryStatus.None), (await live.StatusAsync(), await staging.StatusAsync()));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_staging_server_ends_the_originals_recovery_and_keeps_its_devices_until_its_name_changes()
    {
        await using var live = await new RestorableServer { Label = "January" }.StartAsync();
        await live.LogInAsync("ann");
        live.Label = "June";
        await live.StartAsync();
        Assert.Equal(RecoveryStatus.Running, await live.StatusAsync());

        await using var staging = await FollowManualAsync(live, label: "unknown to the store");
        var eve = await staging.LogInAsync("eve");
        await staging.StartAsync();
        await staging.SyncAsync(eve);
        Assert.Equal(RecoveryStatus.EndedByCall, await staging.StatusAsync());

        staging.Staging = "next week";
        await staging.StartAsync();
        await RefusedAsync(staging, eve);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_marks_records_and_receipts_of_a_staging_server_mean_nothing_to_the_original_even_from_a_modified_client()
    {
        await using var live = await new RestorableServer(isChecked: true).StartAsync();
        await live.App.Boards["customer"].PutAsync("contract", new("contract"));
        await live.Board().PutAsync("old", new("old"));
        await using var staging = await FollowManualAsync(live);
        var eve = await staging.LogInAsync("eve");
        await eve.SaveAsync("test");
        await staging.App.Boards.DeleteAsync("customer");
        await RepeatedDecisionTests.HasRecordsAsync(eve, 1);
        var owner = eve.Heard.OfType<LoginMessage.Welcome>().First();
        await eve.LeaveAsync();
        eve.Heard.Clear();

        eve.Incoming = message => message is LoginMessage.Welcome ? owner : message;
        await eve.ComeBackAsync(live.App);
        await Eventually.Holds(() => eve.Heard.OfType<LoginMessage.Opened>().Any(), "the answer");

        Assert.Equal(RecoveryStatus.None, await live.StatusAsync());
        Assert.Equal(["contract"], await live.App.TitlesAsync("customer"));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_store_of_another_identity_stops_the_start_and_starts_again_with_its_own(bool isReleased)
    {
        await using var server = await new RestorableServer().StartAsync();
        var (key, journal) = (server.App.Node.KeyId, server.App.Node.Journal);
        if (isReleased) journal.PutSetting(ServerKeys.StoreOwner, null);
        var (withIdentity, without) = (await server.BackUpOldCardAsync(), server.BackUpRunning());
        File.Delete(Path.Combine(without.Path, "identity.json"));

        var refusal = await Assert.ThrowsAsync<HhsException>(() => server.RestoreAsync(without));

        Assert.Contains($"the store belongs to the identity {key}", refusal.Message);
        await server.RestoreAsync(withIdentity);
        Assert.Equal(["old"], await server.App.TitlesAsync());
    }

    [Fact]
    public void A_store_that_an_earlier_release_has_used_with_two_identities_starts_with_either()
    {
        using var journal = new MemoryJournal();
        Model.Identity.KeyId[] keys = [new(HhsUsers.HashOf("first")), new(HhsUsers.HashOf("second"))];
        foreach (var key in keys)
        {
            new LoginRecords(journal).SetName(key.Hash, "boards/a");
            journal.PutSetting(StoreKeys.Audience + key.Hash, new Actors.Audiences.Audience.Keys([key]).Write());
        }

        foreach (var key in keys) StoreOwner.Require(journal, key);

        Assert.Throws<HhsException>(() => StoreOwner.Require(journal, new(HhsUsers.HashOf("third"))));
    }

    // It reads the manual's commands, and calls the code behind them.
    private static async Task<RestorableServer> FollowManualAsync(RestorableServer live, string? label = null)
    {
        using var work = new DataFolder();
        var staging = new RestorableServer(isChecked: true) { Staging = "2027-01-31", Label = label };
        string page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "../../../../../docs/server/hosting.md"));
        foreach (string line in page.Split("```sh")[1].Split("```")[0].Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            switch (line.Split(' '))
            {
                case ["hhs", "backup", var file, "--data", "live"]:
                    SqliteBackup.Write(RestorableServer.StoreIn(live.Folder), Path.Combine(work.Path, file), SqliteBackup.MarkAsBackup, CancellationToken.None);
                    break;
                case ["hhs", "restore", var file, "--data", "staging"]:
                    SqliteBackup.Restore(Path.Combine(work.Path, file), RestorableServer.StoreIn(staging.Folder));
                    break;
                case ["cp", "live/identity.json", "staging/"]:
                    File.Copy(Path.Combine(live.Folder.Path, "identity.json"), Path.Combine(staging.Folder.Path, "identity.json"));
                    break;
                default:
                    Assert.Fail($"the manual has an unknown command: {line}");
                    break;
            }
        }
        return await staging.StartAsync();
    }

    private static async Task<string> RefusedAsync(RestorableServer server, UserDevice device)
    {
        await device.LeaveAsync();
        device.Heard.Clear();
        await device.ComeBackAsync(server.App);
        await Eventually.Holds(() => !device.Heard.IsEmpty, "the welcome");
        var state = await device.WhenAsync(state => state.Status == SyncStatus.OtherServer);
        Assert.All(device.Heard, message => Assert.IsType<LoginMessage.Welcome>(message));
        return state.Trouble!;
    }
}
