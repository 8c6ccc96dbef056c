using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Sql;

/// <summary>State of a table.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Object">The object that it shows.</param>
/// <param name="Version">The version that it shows; null for one that is not filled yet.</param>
/// <param name="Trouble">Why it does not follow the object; null if it does.</param>
public sealed record TableStatus(string Name, ContentHash Object, Position? Version, string? Trouble)
{
    /// <summary>How many edits the object did not take: the table <c>hhs_refused</c> has the last thousand, and why.</summary>
    public int Refused { get; init; }

    /// <summary>How many edits wait in <c>hhs_edits</c>.</summary>
    public int Waiting { get; init; }

    /// <summary>Whether it is up to date: no edit waits, every trigger is there, and its version is all that the object has.</summary>
    public bool IsCurrent { get; init; }
}
