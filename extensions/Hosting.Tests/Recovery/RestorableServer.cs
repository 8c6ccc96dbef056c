using Hhs.Hosting.Tests.Login;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>A <see cref="TeamServer"/> with a data folder that a test copies and puts back. It disposes of its devices.</summary>
internal sealed class RestorableServer(bool isChecked = false) : IAsyncDisposable
{
    private readonly List<DataFolder> _folders = [];
    private readonly List<UserDevice> _devices = [];
    private TeamServer? _app;

    /// <summary>It is shorter than the life of a token.</summary>
    public static TimeSpan RecoveryTimeout => TimeSpan.FromMinutes(20);

    /// <summary>Registers the app's collections, in the place of the family <c>boards</c>.</summary>
    public Action<HhsBuilder>? Collections { get; init; }

    public bool WipesOnLostAccess { get; init; }

    /// <summary>Sets the time limits of a recovery.</summary>
    public Action<HhsLoginOptions> Timeouts { get; init; } = options => options.RecoveryTimeout = RecoveryTimeout;

    /// <summary>Changes other options at each start.</summary>
    public Action<HhsLoginOptions> Options { get; set; } = _ => { };

    public TeamServer App => _app!;

    public DataFolder Folder => field ??= NewFolder();

    public MovedClock Clock { get; } = new();

    /// <summary>The value of the setting <c>restored</c> at the next start.</summary>
    public string? Label { get; set; }

    /// <summary>The value of the setting <c>staging</c> at the next start.</summary>
    public string? Staging { get; set; }

    /// <summary>The value of the setting <c>former-addresses</c> at the next start.</summary>
    public string? FormerAddress { get; set; }

    public HhsStorage Storage => App.Services.GetRequiredService<HhsStorage>();

    public IEnumerable<string> Warnings => App.Log.Lines.Where(line => line.Level >= LogLevel.Warning).Select(line => line.Text);

    /// <summary>Stops the server if it runs, with all devices offline, and starts it again.</summary>
    public async Task<RestorableServer> StartAsync(Action? meanwhile = null)
    {
        await StopAsync();
        meanwhile?.Invoke();
        _app = await new TeamServer { Collections = Collections ?? AddBoards }.StartAsync((builder, _) =>
        {
            builder.Configuration["Hhs:staging"] = Staging;
            builder.Configuration["Hhs:FormerAddresses:0"] = FormerAddress;
            builder.Configuration["Hhs:data-directory"] = Folder.Path;
            builder.Configuration["Hhs:restored"] = Label;
            builder.Services.Configure(Timeouts).Configure<HhsLoginOptions>(options => options.WipeOnLostAccess = WipesOnLostAccess);
            builder.Services.Configure(Options);
            builder.Services.AddSingleton<TimeProvider>(Clock).AddHealthChecks().AddHhs();
        });
        return this;
    }

    public async Task<DataFolder> BackUpAsync()
    {
        var backup = NewFolder();
        await StartAsync(() => Copy(Folder, backup));
        return backup;
    }

    /// <summary>Copies the store while the server runs. The copy does not say that it is a backup.</summary>
    public DataFolder BackUpRunning()
    {
        var backup = NewFolder();
        File.Copy(Path.Combine(Folder.Path, "identity.json"), Path.Combine(backup.Path, "identity.json"));
        Hhs.Sqlite.SqliteBackup.Write(StoreIn(Folder), StoreIn(backup), CancellationToken.None);
        return backup;
    }

    public Task RestoreAsync(DataFolder backup) => StartAsync(() => Copy(backup, Folder));

    /// <summary>Restores a backup, and declares that with a new label.</summary>
    public Task RestoreDeclaredAsync(DataFolder backup)
    {
        Label += "+";
        return RestoreAsync(backup);
    }

    /// <summary>Returns a device that has downloaded <c>boards/a</c>.</summary>
    public async Task<UserDevice> LogInAsync(string user, Action<UserDevice>? configure = null)
    {
        _devices.Add(await UserDevice.LogInAsync(App, user, configure: configure));
        await _devices[^1].OpenAsync();
        return _devices[^1];
    }

    /// <summary>Connects a device, and waits until the server has answered it, and has its writes.</summary>
    public async Task SyncAsync(UserDevice device)
    {
        await device.LeaveAsync();
        await device.ComeBackAsync(App);
        await device.SavedAsync();
    }

    /// <summary>Connects a device that brings an erasure back, and confirms that. The device dials again, which is quicker than its retry.</summary>
    public async Task ConfirmErasureOfAsync(UserDevice device)
    {
        await device.ComeBackAsync(App);
        await WhenAsync(report => report.Findings.Any(finding => finding.Kind == RecoveryFindingKind.ErasureWaiting));
        await Storage.ResolveErasuresAsync(confirm: true);
        await SyncAsync(device);
    }

    public async Task<RecoveryStatus> StatusAsync() => (await Storage.RecoveryReportAsync()).Status;

    public async Task<RecoveryReport> WhenAsync(Func<RecoveryReport, bool> isMet)
    {
        RecoveryReport report = null!;
        await Eventually.Holds(async () => isMet(report = await Storage.RecoveryReportAsync()), "the report");
        return report;
    }

    public Task<RecoveryReport> WhenCompletedAsync() => WhenAsync(report => report.Status == RecoveryStatus.Completed);

    public static string StoreIn(DataFolder folder) => Path.Combine(folder.Path, "store.db");

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        foreach (var device in _devices) await device.DisposeAsync();
        foreach (var folder in _folders) folder.Dispose();
    }

    private void AddBoards(HhsBuilder hhs)
    {
        var boards = hhs.AddMaps<Card>("boards");
        if (isChecked) boards.Check((Actors.Collections.Change<Card> _) => (string?)null);
    }

    private async Task StopAsync()
    {
        foreach (var device in _devices) await device.LeaveAsync();
        if (_app is not null) await _app.DisposeAsync();
        _app = null;
    }

    private DataFolder NewFolder()
    {
        _folders.Add(new());
        return _folders[^1];
    }

    private static void Copy(DataFolder from, DataFolder to)
    {
        foreach (string file in Directory.GetFiles(to.Path)) File.Delete(file);
        foreach (string file in Directory.GetFiles(from.Path)) File.Copy(file, Path.Combine(to.Path, Path.GetFileName(file)));
    }
}
