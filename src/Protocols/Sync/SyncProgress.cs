namespace Hhs.Protocols.Sync;

/// <summary>The progress of an object's sync with its connected peers.</summary>
/// <param name="Peers">The number of peers that have announced their heads. Blocked peers and peers with a partial copy do not count.</param>
/// <param name="Unheard">The number of peers that have just joined and have not announced their heads yet.</param>
/// <param name="Behind">The number of <paramref name="Peers"/> that have announced an entry that this node has not received yet.</param>
/// <param name="Waiting">The number of incoming entries that wait for a payload, a predecessor, validation or another object.</param>
/// <param name="IsUnderWay">Whether a request is running, or a peer that announces a long history in stages may be about to continue.</param>
public readonly record struct SyncProgress(int Peers, int Unheard, int Behind, int Waiting, bool IsUnderWay)
{
    /// <summary>The number of local heads (newest entries) that no connected peer has confirmed.</summary>
    public int Untaken { get; init; }

    /// <summary>Whether at least one peer is connected and everything that the peers have announced has arrived. This can change at any time.</summary>
    public bool IsSynced => Peers > 0 && Unheard + Behind + Waiting == 0 && !IsUnderWay;
}
