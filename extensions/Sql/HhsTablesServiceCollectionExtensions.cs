using Hhs.Actors;
using Hhs.Replicas;
using Hhs.Sql;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods that add live SQL tables to a host whose node was registered with <c>AddHhs</c>.</summary>
public static class HhsTablesServiceCollectionExtensions
{
    /// <summary>Adds live tables that are filled before the host's other services start, and are kept current until the host stops.</summary>
    /// <remarks>
    /// Inject the tables as <see cref="ObjectTables"/>.
    /// With several databases, use the target as the service key: <c>[FromKeyedServices("shop.db")] ObjectTables shop</c>.
    /// The host fails to start if <see cref="NodeTables.TablesAsync"/> throws. Source: docs/data/sql-copies.md.
    /// </remarks>
    /// <param name="services">The host's services.</param>
    /// <param name="target">A SQLite file, which is created if necessary, or a PostgreSQL address: <c>postgresql://user@host/database</c>.</param>
    /// <param name="objects">The objects, by their local names. <see cref="TableChoice.Typed{T}"/> creates a table for EF Core and Dapper.</param>
    /// <param name="takeEdits">Whether edits in the tables are written to the objects, under this node's identity.</param>
    /// <exception cref="ArgumentException">The target is empty, or was already added.</exception>
    public static IServiceCollection AddTables(this IServiceCollection services, string target, IEnumerable<TableChoice> objects, bool takeEdits = false)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(target);
        TableChoice[] chosen = [.. ArgumentChecks.CopyNotNull(objects)];
        if (services.Any(service => service.ServiceType == typeof(HostedTables) && target.Equals(service.ServiceKey)))
            throw new ArgumentException($"{PostgresAddress.Redact(target)} has been added before: name all its tables in one call", nameof(target));
        services.AddKeyedSingleton(target, (provider, _) => new HostedTables(provider, target, chosen, takeEdits));
        services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<HostedTables>(target));
        services.AddSingleton(provider => new ScrubStep(provider.GetRequiredKeyedService<HostedTables>(target).ScrubAsync));
        // Block until the tables are filled, because dependency injection cannot await.
        services.AddKeyedSingleton(target, (provider, _) => provider.GetRequiredKeyedService<HostedTables>(target).Tables.GetAwaiter().GetResult());
        return services.AddSingleton(provider => provider.GetRequiredKeyedService<ObjectTables>(target));
    }
}
