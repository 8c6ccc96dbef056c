using System.Collections.Concurrent;

namespace Hhs.Sql;

/// <summary>Reports whether each SQL edit was accepted or refused, to subscribers and to the transactions that wait for the result.</summary>
/// <remarks>
/// Each waiting transaction's first refusal is kept in memory. The table <c>hhs_refused</c> is not enough, because it keeps only the last 1,000 refusals.
/// </remarks>
internal sealed class EditOutcomes
{
    private readonly EditListeners _listeners = new();
    // The first refusal of each running transaction, by its id. The value is null until an edit is refused.
    private readonly ConcurrentDictionary<string, string?> _refusals = new(StringComparer.Ordinal);

    /// <summary>The number of published edits that were refused or rolled back.</summary>
    public int Refused { get; private set; }

    /// <summary>Returns the outcomes that are published from this call on, until <paramref name="stopping"/> is cancelled.</summary>
    public IAsyncEnumerable<TableEdit> Subscribe(CancellationToken stopping, CancellationToken cancel) => _listeners.Subscribe(stopping, cancel);

    /// <summary>
    /// Tells subscribers and waiting transactions which edits were accepted or refused.
    /// Call it after the database transaction that processed the edits has committed.
    /// </summary>
    public void Publish(IReadOnlyList<EditOutcome> outcomes)
    {
        foreach (var (edit, transaction) in outcomes.Where(outcome => outcome.TransactionId is not null))
            _refusals.TryUpdate(transaction!, edit.Reason, null);
        Refused += outcomes.Count(outcome => outcome.Edit.Fate != EditFate.Taken);
        _listeners.Publish([.. outcomes.Select(outcome => outcome.Edit)]);
    }

    /// <summary>Starts to record the first refusal of a transaction.</summary>
    public void Track(string transaction) => _refusals[transaction] = null;

    /// <summary>Returns the first refusal of a tracked transaction; null if none of its edits was refused.</summary>
    public string? RefusalOf(string transaction) => _refusals[transaction];

    /// <summary>Stops tracking a transaction.</summary>
    public void Untrack(string transaction) => _refusals.TryRemove(transaction, out _);
}
