namespace Hhs.Sql;

/// <summary>Status of a live table.</summary>
/// <param name="Name">The table's name.</param>
/// <param name="Object">The id of the object that the table shows.</param>
/// <param name="Version">The version that the table shows; null if the table is not filled yet.</param>
/// <param name="Trouble">The reason why the table cannot be updated; null if there is no error.</param>
public sealed record TableStatus(string Name, ContentHash Object, Position? Version, string? Trouble)
{
    /// <summary>
    /// The number of this table's edits that are listed in <c>hhs_refused</c>.
    /// That table keeps the database's last 1,000 edits that were refused or rolled back by a conflict.
    /// </summary>
    public int Refused { get; init; }

    /// <summary>The number of this table's pending edits in <c>hhs_edits</c>.</summary>
    public int Waiting { get; init; }

    /// <summary>Whether the table is up to date: it has no pending edits, has all its triggers, and shows the latest version that this node has.</summary>
    public bool IsCurrent { get; init; }
}
