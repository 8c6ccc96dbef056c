using Hhs.Protocols;

namespace Hhs.Hosting;

/// <summary>Limits the entries that <see cref="SavedWritesFinder"/> reads for one user, over all her connections to this instance.</summary>
/// <remarks>A scan may overdraw the budget, so a log of any size can be read. Any thread may call this class.</remarks>
internal sealed class LogScanBudget(TimeSpan costPerEntry)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ContentHash, TokenBucket> _buckets = [];   // By user. Full buckets are removed.

    /// <summary>Returns false if the user's earlier scans have used up her budget for now.</summary>
    public bool TrySpend(ContentHash user, long entries, TimeSpan now)
    {
        lock (_lock)
        {
            if (!_buckets.TryGetValue(user, out var bucket))
            {
                RemoveFullBuckets(now);
                bucket = _buckets[user] = new(Burst);
            }
            if (bucket.IsOverdrawn(now)) return false;
            bucket.Spend(entries * costPerEntry, now);
            return true;
        }
    }

    private void RemoveFullBuckets(TimeSpan now)
    {
        foreach (var (user, bucket) in _buckets)
        {
            if (bucket.NextAt <= now - Burst) _buckets.Remove(user);
        }
    }

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(100);
}
