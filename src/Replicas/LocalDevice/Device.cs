using System.Collections.Concurrent;
using Hhs.Actors.Attachments;
using Hhs.Actors.Audiences;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Private;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.LocalDevice;

/// <summary>This device above its objects, whichever driver runs them: names, joining, inviting, dropping, and the background work.</summary>
internal sealed class Device : INamedObjects
{
    private readonly IDeviceHost _host;
    private readonly KeeperSetup _setup;
    private readonly LocalNames _names;
    private readonly ConcurrentDictionary<string, NamedTarget> _opened = new(StringComparer.Ordinal);
    private Task _lastTurn = Task.CompletedTask;

    /// <param name="host">The driver.</param>
    /// <param name="setup">Its objects, its clock, and the rules for attachments.</param>
    /// <param name="isInOrder">See <see cref="OwnNotes.IsInOrder"/>.</param>
    /// <param name="wakeUp">Signalled when the store has grown, or a peer has come. With null, background work looks at intervals.</param>
    public Device(IDeviceHost host, KeeperSetup setup, bool isInOrder = false, WakeUp? wakeUp = null)
    {
        (_host, _setup, _names) = (host, setup, new(host.Journal));
        Kept = new(setup);
        Keeper = new(
            new(host),
            failure => host.Note("the list of your private objects is not complete, and is tried again", failure),
            wakeUp);
        var notes = new OwnNotes(host, Keeper.Home, setup.Time) { IsInOrder = isInOrder };
        Owed = new(host, setup.Objects, notes, setup.Time, wakeUp);
        Entrance = new(host);
    }

    /// <summary>Fetches, offers and deletes attachments. The driver begins it, since only one node of a cluster does that work.</summary>
    public AttachmentKeeper Kept { get; }

    /// <summary>Keeps the list of your private objects complete.</summary>
    public PrivateIndexSync Keeper { get; }

    /// <summary>Hands out keys of private objects that sleep, and closes expired invitations.</summary>
    public KeyMaintenance Owed { get; }

    /// <summary>The way into private objects by access invitations.</summary>
    public Entrance Entrance { get; }

    private IJournal Journal => _host.Journal;

    /// <summary>Begins the background work.</summary>
    /// <param name="isOnline">Whether peers can come. Without them, only the list of private objects is kept.</param>
    /// <param name="stopped">Cancelled when the driver has stopped by itself.</param>
    public void Begin(bool isOnline, CancellationToken stopped)
    {
        Keeper.Begin(stopped);
        if (!isOnline) return;
        Owed.Begin(failure => _host.Note("maintenance has failed, and is tried again", failure), stopped);
        _ = ResumeJoinsAsync(stopped);
    }

    /// <summary>Ends the background work. The next start finds what is left.</summary>
    /// <param name="finishCalls">Waits for the app's calls that are under way. Their new objects still get into the list of private objects.</param>
    public async Task EndAsync(Func<Task>? finishCalls = null)
    {
        await Owed.EndAsync().ConfigureAwait(false);
        if (finishCalls is not null) await finishCalls().ConfigureAwait(false);
        Kept.End();
        if (!_setup.IsStepped) await Keeper.EndAsync().ConfigureAwait(false);
    }

    // Names

