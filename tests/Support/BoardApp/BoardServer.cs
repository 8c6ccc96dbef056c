using System.Collections.Concurrent;
using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.BoardApp;

/// <summary>A server whose bearer tokens are the users' names, so it is for tests alone. Its first line of output is its endpoint.</summary>
internal static class BoardServer
{
    public static async Task RunAsync(string folder)
    {
        var removed = new ConcurrentDictionary<string, bool>();
        await using var app = Build(folder);
        app.MapHhs("/sync", (ClaimsPrincipal user, string _) => removed.ContainsKey(user.Identity!.Name!) ? Access.None : Access.Write);
        await app.StartAsync();
        Console.WriteLine($"{app.Urls.Single()}/sync");

        var boards = app.Services.GetRequiredService<IReplicatedMaps<Card>>();
        while (await Console.In.ReadLineAsync() is { } line)
        {
            Console.WriteLine(line.Split(' ') switch
            {
                ["show", var board] => string.Join(' ', (await boards[board].ToDictionaryAsync()).Keys.Order(StringComparer.Ordinal)),
                ["remove-and-readmit", var user] => await RemoveAndReadmitAsync(user),
                _ => $"no such command: {line}",
            });
        }

        async Task<string> RemoveAndReadmitAsync(string user)
        {
            removed[user] = true;
            await app.Services.GetRequiredService<HhsUsers>().RefreshAsync(user);
            removed.TryRemove(user, out _);
            return "done";
        }
    }

    private static WebApplication Build(string folder)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddRouting().Configure<HhsLoginOptions>(options => options.WebFolder = AppContext.BaseDirectory);
        builder.Services.AddHhs(options => options.Settings = new() { DataDirectory = folder }).AddMaps<Card>("boards")
            .Check((Change<Card> change) => change.After?.Title.StartsWith("bad", StringComparison.Ordinal) == true ? "This title is bad." : null)
            .AddLogs<Card>("notes");
        var app = builder.Build();
        app.Use((http, next) =>
        {
            http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, $"{http.Request.Headers.Authorization}".Split(' ')[^1])], "Token"));
            return next(http);
        });
        return app;
    }

    /// <summary>A card's key is its title.</summary>
    private sealed record Card(string Title);
}
