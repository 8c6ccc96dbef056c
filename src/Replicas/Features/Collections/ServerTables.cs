using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>The names of a server's tables, which it puts into each map of rows. So a device can tell a table without rows from an unknown one.</summary>
/// <remarks>Other maps have no such list, and neither have those of earlier servers. Source: docs/server/rows.md#tables-within-a-map.</remarks>
internal static class ServerTables
{
    /// <summary>Returns the value of <see cref="Property"/>, or null if the names are too many for it.</summary>
    public static string? ListOf(IEnumerable<string> names) =>
        string.Join(Separator, names.Order(StringComparer.Ordinal)) is { Length: <= LengthMax } list ? list : null;

    /// <summary>Returns a warning if the map lists its server's tables, and this one is not among them. Otherwise it returns null.</summary>
    public static string? WhyUnknown(ReplicatedRecord map, string table)
    {
        if (map.Scope.PartialData is not null) return null;
        var marker = MapItems.ReadAt(map, map.Scope.Log.FrontierVersion, Key, [Property]);
        if (marker?.Properties[Property] is not Literal.String { Value: { Length: <= LengthMax } list }) return null;
        string[] names = list.Split(Separator);
        if (names.Contains(table) || names.Any(name => MapTable.WhyInvalid(name) is not null)) return null;
        return $"the server had no table '{table}' at the last sync. Its tables are {list}";
    }

    /// <summary>Returns the warning of <see cref="WhyUnknown"/>, or an empty text.</summary>
    public sealed record Check(string Table) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => WhyUnknown(target, Table) ?? "";
    }

    /// <summary>The item that has the list. Its key belongs to no table.</summary>
    public const string Key = "#version";

    public const string Property = "tables";

    /// <summary>Even with six bytes for each character, the list then fits into one property.</summary>
    public const int LengthMax = 10_000;

    private const string Separator = ", ";
}
