namespace Hhs.Sql;

/// <summary>Edit that a program has made in a live table, with its outcome.</summary>
/// <param name="Table">The table. For an edit of <c>hhs_values</c>, the name of the row.</param>
/// <param name="Key">The row's key. A row that is inserted into a log or set gets another key when the edit is accepted.</param>
/// <param name="What">The statement: insert, update or delete. For a lost transaction, write or delete.</param>
/// <param name="Fate">The outcome of the edit.</param>
/// <param name="Reason">The reason for a refusal, or the author who wrote first; null if the edit was accepted.</param>
public sealed record TableEdit(string Table, string Key, string What, EditFate Fate, string? Reason);

/// <summary>Outcome of an edit in a live table.</summary>
public enum EditFate
{
    /// <summary>The edit was accepted, and is written to the object.</summary>
    Taken,

    /// <summary>The object refused the edit, and the row is restored.</summary>
    Refused,

    /// <summary>
    /// The edit was accepted, but later lost to a concurrent transaction in the space.
    /// If it wins again when more changes arrive, it is reported as <see cref="Taken"/>.
    /// </summary>
    Lost,
}
