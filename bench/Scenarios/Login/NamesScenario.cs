using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Browser.Tests.Deployed;
using Hhs.Hosting;
using Hhs.Peer;
using Hhs.Protocols.Login;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Bench.Login;

/// <summary>The server's cost for users with many collections: opening them, the regular check, and a refresh.</summary>
/// <remarks>The devices only request the names, and download nothing. They run in this process, and the server's store is SQLite.</remarks>
internal static class NamesScenario
{
    public static async Task RunAsync(TextWriter output, int userCount, int nameCount)
    {
        var folder = Directory.CreateTempSubdirectory("hhs-bench-");
        await using var app = await StartAsync(folder.FullName, userCount, nameCount);
        var users = app.Services.GetRequiredService<HhsUsers>();
        string[] viewers = [.. Enumerable.Range(0, userCount).Select(number => $"viewer-{number}")];
        using var http = new HttpClient();
        List<TokenDevice> devices = [];

        output.WriteLine($"| {userCount} users with {nameCount} names each | processor time, s | for each name, µs | scopes of services |");
        output.WriteLine("|---|---:|---:|---:|");
        await MeasureAsync("an editor creates the collections", ["creator"], OpenAllAsync);
        await MeasureAsync("a new editor opens them", ["editor"], OpenAllAsync);
        await MeasureAsync("all viewers open them", viewers, OpenAllAsync);
        await MeasureAsync("one regular check of all", viewers, user => SocketOf(user).RecheckAsync(haveRightsChanged: false));
        await MeasureAsync("RefreshAsync of one editor", ["editor"], user => users.RefreshAsync(user));
        await Task.WhenAll(devices.Select(device => device.DisposeAsync().AsTask()));
        await app.StopAsync();
        folder.Delete(recursive: true);

        LoginSocket SocketOf(string user) => users.SocketsOf(HhsUsers.HashOf(user)).Single();

        async Task OpenAllAsync(string user)
        {
            var device = new TokenDevice(new($"{app.Urls.Single()}/sync"), user, $"boards/{user}");
            devices.Add(device);
            await device.OpenAsync(http);
            await device.Peer.Loop.InvokeAsync(() =>
            {
                for (int number = 1; number < nameCount; number++) device.Peer.Login.Send(new LoginMessage.Open($"boards/{number}"));
            });
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(5));
            while (SocketOf(user).Collections.ByName.Count < nameCount) await Task.Delay(10, timeout.Token);
        }

        async Task MeasureAsync(string row, string[] group, Func<string, Task> work)
        {
            var (before, scopes) = (Environment.CpuUsage.TotalTime, Rights.Created);
            foreach (string user in group) await work(user);
            var used = Environment.CpuUsage.TotalTime - before;
            output.WriteLine($"| {row} | {used.TotalSeconds:0.00} | {used.TotalMicroseconds / group.Length / nameCount:0} | {Rights.Created - scopes} |");
        }
    }

    private static async Task<WebApplication> StartAsync(string folder, int userCount, int nameCount)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRouting().AddScoped<Rights>();
        builder.Services.Configure<HhsLoginOptions>(options => (options.CheckEvery, options.NamesMax) = (TimeSpan.FromDays(1), 5 * nameCount));
        builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = folder, Mesh = new() { SessionsMax = userCount + 100 } })
            .AddMaps<Card>("boards");
        var app = builder.Build();
        app.Use((http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, $"{http.Request.Headers.Authorization}".Split(' ')[^1])], "Token"));
            return next(http);
        });
        app.MapHhs("/sync", (ClaimsPrincipal user, Rights rights) => rights.Of(user));
        await app.StartAsync();
        return app;
    }

    // Stands for a service that reads a user's rights with one query.
    private sealed class Rights
    {
        private static int _created;
        private Access? _access;

        public Rights() => Interlocked.Increment(ref _created);

        public static int Created => Volatile.Read(ref _created);

        public Access Of(ClaimsPrincipal user) => _access ??= user.Identity!.Name!.StartsWith("viewer", StringComparison.Ordinal) ? Access.Read : Access.Write;
    }
}
