using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Cluster;

/// <summary>Reads and replaces the lease, which is a setting of the store. During an outage, calls wait like those of the store.</summary>
/// <remarks>The lease belongs to no connection, so it survives a restart of the database or of a pooler.</remarks>
internal sealed class LeaseStore(IJournal journal)
{
    /// <summary>Reads the lease. If it is still <paramref name="last"/>, the call returns only when the holder could have renewed it.</summary>
    public Task<byte[]?> ReadAsync(byte[]? last) => RunAsync(() =>
    {
        byte[]? read = Read();
        if (read is not { Length: > 0 } || !read.AsSpan().SequenceEqual(last)) return read;

        // A database can serve reads while it blocks writes, for example without its synchronous standby. Writing the same value waits for that to end.
        return TryReplace(read, read) ? read : Read();
    });

    /// <summary>Returns false if another node has written the lease since it was read.</summary>
    public Task<bool> TryReplaceAsync(byte[]? read, LeaseRecord next) => RunAsync(() => TryReplace(read, next.ToBytes()));

    /// <summary>Frees the lease if the node holds it, and returns whether it did. The next cluster then forms without waiting for the expiry.</summary>
    public Task<bool> ReleaseAsync(string node) => RunAsync(() =>
    {
        if (journal.Database?.OutageReason is not null) return false;   // A stopping node does not wait for the database.
        for (byte[]? read = Read(); LeaseRecord.Parse(read).Holder == node; read = Read())
        {
            if (TryReplace(read, LeaseRecord.Free.ToBytes())) return true;
        }
        return false;
    });

    // Each call gets its own thread. On the store's shared threads, a renewal would wait behind all objects that are being loaded.
    private static Task<T> RunAsync<T>(Func<T> call) =>
        Task.Factory.StartNew(call, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private byte[]? Read() => journal.TryGetSetting(StoreKeys.ClusterLease, out var value) ? value.ToArray() : null;

    private bool TryReplace(byte[]? read, byte[] next) => journal.Persistent!.TryReplaceSetting(StoreKeys.ClusterLease, read, next);
}
