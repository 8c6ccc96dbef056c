using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Parts;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>The operations of a device that span objects: local names, inviting, joining, deleting, and the background work.</summary>
/// <remarks>
/// <para>
/// A node and an event-loop peer share this class, so that both behave alike. Their differences are behind <see cref="IDeviceHost"/>.
/// Inputs are the calls of their public APIs. Outputs are object handles, invitations, settings in the store, and calls to the host.
/// </para>
/// <para>
/// Threading: calls may overlap. Changes of names, joins and deletions run one at a time, in the order of their calls (<see cref="RunSerializedAsync{T}"/>).
/// This class writes its settings inside <see cref="IDeviceHost.WithStoreAsync"/>, because the host may allow that on only one thread.
/// </para>
/// <para>
/// Invariants: concurrent callers that open a new name get the same object. Once an object is created, storing its name cannot be cancelled.
/// A deletion removes the names before the entries, because a remaining name would fetch the object again.
/// A join with a name resumes after a restart.
/// </para>
/// <para>
/// Neighbours: <see cref="LocalNames"/> and <see cref="StoredInviters"/> store the names and the inviting peers. The background work belongs to
/// <see cref="Attachments"/> (attachments), <see cref="PrivateIndex"/> (the list of private objects), <see cref="Maintenance"/> (keys and expired invitations),
/// and <see cref="Entrance"/> (joining by access invitations).
/// </para>
/// </remarks>
internal sealed class Device : INamedObjects
{
    private readonly IDeviceHost _host;
    private readonly AttachmentManagerSetup _setup;
    private readonly LocalNames _names;
    private readonly NameBindings _opened;
    private readonly CancellationTokenSource _ending = new();
    private Task _lastQueued = Task.CompletedTask, _upgrading = Task.CompletedTask;

    /// <param name="host">The driver: a node or an event-loop peer.</param>
    /// <param name="setup">The driver's objects, its clock, and the settings for attachments.</param>
    /// <param name="isInOrder">See <see cref="OwnNotes.ReadsOnCallerThread"/>.</param>
    /// <param name="wakeUp">Signalled when the store has new entries, or a peer has connected. With null, the background work polls at intervals.</param>
    /// <param name="opened">The bindings of the names, if they outlast this instance.</param>
    public Device(IDeviceHost host, AttachmentManagerSetup setup, bool isInOrder = false, WakeUp? wakeUp = null, NameBindings? opened = null)
    {
        (_host, _setup, _names, _opened) = (host, setup, new(host.Journal), opened ?? new());
        Attachments = new(setup);
        PrivateIndex = new(
            new(host),
            failure => host.LogFailure("the list of your private objects is not complete, and is tried again", failure),
            wakeUp);
        var notes = new OwnNotes(host, PrivateIndex.Home, setup.Time) { ReadsOnCallerThread = isInOrder };
        Maintenance = new(host, setup.Objects, notes, setup.Time, wakeUp);
        Entrance = new(host);
        Protected = new(host, host.WithStoreAsync, () => StoredPart.All(Journal).Select(id => new StoredPart(Journal, id).Head?.Create).OfType<Entry>());
    }

    /// <summary>
    /// The component that fetches, serves and deletes attachments. This class does not start it.
    /// The host does, because in a cluster only one node may run it.
    /// </summary>
    public AttachmentManager Attachments { get; }

    /// <summary>The component that keeps the list of the user's private objects complete.</summary>
    public PrivateIndexSync PrivateIndex { get; }

    /// <summary>
    /// The component that closes expired invitations. It also distributes encryption keys to the members of a private object while that object is not loaded.
    /// </summary>
    public KeyMaintenance Maintenance { get; }

    /// <summary>The component that redeems invitations, which makes this device a member of private objects.</summary>
    public InvitationRedeemer Entrance { get; }

    /// <summary>The component that applies grants and revocations to the objects on this device.</summary>
    public ProtectedObjects Protected { get; }

    /// <summary>The node or peer.</summary>
    public IDeviceHost Host => _host;

    /// <summary>The connected peers, with their roles.</summary>
    public IAttachmentPeers Peers => _setup.Peers;

    private IJournal Journal => _host.Journal;

