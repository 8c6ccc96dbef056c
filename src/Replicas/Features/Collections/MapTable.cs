using Hhs.Actors.Node;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>A table within a map: the items whose keys begin with the table's name and a colon, such as <c>Visit:17</c>.</summary>
/// <remarks>
/// It is a view, and is not stored. Only devices use it, so messages do not serialize it for the nodes of a cluster.
/// It has nothing to do with the SQL tables of <c>Features/Tables</c>. Source: docs/server/rows.md.
/// </remarks>
internal sealed class MapTable
{
    private readonly string _prefix;

    /// <param name="name">A name that passes <see cref="WhyInvalid"/>.</param>
    public MapTable(string name) => (Name, _prefix) = (name, name + Separator);

    public string Name { get; }

    /// <summary>Gets a warning at each read of a table that the server does not have. It must not block or throw.</summary>
    public Action<string>? OnUnknown { get; init; }

    /// <summary>Returns the reason why a text cannot be the name of a table, or null if it is a valid name.</summary>
    public static string? WhyInvalid(string name) => name.Length is > 0 and <= NameLengthMax && name.All(c => char.IsLetterOrDigit(c) || c == '_')
        ? null
        : $"'{Surrogates.Replace(Reject.Excerpt(name))}' cannot be the name of a table: 1 to {NameLengthMax} letters, digits or '_'";

    /// <summary>Returns the name of the table that a key belongs to. It is empty if there is none.</summary>
    public static string NameOf(string key) => key.Split(Separator, 2) is [var name, _] && WhyInvalid(name) is null ? name : "";

    public bool Contains(string key) => key.StartsWith(_prefix, StringComparison.Ordinal);

    /// <summary>Calls <see cref="OnUnknown"/> if the map's server does not have this table.</summary>
    public void WarnIfUnknown(ReplicatedRecord map)
    {
        if (OnUnknown is not null && ServerTables.WhyUnknown(map, Name) is { } warning) OnUnknown(warning);
    }

    /// <summary>Throws if a key that is to be written does not belong to this table.</summary>
    public void Require(string key)
    {
        if (Contains(key)) return;
        throw HhsException.Invalid($"'{Surrogates.Replace(Reject.Excerpt(key))}' is not a key of the table {Name}, whose keys begin with '{_prefix}'");
    }

    /// <summary>Returns a new random key. Its form tells the server that the row has no id in the database yet.</summary>
    public string NewKey() => $"{_prefix}n{StoredItem.NewKey()}{StoredItem.NewKey()}";

    /// <summary>Returns a new key whose random part begins with a few given hexadecimal digits.</summary>
    public string NewKey(string digits) => $"{_prefix}n{digits}{StoredItem.NewKey()[digits.Length..]}{StoredItem.NewKey()}";

    /// <summary>Returns new random keys in ordinal order.</summary>
    public string[] NewSortedKeys(int count) => [.. Enumerable.Range(0, count).Select(_ => NewKey()).Order(StringComparer.Ordinal)];

    private const char Separator = ':';
    private const int NameLengthMax = 64;
}
