namespace Hhs.Protocols;

/// <summary>
/// Remembers how much useless work each departed peer may still cause (its wasted-work budget), so that a peer cannot reset that limit by reconnecting.
/// </summary>
/// <param name="capacity">The maximum number of saved budgets. The oldest is evicted first.</param>
internal sealed class SavedWorkBudgets(int capacity)
{
    private readonly OrderedDictionary<KeyId, WastedWorkBudget> _budgets = [];

    /// <summary>Saves the budget of a peer that has left. Does nothing if the key is null or the budget was never used.</summary>
    public void Save(KeyId? key, WastedWorkBudget budget)
    {
        if (key is not { } owner || budget.AvailableAt == TimeSpan.MinValue) return;
        _budgets.Remove(owner);
        _budgets.Add(owner, budget);
        if (_budgets.Count > capacity) _budgets.RemoveAt(0);
    }

    /// <summary>Removes and returns the saved budget of a joining peer, or returns a new budget.</summary>
    public WastedWorkBudget Restore(KeyId? key) => key is { } owner && _budgets.Remove(owner, out var budget) ? budget : new();
}
