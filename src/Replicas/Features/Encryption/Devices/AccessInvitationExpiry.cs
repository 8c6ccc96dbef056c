using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Closes the user's invitations to private objects when they expire.
/// Once an invitation is closed, it also saves the name that the user chose for the invited guest.
/// </summary>
/// <remarks>Source: docs/peer-to-peer/sharing.md#invitations.</remarks>
/// <param name="journal">The store.</param>
/// <param name="objects">The host that runs the objects.</param>
/// <param name="notes">The saved expiry times and guest names of the invitations.</param>
internal sealed class AccessInvitationExpiry(IJournal journal, IObjectHost objects, OwnNotes notes)
{
    private readonly ConcurrentDictionary<KeyId, long> _sizeAtLastCheck = [];   // For each invitation, the stored size of its object at the last check.

    /// <summary>Checks every invitation that has a saved expiry time or guest name, and closes the expired ones.</summary>
    /// <remarks>
    /// A guest may have joined in time with an entry that this device has not received yet, and closing the invitation would lock that
    /// guest out. So an invitation stays open until the object has synced with a peer.
    /// </remarks>
    /// <param name="now">The current time.</param>
    /// <param name="timeout">How long to wait for the object to sync with a peer. An object that was just loaded has not synced yet.</param>
    /// <param name="cancel">Cancels the check.</param>
    /// <returns>True if there was no invitation to check.</returns>
    public async Task<bool> CheckAsync(DateTimeOffset now, TimeSpan timeout, CancellationToken cancel)
    {
        var all = await notes.LinksAsync().ConfigureAwait(false);
        foreach (var gone in _sizeAtLastCheck.Keys.Except(all.Select(note => note.Link))) _sizeAtLastCheck.TryRemove(gone, out _);
        foreach (var batch in all.Chunk(BatchSize))
            await Task.WhenAll(batch.Select(note => TryCheckAsync(note, now, timeout, cancel))).ConfigureAwait(false);
        return all.Count == 0;
    }

    private async Task TryCheckAsync(AccessInvitationNote note, DateTimeOffset now, TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            await CheckAsync(note, now, timeout, cancel).ConfigureAwait(false);
        }
        // This device may not manage the object's invitations, or the object did not respond.
        // The invitation's expiry time stays saved, so the next check or another of the user's devices can close it.
        catch (HhsException)
        {
        }
    }

    private async Task CheckAsync(AccessInvitationNote note, DateTimeOffset now, TimeSpan timeout, CancellationToken cancel)
    {
        bool isDue = note.ExpiresAt <= now;
        long size = journal.BytesOf(note.Id);
        // If the invitation has not expired, and its object is absent or unchanged since the last check, there is nothing to do.
        // Returning here avoids loading an idle object.
        if (!isDue && (size == 0 || _sizeAtLastCheck.GetValueOrDefault(note.Link) == size)) return;
        var handle = new ObjectHandle(objects, note.Id);
        var link = size == 0 ? null : (await handle.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(note.Link);
        var sync = new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = timeout };
        if (isDue && link is { IsOpen: true } && await sync.WaitAsync(handle, cancel).ConfigureAwait(false))
        {
            await handle.CloseLinkAsync(note.Link, cancel).ConfigureAwait(false);
            link = (await handle.AllInvitationsAsync(cancel).ConfigureAwait(false)).Find(note.Link);
        }
        bool hasEnded = link is null ? now - note.ExpiresAt > UnknownInvitationRetention : !link.IsOpen;
        if (hasEnded) await notes.FinishInvitationAsync(note, link).ConfigureAwait(false);
        else _sizeAtLastCheck[note.Link] = size;
    }

    private const int BatchSize = 64;
    // This device may know an invitation's expiry time without ever receiving the invitation.
    // It forgets the expiry time once that is this far in the past. The device that created the invitation must then close it.
    private static readonly TimeSpan UnknownInvitationRetention = TimeSpan.FromDays(30);
}
