using System.Text;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Peer;
using Hhs.Replicas;
using Hhs.Sqlite;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>The server revokes or erases after its backup, and is then restored as <c>hhs restore</c> does it.</summary>
public sealed class RepeatedDecisionTests : IAsyncDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();
    private readonly List<UserDevice> _devices = [];
    private TeamServer? _running;

    private TeamServer Server => _running!;

    private HhsStorage Storage => Server.Services.GetRequiredService<HhsStorage>();

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (var device in _devices) await device.DisposeAsync();
        _folder.Dispose();
        _backup.Dispose();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_deleted_collection_stays_deleted_and_the_device_is_asked_only_once()
    {
        var ann = await StartWithAsync("ann");
        await BackUpAsync(ann);
        await Server.Boards.DeleteAsync("a");
        await Server.Boards["new"].AddAsync(new("not in the backup"));
        await Server.Boards.DeleteAsync("new");
        await HasRecordsAsync(ann, 2);
        long[] numbers = [GenerationOf("a").Number, GenerationOf("new").Number];

        await RestoreAsync(ann);
        await RepeatedAsync();
        Assert.Empty(await Server.Boards.NamesAsync());
        Assert.Equal(numbers, new[] { GenerationOf("a").Origin, GenerationOf("new").Origin });
        await using var late = await ScriptedDevice.ConnectAsync(Server, "eve");
        await late.OpenAsync<LoginMessage.Gone>(copy: 0);

        await Eventually.Holds(() => ann.HeardOfDecisions.OfType<LoginMessage.Decisions>().Any(), "the new digest");
        await ReconnectAsync(ann);
        Assert.Empty(ann.HeardOfDecisions);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_name_that_was_used_again_keeps_its_newer_data()
    {
        var ann = await StartWithAsync("ann");
        await BackUpAsync(ann);
        await Server.Boards.DeleteAsync("a");
        await Server.Boards["a"].AddAsync(new("next customer"));
        await Eventually.Holds(() => ann.Heard.OfType<LoginMessage.Moved>().Any(), "the new generation");
        await ann.SavedAsync();
        await ann.SeesAsync("next customer");

        await RestoreAsync(ann);
        await Eventually.Holds(() => GenerationOf("a") is { Origin: > 0, IsDeleted: false, Pending: null }, "the name is in use again");
        await Eventually.Holds(async () => await Server.TitlesAsync() is ["next customer"], "the newer data is back");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_stolen_device_is_locked_out_when_its_record_arrives_and_the_report_names_its_writes()
    {
        var ann = await StartWithAsync("ann");
        var thief = await AddDeviceAsync("eve");
        await BackUpAsync(ann);
        await Server.Users.RevokeAsync("eve");
        string laterLogin = TeamServer.TokenOf("eve");
        await HasRecordsAsync(ann, 1);

        await RestoreAsync(thief);
        await thief.SaveAsync("by the thief");
        await ann.ComeBackAsync(Server);
        await thief.WhenAsync(state => state.Status == SyncStatus.Expired);
        await RepeatedAsync();
        await ann.SaveAsync("after the restore");

        await UserDevice.AssertRevokedAsync(Server, thief.Token);
        await using var eve = await UserDevice.LogInAsync(Server, "eve", token: laterLogin);
        await eve.SeesAsync("after the restore");
        var findings = (await Storage.RecoveryReportAsync()).Findings.Where(finding => finding.Description.Contains("revoked login")).ToList();
        Assert.Contains(findings, finding => finding.Contents == "boards/a");
        Assert.All(findings, finding => Assert.Contains("the user 'eve'", finding.Description));
        Assert.Contains("by the thief", Assert.Single(findings, finding => finding.Collection == "boards/a").Contents);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_stolen_device_that_was_told_of_its_revocation_locks_itself_out()
    {
        var thief = await StartWithAsync("eve");
        await BackUpAsync();
        await Server.Users.RevokeAsync("eve");
        await thief.ComeBackAsync(Server);
        await HasRecordsAsync(thief, 1);

        await RestoreAsync(thief);
        await Eventually.Holds(() => thief.Heard.OfType<LoginMessage.Ended>().Any(), "the login has ended");
        Assert.Empty(thief.Heard.OfType<LoginMessage.Opened>());
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_deleted_user_is_deleted_again_even_if_the_record_arrives_after_the_recovery()
    {
        var ann = await StartWithAsync("ann");
        var (eve, vic) = (await AddDeviceAsync("eve"), await AddDeviceAsync("vic"));
        await BackUpAsync(ann, vic);
        await Server.Boards.DeleteAsync("other");
        await HasRecordsAsync(vic, 1);
        await vic.LeaveAsync();
        await Server.Users.DeleteAsync("eve");
        await HasRecordsAsync(ann, 2);

        await RestoreAsync(vic);
        await RepeatedAsync();
        await Storage.EndRecoveryAsync();
        Assert.Single(await Server.Users.DevicesAsync("eve"));
        await ann.ComeBackAsync(Server);
        await Eventually.Holds(async () => await Server.Users.DevicesAsync("eve") is [], "the user is deleted");
        await UserDevice.AssertRevokedAsync(Server, eve.Token);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_history_that_no_device_has_is_forgotten_again_when_the_recovery_ends()
    {
        var ann = await StartWithAsync("ann");
        await Server.Boards["b"].AddAsync(new("kept"));
        await BackUpAsync(ann);
        await Server.Boards.ForgetHistoryAsync("b");
        await HasRecordsAsync(ann, 1);

        await RestoreAsync(ann);
        await Eventually.Holds(() => GenerationOf("b").Number > 0, "the history is forgotten");
        Assert.False(Server.Users.IsRecovering);
        Assert.Equal(["kept"], await Server.TitlesAsync("b"));
    }

    // The server waits ten seconds for the newer generation.
    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_history_is_forgotten_again_if_the_record_arrives_after_the_recovery()
    {
        var ann = await StartWithAsync("ann");
        var vic = await AddDeviceAsync("vic");
        await Server.Boards["b"].AddAsync(new("kept"));
        await BackUpAsync(ann, vic);
        await Server.Boards.DeleteAsync("other");
        await HasRecordsAsync(vic, 1);
        await vic.LeaveAsync();
        await Server.Boards.ForgetHistoryAsync("b");
        await HasRecordsAsync(ann, 2);

        await RestoreAsync(vic);
        await RepeatedAsync();
        await Storage.EndRecoveryAsync();
        Assert.Equal(0, GenerationOf("b").Number);
        await ann.ComeBackAsync(Server);
        await Eventually.Holds(() => GenerationOf("b").Number > 0, "the history is forgotten");
        Assert.Equal(RecoveryStatus.EndedByCall, (await Storage.RecoveryReportAsync()).Status);
        Assert.Equal(["kept"], await Server.TitlesAsync("b"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_abandoned_upload_of_a_generation_does_not_hold_up_the_repeated_forgetting()
    {
        await StartWithAsync("ann");
        var server = Server.Users.ListenOn(Server.Node);
        await server.Host.WithStepsAsync(steps => steps.Returning.BeginAsync("boards/a", new(new() { Number = 5 }, Time: 5, CompleteFrom: 0, [])));
        new DecisionRecords(Server.Node.Journal).AddRepeated(new(DecisionKind.Forgetting, GenerationStore.HashOf("boards/a"), 5), DateTimeOffset.UtcNow);

        await server.Repeater.ForgetDueAsync();
        Assert.True(GenerationOf("a").Number > 5);
        Assert.Equal(["in the backup"], await Server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Forged_foreign_and_pruned_records_start_no_recovery_and_change_nothing()
    {
        await using var foreign = await new TeamServer().StartAsync();
        await foreign.Boards.DeleteAsync("a");
        await using var stranger = await UserDevice.LogInAsync(foreign, "ann");
        await HasRecordsAsync(stranger, 1);
        var ann = await StartWithAsync("ann");
        await Server.Boards.DeleteAsync("a");
        await Server.Boards["a"].AddAsync(new("next customer"));
        await HasRecordsAsync(ann, 1);
        foreach (var (key, _) in Server.Node.Journal.Settings($"{StoreKeys.Login}decision/")) Server.Node.Journal.PutSetting(key, null);
        await Server.Boards.DeleteAsync("other");

        string[] records = [.. RecordsOf(ann), .. RecordsOf(stranger), Convert.ToBase64String(new byte[69]), "x"];
        ann.Outgoing = message => message switch
        {
            LoginMessage.DecisionDigest shown => shown with { Digest = "forged" },
            LoginMessage.Decisions returned => returned with { Records = records },
            _ => message,
        };
        await ReconnectAsync(ann);

        Assert.Single(ann.HeardOfDecisions.OfType<LoginMessage.DecisionRequest>());
        Assert.Equal(RecoveryStatus.None, (await Storage.RecoveryReportAsync()).Status);
        Assert.Equal(["next customer"], await Server.TitlesAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_new_device_gets_only_the_newest_records_and_a_full_one_gets_the_servers_lists()
    {
        _running = await new TeamServer().StartAsync();
        for (int i = 0; i < 40; i++) DecisionList.Add(new(Server.Node.Journal), new(DecisionKind.Forgetting, default, i), DateTimeOffset.UtcNow);
        var ann = await AddDeviceAsync("ann");
        Assert.Equal(32, RecordsOf(ann).Length);

        await ann.LeaveAsync();
        await Server.Boards.DeleteAsync("a");
        ann.Outgoing = message => message is LoginMessage.DecisionDigest shown ? shown with { Count = LoginMessage.Decisions.CountMax } : message;
        await ann.ComeBackAsync(Server);
        await HasRecordsAsync(ann, 41);
    }

    [Fact(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    public async Task A_job_that_forgets_much_costs_a_device_few_messages_and_delays_no_deletion()
    {
        _running = await new TeamServer().StartAsync();
        var ann = await AddDeviceAsync("ann");
        await Server.Boards["b"].AddAsync(new("kept"));
        for (int i = 0; i < 100; i++) await Server.Boards.ForgetHistoryAsync("b");
        await Server.Boards.DeleteAsync("b");

        await HasRecordsAsync(ann, 101);
        Assert.InRange(ann.HeardOfDecisions.Count, 1, 70);
    }

    private static string[] RecordsOf(UserDevice device) =>
    [
        .. device.Peer.Journal.Settings($"{StoreKeys.Login}decision-records/").SelectMany(block => Encoding.ASCII.GetString(block.Value.Span).Split(' ')),
    ];

    internal static Task HasRecordsAsync(UserDevice device, int count) => Eventually.Holds(() => RecordsOf(device).Length == count, $"{count} records");

    private NameGeneration GenerationOf(string key) => new GenerationStore(Server.Node.Journal).Read($"boards/{key}");

    private Task RepeatedAsync() => Eventually.Holds(
        async () => (await Storage.RecoveryReportAsync()).Findings.Any(finding => finding.Kind == RecoveryFindingKind.DecisionRepeated), "the report");

    private async Task<UserDevice> StartWithAsync(string user)
    {
        _running = await new TeamServer().StartAsync(_folder);
        await Server.Boards["a"].AddAsync(new("in the backup"));
        return await AddDeviceAsync(user);
    }

    private async Task<UserDevice> AddDeviceAsync(string user)
    {
        var device = await UserDevice.LogInAsync(Server, user);
        _devices.Add(device);
        await device.OpenAsync();
        return device;
    }

    private async Task ReconnectAsync(UserDevice device)
    {
        await LeaveAsync(device);
        await device.ComeBackAsync(Server);
        await Eventually.Holds(() => device.Heard.OfType<LoginMessage.Opened>().Any(), "the device is answered");
    }

    private async Task BackUpAsync(params UserDevice[] returning)
    {
        await StopAsync();
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));
        _running = await new TeamServer().StartAsync(_folder);
        foreach (var device in returning) await ReconnectAsync(device);
    }

    private async Task RestoreAsync(UserDevice first)
    {
        await StopAsync();
        SqliteBackup.MarkAsBackup(RestorableServer.StoreIn(_backup));
        _running = await new TeamServer().StartAsync(_backup);
        await first.ComeBackAsync(Server);
    }

    private async Task StopAsync()
    {
        foreach (var device in _devices) await LeaveAsync(device);
        if (_running is not null) await _running.DisposeAsync();
        _running = null;
    }

    private static async Task LeaveAsync(UserDevice device)
    {
        await device.LeaveAsync();
        device.Heard.Clear();
        device.HeardOfDecisions.Clear();
    }
}
