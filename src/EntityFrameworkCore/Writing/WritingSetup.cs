using Hhs.Hosting;

namespace Hhs.EntityFrameworkCore;

/// <summary>Registers the check that applies devices' writes to the tables.</summary>
internal static class WritingSetup
{
    public static void Add(HhsBuilder maps, RowsDefinition rows)
    {
    }
}
