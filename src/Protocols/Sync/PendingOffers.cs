namespace Hhs.Protocols;

/// <summary>
/// Queue of downloaded entries that are ready to be validated. An entry is queued once each of its predecessors is in the replica or has been queued.
/// </summary>
/// <remarks>Each entry counts its missing predecessors, so an entry that becomes available updates only its direct successors.</remarks>
internal sealed class PendingOffers(WaitingEntriesBudget nodeBudget)
{
    private readonly Queue<PendingEntry> _ready = new();
    private List<PendingEntry> _offers = [];

    /// <summary>The size in bytes of the payloads that are waiting for predecessors.</summary>
    public int HeldBytes { get; private set; }

    public bool Any => _offers.Count > 0;

    /// <summary>Removes and returns the entries that became ready since the last call, predecessors first.</summary>
    public List<PendingEntry> Take()
    {
        var taken = _offers;
        _offers = [];
        return taken;
    }

    /// <summary>
    /// Adds <paramref name="bytes"/> to the three counters of payloads that wait for predecessors: this object's, the whole node's, and
    /// that of the peer that sent the entry's header. A negative number subtracts.
    /// </summary>
    public void AddHeldBytes(PendingEntry entry, int bytes)
    {
        HeldBytes += bytes;
        nodeBudget.AddHeldBytes(bytes);
        entry.Source.HeldBytes += bytes;
    }

    /// <summary>
    /// Subtracts this object's buffered payload bytes from the memory budget that all objects of the node share. Called when the object stops syncing.
    /// </summary>
    public void Release()
    {
        nodeBudget.AddHeldBytes(-HeldBytes);
        HeldBytes = 0;
    }

    /// <summary>Queues a complete entry that lacks no predecessor, and then the successors that were waiting for it.</summary>
    public void Offer(PendingEntry entry)
    {
        _ready.Enqueue(entry);
        OfferReady();
    }

    /// <summary>
    /// Handles an entry that reached the replica without passing through this queue. Queues the successors that were waiting only for that entry.
    /// </summary>
    public void OnAdmittedElsewhere(PendingEntry available)
    {
        foreach (var dependent in available.Dependents) OnPredecessorAvailable(dependent);
        OfferReady();
    }

    private void OfferReady()
    {
        while (_ready.TryDequeue(out var next))
        {
            next.State = PendingState.Offered;
            AddHeldBytes(next, -next.PayloadBytes);
            _offers.Add(next);
            foreach (var dependent in next.Dependents) OnPredecessorAvailable(dependent);
        }
    }

    private void OnPredecessorAvailable(PendingEntry dependent)
    {
        if (!dependent.IsLive || --dependent.MissingPredecessors > 0) return;
        if (dependent.State == PendingState.Held) _ready.Enqueue(dependent);
    }
}
