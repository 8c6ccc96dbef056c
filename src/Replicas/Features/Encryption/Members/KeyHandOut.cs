using System.Diagnostics;
using System.Security.Cryptography;
using Hhs.Actors.Objects;

namespace Hhs.Actors.Node;

/// <summary>Hand-out of the keys that a private object's next write would hand out, for presence, which cannot wait for that write.</summary>
/// <remarks>
/// An invitation is closed soon after its guest has come, which calls for a new key. Without this, host and guest would vanish until one of them types.
/// All who are shown notice it at once. So each waits at random, and longer if it has to do so again: mostly the others find it done.
/// </remarks>
internal sealed class KeyHandOut(ObjectHandle root, CancellationToken cancel)
{
    private int _owed;   // calls that no attempt has covered yet
    private int _withinMs = WithinMsMin;
    private long? _wroteAt;

    public void Soon()
    {
        if (Interlocked.Increment(ref _owed) == 1) _ = RunAsync();
    }

    private async Task RunAsync()
    {
        try
        {
            for (int covered = 0; Interlocked.Add(ref _owed, -covered) > 0;)
            {
                if (_wroteAt is { } last && Stopwatch.GetElapsedTime(last) > Calm) _withinMs = WithinMsMin;
                await Task.Delay(RandomNumberGenerator.GetInt32(PauseMsMin, _withinMs), cancel).ConfigureAwait(false);
                covered = Volatile.Read(ref _owed);
                if (await IsDoneByOthersAsync().ConfigureAwait(false)) continue;
                (_withinMs, _wroteAt) = (Math.Min(2 * _withinMs, WithinMsMax), Stopwatch.GetTimestamp());
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException)
        {
            // The speaker has gone, or its node.
        }
    }

    private async Task<bool> IsDoneByOthersAsync()
    {
        try
        {
            // A decision without changes writes the keys alone. Where there is nothing to write, it answers the object's id.
            return await root.ApplyAsync(new MemberMessages.Decide(), cancel).ConfigureAwait(false) == root.Id;
        }
        catch (HhsException)   // a full disk, for one: the next entry that comes asks again
        {
            return false;
        }
    }

    private const int PauseMsMin = 100, WithinMsMin = 1000, WithinMsMax = 32_000;
    private static readonly TimeSpan Calm = TimeSpan.FromMinutes(1);
}
