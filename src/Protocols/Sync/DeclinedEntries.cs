using Hhs.Protocols.Sync;

namespace Hhs.Protocols;

/// <summary>The valid entries of one peer that the object has not taken, with their successors. The peer is not asked for them for a while.</summary>
/// <remarks>
/// Unlike invalid entries, these are remembered for one peer and for a limited time. Another peer may prove that the server once accepted them.
/// Fetching them again also retries a check that has failed, and repeats a refusal that did not reach the peer.
/// </remarks>
internal sealed class DeclinedEntries(SyncSettings settings)
{
    private BoundedSet<ContentHash> _hashes = new(settings.DeferredEntriesMax);
    private int _retries;

    /// <summary>The time at which the entries may be requested again, or null if there are none.</summary>
    public TimeSpan? RetryAt { get; private set; }

    public bool Contains(ContentHash hash) => _hashes.Contains(hash);

    /// <summary>Returns true if the entry or one of its direct predecessors is declined.</summary>
    public bool Covers(Header header) => Contains(header.Hash) || header.PrevEntryHashes.Any(Contains);

    public void Add(ContentHash hash) => _hashes.Add(hash);

    /// <summary>Sets and returns <see cref="RetryAt"/>. A refusal waits longer, because the peer normally withdraws the entries.</summary>
    public TimeSpan ScheduleRetry(bool isRefused, TimeSpan now)
    {
        var retryAt = now + (isRefused
            ? Backoff.After(_retries, settings.KeepAliveEvery, RefusedDelayMax)
            : Backoff.After(_retries, settings.BackOffMin, settings.BackOffMax));
        if (RetryAt is null || retryAt < RetryAt) RetryAt = retryAt;
        return RetryAt.Value;
    }

    /// <summary>Forgets the entries if it is time to request them again.</summary>
    public void ForgetIfDue(TimeSpan now)
    {
        if (RetryAt is not { } retryAt || now < retryAt) return;
        _hashes = new(settings.DeferredEntriesMax);
        RetryAt = null;
        _retries++;
    }

    public void ResetBackOff() => _retries = 0;

    private static readonly TimeSpan RefusedDelayMax = TimeSpan.FromHours(1);
}
