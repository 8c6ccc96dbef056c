using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting.Tests.Login;
using Hhs.Hosting.Tests.Login.Transactions;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Recovery;

/// <summary>An app with checked boards and a shop, whose data folder can be copied and put back. It wipes the devices that lose access.</summary>
internal sealed class RestoredApp : IAsyncDisposable
{
    private readonly DataFolder _folder = new(), _backup = new();
    private readonly List<UserDevice> _devices = [];
    private DataFolder? _current;

    public TeamServer Server { get; private set; } = null!;

    public HhsStorage Storage => Server.Services.GetRequiredService<HhsStorage>();

    /// <summary>The users whom the access callback denies.</summary>
    public HashSet<string> Denied { get; } = [];

    /// <summary>The users who may only read. All others may write everything.</summary>
    public HashSet<string> Viewers { get; } = [];

    /// <summary>The boards that devices keep, or null for an app without <c>Keep</c>.</summary>
    public string[]? Kept { get; set; }

    public int DevicesMax { get; init; } = 10;

    public Task StartAsync() => StartAsync(_folder, label: null);

    public async Task<UserDevice> LogInAsync(string user)
    {
        var device = await UserDevice.LogInAsync(Server, user);
        _devices.Add(device);
        await device.OpenAsync();
        await device.SavedAsync();
        return device;
    }

    /// <summary>Copies the folder of the stopped server. The devices stay offline afterwards.</summary>
    public async Task BackUpAsync()
    {
        await StopAsync();
        foreach (string file in Directory.GetFiles(_folder.Path)) File.Copy(file, Path.Combine(_backup.Path, Path.GetFileName(file)));
        await StartAsync();
    }

    /// <summary>Starts the server on the backup. The devices stay offline afterwards.</summary>
    /// <param name="isDeclared">True to tell the server of the restore.</param>
    public async Task RestoreAsync(bool isDeclared)
    {
        await StopAsync();
        await StartAsync(_backup, isDeclared ? "today" : null);
    }

    public async Task RestartAsync()
    {
        await StopAsync();
        await StartAsync(_current!, label: null);
    }

    public async Task ConnectAsync(params UserDevice[] devices)
    {
        foreach (var device in devices) await device.ComeBackAsync(Server);
    }

    public Task RecoveredAsync() => Eventually.Holds(async () => (await Storage.RecoveryReportAsync()).Status == RecoveryStatus.Completed, "recovered");

    public async ValueTask DisposeAsync()
    {
        foreach (var device in _devices) await device.DisposeAsync();
        await Server.DisposeAsync();
        _folder.Dispose();
        _backup.Dispose();
    }

    private async Task StopAsync()
    {
        foreach (var device in _devices) await device.LeaveAsync();
        await Server.DisposeAsync();
    }

    private async Task StartAsync(DataFolder folder, string? label)
    {
        _current = folder;
        var server = new TeamServer
        {
            Collections = Register,
            Callback = (ClaimsPrincipal user, string name) => AccessOf(user.Identity!.Name!),
        };
        Server = await server.StartAsync((builder, _) =>
        {
            builder.Configuration["Hhs:data-directory"] = folder.Path;
            if (label is not null) builder.Configuration["Hhs:restored"] = label;
            builder.Services.Configure<HhsLoginOptions>(options => (options.WipeOnLostAccess, options.DevicesMax) = (true, DevicesMax));
        });
    }

    private Access AccessOf(string user)
    {
        if (Denied.Contains(user)) return Access.None;
        return Viewers.Contains(user) ? Access.Read : Access.Write;
    }

    private void Register(HhsBuilder hhs)
    {
        var boards = hhs.AddMaps<Card>("boards").Check((Change<Card> change) => change.Before is { Done: true } ? "It is done." : null);
        if (Kept is not null) boards.Keep((ClaimsPrincipal _) => Kept);
        hhs.AddSpaces<Shop>("shops").Check(Shops.NotSoldOut);
    }
}
