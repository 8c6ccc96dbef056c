namespace Hhs.Model;

/// <summary>Recognizes the objects of Rdb, the relational database of the TypeScript implementation. They are relayed without being read.</summary>
/// <remarks>Source: docs/protocol/original.md#databases.</remarks>
internal static class RdbTypes
{
    /// <summary>Returns true for any object of a database, in any version of its type.</summary>
    public static bool Contains(string typeId) => Prefixes.Any(prefix => typeId.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Returns true for the one object whose id names the database.</summary>
    public static bool IsRoot(string typeId) => typeId.StartsWith(Root, StringComparison.Ordinal);

    private const string Root = "hhs/rdb_";
    private static readonly string[] Prefixes = [Root, "hhs/rcatalog_", "hhs/rschema_", "hhs/rtable_group_", "hhs/rblob_store_", "hhs/rfile_map_"];
}
