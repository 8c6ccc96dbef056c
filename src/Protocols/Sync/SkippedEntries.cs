using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>The entries that a private object has not taken from each connected peer, because their authors were removed.</summary>
/// <remarks>
/// The peer is not asked for them for a while. Their successors are still downloaded and offered, because the object wants the history
/// of a member's entry. Other peers are asked as usual, because the object may trust them more.
/// </remarks>
internal sealed class SkippedEntries(SyncSettings settings)
{
    private readonly Dictionary<PeerId, DeclinedEntries> _byPeer = [];
    private readonly HashSet<PeerId> _withWantedEntries = [];

    /// <summary>The earliest time at which entries may be requested again, or null if there are none.</summary>
    public TimeSpan? RetryAt => _byPeer.Values.Min(entries => entries.RetryAt);

    public bool Contains(PeerId peer, ContentHash entry) => _byPeer.TryGetValue(peer, out var entries) && entries.Contains(entry);

    /// <summary>Returns true if the sync with the peer is complete without the entry.</summary>
    public bool IsUnwanted(PeerId peer, ContentHash entry) => Contains(peer, entry) && !_withWantedEntries.Contains(peer);

    /// <summary>Returns those of the peer's heads that the sync must wait for. A part of a larger frontier stays whole, because its size marks it.</summary>
    public Position WithoutUnwanted(PeerId peer, Position heads) =>
        _byPeer.ContainsKey(peer) && heads.Count < WireLimits.HashesMax ? Position.Of([.. heads.Where(head => !IsUnwanted(peer, head))]) : heads;

    /// <summary>Adds an entry, and returns when the peer's entries are requested again. That is soon if the entry is wanted.</summary>
    public TimeSpan Add(PeerId peer, ContentHash entry, bool isWanted, TimeSpan now)
    {
        if (!_byPeer.TryGetValue(peer, out var entries)) _byPeer.Add(peer, entries = new(settings));
        entries.Add(entry);
        if (isWanted && _withWantedEntries.Add(peer)) entries.ResetBackOff();
        return entries.ScheduleRetry(isRefused: !isWanted, now);
    }

    /// <summary>Forgets the entries whose time for another request has come.</summary>
    public void ForgetDue(TimeSpan now)
    {
        foreach (var (peer, entries) in _byPeer)
        {
            entries.ForgetIfDue(now);
            if (entries.RetryAt is null) _withWantedEntries.Remove(peer);
        }
    }

    public void Forget(PeerId peer)
    {
        _byPeer.Remove(peer);
        _withWantedEntries.Remove(peer);
    }

    public void ForgetAll()
    {
        _byPeer.Clear();
        _withWantedEntries.Clear();
    }
}
