using System.Buffers.Binary;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Background maintenance of all private objects, including those that are not loaded.
/// It distributes encryption keys to members who requested them, and closes expired or used-up invitations.
/// </summary>
/// <remarks>
/// A loaded object does this itself a few seconds after new entries arrive, but the node may stop before then. So whenever an object has no work left,
/// this class saves its entry count, and checks the object again once the count differs. Source: docs/protocol/private.md#who-lacks-a-key.
/// </remarks>
/// <param name="host">The device.</param>
/// <param name="objects">The host that runs the objects.</param>
/// <param name="notes">The saved expiry times and guest names of invitations.</param>
/// <param name="clock">The clock.</param>
/// <param name="wakeUp">Signals new work. If it is null, the checks run periodically even when nothing has happened.</param>
internal sealed class KeyMaintenance(IPersonHost host, IObjectHost objects, OwnNotes notes, TimeProvider clock, WakeUp? wakeUp = null)
{
    private readonly StoredPrivateObjects _private = new(host.Journal);
    private readonly AccessInvitationExpiry _links = new(host.Journal, objects, notes);
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;

    /// <summary>The user's private data about members and invitations, which includes the expiry times of invitations.</summary>
    public OwnNotes Notes => notes;

    /// <summary>Starts the periodic checks. The first check runs after a short delay.</summary>
    /// <param name="onError">Receives errors. The failed work is retried.</param>
    /// <param name="stopped">Cancelled if the host of the objects stops by itself.</param>
    public void Start(Action<Exception> onError, CancellationToken stopped = default) => _running = RunAsync(onError, stopped);

    /// <summary>Stops the checks. The next start finds the unfinished work.</summary>
    public async Task StopAsync()
    {
        _end.TrySetResult();
        if (!_running.IsCompleted) await Task.WhenAny(_running, Task.Delay(StopTimeout)).ConfigureAwait(false);
    }

    /// <summary>Closes expired invitations. It closes one only if its object syncs with a peer within <paramref name="timeout"/>.</summary>
    /// <returns>True if there was no invitation to check.</returns>
    public Task<bool> CloseLinksAsync(TimeSpan timeout, CancellationToken cancel = default) => _links.CheckAsync(clock.GetUtcNow(), timeout, cancel);

    /// <summary>
    /// Distributes missing keys and closes used-up invitations in each private object that has new entries since the last check.
    /// Returns false if an object must be checked again.
    /// </summary>
    public Task<bool> MaintainAsync(CancellationToken cancel = default) => MaintainAsync(isAfterSync: false, cancel);

    /// <summary>Works like <see cref="MaintainAsync(CancellationToken)"/>.</summary>
    /// <param name="isAfterSync">True if the objects have just synced, so that no work needs to wait for that.</param>
    /// <param name="cancel">Cancels the maintenance.</param>
    public async Task<bool> MaintainAsync(bool isAfterSync, CancellationToken cancel)
    {
        var marks = host.Journal.Settings(StoreKeys.UpkeepDone).ToDictionary(setting => setting.Key, setting => setting.Value);
        var named = new LocalNames(host.Journal).All.Select(name => name.Id).ToHashSet();
        bool isDone = true;
        foreach (var one in _private.Current())
        {
            byte[] count = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(count, one.EntryCount);
            if (marks.Remove(StoreKeys.UpkeepDone + one.ObjectId, out var mark) && mark.Span.SequenceEqual(count)) continue;
            // Skip an object that this node only stores as a relay for other people.
            if (!named.Contains(one.ObjectId) && host.Journal.TryGetSetting(StoreKeys.Relay + one.ObjectId, out _)) continue;
            bool isFinished = await MaintainObjectAsync(one.ObjectId, isAfterSync, cancel).ConfigureAwait(false);
            if (isFinished) host.Journal.PutSetting(StoreKeys.UpkeepDone + one.ObjectId, count);
            else isDone = false;
        }
        foreach (string dropped in marks.Keys) host.Journal.PutSetting(dropped, null);
        return isDone;
    }

    // Distributes an object's missing keys and closes its used-up invitations. Returns true if there was nothing to write.
    // One write can make another necessary, so the object is finished only after a pass that writes nothing.
    private async Task<bool> MaintainObjectAsync(ContentHash id, bool isAfterSync, CancellationToken cancel)
    {
        try
        {
            var handle = new ObjectHandle(objects, id);
            return await handle.TendAsync(isAfterSync, cancel).ConfigureAwait(false);
        }
        catch (HhsException)   // The store is full, or the object is moving to another node.
        {
            return false;
        }
    }

    private async Task RunAsync(Action<Exception> onError, CancellationToken stopped)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stopped);
        var rounds = RoundsAsync(onError, end.Token);
        await Task.WhenAny(rounds, _end.Task).ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        await rounds.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RoundsAsync(Action<Exception> onError, CancellationToken end)
    {
        await Task.Delay(InitialDelay, clock, end).ConfigureAwait(false);
        for (int roundsUntilMaintenance = 0; ; await Task.Delay(Interval, clock, end).ConfigureAwait(false))
        {
            try
            {
                var next = wakeUp?.Next;
                bool isDone = await host.EnterStoreAsync(async () =>
                {
                    if (!host.Journal.TryGetSetting(StoreKeys.Person, out _)) return true;   // A device without a user identity is not a member of any object.
                    if (--roundsUntilMaintenance < 0 && await MaintainAsync(end).ConfigureAwait(false)) roundsUntilMaintenance = RoundsBetweenMaintenance;
                    return await CloseLinksAsync(PeerTimeout, end).ConfigureAwait(false) && roundsUntilMaintenance >= 0;
                }).ConfigureAwait(false);
                if (isDone && next is not null) await next.WaitAsync(end).ConfigureAwait(false);
            }
            catch (Exception failure) when (!end.IsCancellationRequested)   // After any failure, the next round tries again.
            {
                onError(failure);
            }
        }
    }

    // The number of timer rounds between two scans of all objects. Scans can be rare, because loaded objects maintain themselves.
    // After the first scan, new work appears only if a cluster node fails before it has maintained its loaded objects.
    private const int RoundsBetweenMaintenance = 10;
    // The delay before the first check. It gives peers time to connect, and lets most short CLI commands exit before the check starts.
    private static readonly TimeSpan InitialDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);
}