    /// <inheritdoc/>
    public Task<NamedTarget> OpenAsync(
        string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        OpenAsync(name, create, null, isPrivate, cancel);

    /// <summary>The same, with the rule set that a new object of the original's types is to follow.</summary>
    public Task<NamedTarget> OpenAsync(
        string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel) =>
        NameAsync(name, async () =>
        {
            if (_names.TryFind(name, out var id)) return await ResumeAsync(id, cancel).ConfigureAwait(false);
            // Another of your devices may have made it already.
            var own = isPrivate ? await Keeper.Home.Fetch.FollowNamedAsync(name).ConfigureAwait(false) : null;
            return own ?? await _host.CreateAsync(name, create, rules, isPrivate, cancel).ConfigureAwait(false);
        }, cancel);

    /// <summary>Gives an object that is here a name, unless another object has that name.</summary>
    public async Task GiveAsync(string name, ObjectHandle handle, CancellationToken cancel)
    {
        bool isPrivate = false;
        await NameAsync(name, async () =>
        {
            var status = await handle.StatusAsync(cancel).ConfigureAwait(false);
            if (_names.TryFind(name, out var named) && named != handle.Id)
                throw HhsException.Invalid($"'{name}' is the name of object {named} already: take another name");
            (isPrivate, handle.TypeId) = (status.IsPrivate, status.TypeId);
            return handle;
        }, cancel).ConfigureAwait(false);
        if (isPrivate) Keeper.Look();   // your other devices hear of the name
    }

    /// <summary>Gives an object a name, whichever had it before.</summary>
    public Task MoveNameAsync(string name, ContentHash id) =>
        NameAsync(name, () => _host.FollowAsync(id), CancellationToken.None);

    // Inviting and joining. Source: docs/sharing.md.

    /// <summary>An invitation to an object, with the key of a link that lets its holder in, or without one.</summary>
    /// <exception cref="HhsException">It would not work, or an address cannot stand in one.</exception>
    public async Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel)
    {
        var (type, peers, trackers, isNear) = await _host.SourcesAsync(id, cancel).ConfigureAwait(false);
        var inviter = _host.Identity.KeyId.Hash;
        if (!ObjectInvitations.TryWrite(id, type, inviter, peers, trackers, out byte[] bytes, out string why, link, isNear))
            throw HhsException.Invalid(why);
        return InvitationUri.Write(bytes);
    }

