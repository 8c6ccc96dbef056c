using Hhs.Model;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Sync;

/// <summary>Back-off of peers, by their keys, that follow another version of the original with an object than this node does.</summary>
/// <remarks>They are honest, and the object may be given other rules, or they another release: so a later connection tries again.</remarks>
internal sealed class MisfitPeers
{
    private readonly OrderedDictionary<KeyId, (int Times, TimeSpan Until, Reject Why)> _keys = [];

    /// <summary>The object is left with the peer: it has sent what fits another version.</summary>
    public void Add(KeyId? key, Reject why, TimeSpan now)
    {
        if (key is not { } peer) return;
        int times = _keys.Remove(peer, out var before) ? before.Times : 0;
        if (_keys.Count >= KeysMax) _keys.RemoveAt(0);
        _keys.Add(peer, (times + 1, now + Backoff.After(times, First, Longest), why));
    }

    /// <summary>Why nothing is to be tried with the peer for now; null if it may be.</summary>
    public Reject? Find(KeyId? key, TimeSpan now)
    {
        if (key is not { } peer || !_keys.TryGetValue(peer, out var found)) return null;
        return now < found.Until ? found.Why : null;
    }

    private const int KeysMax = 256;
    private static readonly TimeSpan First = TimeSpan.FromMinutes(1), Longest = TimeSpan.FromHours(1);
}
