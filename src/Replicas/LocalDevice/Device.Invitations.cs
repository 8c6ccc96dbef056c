using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Model.Identity;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.LocalDevice;

// Inviting and joining. Source: docs/sharing.md.
internal sealed partial class Device
{
    /// <summary>An invitation to an object, with the key of a link that lets its holder in, or without one.</summary>
    /// <exception cref="HhsException">It would not work, or an address cannot stand in one.</exception>
    public async Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel)
    {
        var (type, peers, trackers, isNear) = await _host.SourcesAsync(id, cancel).ConfigureAwait(false);
        return ObjectInvitations.TryWrite(id, type, _host.Identity.KeyId.Hash, peers, trackers, out byte[] bytes, out string why, link, isNear)
            ? InvitationUri.Write(bytes) : throw HhsException.Invalid(why);
    }

    /// <inheritdoc/>
    public async Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel)
    {
        PartTerms? terms = null;
        if (part is not null)
        {
            if (!PartSelection.TryParse(part, out var selection, out string why)) throw HhsException.Invalid(why);
            terms = new([selection], [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))]);
        }
        return name is null
            ? await InTurnAsync(FollowAsync, cancel).ConfigureAwait(false)
            : (await NameAsync(name, FollowAsync, cancel).ConfigureAwait(false)).Now.Object;

        async Task<ObjectHandle> FollowAsync()
        {
            await _host.WithStoreAsync(() => _host.DialInviters(invitation, isNew: true), cancel).ConfigureAwait(false);
            var handle = await _host.FollowAsync(invitation.Object, terms, cancel).ConfigureAwait(false);
            await _host.WithStoreAsync(() =>
            {
                new Inviters(Journal).Add(invitation);
                if (invitation.Link is { } link && terms is null) Entrance.Begin(handle, link);
            }, CancellationToken.None).ConfigureAwait(false);
            return handle;
        }
    }

    /// <summary>Joins without a name. Done when the object is here and, by an access invitation, this device is a member.</summary>
    /// <remarks>The caller waits and hears of a refusal, so the link is not kept for a later start.</remarks>
    public async Task<ObjectHandle> JoinAndEnterAsync(ObjectInvitation invitation, CancellationToken cancel)
    {
        var handle = await JoinAsync(invitation with { Link = null }, null, null, cancel).ConfigureAwait(false);
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        if (invitation.Link is { } link) await Entrance.EnterAsync(handle, link, cancel).ConfigureAwait(false);
        return new(_setup.Objects, handle.Id) { TypeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId };   // what it is for its members
    }

    /// <summary>Joins without a name, and waits until the object can be read. The first time it waits for all that the connected peers have.</summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="requireAsync">Refuses an object that is not as the app expects it, before all of it is downloaded.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<ObjectHandle> DownloadAsync(ObjectInvitation invitation, Func<ObjectHandle, Task> requireAsync, CancellationToken cancel)
    {
        var handle = await JoinAsync(invitation, null, null, cancel).ConfigureAwait(false);
        bool wasHere = handle.TypeId.Length > 0;
        await Entrance.WhenHereAsync(handle, cancel).ConfigureAwait(false);
        await requireAsync(handle).ConfigureAwait(false);
        if (!wasHere) await handle.WhenSyncedAsync(cancel).ConfigureAwait(false);
        return handle;
    }

    /// <inheritdoc/>
    public async Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel)
    {
        var joined = await DownloadAsync(invitation, _ => Task.CompletedTask, cancel).ConfigureAwait(false);
        await TakeNameWithItemsAsync(name, joined, cancel).ConfigureAwait(false);
    }

    /// <summary>Copies the items of the object with a name into a joined one, which then gets the name.</summary>
    /// <remarks>Until all are copied, the name stays where it is. So an interruption hides nothing, and the same call finishes the work.</remarks>
    public async Task TakeNameWithItemsAsync(string name, ObjectHandle joined, CancellationToken cancel)
    {
        // An earlier join may have stopped in the middle of the download.
        await new SyncWait(SyncGoal.WeHaveTheirs) { PatienceAlone = TimeSpan.Zero }.ForAsync(joined, cancel).ConfigureAwait(false);
        ItemCopier? copier = null;
        await NameAsync(name, async () =>
        {
            if (!_names.TryFind(name, out var own) || own == joined.Id) return joined;
            copier = await ItemCopier.BeginAsync(name, new(_setup.Objects, own), joined, cancel).ConfigureAwait(false);
            await copier.CopyAsync(cancel).ConfigureAwait(false);
            return joined;
        }, cancel, then: () => copier?.CopyAsync(CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);   // for items added meanwhile
    }

    // Goes on with an object that the store knows.
    private async Task<ObjectHandle> ResumeAsync(ContentHash id, CancellationToken cancel)
    {
        if (new Inviters(Journal).Of(id) is { } invitation) _host.DialInviters(invitation, isNew: false);
        var handle = await _host.FollowAsync(id, null, cancel).ConfigureAwait(false);
        Entrance.Resume(handle);
        return handle;
    }

    // A join is answered at once. So it goes on after a restart, whether or not the app opens the name again.
    private async Task ResumeJoinsAsync(CancellationToken stopped)
    {
        try
        {
            await InTurnAsync(async () =>   // or it could fetch what is being deleted
            {
                List<ContentHash> unfinished = [];
                await _host.WithStoreAsync(() => unfinished = UnfinishedJoins(), stopped).ConfigureAwait(false);
                foreach (var id in unfinished) await ResumeAsync(id, stopped).ConfigureAwait(false);
                return true;
            }, stopped).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HhsException or JournalException or ObjectDisposedException)
        {
            if (!stopped.IsCancellationRequested) _host.Note("a join resumes only when you open its name", failure);
        }
    }

    // The driver itself looks for parts.
    private List<ContentHash> UnfinishedJoins()
    {
        var invited = Journal.Settings(StoreKeys.Invited).Select(kept => kept.Key[StoreKeys.Invited.Length..]).ToHashSet(StringComparer.Ordinal);
        var missing = _names.All.Select(name => name.Id).Where(id => invited.Contains(id.ToString()) && !Journal.Contains(id, id));
        return [.. missing.Union(Entrance.Pending).Except(StoredPart.All(Journal))];
    }
}
