using System.Collections.Concurrent;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Ends of your links: closes those whose time is over, and names the guests of those that are closed.</summary>
/// <remarks>Source: docs/sharing.md#invitations.</remarks>
/// <param name="journal">The store.</param>
/// <param name="objects">Whatever runs the objects.</param>
/// <param name="notes">The notes about links.</param>
internal sealed class AccessInvitationExpiry(IJournal journal, IObjectHost objects, OwnNotes notes)
{
    private readonly ConcurrentDictionary<KeyId, long> _looked = [];   // by link: the size of its object at the last look

    /// <summary>Looks at all links that have a note.</summary>
    /// <remarks>A closing shuts out the guests who came in time and were not heard of. So a link stays open until a peer has said what is new.</remarks>
    /// <param name="now">The time.</param>
    /// <param name="patience">How long to wait for a peer: an object that was asleep has heard none yet.</param>
    /// <param name="cancel">Ends it.</param>
    /// <returns>Whether there was none.</returns>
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
        catch (HhsException)   // this device does not manage the object, or that did not answer: the note stays for the next look, and for your other devices
        {
        }
    }

    private async Task SeeToAsync(AccessInvitationNote note, DateTimeOffset now, TimeSpan patience, CancellationToken cancel)
    {
        bool isDue = note.Ends <= now;
        long size = journal.BytesOf(note.Id);
        if (!isDue && (size == 0 || _looked.GetValueOrDefault(note.Link) == size)) return;   // the object may sleep on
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
    private static readonly TimeSpan UnknownFor = TimeSpan.FromDays(30);   // after its end, a link that never came here is left to the device that opened it
}
