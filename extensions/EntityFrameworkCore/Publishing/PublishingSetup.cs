using Hhs.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the services that publish the tables' changes to devices, including the family's <see cref="IScopeComparer"/>.</summary>
internal static class PublishingSetup
{
    public static void Add<TDb>(HhsBuilder maps, RowsDefinition rows) where TDb : DbContext
    {
        maps.Services.TryAddSingleton<DbWriteGate>();
        maps.Services.AddKeyedSingleton(rows.Family, (services, _) => new Publisher(services.GetRequiredKeyedService<RowFamily>(rows.Family)));
        maps.Services.AddKeyedSingleton<IScopeComparer>(rows.Family, (services, _) => PublisherIn(services));
        maps.Services.AddSingleton<IHostedService>(PublisherIn);
        maps.Services.ConfigureDbContext<TDb>((services, options) => options.AddInterceptors(PublisherIn(services).Interceptors));
        maps.FillWhileOpen((services, key, closed) => PublisherIn(services).OpenAsync(key, closed));

        Publisher PublisherIn(IServiceProvider services) => services.GetRequiredKeyedService<Publisher>(rows.Family);
    }
}
