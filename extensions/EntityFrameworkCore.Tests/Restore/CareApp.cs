using Hhs.Hosting;
using Hhs.Hosting.Tests;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.EntityFrameworkCore.Tests.Restore;

/// <summary>The home-care app with an operator's tools: backups of both stores, and a clock that can jump ahead.</summary>
internal sealed class CareApp : IAsyncDisposable
{
    private readonly JumpingClock _clock = new();
    private readonly DataFolder _storeBackup = new();
    private TestBackup? _backup;
    private string? _restored;

    private CareApp(Provider provider, Action<RowsBuilder<CareDb, int>>? configure, bool maintainsItself)
    {
        Database = new(provider);
        Server = new(Database, hhs => CareDb.AddRows(hhs, configure))
        {
            Configure = builder =>
            {
                builder.Services.AddSingleton<TimeProvider>(_clock).AddHealthChecks().AddHhsRows();
                // A regular run could take a due scope away from MaintainAfterAsync.
                if (!maintainsItself) builder.Services.DoNotStart<MaintenanceService>();
                if (_restored is not null) builder.Configuration["Hhs:restored"] = _restored;
            },
        };
    }

    public TestDatabase Database { get; }

    public RowsServer<CareDb> Server { get; }

    public static async Task<CareApp> StartAsync(Provider provider, Action<RowsBuilder<CareDb, int>>? configure = null, bool maintainsItself = false)
    {
        var app = new CareApp(provider, configure, maintainsItself);
        await CareDb.SeedAsync(app.Database);
        await app.Server.StartAsync();
        return app;
    }

    /// <summary>Returns a device that has its first rows, after the follower has read them.</summary>
    public async Task<RowsDevice> DeviceAsync(int carer)
    {
        var device = await Server.DeviceAsync($"{carer}");
        await device.SeesAsync($"VisitTask:{carer}", "text", $"Task {carer}");
        await AssertNoAlarmAsync();
        return device;
    }

    /// <summary>Writes a note on a device, and returns when the server has saved it.</summary>
    public static async Task SaveNoteAsync(RowsDevice device, string key, string note)
    {
        await device.SetAsync(key, "notes", note);
        Assert.Empty(await device.ReasonsAsync());
    }

    public async Task<string?> NotesAsync(int visit)
    {
        await using var db = Database.Open<CareDb>();
        return await db.Visits.Where(v => v.Id == visit).Select(v => v.Notes).SingleAsync();
    }

    /// <summary>Changes the tables as another program would.</summary>
    public async Task ImportAsync(Func<CareDb, Task> change)
    {
        await using var db = Database.Open<CareDb>();
        await change(db);
        await db.SaveChangesAsync();
    }

    public void BackUpTables() => _backup = new(Database);

    public void RestoreTables() => _backup!.Restore();

    /// <summary>Stops the app, restores its tables, and starts it again.</summary>
    public async Task RestartWithRestoredTablesAsync(Func<CareDb, Task>? meanwhile = null)
    {
        await Server.StopAsync();
        RestoreTables();
        if (meanwhile is not null) await ImportAsync(meanwhile);
        await Server.StartAsync();
    }

    public async Task BackUpBothStoresAsync()
    {
        await Server.StopAsync();
        BackUpTables();
        CopyFolder(Server.Folder, _storeBackup.Path);
        await Server.StartAsync();
    }

    /// <summary>Puts the Hhs store back, or empties it if it has no backup. Stop the app first.</summary>
    public void RestoreHhsStore(bool declare = true)
    {
        foreach (string file in Directory.GetFiles(Server.Folder, "*", SearchOption.AllDirectories))
        {
            if (Path.GetFileName(file) != "identity.json") File.Delete(file);
        }
        CopyFolder(_storeBackup.Path, Server.Folder);
        if (declare) _restored = $"{Guid.NewGuid()}";
    }

    public Task EndRecoveryAsync() => Server.Services.GetRequiredService<HhsStorage>().EndRecoveryAsync();

    /// <summary>Lets days pass.</summary>
    public void Skip(double days) => _clock.Offset += TimeSpan.FromDays(days);

    /// <summary>Lets days pass in which the app runs.</summary>
    public async Task RunForAsync(int days)
    {
        await Server.Family.Retention.AdvanceAsync(default);
        for (int day = 0; day < days; day++)
        {
            Skip(days: 1);
            await Server.Family.Retention.AdvanceAsync(default);
        }
    }

    /// <summary>Lets the app run for some days, and runs the maintenance that is due then.</summary>
    public async Task MaintainAfterAsync(int days)
    {
        await RunForAsync(days);
        await Server.Services.GetRequiredKeyedService<MaintenanceService>("carers").RunOnceAsync(default);
    }

    public async Task AssertNoAlarmAsync()
    {
        var report = await Server.Sync.RestoreReportAsync();
        Assert.True(report.IsComplete);
        Assert.Null(report.Cause);
        Assert.Empty(report.LostWrites);
        Assert.Empty(report.ForgottenScopes);
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _backup?.Dispose();
        _storeBackup.Dispose();
        Database.Dispose();
    }

    private static void CopyFolder(string from, string to)
    {
        foreach (string file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            string target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target, overwrite: true);
        }
    }
}
