using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace Hhs.Node.Tests;

/// <summary>The procedures of the page about the data folder, as they stand there, on a node that was killed.</summary>
[Trait("Category", "Long")]
public sealed class RecoveryTests
{
    private const string Page = "../server/restore.md";

    [Fact(Timeout = Hang.Test)]
    public async Task The_procedures_of_the_manual_for_backup_restore_and_damage_work()
    {
        Platform.NeedsLinux("the page is for bash and the GNU tools");
        using var work = new DataFolder();
        await KillAfterBackupAsync(work);
        await Procedure.RunAsync(work, Procedure.Of(Page, "Restore"));
        string shown = await Procedure.RunAsync(work, "hhs show s --data node");
        Assert.Contains("before", shown, StringComparison.Ordinal);
        Assert.DoesNotContain("after", shown, StringComparison.Ordinal);
        await Procedure.RunAsync(work, Procedure.Of("data.md", "Damage"));
        Assert.Contains("before", await Procedure.RunAsync(work, "hhs show s --data copy"), StringComparison.Ordinal);
        Assert.Contains("after", await Procedure.RunAsync(work, "mkdir old && cp node/store.db.replaced-1 old/store.db && cp node/store.db.replaced-1-wal old/store.db-wal && hhs show s --data old"), StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_a_disk_is_lost_the_backup_and_the_identity_file_restore_the_same_node()
    {
        Platform.NeedsLinux("the page is for bash and the GNU tools");
        using var work = new DataFolder();
        await KillAfterBackupAsync(work);
        string id = (await Procedure.RunAsync(work, "hhs id --data node --json")).Split("file")[0];
        await Procedure.RunAsync(work, "rm -r node");
        await Procedure.RunAsync(work, Procedure.Of(Page, "Restore", block: 1));
        Assert.Contains("before", await Procedure.RunAsync(work, "hhs show s --data new-disk"), StringComparison.Ordinal);
        Assert.Equal(id, (await Procedure.RunAsync(work, "hhs id --data new-disk --json")).Split("file")[0]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_upgrade_procedure_leaves_a_backup_in_the_format_of_the_previous_release()
    {
        Platform.NeedsLinux("the page is for bash and the GNU tools");
        using var work = new DataFolder();
        await Procedure.RunAsync(work, "hhs create set s --element before --data node");
        string store = Path.Combine(work.Path, "node", "store.db");
        Assert.Equal(0L, Sql(store, "DROP TABLE block; ALTER TABLE object DROP COLUMN folded; PRAGMA user_version = 4; SELECT 0"));   // as the release before this format left it
        await Procedure.RunAsync(work, Procedure.Of("upgrading.md", "Upgrade a server"));
        Assert.Contains("before", await Procedure.RunAsync(work, "hhs show s --data node"), StringComparison.Ordinal);
        Assert.Equal(4L, Sql(Path.Combine(work.Path, "before-upgrade.db"), "PRAGMA user_version"));
        Assert.Equal(5L, Sql(store, "PRAGMA user_version"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_backup_copied_over_the_store_by_hand_opens_and_the_old_write_ahead_log_is_set_aside()
    {
        Platform.NeedsLinux("the page is for bash and the GNU tools");
        using var work = new DataFolder();
        await KillAfterBackupAsync(work);
        string shown = await Procedure.RunAsync(work, "cp copy.db node/store.db && hhs show s --data node 2>&1 && hhs verify --data node");
        Assert.Contains("before", shown, StringComparison.Ordinal);
        Assert.Contains("store.db-wal.foreign-1", shown, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Release")]
    public async Task Conflicting_finalizations_from_two_copies_of_one_identity_are_reported_on_both_nodes_and_the_documented_repair_works()
    {
        Platform.NeedsLinux("the page is for bash and the GNU tools");
        using var work = new DataFolder();
        await HhsAsync("node", "create", "space", "theatre");
        await HhsAsync("node", "member", "theatre", "stock", "counter", "--initial", "10");
        await Procedure.RunAsync(work, "cp -r node copy");
        foreach (string data in (string[])["node", "copy"])
        {
            await HhsAsync(data, "tx", "theatre", "--do", "stock add -1");
            await HhsAsync(data, "seal", "theatre");
        }
        string sale = (await HhsAsync("node", "log", "theatre", "--json")).Json[2].GetProperty("entry").GetString()!;
        Assert.Contains("final      yes", (await HhsAsync("node", "explain", "theatre", sale)).Output, StringComparison.Ordinal);

        string log = await SyncAsync(work);
        Assert.Single(log.Split('\n'), line => line.Contains("Warning Space", StringComparison.Ordinal) && line.Contains("has sealed on branches", StringComparison.Ordinal));
        foreach (string data in (string[])["node", "copy"])
        {
            foreach (string[] command in (string[][])[["show", "theatre"], ["review", "theatre"], ["explain", "theatre", sale]])
            {
                Assert.Contains("NOT FINAL", (await HhsAsync(data, command)).Output, StringComparison.Ordinal);
                var told = await HhsAsync(data, [.. command, "--json"]);
                if (command[0] == "review") Assert.Contains("\"warning\"", told.Errors, StringComparison.Ordinal);
                else Assert.Equal(2, told.Json[0].GetProperty("contradiction").GetProperty("seals").GetArrayLength());
            }
        }

        await Procedure.RunAsync(work, Procedure.Of("../protocol/security.md", "A copied identity"));
        await HhsAsync("node", "seal", "theatre");
        await SyncAsync(work);
        foreach (string data in (string[])["node", "copy"])
        {
            Assert.DoesNotContain("NOT FINAL", (await HhsAsync(data, "show", "theatre")).Output, StringComparison.Ordinal);
            Assert.Contains("final      yes", (await HhsAsync(data, "explain", "theatre", sale)).Output, StringComparison.Ordinal);
        }

        async Task<HhsProcess.Outcome> HhsAsync(string data, params string[] command)
        {
            var outcome = await InProcess.RunAsync([.. command, "--data", Path.Combine(work.Path, data)]);
            Assert.True(outcome.Code == 0, outcome.Errors);
            return outcome;
        }
    }

    // Answers what the node that listens has logged.
    private static async Task<string> SyncAsync(DataFolder work)
    {
        await using var serving = HhsProcess.Start("serve", "--listen", "ws://127.0.0.1:0", "--json", "--data", Path.Combine(work.Path, "node"));
        string address = JsonDocument.Parse(await serving.LineWithAsync("listening")).RootElement.GetProperty("addresses")[0].GetString()!;
        string space = (await InProcess.RunAsync("list", "--json", "--data", Path.Combine(work.Path, "copy"))).Json[0].GetProperty("id").GetString()!;
        await Procedure.RunAsync(work, $"hhs join {space} --peer {address} --until-synced --timeout {Hang.Wait.TotalSeconds} --data copy");
        serving.Signal("TERM");
        Assert.Equal(0, await serving.EndAsync());
        return serving.Errors;
    }

    // The backup is made while the node runs; what is added after it is in the log that the kill leaves.
    private static async Task KillAfterBackupAsync(DataFolder work)
    {
        await Procedure.RunAsync(work, "mkdir somewhere-safe && hhs create set s --data node");
        await using var serving = HhsProcess.Start("serve", "--listen", "ws://127.0.0.1:0", "--data", Path.Combine(work.Path, "node"));
        await serving.LineWithAsync("listening");
        await Procedure.RunAsync(work, "hhs add s before --data node");
        await Procedure.RunAsync(work, Procedure.Of(Page, "Back up"));
        await Procedure.RunAsync(work, "hhs add s after --data node");
        serving.Kill();
        await serving.EndAsync();
    }

    private static object? Sql(string store, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={store};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
