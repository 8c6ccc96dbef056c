using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.EntityFrameworkCore;

/// <summary>Ends a write's transaction. <see cref="Refuse"/> has the package's refusals.</summary>
/// <param name="reason">The text for the user. It must reveal nothing about rows outside her scope.</param>
/// <param name="code">One of the <see cref="RefusalCodes"/>.</param>
/// <param name="column">The column at fault, by its name on devices, or null.</param>
internal sealed class WriteRefusedException(string reason, string code, string? column = null) : Exception(reason)
{
    /// <summary>The code and the column. The table is added from the key of the row at fault.</summary>
    public RefusalDetail Detail { get; } = new(code, Column: column);

    /// <summary>Returns the answer to the device for the row at fault.</summary>
    public ItemRefusal For(DeviceWrite row) =>
        new(row.Change.Key, Message) { Detail = Detail with { Table = MapTable.NameOf(row.Change.Key) is { Length: > 0 } table ? table : null } };
}
