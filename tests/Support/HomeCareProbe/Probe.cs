using System.Globalization;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.EntityFrameworkCore;
using Hhs.HomeCareProbe;
using HomeCare;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

[assembly: HostingStartup(typeof(Probe))]

namespace Hhs.HomeCareProbe;

/// <summary>Adds the routes below <c>/probe</c> to samples/HomeCare, with which a test crashes the app or makes it compare a scope.</summary>
internal sealed class Probe : IHostingStartup, IStartupFilter
{
    private readonly Killer _killer = new();

    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices(services => services
        .ConfigureDbContext<CareDb>(options => options.AddInterceptors(_killer))
        .AddSingleton<IStartupFilter>(this)
        .AddDataProtection().PersistKeysToFileSystem(new("keys")));

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Map("/probe", probe => probe.Run(RunAsync)));

    private async Task RunAsync(HttpContext http)
    {
        var maps = http.RequestServices.GetRequiredService<IReplicatedMaps<JsonObject>>();
        switch ($"{http.Request.Path}".Split('/')[1..])
        {
            case ["compare", var carer]:
                await http.RequestServices.GetRequiredService<RowSync>().RefreshAsync(carer);
                break;
            case ["forget", var carer]:
                await maps.ForgetHistoryAsync(carer);
                break;
            case ["crash", var point, var count]:
                _killer.Arm(point, int.Parse(count, CultureInfo.InvariantCulture));
                if (point == Killer.Published) await _killer.WatchAsync(maps["1"]);
                break;
            default:
                http.Response.StatusCode = StatusCodes.Status404NotFound;
                break;
        }
    }
}
