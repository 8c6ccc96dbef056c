namespace Hhs.Protocols;

/// <summary>
/// Back-off, by key id, for peers that cannot sync an object with this node, because they follow the rules of another release of the
/// TypeScript implementation.
/// </summary>
/// <remarks>Such peers are honest. A later connection tries again, because the object's rules or the peer's release may have changed.</remarks>
internal sealed class IncompatiblePeers
{
    private readonly OrderedDictionary<KeyId, (int Times, TimeSpan Until, Reject Why)> _keys = [];

    /// <summary>
    /// Starts or lengthens the back-off for a peer that has sent data in the format of an incompatible release. Does nothing if the key is null.
    /// </summary>
    public void Add(KeyId? key, Reject why, TimeSpan now)
    {
        if (key is not { } peer) return;
        int attempts = _keys.Remove(peer, out var before) ? before.Times : 0;
        if (_keys.Count >= KeysMax) _keys.RemoveAt(0);
        _keys.Add(peer, (attempts + 1, now + Backoff.After(attempts, FirstDelay, MaxDelay), why));
    }

    /// <summary>Returns the reason for the peer's back-off, or null if the object may be synced with the peer now.</summary>
    public Reject? Find(KeyId? key, TimeSpan now)
    {
        if (key is not { } peer || !_keys.TryGetValue(peer, out var found)) return null;
        return now < found.Until ? found.Why : null;
    }

    private const int KeysMax = 256;
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMinutes(1), MaxDelay = TimeSpan.FromHours(1);
}
