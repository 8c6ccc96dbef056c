using System.Buffers.Binary;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;

namespace Hhs.Actors.Node;

/// <summary>Work that this device owes to its private objects, also to those that sleep: keys for members who asked, and closings of links.</summary>
/// <remarks>
/// An open object sees to that a few seconds after something has come, and a node can end before. So the store keeps, for each object, how many entries it had
/// when nothing was owed, and all others are looked into. Source: docs/protocol/private.md#who-lacks-a-key.
/// </remarks>
/// <param name="host">The device.</param>
/// <param name="objects">Whatever runs the objects.</param>
/// <param name="notes">The notes about links.</param>
/// <param name="clock">The time.</param>
/// <param name="wakeUp">Without it, it also looks when nothing has happened.</param>
internal sealed class KeyMaintenance(IPersonHost host, IObjectHost objects, OwnNotes notes, TimeProvider clock, WakeUp? wakeUp = null)
{
    private readonly StoredPrivateObjects _private = new(host.Journal);
    private readonly AccessInvitationExpiry _links = new(host.Journal, objects, notes);
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _running = Task.CompletedTask;

    /// <summary>The notes that it goes by.</summary>
    public OwnNotes Notes => notes;

    /// <summary>Looks soon, and then again and again.</summary>
    /// <param name="note">Told what went wrong; it is tried again.</param>
    /// <param name="stopped">Cancelled when what runs the objects has stopped by itself.</param>
    public void Begin(Action<Exception> note, CancellationToken stopped = default) => _running = RunAsync(note, stopped);

    /// <summary>Ends. The next start finds what is left.</summary>
    public async Task EndAsync()
    {
        _end.TrySetResult();
        if (!_running.IsCompleted) await Task.WhenAny(_running, Task.Delay(EndWithin)).ConfigureAwait(false);
    }

    /// <summary>Closes the links whose time is over, where a peer is heard in time.</summary>
    /// <returns>Whether there is no link.</returns>
    public Task<bool> CloseLinksAsync(TimeSpan patience, CancellationToken cancel = default) => _links.SeeToAsync(clock.GetUtcNow(), patience, cancel);

    /// <summary>Writes what is owed in each private object that has grown since the last look. False if one of them has to be looked into again.</summary>
    public async Task<bool> TendAsync(CancellationToken cancel = default)
    {
        var marks = host.Journal.Settings(StoreKeys.Tended).ToDictionary(kept => kept.Key, kept => kept.Value);
        var named = new LocalNames(host.Journal).All.Select(name => name.Id).ToHashSet();
        bool isDone = true;
        foreach (var one in _private.Now())
        {
            byte[] count = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(count, one.EntryCount);
            if (marks.Remove(StoreKeys.Tended + one.ObjectId, out var mark) && mark.Span.SequenceEqual(count)) continue;
            if (!named.Contains(one.ObjectId) && host.Journal.TryGetSetting(StoreKeys.Relay + one.ObjectId, out _)) continue;   // hosted for others
            if (await OwesNothingAsync(one.ObjectId, cancel).ConfigureAwait(false)) host.Journal.PutSetting(StoreKeys.Tended + one.ObjectId, count);
            else isDone = false;
        }
        foreach (string dropped in marks.Keys) host.Journal.PutSetting(dropped, null);
        return isDone;
    }

    // One step can make the next one possible, so only a look that wrote nothing proves it.
    private async Task<bool> OwesNothingAsync(ContentHash id, CancellationToken cancel)
    {
        try
        {
            return await new ObjectHandle(objects, id).ApplyAsync(new LinkMessages.Tend(), cancel).ConfigureAwait(false) == id;
        }
        catch (HhsException)   // the store is full, or the object is on its way to another node
        {
            return false;
        }
    }

    private async Task RunAsync(Action<Exception> note, CancellationToken stopped)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stopped);
        var rounds = RoundsAsync(note, end.Token);
        await Task.WhenAny(rounds, _end.Task).ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        await rounds.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RoundsAsync(Action<Exception> note, CancellationToken end)
    {
        await Task.Delay(Soon, clock, end).ConfigureAwait(false);
        for (int untilTending = 0; ; await Task.Delay(Often, clock, end).ConfigureAwait(false))
        {
            try
            {
                var (next, isDone) = (wakeUp?.Next, true);
                if (host.Journal.TryGetSetting(StoreKeys.Person, out _))   // a device without a person is no member of anything
                {
                    if (--untilTending < 0 && await TendAsync(end).ConfigureAwait(false)) untilTending = RoundsBetweenTendings;
                    isDone = await CloseLinksAsync(PeerWithin, end).ConfigureAwait(false) && untilTending >= 0;
                }
                if (isDone && next is not null) await next.WaitAsync(end).ConfigureAwait(false);
            }
            catch (Exception failure) when (!end.IsCancellationRequested)   // whatever it is, the next round tries again
            {
                note(failure);
            }
        }
    }

    private const int RoundsBetweenTendings = 10;   // after the start it matters only where a node of a cluster has failed with work owed
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(2);   // peers are connected by then, and most commands are over
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(50);
    private static readonly TimeSpan PeerWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan EndWithin = TimeSpan.FromSeconds(5);
}