    /// <summary>Starts the background work.</summary>
    /// <param name="isOnline">True if peers can connect. If false, only the list of private objects is maintained.</param>
    /// <param name="stopped">Cancelled when the driver has stopped on its own.</param>
    /// <param name="followUpgradesAsync">Follows the upgrades of spaces to groups, until its token is cancelled. Null to follow none.</param>
    public void Start(bool isOnline, CancellationToken stopped, Func<CancellationToken, Task>? followUpgradesAsync = null)
    {
        PrivateIndex.Start(stopped);
        if (!isOnline) return;
        Maintenance.Start(failure => _host.LogFailure("maintenance has failed, and is tried again", failure), stopped);
        _ = ResumeJoinsAsync(stopped);
        if (followUpgradesAsync is not null) _upgrading = followUpgradesAsync(CancellationTokenSource.CreateLinkedTokenSource(_ending.Token, stopped).Token);
    }

    /// <summary>Stops the background work. Unfinished work resumes at the next start.</summary>
    /// <param name="finishCalls">Waits for the app's running calls, so that the objects they create still get into the list of private objects.</param>
    public async Task StopAsync(Func<Task>? finishCalls = null)
    {
        _ending.Cancel();
        await Maintenance.StopAsync().ConfigureAwait(false);
        if (!_upgrading.IsCompleted) await Task.WhenAny(_upgrading, Task.Delay(StopTimeout)).ConfigureAwait(false);
        if (finishCalls is not null) await finishCalls().ConfigureAwait(false);
        Attachments.Stop();
        if (!_setup.IsStepped) await PrivateIndex.StopAsync().ConfigureAwait(false);
    }

    // The next methods open objects by their local names, and assign these names.

