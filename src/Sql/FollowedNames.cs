using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Sql.Kept;

namespace Hhs.Sql;

/// <summary>Object names that typed tables follow. Detects that a name now belongs to another object.</summary>
/// <param name="node">The node whose store has the names.</param>
internal sealed class FollowedNames(HhsNode node)
{
    private readonly ConcurrentDictionary<string, FollowedName> _byTable = new(StringComparer.Ordinal);

    /// <summary>A snapshot of the followed names.</summary>
    public IEnumerable<FollowedName> All => _byTable.Values;

    /// <summary>Whether no table follows a name.</summary>
    public bool IsEmpty => _byTable.IsEmpty;

    /// <summary>Returns whether the table follows a name.</summary>
    public bool Contains(string table) => _byTable.ContainsKey(table);

    /// <summary>Sets the name that the table follows.</summary>
    public void Set(string table, FollowedName followed) => _byTable[table] = followed;

    /// <summary>Returns the object that has the name now; null if that is still the table's object, or if no object has the name.</summary>
    public ContentHash? NewObjectOf(FollowedName followed) =>
        new LocalNames(node.Journal).TryFind(followed.Name, out var now) && now != followed.Object ? now : null;

    /// <summary>Returns whether the table still shows an object whose name now belongs to another object.</summary>
    /// <remarks>The edits of such a table must stay pending, because no user would see them in the old object.</remarks>
    public bool HasLostName(TableDefinition table) =>
        _byTable.TryGetValue(table.Name, out var followed) && followed.Object == table.Object && NewObjectOf(followed) is not null;

    /// <summary>The error of a table for which <see cref="HasLostName"/> is true.</summary>
    public const string LostNameError = "another object has its name now, and the table waits to show that one";
}

/// <summary>Object name that one typed table follows.</summary>
/// <param name="Choice">The choice from which the table was created.</param>
/// <param name="IsWritable">Whether the table accepts edits.</param>
/// <param name="Name">The name of the object, or of its space.</param>
/// <param name="Object">The object that the table shows.</param>
internal sealed record FollowedName(TableChoice Choice, bool IsWritable, string Name, ContentHash Object);
