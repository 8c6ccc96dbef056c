using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Browser.Tests.Deployed;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Bench.Login;

/// <summary>An app with a login, in a process of its own. It has each board twice: behind the login, and open to all at the node's own port.</summary>
internal static class LoginServer
{
    public const int Cards = 50;

    /// <summary>Prints its address and an invitation to each open board. A line on its standard input switches the regular check on or off.</summary>
    public static async Task RunAsync(string folder, int users, int boards, TimeSpan checkEvery)
    {
        var time = new CheckSwitch(checkEvery);
        int asked = 0;
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddRouting().AddSingleton<TimeProvider>(time);
        builder.Services.Configure<HhsLoginOptions>(options => (options.CheckEvery, options.WebFolder) = (checkEvery, folder));
        builder.Services.AddHhs(options => options.Settings = new()
        {
            DataDirectory = folder, Listen = [new("ws://127.0.0.1:0")], Mesh = new() { SessionsMax = users + 100 },
        }).AddMaps<Card>("boards");
        await using var app = builder.Build();
        // The app's own authentication is not measured: a token is the user's name.
        app.Use((http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, $"{http.Request.Headers.Authorization}".Split(' ')[^1])], "Token"));
            return next(http);
        });
        app.MapHhs("/sync", (ClaimsPrincipal user, string _) =>
        {
            Interlocked.Increment(ref asked);
            return user.Identity!.Name!.StartsWith("viewer", StringComparison.Ordinal) ? Access.Read : Access.Write;
        });
        await app.StartAsync();

        Console.WriteLine($"{app.Urls.Single()}/sync");
        for (int i = 0; i < boards; i++)
        {
            var open = TokenDevice.BoardOf(app.Services.GetRequiredService<HhsNode>().Device, $"open/{i}");
            foreach (var board in new[] { open, app.Services.GetRequiredService<IReplicatedMaps<Card>>()[$"{i}"] })
                await Task.WhenAll(Enumerable.Range(0, Cards).Select(card => board.AddAsync(new($"card {card}"))));
            Console.WriteLine(await open.InviteAsync());
        }
        while (await Console.In.ReadLineAsync() is { } line)
        {
            time.IsOn = line == "on";
            Console.WriteLine($"{Environment.CpuUsage.TotalTime.Ticks} {Volatile.Read(ref asked)}");
        }
        await app.StopAsync();
    }

    private sealed class CheckSwitch(TimeSpan checkEvery) : TimeProvider
    {
        public volatile bool IsOn;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(_ => { if (IsOn || period != checkEvery) callback(state); }, null, dueTime, period);
    }
}
