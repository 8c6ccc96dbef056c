using Hhs.Model.Identity;

namespace Hhs.Protocols.Sync;

/// <summary>Saves the wasted-work budgets of peers that have left, so that a peer cannot reset its budget by reconnecting.</summary>
/// <param name="most">The maximum number of saved budgets. The oldest is evicted first.</param>
internal sealed class OwedWork(int most)
{
    private readonly OrderedDictionary<KeyId, VainWork> _latest = [];

    /// <summary>Saves the budget of a peer that has left. Does nothing if the key is null or the budget was never used.</summary>
    public void Keep(KeyId? key, VainWork work)
    {
        if (key is not { } owner || work.PaidAt == TimeSpan.MinValue) return;
        _latest.Remove(owner);
        _latest.Add(owner, work);
        if (_latest.Count > most) _latest.RemoveAt(0);
    }

    /// <summary>Removes and returns the saved budget of a joining peer, or returns a new budget.</summary>
    public VainWork Of(KeyId? key) => key is { } owner && _latest.Remove(owner, out var work) ? work : new();
}
