using Hhs.Hosting;
using Microsoft.EntityFrameworkCore;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the services that publish the tables' changes to devices, including the family's <see cref="IScopeComparer"/>.</summary>
internal static class PublishingSetup
{
    public static void Add<TDb>(HhsBuilder maps, RowsDefinition rows) where TDb : DbContext
    {
    }
}
