using System.Diagnostics.Metrics;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Browser.Tests.Deployed;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Bench.Login;

/// <summary>An app with a login in this process, with its store in a temporary folder. Every user may write everywhere.</summary>
internal sealed class LocalApp : IAsyncDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hhs-bench-");
    private readonly HttpClient _http = new();
    private readonly MeterListener _meters = new();
    private readonly WebApplication _app;
    private long _commits, _bytesSent;
    private int _users;

    private LocalApp(Action<HhsBuilder> addCollections)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().Configure<HhsLoginOptions>(options => options.WebFolder = _folder.FullName);
        addCollections(builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = _folder.FullName }));
        _app = builder.Build();
        _app.Use(async (context, next) =>
        {
            context.User = new(new ClaimsIdentity([new(ClaimTypes.Name, $"{context.Request.Headers.Authorization}")], "Token"));
            await Network;
            await next(context);
        });
        _app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.Write);
        ListenToMeters();
    }

    public IServiceProvider Services => _app.Services;

    /// <summary>New connections wait for this task.</summary>
    public Task Network { get; set; } = Task.CompletedTask;

    public long Commits => Volatile.Read(ref _commits);

    public long BytesSent => Volatile.Read(ref _bytesSent);

    public static async Task<LocalApp> StartAsync(Action<HhsBuilder> addCollections)
    {
        var app = new LocalApp(addCollections);
        await app._app.StartAsync();
        return app;
    }

    /// <summary>Opens a board on the device of a new user.</summary>
    public async Task<TokenDevice> LogInAsync(string name)
    {
        var device = new TokenDevice(new($"{_app.Urls.Single()}/sync"), $"user-{_users++}", name);
        await device.OpenAsync(_http);
        return device;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        _http.Dispose();
        _meters.Dispose();
        _folder.Delete(recursive: true);
    }

    private void ListenToMeters()
    {
        const string CommitsName = "hhs.journal.commits";
        _meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name is CommitsName or "hhs.transport.bytes_sent") listener.EnableMeasurementEvents(instrument);
        };
        _meters.SetMeasurementEventCallback<long>((instrument, amount, _, _) =>
            Interlocked.Add(ref instrument.Name == CommitsName ? ref _commits : ref _bytesSent, amount));
        _meters.Start();
    }
}
