namespace Hhs.Protocols.Sync;

/// <summary>Queue of complete entries for the object to validate. An entry is queued once all its predecessors are admitted or queued.</summary>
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

    /// <summary>Adds bytes to the waiting payloads of the object, the node and the entry's source. A negative number subtracts.</summary>
    public void AddHeldBytes(PendingEntry entry, int bytes)
    {
        HeldBytes += bytes;
        nodeBudget.AddHeldBytes(bytes);
        entry.Source.HeldBytes += bytes;
    }

    /// <summary>Returns the waiting bytes to the node's shared budget. Called when the object stops syncing.</summary>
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

    /// <summary>Queues the successors that were waiting for an entry that reached the replica without passing through this queue.</summary>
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
