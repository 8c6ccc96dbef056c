using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Expiry of the user's access invitations. It closes expired invitations, and stores the guest's name when an invitation is closed.</summary>
/// <remarks>Source: docs/sharing.md#invitations.</remarks>
/// <param name="journal">The store.</param>
/// <param name="objects">The host that runs the objects.</param>
/// <param name="notes">The user's notes about invitations.</param>
internal sealed class AccessInvitationExpiry(IJournal journal, IObjectHost objects, OwnNotes notes)
{
    private readonly ConcurrentDictionary<KeyId, long> _sizeAtLastCheck = [];   // For each invitation, the stored size of its object at the last check.

    /// <summary>Checks every invitation that has a note, and closes the expired ones.</summary>
    /// <remarks>
    /// Closing locks out guests who joined in time, but whose entries have not arrived. So an invitation stays open until the object has synced with a peer.
    /// </remarks>
    /// <param name="now">The current time.</param>
    /// <param name="timeout">How long to wait for a peer, because an object that was passivated has not synced yet.</param>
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
        // This device is no manager of the object, or the object did not respond. The note stays for the next check, and for the user's other devices.
        catch (HhsException)
        {
        }
    }

    private async Task CheckAsync(AccessInvitationNote note, DateTimeOffset now, TimeSpan timeout, CancellationToken cancel)
    {
        bool isDue = note.ExpiresAt <= now;
        long size = journal.BytesOf(note.Id);
        // Nothing has changed, so the object can stay passivated.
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
    // This long after its expiry, an invitation that never reached this device is left to the device that created it.
    private static readonly TimeSpan UnknownInvitationRetention = TimeSpan.FromDays(30);
}
