using System.Diagnostics;
using System.Security.Cryptography;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Distributes a private object's new encryption key right away, instead of with the next edit.
/// Presence messages (live data such as cursor positions) are encrypted with that key, so they cannot wait for an edit.
/// </summary>
/// <remarks>
/// For example, an invitation is closed soon after its guest joins, and that requires a new key.
/// Without this class, inviter and guest would not see each other until one of them edits.
/// All online members notice the missing key at the same time.
/// So each waits a random time, with back-off, and usually finds that another member has already distributed the key.
/// </remarks>
internal sealed class PresenceKeyHandOut(ObjectHandle root, CancellationToken cancel)
{
    private int _pendingRequests;   // The number of calls of Request that the background loop has not handled yet.
    private int _delayMsMax = WindowMsMin;
    private long? _lastWrite;

    public void Request()
    {
        if (Interlocked.Increment(ref _pendingRequests) == 1) _ = RunAsync();
    }

    private async Task RunAsync()
    {
        try
        {
            for (int covered = 0; Interlocked.Add(ref _pendingRequests, -covered) > 0;)
            {
                if (_lastWrite is { } last && Stopwatch.GetElapsedTime(last) > BackOffResetAfter) _delayMsMax = WindowMsMin;
                await Task.Delay(RandomNumberGenerator.GetInt32(DelayMsMin, _delayMsMax), cancel).ConfigureAwait(false);
                covered = Volatile.Read(ref _pendingRequests);
                if (await IsDoneByOthersAsync().ConfigureAwait(false)) continue;
                (_delayMsMax, _lastWrite) = (Math.Min(2 * _delayMsMax, WindowMsMax), Stopwatch.GetTimestamp());
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException)
        {
            // The presence session or its node has ended.
        }
    }

    private async Task<bool> IsDoneByOthersAsync()
    {
        try
        {
            // A Decide command without membership changes only distributes missing encryption keys.
            // If it has nothing to write, it returns the object's id instead of a new entry's hash.
            return await root.ApplyAsync(new MemberMessages.Decide(), cancel).ConfigureAwait(false) == root.Id;
        }
        catch (HhsException)   // The disk may be full, for example. The next incoming entry triggers another attempt.
        {
            return false;
        }
    }

    private const int DelayMsMin = 100, WindowMsMin = 1000, WindowMsMax = 32_000;
    private static readonly TimeSpan BackOffResetAfter = TimeSpan.FromMinutes(1);
}