    /// <inheritdoc/>
    public async Task<ObjectHandle> JoinAsync(
        ObjectInvitation invitation, string? name, string? part, CancellationToken cancel)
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
        var status = await handle.StatusAsync(cancel).ConfigureAwait(false);
        return new(_setup.Objects, handle.Id) { TypeId = status.TypeId };   // what it is for its members
    }

    /// <summary>Joins without a name, and waits until the object can be read. The first time it waits for all that the connected peers have.</summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="requireAsync">Refuses an object that is not as the app expects it, before all of it is downloaded.</param>
    /// <param name="cancel">Ends the wait.</param>
    public async Task<ObjectHandle> DownloadAsync(
        ObjectInvitation invitation, Func<ObjectHandle, Task> requireAsync, CancellationToken cancel)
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

    // Deleting objects. Source: docs/deleting.md.

    /// <summary>The login's check of what would be lost with an object, such as rejected writes. Null on a device without a login.</summary>
    public Func<ContentHash, Task<string?>>? LoginLossAsync { get; set; }

    /// <summary>Deletes an object from this device, with its names and its <see cref="DroppedKeys"/>. An object that is not here is no error.</summary>
    /// <exception cref="HhsException">Another object here is judged by it, or the store cannot be written.</exception>
    public async Task DropAsync(ContentHash id, CancellationToken cancel = default)
    {
        _host.ThrowIfStopped();
        bool isPrivate = false;
        await _host.WithStoreAsync(() =>
        {
            if (NeededBy(id, cancel) is { } other)
                throw HhsException.Invalid($"object {id} holds the permissions of object {other}, which is here: delete that one first");
            isPrivate = PrivateObjects.Is(Journal, id);
        }, cancel).ConfigureAwait(false);
        await InTurnAsync(() => DeleteAsync(id), cancel).ConfigureAwait(false);
        if (isPrivate) await Keeper.LeaveAsync(id).ConfigureAwait(false);
    }

    /// <summary>The same, if connected peers show all its changes and attachments now.</summary>
    /// <exception cref="HhsException">This may be the last copy of something.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default)
    {
        if (await LossByDropAsync(id, cancel).ConfigureAwait(false) is { } loss) throw HhsException.Invalid(loss);
        string? unsaved = LoginLossAsync is { } check ? await check(id).WaitAsync(cancel).ConfigureAwait(false) : null;
        if (unsaved is not null) throw HhsException.Invalid(unsaved);
        await DropAsync(id, cancel).ConfigureAwait(false);
    }

    /// <summary>See <see cref="LastCopy.LossAsync"/>.</summary>
    public async Task<string?> LossByDropAsync(ContentHash id, CancellationToken cancel)
    {
        _host.ThrowIfStopped();
        bool isStored = Journal.Contains(id, id) || new StoredPart(Journal, id).Head is not null;
        if (!isStored) return null;
        bool isConnected = await _host.IsConnectedAsync().ConfigureAwait(false);
        return await LastCopy.LossAsync(new(_setup.Objects, id), Kept, isConnected, cancel).ConfigureAwait(false);
    }

    // Private methods

    // The name goes to the object that is found, and collections that are open by the name follow it.
    private async Task<NamedTarget> NameAsync(
        string name, Func<Task<ObjectHandle>> find, CancellationToken cancel, Func<Task>? then = null)
    {
        if (LocalNames.WhyNot(Given.NotNull(name)) is { } why) throw HhsException.Invalid(why);
        var told = Task.CompletedTask;
        var target = await InTurnAsync(async () =>
        {
            var found = await find().ConfigureAwait(false);
            // Not to be cancelled: an object that is made and has no name would be lost.
            bool hasName = _names.TryFind(name, out var known) && known == found.Id;
            if (!hasName)
                await _host.WithStoreAsync(() => _names.Give(name, found.Id), CancellationToken.None).ConfigureAwait(false);
            var opened = _opened.GetOrAdd(Accents.Spellings(name)[^1], _ => new(found));
            told = opened.MoveTo(found);
            if (then is not null) await then().ConfigureAwait(false);
            return opened;
        }, cancel).ConfigureAwait(false);
        await told.ConfigureAwait(false);
        return target;
    }

    // One at a time, or two callers of a new name would make two objects. A semaphore would go on in the thread pool, which a simulation must not.
    private async Task<T> InTurnAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        _host.ThrowIfStopped();
        cancel.ThrowIfCancellationRequested();
        var turn = new TaskCompletionSource<Task>();
        var before = Interlocked.Exchange(ref _lastTurn, turn.Task.Unwrap());
        try
        {
            await before.WaitAsync(cancel).ConfigureAwait(false);
            return await work().ConfigureAwait(false);
        }
        finally
        {
            turn.SetResult(before);   // after a cancelled wait, the next caller still waits for the one before
        }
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
        var invited = Journal.Settings(StoreKeys.Invited)
            .Select(kept => kept.Key[StoreKeys.Invited.Length..]).ToHashSet(StringComparer.Ordinal);
        var missing = _names.All.Select(name => name.Id)
            .Where(id => invited.Contains(id.ToString()) && !Journal.Contains(id, id));
        return [.. missing.Union(Entrance.Pending).Except(StoredPart.All(Journal))];
    }

    private async Task<bool> DeleteAsync(ContentHash id)
    {
        // Names go first: a name without its object would fetch it again.
        List<string> given = [.. _names.All.Where(name => name.Id == id).Select(name => name.Name)];
        await _host.WithStoreAsync(() => given.ForEach(_names.Take)).ConfigureAwait(false);
        Entrance.End(id);
        try
        {
            await _host.DeleteAsync(id).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            await _host.WithStoreAsync(() => given.ForEach(name => _names.Give(name, id))).ConfigureAwait(false);
            throw;
        }
        await _host.WithStoreAsync(() =>
        {
            var seeds = LocalNames.OfSeeds(Journal);
            foreach (var (seed, _) in seeds.All.Where(seed => seed.Id == id)) seeds.Take(seed);
            new StoredAcquaintances(Journal).Forget(id);
            DroppedKeys.ForgetAfterEntries(Journal, id);
        }).ConfigureAwait(false);
        return true;
    }

    // It would be fetched again for that one.
    private ContentHash? NeededBy(ContentHash id, CancellationToken cancel)
    {
        if (Dependents.FirstOf(id, Journal, cancel) is { } judged) return judged;
        foreach (var (other, text) in Journal.SettingsById(StoreKeys.Audience))
        {
            if (Audience.Read(text.Span) is not Audience.Holders(var caps, _) || caps != id) continue;
            if (other != id && Journal.Contains(other, other)) return other;
        }
        return null;
    }
}