    /// <inheritdoc/>
    public Task<NameBinding> OpenAsync(
        string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        OpenAsync(name, create, null, isPrivate, cancel);

    /// <summary>
    /// Opens the object with the given name, or creates it. Some data types come from the TypeScript implementation.
    /// A new object of such a type follows the release given in <paramref name="rules"/>.
    /// </summary>
    public Task<NameBinding> OpenAsync(
        string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel) =>
        ResolveNonGroupAsync(name, async () =>
        {
            if (isPrivate) await PrivateIndex.Home.PlantedNames.RepairAsync(name).ConfigureAwait(false);
            if (_names.TryFind(name, out var id)) return await ResumeAsync(id, cancel).ConfigureAwait(false);
            // Another device of the same user may have created the object already.
            var own = isPrivate ? await PrivateIndex.Home.Fetch.FollowNamedAsync(name).ConfigureAwait(false) : null;
            return own ?? await _host.CreateAsync(name, create, rules, isPrivate, cancel).ConfigureAwait(false);
        }, cancel);

    /// <summary>Opens the object that has a name here or on another of the user's devices, or else creates a group. The caller checks the type.</summary>
    /// <param name="name">The local name.</param>
    /// <param name="replacesRefused">True if a group whose join was refused gives up the name.</param>
    /// <param name="create">Returns the create payload of a new group, or throws to create none.</param>
    /// <param name="finishAsync">Gets the named object, before any other call can open it.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<ObjectHandle> OpenGroupAsync(
        string name, bool replacesRefused, Func<Literal.Map> create, Func<ObjectHandle, Task> finishAsync, CancellationToken cancel)
    {
        ObjectHandle? found = null;
        await ResolveNameAsync(name, async () => found = await FindAsync().ConfigureAwait(false), cancel, () => finishAsync(found!)).ConfigureAwait(false);
        return found!;

        async Task<ObjectHandle> FindAsync()
        {
            var names = new GroupNames(_host, PrivateIndex.Home, Entrance);
            if (await names.FindStoredAsync(name, replacesRefused).ConfigureAwait(false) is { } id)
                return await ResumeAsync(id, cancel).ConfigureAwait(false);
            return await names.FetchOrFoundAsync(name, create, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Opens the object with the given name, or returns null if there is none. It never writes the name, which another instance may change.</summary>
    public Task<NameBinding?> TryOpenAsync(string name) => RunSerializedAsync(async () =>
    {
        if (!_names.TryFind(name, out var id)) return null;
        var found = await ResumeAsync(id, CancellationToken.None).ConfigureAwait(false);
        return (NameBinding?)_opened.Bind(NameNormalizer.Spellings(name)[^1], found).Binding;
    }, CancellationToken.None);

    /// <summary>Assigns a name to an object on this device. Throws if another object has that name.</summary>
    public async Task AssignNameAsync(string name, ObjectHandle handle, CancellationToken cancel)
    {
        bool isPrivate = false;
        await ResolveNameAsync(name, async () =>
        {
            var status = await handle.StatusAsync(cancel).ConfigureAwait(false);
            if (_names.TryFind(name, out var named) && named != handle.Id)
                throw HhsException.Invalid($"'{name}' is the name of object {named} already: choose another name");
            (isPrivate, handle.TypeId) = (status.IsPrivate, status.TypeId);
            return handle;
        }, cancel).ConfigureAwait(false);
        if (isPrivate) PrivateIndex.RequestUpdate();   // This publishes the name to the user's other devices.
    }

    /// <summary>Assigns a name to an object, even if another object had that name.</summary>
    public Task MoveNameAsync(string name, ContentHash id) =>
        ResolveNameAsync(name, () => _host.FollowAsync(id), CancellationToken.None);

    // The next methods create invitations to objects, and join objects by invitation. Source: docs/peer-to-peer/sharing.md.

    /// <summary>Creates an invitation to an object. If <paramref name="link"/> is given, the invitation also gives access to a private object.</summary>
    /// <exception cref="HhsException">Guests could not reach the object, or an address cannot be used in an invitation.</exception>
    public async Task<string> InviteAsync(ContentHash id, SecretKey? link, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        await _setup.Objects.ShareAsync(id, cancel).ConfigureAwait(false);
        var (type, peers, trackers, isNear) = await FindSourcesAsync(id, cancel).ConfigureAwait(false);
        var inviter = _host.Identity.KeyId.Hash;
        if (!ObjectInvitations.TryWrite(id, type, inviter, peers, trackers, out byte[] bytes, out string why, link, isNear))
            throw HhsException.Invalid(why);
        return InvitationUri.Write(bytes);
    }

    /// <inheritdoc/>
    public async Task<ObjectHandle> JoinAsync(
        ObjectInvitation invitation, string? name, string? part, CancellationToken cancel)
    {
        InvitationRedeemer.RequireUnexpired(invitation, Journal, Maintenance.Notes.Now);
        // An app may open its old invitation at each start, which would fetch the space again, and take the name from the group.
        if (invitation.TypeName != GroupType.Id && await IsUpgradedAsync(invitation.Object).ConfigureAwait(false))
            throw HhsException.Invalid($"the invitation is to a space that has ended: {UpgradeRecord.Advice}");
        PartTerms? terms = null;
        if (part is not null)
        {
            if (invitation.TypeName == GroupType.Id) throw HhsException.Invalid("a group has no partial copies: join it without a selection");
            if (!PartSelection.TryParse(part, out var selection, out string why)) throw HhsException.Invalid(why);
            terms = new([selection], [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))]);
        }
        return name is null
            ? await RunSerializedAsync(FollowAsync, cancel).ConfigureAwait(false)
            : (await ResolveNameAsync(name, FollowAsync, cancel).ConfigureAwait(false)).Current.Object;

        async Task<ObjectHandle> FollowAsync()
        {
            await _host.WithStoreAsync(() => _host.DialInviters(invitation, isNew: true), cancel).ConfigureAwait(false);
            var handle = await _host.FollowAsync(invitation.Object, terms, cancel).ConfigureAwait(false);
            await _host.WithStoreAsync(() =>
            {
                new StoredInviters(Journal).Add(invitation);
                if (invitation.Link is { } link && terms is null) Entrance.Begin(handle, link);
            }, CancellationToken.None).ConfigureAwait(false);
            return handle;
        }
    }

    /// <summary>Returns true if an object came to this device by an invitation.</summary>
    public Task<bool> IsJoinedAsync(ContentHash id) => _host.EnterStoreAsync(() => Task.FromResult(new StoredInviters(Journal).Of(id) is not null));

    /// <summary>
    /// Joins an object by an invitation, without giving it a local name, and waits until the object has arrived.
    /// If the invitation gives access to a private object, it also waits until this device is a member.
    /// </summary>
    /// <remarks>
    /// The caller waits for the result and sees any refusal, so the join need not resume after a restart.
    /// The invitation's secret key is therefore not stored.
    /// </remarks>
    public async Task<ObjectHandle> JoinAsMemberAsync(ObjectInvitation invitation, CancellationToken cancel)
    {
        InvitationRedeemer.RequireUnexpired(invitation, Journal, Maintenance.Notes.Now);
        var handle = await JoinAsync(invitation with { Link = null }, null, null, cancel).ConfigureAwait(false);
        await Entrance.JoinUnlessMemberAsync(handle, invitation.Link, cancel).ConfigureAwait(false);
        var status = await handle.StatusAsync(cancel).ConfigureAwait(false);
        return new(_setup.Objects, handle.Id) { TypeId = status.TypeId };   // For a private object, this is the type of the decrypted contents.
    }

    /// <summary>
    /// Joins an object by an invitation, without giving it a local name, and waits until it is readable.
    /// If the object was not on this device before, it also waits for all entries that the connected peers have.
    /// </summary>
    /// <param name="invitation">The invitation.</param>
    /// <param name="requireAsync">Throws if the object is not as the app expects. It runs before the download is complete.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public async Task<ObjectHandle> DownloadAsync(
        ObjectInvitation invitation, Func<ObjectHandle, Task> requireAsync, CancellationToken cancel)
    {
        var handle = await JoinAsync(invitation, null, null, cancel).ConfigureAwait(false);
        bool wasHere = handle.TypeId.Length > 0;
        await Entrance.WaitForAccessAsync(handle, cancel).ConfigureAwait(false);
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

    /// <summary>
    /// Replaces the local object called <paramref name="name"/> with a peer's object, <paramref name="joined"/>.
    /// It copies the local items into the peer's object, and then gives the name to that object.
    /// </summary>
    /// <remarks>
    /// The name moves only after all items are copied.
    /// So after an interruption all items are still reachable by the name, and repeating the call finishes the work.
    /// </remarks>
    public async Task TakeNameWithItemsAsync(string name, ObjectHandle joined, CancellationToken cancel)
    {
        // Finish downloading the joined object first, because an earlier attempt to join may have been interrupted.
        await new SyncWait(SyncGoal.WeHaveTheirs) { TimeoutWithoutPeers = TimeSpan.Zero }.WaitAsync(joined, cancel).ConfigureAwait(false);
        ItemCopier? copier = null;
        await ResolveNameAsync(name, async () =>
        {
            if (!_names.TryFind(name, out var own) || own == joined.Id) return joined;
            copier = await ItemCopier.BeginAsync(name, new(_setup.Objects, own), joined, cancel).ConfigureAwait(false);
            await copier.CopyAsync(cancel).ConfigureAwait(false);
            return joined;
        // Copy once more after the name has moved, to pick up items that were added to the old object during the first copy.
        }, cancel, afterNaming: () => copier?.CopyAsync(CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    // The next members delete objects from this device. Source: docs/server/erasing.md#between-peers.

    /// <summary>
    /// A callback that runs before an object is deleted, to describe any unsaved data, such as writes that the login server rejected.
    /// It is null if this device is not logged in to a server.
    /// </summary>
    public Func<ContentHash, Task<string?>>? LoginLossAsync { get; set; }

    /// <summary>Deletes an object from this device, with its names and settings (<see cref="ObjectSettingsCleanup"/>). An unknown object is no error.</summary>
    /// <exception cref="HhsException">Another object on this device depends on the object, or the store cannot be written.</exception>
    public async Task DropAsync(ContentHash id, CancellationToken cancel = default)
    {
        _host.ThrowIfStopped();
        bool isPrivate = false;
        await _host.WithStoreAsync(() =>
        {
            if (FindDependent(id, cancel) is { } other)
                throw HhsException.Invalid($"object {id} holds the permissions of object {other}, which is here: delete that one first");
            isPrivate = PrivateObjects.HasMembers(Journal, id);
        }, cancel).ConfigureAwait(false);
        await RunSerializedAsync(() => DeleteAsync(id), cancel).ConfigureAwait(false);
        if (isPrivate) await PrivateIndex.RemoveObjectAsync(id).ConfigureAwait(false);
    }

    /// <summary>Deletes an object like <see cref="DropAsync"/>, but only if connected peers confirm that they have all its changes and attachments.</summary>
    /// <exception cref="HhsException">This device may have the last copy of some data.</exception>
    public async Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default)
    {
        if (await LossByDropAsync(id, cancel).ConfigureAwait(false) is { } loss) throw HhsException.Invalid(loss);
        string? unsaved = LoginLossAsync is { } check ? await check(id).WaitAsync(cancel).ConfigureAwait(false) : null;
        if (unsaved is not null) throw HhsException.Invalid(unsaved);
        await DropAsync(id, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns a description of the data that deleting an object could lose, or null if there is none. See <see cref="LastCopy.DescribeLossAsync"/>.
    /// </summary>
    public async Task<string?> LossByDropAsync(ContentHash id, CancellationToken cancel)
    {
        _host.ThrowIfStopped();
        bool isStored = Journal.Contains(id, id) || new StoredPart(Journal, id).Head is not null;
        if (!isStored) return null;
        bool isConnected = await _host.IsConnectedAsync().ConfigureAwait(false);
        return await LastCopy.DescribeLossAsync(new(_setup.Objects, id), Attachments, isConnected, cancel).ConfigureAwait(false);
    }

    private async Task<ObjectSources> FindSourcesAsync(ContentHash id, CancellationToken cancel)
    {
        try
        {
            return await _host.SourcesAsync(id, cancel).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            // The host's message advises to name a relay, which is no help if a relay has refused the object.
            await new RelayRefusalWatch(_setup.Objects, id).ThrowIfRefusedAsync(cancel).ConfigureAwait(false);
            throw;
        }
    }

    private Task<bool> IsUpgradedAsync(ContentHash id) =>
        _host.EnterStoreAsync(() => Task.FromResult(UpgradeRecord.Of(Journal, id)?.Group is { } group && Journal.Contains(group, group)));

    // A group answers the messages of a space, but the calls for spaces would promise what it cannot do.
    private async Task<NameBinding> ResolveNonGroupAsync(string name, Func<Task<ObjectHandle>> find, CancellationToken cancel)
    {
        var named = await ResolveNameAsync(name, find, cancel).ConfigureAwait(false);
        var found = named.Current.Object;
        if (await GroupWait.IsKnownGroupAsync(found, cancel).ConfigureAwait(false)) throw OpenAsGroup("a group");
        return found.TypeId == GroupSpace.Id ? throw OpenAsGroup(TypeTitles.Of(found.TypeId)) : named;

        HhsException OpenAsGroup(string title) => HhsException.Invalid($"'{name}' is {title}: open it with {GroupMessages.OpenAdvice}");
    }

    // Assigns the name to the object that find returns. Collections that were opened by this name switch to that object.
    private async Task<NameBinding> ResolveNameAsync(
        string name, Func<Task<ObjectHandle>> find, CancellationToken cancel, Func<Task>? afterNaming = null)
    {
        if (LocalNames.WhyInvalid(ArgumentChecks.NotNull(name)) is { } why) throw HhsException.Invalid(why);
        var notified = Task.CompletedTask;
        var target = await RunSerializedAsync(async () =>
        {
            var found = await find().ConfigureAwait(false);
            // Storing the name must not be cancelled, because a new object without a name would be lost.
            bool hasName = _names.TryFind(name, out var known) && known == found.Id;
            if (!hasName)
                await _host.WithStoreAsync(() => _names.Assign(name, found.Id), CancellationToken.None).ConfigureAwait(false);
            (var opened, notified) = _opened.Bind(NameNormalizer.Spellings(name)[^1], found);
            if (afterNaming is not null) await afterNaming().ConfigureAwait(false);
            return opened;
        }, cancel).ConfigureAwait(false);
        await notified.ConfigureAwait(false);
        return target;
    }

    // Runs the work after all earlier work has finished.
    // Otherwise two concurrent calls that open the same new name would create two objects.
    // It chains tasks instead of using a semaphore, because a semaphore resumes on the thread pool, which would make simulations nondeterministic.
    private async Task<T> RunSerializedAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        _host.ThrowIfStopped();
        cancel.ThrowIfCancellationRequested();
        var done = new TaskCompletionSource<Task>();
        var before = Interlocked.Exchange(ref _lastQueued, done.Task.Unwrap());
        try
        {
            await before.WaitAsync(cancel).ConfigureAwait(false);
            return await _host.EnterStoreAsync(work).ConfigureAwait(false);
        }
        finally
        {
            // Make the next caller also wait for the work that was queued before this call.
            // That work can still be running if this call was cancelled while waiting.
            done.SetResult(before);
        }
    }

    // Resumes syncing an object that was opened before. It dials the peers of the stored invitation, and continues an unfinished attempt to become a member.
    private async Task<ObjectHandle> ResumeAsync(ContentHash id, CancellationToken cancel)
    {
        if (new StoredInviters(Journal).Of(id) is { } invitation) _host.DialInviters(invitation, isNew: false);
        var handle = await _host.FollowAsync(id, null, cancel).ConfigureAwait(false);
        Entrance.Resume(handle);
        return handle;
    }

    // Resumes the joins that were unfinished when the device stopped. A join call returns before the object has arrived.
    // The app expects the join to finish, even if the app never opens the object again.
    private async Task ResumeJoinsAsync(CancellationToken stopped)
    {
        try
        {
            await RunSerializedAsync(async () =>   // Deletions use this queue too, so this cannot fetch an object during its deletion.
            {
                List<ContentHash> unfinished = [];
                await _host.WithStoreAsync(() => unfinished = UnfinishedJoins(), stopped).ConfigureAwait(false);
                foreach (var id in unfinished) await ResumeAsync(id, stopped).ConfigureAwait(false);
                return true;
            }, stopped).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is HhsException or JournalException or ObjectDisposedException)
        {
            if (!stopped.IsCancellationRequested) _host.LogFailure("a join resumes only when you open its name", failure);
        }
    }

    // Returns the objects that were joined but have not arrived, or whose invitation is not redeemed yet.
    // Partial copies are excluded, because the host resumes those itself.
    private List<ContentHash> UnfinishedJoins()
    {
        var invited = Journal.Settings(StoreKeys.Invited)
            .Select(setting => setting.Key[StoreKeys.Invited.Length..]).ToHashSet(StringComparer.Ordinal);
        var names = invited.Count == 0 ? [] : _names.All;   // An app's server has many names, and usually no invitation.
        var missing = names.Select(name => name.Id).Where(id => invited.Contains(id.ToString()) && !Journal.Contains(id, id));
        return [.. missing.Union(Entrance.Pending).Except(StoredPart.All(Journal))];
    }

    private async Task<bool> DeleteAsync(ContentHash id)
    {
        // Remove the names before the entries. If a name remained after a crash, the deleted object would be fetched again.
        List<string> names = [.. _names.All.Where(name => name.Id == id).Select(name => name.Name)];
        await _host.WithStoreAsync(() => names.ForEach(_names.Remove)).ConfigureAwait(false);
        Entrance.Cancel(id);
        try
        {
            await _host.DeleteAsync(id).ConfigureAwait(false);
        }
        catch (HhsException)
        {
            await _host.WithStoreAsync(() => names.ForEach(name => _names.Assign(name, id))).ConfigureAwait(false);
            throw;
        }
        await _host.WithStoreAsync(() =>
        {
            var seeds = LocalNames.OfSeeds(Journal);
            foreach (var (seed, _) in seeds.All.Where(seed => seed.Id == id)) seeds.Remove(seed);
            new StoredPeers(Journal).RemoveObject(id);
            ObjectSettingsCleanup.DeleteAfterEntries(Journal, id);
        }).ConfigureAwait(false);
        return true;
    }

    // Returns a stored object that depends on the object `id`, for example for its permissions, or null.
    // Deleting `id` would then be pointless, because the dependent object would fetch it again.
    private ContentHash? FindDependent(ContentHash id, CancellationToken cancel)
    {
        if (Dependents.FirstOf(id, Journal, cancel) is { } dependent) return dependent;
        foreach (var (other, text) in Journal.SettingsById(StoreKeys.Audience))
        {
            if (Audience.Read(text.Span) is not Audience.Holders(var caps, _) || caps != id) continue;
            if (other != id && Journal.Contains(other, other)) return other;
        }
        return null;
    }

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);
}
