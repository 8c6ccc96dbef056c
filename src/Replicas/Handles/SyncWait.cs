using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Protocols.Sync;

namespace Hhs.Replicas;

/// <summary>
/// Waits until an object reaches a sync goal, such as having all entries of the connected peers.
/// It long-polls the object's sync progress, and measures time with the host's clock. Nodes, web pages and command-line commands all use it.
/// </summary>
internal sealed class SyncWait(SyncGoal goal)
{
    /// <summary>The key ids of the peers to consider; null for all peers.</summary>
    public ContentHash[]? Keys { get; init; }

    /// <summary>The time after which the wait returns false if the goal is still not met.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.MaxValue;

    /// <summary>A shorter timeout that applies while no peer syncs the object.</summary>
    public TimeSpan TimeoutWithoutPeers { get; init; } = TimeSpan.MaxValue;

    /// <summary>
    /// The pause between two checks of the goal. A newly connected peer may not have announced all its entries yet.
    /// So unless this is zero, the goal must be met twice in a row.
    /// </summary>
    public TimeSpan ConfirmDelay { get; init; } = goal == SyncGoal.PeerHasOurs ? TimeSpan.Zero : PollInterval;

    /// <summary>A callback that receives the progress several times a second. It returns true to end the wait.</summary>
    public Func<SyncProgress, Task<bool>>? ShouldStopAsync { get; init; }

    /// <summary>Waits, and returns whether the goal was met when the wait ended.</summary>
    public async Task<bool> WaitAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var (request, time) = (new ObjectProtocol.AwaitProgress(goal, Keys), handle.Host.Time);
        long started = time.GetTimestamp();
        var progress = await handle.ProgressWithAsync(Keys, cancel).ConfigureAwait(false);
        for (bool wasMet = false; ;)
        {
            bool isMet = request.IsMetBy(progress);
            if (isMet && (wasMet || ConfirmDelay == TimeSpan.Zero)) return true;
            if (ShouldStopAsync is not null && await ShouldStopAsync(progress).ConfigureAwait(false)) return isMet;
            var waited = time.GetElapsedTime(started);
            if (!isMet && (waited >= Timeout || (progress is { Peers: 0, Unheard: 0 } && waited >= TimeoutWithoutPeers))) return false;
            progress = await (isMet ? PollAfterAsync(handle, ConfirmDelay, cancel) : LongPollAsync(handle, request, cancel)).ConfigureAwait(false);
            wasMet = isMet;
        }
    }

    // Waits for the sync progress with a long poll. If that times out or fails, this method makes an ordinary poll.
    // A timeout occurs when the object stops or moves to another node.
    // A partial copy on a node refuses long polls.
    private async Task<SyncProgress> LongPollAsync(ObjectHandle handle, ObjectProtocol.AwaitProgress request, CancellationToken cancel)
    {
        using var timeout = new CancellationTokenSource(LongPollTimeout, handle.Host.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancel, timeout.Token);
        try
        {
            return await handle.Host.AskAsync<SyncProgress>(handle.Root, request, linked.Token).ConfigureAwait(false);
        }
        // Fall back to an ordinary poll. This hides no permanent failure, because that poll would throw it again.
        catch (Exception failure) when (failure is HhsException or OperationCanceledException)
        {
            return await PollAfterAsync(handle, PollInterval, cancel).ConfigureAwait(false);
        }
    }

    private async Task<SyncProgress> PollAfterAsync(ObjectHandle handle, TimeSpan pause, CancellationToken cancel)
    {
        await Task.Delay(pause, handle.Host.Time, cancel).ConfigureAwait(false);
        await handle.Host.Scope.WhenActiveAsync(cancel).ConfigureAwait(false);
        return await handle.ProgressWithAsync(Keys, cancel).ConfigureAwait(false);
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongPollTimeout = TimeSpan.FromSeconds(1);
}
