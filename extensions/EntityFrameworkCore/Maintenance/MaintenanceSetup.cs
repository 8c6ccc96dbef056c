using Hhs.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the services that notice restored tables, forget histories and prune receipts.</summary>
internal static class MaintenanceSetup
{
    public static void Add(HhsBuilder maps, RowsDefinition rows)
    {
        string name = rows.Family;
        maps.Services.AddKeyedSingleton(name, (services, _) => new FeedFollower(Get<RowFamily>(services)));
        maps.Services.AddKeyedSingleton(name, (services, _) => new RestoreControl(Get<RowFamily>(services), Get<FeedFollower>(services)));
        maps.Services.AddKeyedSingleton(name, (services, _) => new MaintenanceService(Get<RowFamily>(services), Get<FeedFollower>(services)));
        maps.Services.AddSingleton<IHostedService>(Get<FeedFollower>);
        maps.Services.AddSingleton<IHostedService>(Get<MaintenanceService>);

        T Get<T>(IServiceProvider services) where T : notnull => services.GetRequiredKeyedService<T>(name);
    }
}
