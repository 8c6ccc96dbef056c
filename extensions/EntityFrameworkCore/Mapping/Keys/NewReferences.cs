using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.EntityFrameworkCore;

/// <summary>Warns once for each column that devices had as a plain value, and now get as a reference. Any thread may call it.</summary>
internal sealed partial class NewReferences(RowFamily family)
{
    private readonly ConcurrentDictionary<(string Table, string Column), bool> _reported = new();   // The values are unused.

    public static NewReferences Of(RowFamily family) => family.Services.GetRequiredKeyedService<NewReferences>(family.Name);

    /// <summary>Checks an item that a map has, before it is replaced.</summary>
    public void Check(RowTable table, JsonObject shown)
    {
        foreach (var column in table.Columns)
        {
            if (column.Target is not { } target || shown[column.JsonName]?.ToString() is not { } value || family.TableOf(value) is not null) continue;
            if (_reported.TryAdd((table.Name, column.Name), true)) LogNewReference(family.Log, family.Name, table.Name, column.Name, target.Name);
        }
    }

    [LoggerMessage(162, LogLevel.Warning, "The devices of '{Family}' had {Table}.{Column} as a plain value, and now get it as the key of a {Target}. "
        + "Earlier apps may be unable to read those rows. To keep the value, declare the column with AsPlainValue")]
    private static partial void LogNewReference(ILogger log, string family, string table, string column, string target);
}
