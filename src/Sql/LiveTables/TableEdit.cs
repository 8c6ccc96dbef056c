namespace Hhs.Sql;

/// <summary>Edit that somebody has made in a table, and what became of it.</summary>
/// <param name="Table">The table; of <c>hhs_values</c> the row's name.</param>
/// <param name="Key">The row's key. What was inserted into a log or set gets another one when it is taken.</param>
/// <param name="What">insert, update or delete; of what was lost, write or delete.</param>
/// <param name="Fate">What became of it.</param>
/// <param name="Reason">Why the object did not take it, or who was first; null for what was taken.</param>
public sealed record TableEdit(string Table, string Key, string What, EditFate Fate, string? Reason);

/// <summary>Fate of an edit.</summary>
public enum EditFate
{
    /// <summary>It is written to the object.</summary>
    Taken,

    /// <summary>The object did not take it, and the row is as it was.</summary>
    Refused,

    /// <summary>It was taken, and has lost to another transaction of the space, of which this node heard later. It can still win, and is taken then.</summary>
    Lost,
}
