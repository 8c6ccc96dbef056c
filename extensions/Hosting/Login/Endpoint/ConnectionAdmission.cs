namespace Hhs.Hosting;

/// <summary>Limits the connections that are in their handshake and first opening, so that a rush does not starve the connected devices.</summary>
/// <remarks>
/// A connection waits for a place. So the server admits connections as fast as it finishes them. Their order is not promised, and nothing depends on it.
/// One user gets at most a quarter of the places. Any thread may call this class. Source: docs/protocol/login.md#admission.
/// </remarks>
/// <param name="places">The number of connections that are admitted at a time.</param>
/// <param name="time">A clock that goes on while an app's test has stopped its own.</param>
internal sealed class ConnectionAdmission(int places, TimeProvider time)
{
    private readonly SemaphoreSlim _places = new(places);
    // The hash of the user's id selects the share.
    private readonly SemaphoreSlim[] _userShares = [.. Enumerable.Range(0, 1024).Select(_ => new SemaphoreSlim(Math.Max(1, places / 4)))];

    public static ConnectionAdmission ForThisMachine() => new(32 * Environment.ProcessorCount, TimeProvider.System);

    /// <summary>Waits for a place. Returns null if none becomes free in time, or if the token is cancelled.</summary>
    public async Task<Place?> EnterAsync(ContentHash user, CancellationToken cancel)
    {
        // The random limit spreads the return of a crowd. Otherwise all its devices would pause together, and leave the server idle.
        using var timeout = new CancellationTokenSource(WaitMax * (1 - (Random.Shared.NextDouble() / 2)), time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancel);
        var share = _userShares[BitConverter.ToUInt16(user.ToBytes()) % _userShares.Length];
        if (!await TryWaitAsync(share, end.Token).ConfigureAwait(false)) return null;
        if (await TryWaitAsync(_places, end.Token).ConfigureAwait(false)) return new(_places, share, time);
        share.Release();
        return null;
    }

    private static async Task<bool> TryWaitAsync(SemaphoreSlim semaphore, CancellationToken cancel)
    {
        var wait = semaphore.WaitAsync(cancel);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return wait.IsCompletedSuccessfully;
    }

    /// <summary>The place of one connection. Disposing of it admits the next connection.</summary>
    internal sealed class Place(SemaphoreSlim places, SemaphoreSlim share, TimeProvider time) : IDisposable
    {
        private int _isReleased;

        /// <summary>Frees the place after the first opening. A device that is slow or silent loses the place earlier, but stays connected.</summary>
        /// <param name="firstOpening">Completes when the server has answered the device's first requests.</param>
        /// <param name="isServerBusy">Returns true while the device waits for the server.</param>
        public async Task ReleaseAfterAsync(Task firstOpening, Func<bool> isServerBusy)
        {
            int idleChecks = 0;
            for (int checks = 0; checks < ChecksMax && idleChecks < IdleChecksMax && !firstOpening.IsCompleted; checks++)
            {
                await firstOpening.WaitAsync(CheckInterval, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                idleChecks = isServerBusy() ? 0 : idleChecks + 1;
            }
            Dispose();
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isReleased, 1) != 0) return;
            places.Release();
            share.Release();
        }
    }

    private const int IdleChecksMax = 2, ChecksMax = 20;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);
    // Devices report a failure if their connection takes 15 seconds.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(10);
}
