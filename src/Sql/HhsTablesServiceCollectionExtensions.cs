using Hhs.Actors.Node;
using Hhs.Sql;
using Hhs.Sql.Postgres;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds live tables to a host that has a node by <c>AddHhs</c>.</summary>
public static class HhsTablesServiceCollectionExtensions
{
    /// <summary>Adds tables that are filled before the host's other services start, and kept current until it stops.</summary>
    /// <remarks>
    /// They are injected as <see cref="ObjectTables"/>.
    /// A host does not start where <see cref="NodeTables.TablesAsync"/> would throw. The table of a private object is not encrypted.
    /// Several databases are told apart by their targets: <c>[FromKeyedServices("shop.db")] ObjectTables shop</c>. Source: docs/efcore.md.
    /// </remarks>
    /// <param name="services">The host's services.</param>
    /// <param name="target">A SQLite file, which is made if there is none, or an address of PostgreSQL: <c>postgresql://user@host/database</c>.</param>
    /// <param name="objects">The objects, by their names here; <see cref="TableChoice.Typed{T}"/> makes a table for EF Core and Dapper.</param>
    /// <param name="takeEdits">Whether what programs write to the tables is written to the objects, in the name of this node.</param>
    /// <exception cref="ArgumentException">The target is empty, or has been added before.</exception>
    public static IServiceCollection AddTables(this IServiceCollection services, string target, IEnumerable<TableChoice> objects, bool takeEdits = false)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrWhiteSpace(target);
        TableChoice[] chosen = [.. Given.Items(objects)];
        if (services.Any(service => service.ServiceType == typeof(HostedTables) && target.Equals(service.ServiceKey)))
            throw new ArgumentException($"{PostgresAddress.Shown(target)} has been added before: name all its tables in one call", nameof(target));
        services.AddKeyedSingleton(target, (provider, _) => new HostedTables(provider, target, chosen, takeEdits));
        services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<HostedTables>(target));
        // A constructor cannot wait otherwise.
        services.AddKeyedSingleton(target, (provider, _) => provider.GetRequiredKeyedService<HostedTables>(target).Tables.GetAwaiter().GetResult());
        return services.AddSingleton(provider => provider.GetRequiredKeyedService<ObjectTables>(target));
    }
}
