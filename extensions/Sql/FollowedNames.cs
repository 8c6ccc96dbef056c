using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Sql;

/// <summary>
/// Remembers the object name of each typed table and each family's table, and detects when that name is given to another object.
/// The table must then switch to the other object.
/// </summary>
/// <param name="node">The node whose store has the names.</param>
internal sealed class FollowedNames(HhsNode node)
{
    private readonly ConcurrentDictionary<string, FollowedName> _byTable = new(StringComparer.Ordinal);

    /// <summary>A snapshot of the object names that tables are bound to.</summary>
    public IEnumerable<FollowedName> All => _byTable.Values;

    /// <summary>Whether no table is bound to an object name.</summary>
    public bool IsEmpty => _byTable.IsEmpty;

    /// <summary>Returns whether the table is bound to an object name, so that it switches to whichever object has that name.</summary>
    public bool Contains(string table) => _byTable.ContainsKey(table);

    /// <summary>Returns the object name that the table is bound to; null if there is none.</summary>
    public string? ObjectNameOf(string table) => _byTable.GetValueOrDefault(table)?.Name;

    /// <summary>Binds the table to an object name, so that it switches to whichever object has that name.</summary>
    public void Set(string table, FollowedName followed) => _byTable[table] = followed;

    /// <summary>Returns the object that has the name now; null if that is still the table's object, or if no object has the name.</summary>
    public ContentHash? NewObjectOf(FollowedName followed) =>
        new LocalNames(node.Journal).TryFind(followed.Name, out var now) && now != followed.Object ? now : null;

    /// <summary>Returns whether the table's object has lost its name to another object, and the table has not switched yet.</summary>
    /// <remarks>The table's edits must then stay pending. They would otherwise be written to the old object, which users no longer look at.</remarks>
    public bool HasLostName(TableDefinition table) =>
        _byTable.TryGetValue(table.Name, out var followed) && followed.Object == table.Object && NewObjectOf(followed) is not null;

    /// <summary>The error message for a table whose object name now belongs to another object. See <see cref="HasLostName"/>.</summary>
    public const string LostNameError = "another object has its name now, and the table waits to show that one";
}

/// <summary>The object name that one table is bound to. If the name is given to another object, the table switches to that object.</summary>
/// <param name="Choice">The choice from which the table was created.</param>
/// <param name="IsWritable">Whether the table accepts edits.</param>
/// <param name="Name">The name of the object, or of its space.</param>
/// <param name="Object">The object that the table shows.</param>
internal sealed record FollowedName(TableChoice Choice, bool IsWritable, string Name, ContentHash Object);
