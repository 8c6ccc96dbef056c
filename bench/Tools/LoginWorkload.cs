using System.Security.Claims;
using Hhs.Actors.Collections;
using Hhs.CompanyApp;
using Hhs.Hosting;
using Hhs.Peer;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Bench;

/// <summary>The first work of a server, for <see cref="StartupProfile"/>: devices log in, sync, query, write, and return after a restart.</summary>
internal static class LoginWorkload
{
    public static async Task RunAsync(string folder)
    {
        string address = $"http://127.0.0.1:{Company.ServerInstance.FreePort()}";
        await using (var app = await StartAsync(folder, address))
        {
            var jobs = app.Services.GetRequiredKeyedService<IReplicatedMaps<Item>>(Family);
            await jobs["small"].PutAsync(Item.Many(3, firstSeed: 0));
            await jobs["large"].PutAsync(Item.Many(2000, firstSeed: 0));
            await app.StopAsync();
        }
        for (int start = 0; start < 2; start++)
        {
            await using var app = await StartAsync(folder, address);
            await Task.WhenAll(Enumerable.Range(0, Devices).Select(number => UseDeviceAsync(folder, address, number)));
            await app.StopAsync();
        }
    }

    private static async Task<WebApplication> StartAsync(string folder, string address)
    {
        var builder = WebApplication.CreateBuilder([$"--urls={address}", $"--Hhs:DataDirectory={Path.Combine(folder, "server")}"]);
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddHhs(builder.Configuration.GetSection("Hhs")).AddMaps<Item>(Family)
            .Check((Change<Item> change) => change.After is { Quantity: < 0 } ? "The quantity is negative." : null)
            .Keep((ClaimsPrincipal user) => (string[])["small", "large", user.Identity!.Name!]);
        builder.Services.Configure<HhsLoginOptions>(options => options.WebFolder = Directory.CreateDirectory(Path.Combine(folder, "web")).FullName);

        var app = builder.Build();
        app.Use((http, next) =>
        {
            if ($"{http.Request.Headers.Authorization}".Split(' ') is ["Bearer", var name])
                http.User = new(new ClaimsIdentity([new(ClaimTypes.Name, name)], "Token"));
            return next(http);
        });
        app.MapHhs("/sync", (ClaimsPrincipal _, string _) => Access.Write);
        await app.StartAsync();
        return app;
    }

    private static async Task UseDeviceAsync(string folder, string address, int number)
    {
        await using var device = new HhsPeer
        {
            Folder = Path.Combine(folder, $"device-{number}"),
            Server = new($"{address}/sync"),
            Token = _ => Task.FromResult<string?>($"user{number}"),
        };
        await device.Maps(Family, CompanyJson.Default.Item).WhenLoadedAsync();
        foreach (string key in (string[])["small", "large", $"user{number}"])
        {
            var map = device.Map($"{Family}/{key}", CompanyJson.Default.Item);
            await map.CountAsync();
            await map.OrderBy(item => item.Title).Take(20).ToListAsync();
            for (int write = 0; write < WritesPerMap; write++)
            {
                string added = await map.AddAsync(Item.Of(write));
                await map.UpdateAsync(added, item => item with { Quantity = item.Quantity + 1 });
                if (!await device.SyncAsync(SyncTimeout)) throw new TimeoutException("a device did not sync");
            }
        }
    }

    private const string Family = "jobs";
    private const int Devices = 8, WritesPerMap = 3;
    private static readonly TimeSpan SyncTimeout = TimeSpan.FromMinutes(1);
}
