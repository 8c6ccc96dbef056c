using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the services that notice restored tables, forget histories and prune receipts.</summary>
internal static class MaintenanceSetup
{
    public static void Add(HhsBuilder maps, RowsDefinition rows)
    {
    }
}
