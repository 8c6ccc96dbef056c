namespace Hhs.Sql;

/// <summary>An edit that a program has made in a live table, with its outcome.</summary>
/// <param name="Table">The table. For an edit of the shared table <c>hhs_values</c>, the name of the row.</param>
/// <param name="Key">The row's key. A row that is inserted into a log or set gets another key when the edit is accepted.</param>
/// <param name="What">
/// The statement: <c>insert</c>, <c>update</c> or <c>delete</c>. If a conflict rolls an edit back later, an insert or update is reported as <c>write</c>.
/// </param>
/// <param name="Fate">The outcome of the edit.</param>
/// <param name="Reason">The reason for a refusal, or the author of the conflicting write; null if the edit was accepted.</param>
public sealed record TableEdit(string Table, string Key, string What, EditFate Fate, string? Reason);

/// <summary>Outcome of an edit in a live table.</summary>
public enum EditFate
{
    /// <summary>The edit was accepted, and is written to the object.</summary>
    Taken,

    /// <summary>The object refused the edit, and the row is restored.</summary>
    Refused,

    /// <summary>
    /// The edit was accepted, but was rolled back later, because a concurrent transaction won a conflict with it.
    /// If further changes reverse that result, the edit is reported again as <see cref="Taken"/>.
    /// </summary>
    Lost,
}
