namespace Hhs.Protocols;

/// <summary>Keeps the counts of unsent messages while peers leave an object and join it again on the same connection.</summary>
/// <remarks>Without it, a peer that reads nothing would get a new send limit each time it joins.</remarks>
/// <param name="capacity">The maximum number of peers. Beyond it, the count that has been unchanged for longest is dropped.</param>
internal sealed class UnsentByPeer(long capacity)
{
    private readonly OrderedDictionary<PeerId, UnsentMessages> _unsent = [];

    public UnsentMessages Of(PeerId peer) => _unsent.TryGetValue(peer, out var unsent) ? unsent : default;

    /// <summary>Removes a peer's count, and returns it.</summary>
    public UnsentMessages Take(PeerId peer) => _unsent.Remove(peer, out var unsent) ? unsent : default;

    public void Save(PeerId peer, UnsentMessages unsent)
    {
        _unsent.Remove(peer);
        if (unsent.Size == 0) return;
        _unsent.Add(peer, unsent);
        if (_unsent.Count > capacity) _unsent.RemoveAt(0);
    }

    public void OnSent(PeerId peer, int bytes) => Save(peer, Of(peer).With(bytes));

    public void OnDrained(PeerId peer, int bytes) => Save(peer, Of(peer).Without(bytes));
}
