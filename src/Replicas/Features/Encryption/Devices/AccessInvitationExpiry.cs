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
    private readonly ConcurrentDictionary<KeyId, long> _looked = [];   // For each invitation, the stored size of its object at the last check.

    /// <summary>Checks every invitation that has a note, and closes the expired ones.</summary>
    /// <remarks>
    /// Closing locks out guests who joined in time, but whose entries have not arrived. So an invitation stays open until the object has synced with a peer.
    /// </remarks>
    /// <param name="now">The current time.</param>
    /// <param name="patience">How long to wait for a peer, because an object that was passivated has not synced yet.</param>
    /// <param name="cancel">Cancels the check.</param>
    /// <returns>True if there was no invitation to check.</returns>
    public async Task<bool> SeeToAsync(DateTimeOffset now, TimeSpan patience, CancellationToken cancel)
    {
        var all = await notes.LinksAsync().ConfigureAwait(false);
        foreach (var gone in _looked.Keys.Except(all.Select(note => note.Link))) _looked.TryRemove(gone, out _);
        foreach (var some in all.Chunk(TogetherMax))
            await Task.WhenAll(some.Select(note => TryAsync(note, now, patience, cancel))).ConfigureAwait(false);
        return all.Count == 0;
    }

    private async Task TryAsync(AccessInvitationNote note, DateTimeOffset now, TimeSpan patience, CancellationToken cancel)
    {
        try
        {
            await SeeToAsync(note, now, patience, cancel).ConfigureAwait(false);
        }
        // This device is no manager of the object, or the object did not respond. The note stays for the next check, and for the user's other devices.
        catch (HhsException)
        {
        }
    }

    private async Task SeeToAsync(AccessInvitationNote note, DateTimeOffset now, TimeSpan patience, CancellationToken cancel)
    {
        bool isDue = note.Ends <= now;
        long size = journal.BytesOf(note.Id);
        // Nothing has changed, so the object can stay passivated.
        if (!isDue && (size == 0 || _looked.GetValueOrDefault(note.Link) == size)) return;
        var handle = new ObjectHandle(objects, note.Id);
        var link = size == 0 ? null : (await handle.AllLinksAsync(cancel).ConfigureAwait(false)).Find(note.Link);
        var news = new SyncWait(SyncGoal.WeHaveTheirs) { Patience = patience };
        if (isDue && link is { IsOpen: true } && await news.ForAsync(handle, cancel).ConfigureAwait(false))
        {
            await handle.CloseLinkAsync(note.Link, cancel).ConfigureAwait(false);
            link = (await handle.AllLinksAsync(cancel).ConfigureAwait(false)).Find(note.Link);
        }
        bool isOver = link is null ? now - note.Ends > UnknownFor : !link.IsOpen;
        if (isOver) await notes.EndAsync(note, link).ConfigureAwait(false);
        else _looked[note.Link] = size;
    }

    private const int TogetherMax = 64;
    // This long after its expiry, an invitation that never reached this device is left to the device that created it.
    private static readonly TimeSpan UnknownFor = TimeSpan.FromDays(30);
}
