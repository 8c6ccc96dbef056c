using System.Runtime.ExceptionServices;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Grants and revokes write permissions for one user's devices, as the app's access callback decides.</summary>
/// <remarks>
/// <para>On each node, only one instance at a time changes a user's rights.</para>
/// <para>A revoked signing key never gets its permission back. Otherwise its writes from the time in between would become valid.</para>
/// <para>The server keeps its own record of each right. It writes the record before a grant, and deletes it after a revocation.
/// So the record survives a crash during either change, and the next access check can complete the change.</para>
/// <para>During a recovery, no key loses its permission and no grant is written, because both could void saved writes that have not come back yet.
/// <see cref="PendingRights"/> has those changes carried out afterwards.</para>
/// </remarks>
internal sealed class UserRights(ILoginHost host, ContentHash user)
{
    private readonly LoginRecords _records = new(host.Journal);
    private readonly List<DeviceRight> _recorded = [];   // The rights of the current batch.
    private Dictionary<ContentHash, ObjectSummary>? _summaries;   // The objects of the current batch, until a revocation changes one.

    private ReplayPermits Permits => new(_records, user);

    private PendingRecords Pending => new(host.Journal, user);

    private bool IsHeld => host.Recovery.Policy.HoldsAccessChanges;

    // They are read once for a batch, and only if the store has had a recovery.
    private List<DeviceRight> DueRevocations => field ??= host.Recovery.Policy.MayHaveRecords ? Pending.Revocations : [];

    /// <summary>True if a change was left for the end of a recovery.</summary>
    public bool HasPostponed { get; private set; }

    /// <summary>The names whose responses must not be sent before the recovery ends.</summary>
    public HashSet<string> WaitingNames { get; } = new(StringComparer.Ordinal);

    /// <summary>True if this instance has revoked a key or removed a device, so that the user's sockets must check their rights again.</summary>
    public bool HasRevoked { get; private set; }

    /// <summary>Returns true if the app has revoked a device's login.</summary>
    public bool IsLoginRevoked(LoginDevice device) => RightsRules.IsLoginRevoked(device.Issued, _records.RevokedAt(user));

    /// <summary>Registers a device for the user. At the device limit, it retires the least recently used device that is not connected.</summary>
    /// <exception cref="HhsException">The key belongs to another user, or the limit is reached and all devices are connected.</exception>
    public async Task BindAsync(LoginDevice device, IReadOnlyCollection<KeyId> connected)
    {
        RequireOwnKey(device.Key);
        var devices = _records.DevicesOf(user);
        var others = devices.Where(other => other.Key != device.Key).ToList();
        var evicted = RightsRules.ChooseEvicted(others, connected, host.Options.DevicesMax)
            ?? throw HhsException.Invalid($"you have {host.Options.DevicesMax} devices connected: close one of them");
        foreach (var other in evicted) await RetireAsync(other).ConfigureAwait(false);
        Register(device, IsRecordCurrent(device, devices));
    }

    /// <summary>Begins a series of calls of <see cref="ApplyAsync"/>, whose records wait for <see cref="CommitAsync"/>.</summary>
    /// <param name="device">The device.</param>
    /// <param name="connected">The user's connected devices.</param>
    /// <param name="requested">The rights that the device requests.</param>
    /// <inheritdoc cref="BindAsync" path="/exception"/>
    public async Task BeginBatchAsync(LoginDevice device, IReadOnlyCollection<KeyId> connected, IEnumerable<DeviceRight> requested)
    {
        // The server deletes a device's record if another store with the same key signs out, or if another instance evicts the device.
        // This one is still connected, so it is registered again.
        if (!_records.HasDevice(user, device.Key)) await BindAgainAsync(device, connected).ConfigureAwait(false);
        _records.StartBuffering();
        _records.Prefetch(user, requested);
    }

    /// <summary>Reads the summaries that <see cref="ApplyAsync"/> needs for a batch in one query, if the store is a database server.</summary>
    public void PrefetchSummaries(IEnumerable<ServedCollection> collections)
    {
        if (host.Journal.Batches is not { } server) return;
        _summaries = server.GetSummaries([.. collections.SelectMany(collection => new[] { collection.Id, collection.Permissions }).OfType<ContentHash>()]);
    }

    /// <summary>Returns the length of an object's log, without loading the object.</summary>
    public long CountEntries(ContentHash id) =>
        _summaries?.GetValueOrDefault(id)?.EntryCount ?? (host.Journal.TryGetSummary(id, out var summary) ? summary.EntryCount : 0);

    /// <summary>Stores the batch's records. Returns the names that a deletion or a move has overtaken: apply their requests again.</summary>
    public async Task<List<string>> CommitAsync()
    {
        _records.StopBuffering();
        var frozen = FrozenObjects.Among(host.Journal, _recorded.ConvertAll(right => right.Object));
        var overtaken = _recorded.FindAll(right => frozen.Contains(right.Object));
        foreach (var right in overtaken)
        {
            // A deletion or a forgetting has frozen the object meanwhile, and its cleanup may have missed the records of this batch.
            // Wait for its end, and remove them. The request is then repeated, which corrects the right.
            await host.FindAsync(right.Name).ConfigureAwait(false);
            _records.DeleteNameAndAuthor(right);
        }
        return overtaken.ConvertAll(right => right.Name);
    }

    /// <summary>Removes a device whose user keeps all rights. The device, or a copy of it, can return and repeat its unsaved writes.</summary>
    public async Task RetireAsync(LoginDevice device)
    {
        await RemoveAsync(_records.RightsOf(user).Where(right => right.Device == device.Key), mayReplay: true).ConfigureAwait(false);
        Permits.KeepClaimsOf(device);
        _records.SetOwner(device.Key, null);
        _records.Delete(device);
        // The device may be connected to another instance. It must register again there, or its uploads would count for nobody's quota.
        HasRevoked |= host.IsShared;
    }

    /// <summary>Revokes a device's rights in the collections that it has closed, except in the most recent ones.</summary>
    /// <remarks>
    /// Otherwise a refresh or a sign-out would visit every collection that the device has ever opened.
    /// The recent ones keep their keys, so that closing and reopening a collection adds nothing to its permissions.
    /// </remarks>
    public Task TrimClosedAsync(LoginDevice device)
    {
        var closed = _records.RightsOf(user).Where(right => right.Device == device.Key && right.ClosedAt is not null);
        return RemoveAsync(closed.OrderByDescending(right => right.ClosedAt).Skip(host.Options.ClosedRightsMax), mayReplay: false);
    }

    /// <summary>Revokes the rights of all the user's devices.</summary>
    public Task RevokeAllAsync()
    {
        Permits.EndAll();
        return RemoveAsync(_records.RightsOf(user), mayReplay: false);
    }

    /// <summary>Revokes one device's rights, unless it has a valid login. A socket can notice a revocation before all keys have lost their rights.</summary>
    /// <remarks>The device's record is missing if another instance has deleted the user while this one was storing new rights.</remarks>
    public Task FinishRevocationAsync(KeyId device)
    {
        // The rights are read first, because a new login on another instance stores them after its device.
        var rights = _records.RightsOf(user).Where(right => right.Device == device);
        bool hasValidLogin = _records.FindDevice(user, device) is { } stored && !IsLoginRevoked(stored);
        return hasValidLogin ? Task.CompletedTask : RemoveAsync(rights, mayReplay: false);
    }

    /// <summary>Revokes the rights of the devices whose logins are revoked, and optionally deletes those devices. Later logins keep their rights.</summary>
    public async Task RepeatRevocationAsync(bool isDeletion)
    {
        var devices = _records.DevicesOf(user);
        if (devices.All(IsLoginRevoked))
        {
            await (isDeletion ? DeleteAsync() : RevokeAllAsync()).ConfigureAwait(false);
            return;
        }
        foreach (var device in devices.Where(IsLoginRevoked))
        {
            foreach (var permit in _records.PermitsOf(user).Where(permit => permit.Device == device.Key)) _records.Delete(user, permit);
            await FinishRevocationAsync(device.Key).ConfigureAwait(false);
            if (!isDeletion) continue;
            _records.SetOwner(device.Key, null);
            _records.Delete(device);
        }
    }

    /// <summary>Carries out the changes that were left for the end of a recovery.</summary>
    public async Task FinishPendingAsync()
    {
        await RevokePendingAsync(Pending.Revocations).ConfigureAwait(false);
        if (Pending.NeedsRefresh) await RefreshAsync().ConfigureAwait(false);
        if (HasPostponed || IsHeld) return;
        Pending.NeedsRefresh = false;
        await new ViewerWrites(host, user).ReportAsync().ConfigureAwait(false);
    }

    /// <summary>Revokes all rights, and deletes the user's devices with their claims.</summary>
    public async Task DeleteAsync()
    {
        await RevokeAllAsync().ConfigureAwait(false);
        _records.DeleteUser(user);
        host.Journal.Sqlite?.EraseDeleted();
    }

    /// <summary>Sets a device's access to a collection. Returns the response, which must not leave before <see cref="CommitAsync"/>.</summary>
    /// <param name="device">The device.</param>
    /// <param name="request">The device's request, whose writer is set.</param>
    /// <param name="access">The access to give. It is none if the collection does not exist.</param>
    /// <param name="collection">The objects behind the requested name.</param>
    /// <exception cref="HhsException">The key belongs to another user, or the collection cannot restrict writing as the app requires.</exception>
    public async Task<LoginMessage> ApplyAsync(LoginDevice device, LoginMessage.Open request, Access access, ServedCollection collection)
    {
        var (name, writer) = (request.Name, request.Writer!);
        bool isRecovering = IsHeld;
        // The revocations that have waited for a recovery's end come first. Otherwise a new login could use a key that has lost its right meanwhile.
        if (!isRecovering) await RevokePendingAsync(DueRevocations.Where(due => due.Name == name)).ConfigureAwait(false);
        var old = _records.FindRight(user, name, device.Key);
        if (access != Access.Write) await LowerAsync(device, name, access, old, isRecovering).ConfigureAwait(false);
        if (isRecovering && access == Access.None && request.Copy is not null) return Wait(new(name, Access.None, "", []));

        var permissions = WritePermissions.Find(host, name, collection, _summaries);
        if (permissions is not null && await FindRetiredAsync(permissions, request, access).ConfigureAwait(false) is { } retired) return retired;
        if (access == Access.None) return new LoginMessage.Opened(name, Access.None, "", []);

        var (type, id) = (host.RegistrationOf(name)!, collection.Id!.Value);
        if (permissions is null && access == Access.Read) throw HhsException.Invalid($"'{name}' was made without permissions, so it cannot have viewers");
        if (permissions is null && type.IsChecked) throw HhsException.Invalid($"'{name}' was made without permissions, so its writes cannot be checked");
        RequireOwnKey(writer.KeyId);
        await PrepareAsync(type, id).ConfigureAwait(false);
        var former = access == Access.Write ? await KeepFormerWriterAsync(old, writer.KeyId).ConfigureAwait(false) : null;
        bool isDeferred = access == Access.Write && permissions is { IsSpace: false } && RightsRules.TakesDeferredGrant(device, writer.KeyId);
        var right = new DeviceRight(device.Key, name, id, access == Access.Write ? writer.KeyId : null)
        {
            FormerWriter = former,
            DeferredKey = isDeferred ? writer.ToBase64() : old?.DeferredKey,
        };
        if (isRecovering && access == Access.Read && !type.IsChecked) new ViewerWrites(host, user).Watch(name, id, CountEntries(id));
        // The device may now only read, but no key is revoked during a recovery. So its key stays on record until then.
        if (isRecovering && access == Access.Read && old is { Writer: not null }) right = old with { Object = id, ClosedAt = null };
        Record(right, device.UserId!, type.IsChecked);
        // A space holds its own permissions.
        var opened = new LoginMessage.Opened(name, access, type.Kind, collection.Permissions is { } other && other != id ? [id, other] : [id]);
        if (access != Access.Write || permissions is null) return opened;

        _records.SetOwner(writer.KeyId, user);
        // On a restored server, a grant in the log would be concurrent with the lost revocations, and would void the saved writes of those keys.
        bool hasCurrentCopy = request.Copy?.Generation == collection.Generation.Number;
        if (hasCurrentCopy && request.Copy!.HasGrant) return opened;
        if (isDeferred) return opened with { Grant = permissions.SignGrant(writer) };
        if (isRecovering && !permissions.IsSpace) return Wait(hasCurrentCopy ? opened : new(name, Access.None, "", []));
        await GrantInLogAsync(permissions, id, writer).ConfigureAwait(false);
        return opened;
    }

    /// <summary>
    /// Asks the app's access callback again about each collection that the user's devices have access to, and lowers the access where
    /// needed. Each call uses the claims of that device's latest login.
    /// </summary>
    public async Task RefreshAsync()
    {
        if (!host.Recovery.Policy.MayEndRight())
        {
            PostponeRefresh();
            return;
        }
        await using var scope = host.CreateScope();
        var devices = _records.DevicesOf(user).ToDictionary(device => device.Key);
        await ForEachAsync(_records.RightsOf(user), async right =>
        {
            // Skip a right whose device is no longer stored. That happens while another cluster node is removing the device.
            if (!devices.TryGetValue(right.Device, out var device)) return;
            var access = await scope.GetAccessAsync(device.Claims, right.Name).ConfigureAwait(false);
            if (access != Access.Write) await LowerAsync(device, right.Name, access, right, IsHeld).ConfigureAwait(false);
        }).ConfigureAwait(false);
        await Permits.ReviewAsync(host).ConfigureAwait(false);
    }

    private Task RevokePendingAsync(IEnumerable<DeviceRight> revocations) => ForEachAsync(revocations, async right =>
    {
        // If a new recovery has begun, the revocation is postponed again, and its record must stay.
        await RevokeWritersAsync(right, mayReplay: false).ConfigureAwait(false);
        if (!HasPostponed) Pending.DeleteRevocation(right);
    });

    // During a recovery, the device may sync as the response says, but gets a trouble instead of the response. So it keeps its copy.
    private LoginMessage.Opened Wait(LoginMessage.Opened response)
    {
        WaitingNames.Add(response.Name);
        return response;
    }

    // The callback is asked again afterwards, because it may read the rights from data that has not come back yet.
    private void PostponeRefresh() => (Pending.NeedsRefresh, HasPostponed) = (true, true);

    // Returns the message that one of the device's keys is retired, or null. A permit lets a device replay the unsaved writes of a retired key.
    // The user can lose her right before the device has done so. So the earlier keys that still wait for their replay are checked again too.
    private async Task<LoginMessage.Retired?> FindRetiredAsync(WritePermissions permissions, LoginMessage.Open request, Access access)
    {
        var (name, writer) = (request.Name, request.Writer!.KeyId);
        if (await permissions.IsRetiredAsync(writer).ConfigureAwait(false))
            return new(name, writer) { MayReplay = access == Access.Write && Permits.Has(name, writer) };
        // The key's revocation waits for the recovery's end, and has no permit. Its new writes are sure to be rejected, so the device must stop now.
        if (IsHeld && Pending.IsRevoked(name, writer) && !Permits.Has(name, writer)) return new(name, writer);
        if (access != Access.Write || request.Copy is not { } copy) return null;
        foreach (var former in copy.FormerWriters.TakeLast(copy.ReplacedCount))
        {
            if (!Permits.Has(name, former) && await permissions.IsRetiredAsync(former).ConfigureAwait(false)) return new(name, former);
        }
        return null;
    }

    // An instance does not know the connections of the others. If it evicted a device here, connected devices could evict each other without end.
    private Task BindAgainAsync(LoginDevice device, IReadOnlyCollection<KeyId> connected)
    {
        if (!host.IsShared) return BindAsync(device, connected);
        RequireOwnKey(device.Key);
        Register(device, isRecordCurrent: false);
        return Task.CompletedTask;
    }

    private void Register(LoginDevice device, bool isRecordCurrent)
    {
        _records.StartBuffering();
        if (!isRecordCurrent) _records.Put(device);
        _records.SetOwner(device.Key, user);
        _records.DeleteRetired(device);
        _records.StopBuffering();
    }

    // The time of a reconnect is not worth a commit, unless it changes the order in which the user's devices are evicted.
    private bool IsRecordCurrent(LoginDevice device, IReadOnlyList<LoginDevice> devices) =>
        devices.MaxBy(other => other.Used) is { } latest
        && latest.Key == device.Key
        && device.Used - latest.Used < UsedPrecision
        && _records.Holds(device with { Used = latest.Used });

    private void Record(DeviceRight right, string userId, bool isChecked)
    {
        _records.Put(user, right);
        if (right.Writer is { } writer) _records.SetUserId(right.Object, writer, userId);
        if (isChecked) _records.SetName(right.Object, right.Name);
        // The object may run on another instance, which must know of the check before an entry arrives.
        if (host.IsShared) _records.SetChecked(right.Object, isChecked);
        _recorded.Add(right);
    }

    private Task GrantInLogAsync(WritePermissions permissions, ContentHash id, PublicKey writer)
    {
        _records.Commit();
        return FrozenObjects.Contains(host.Journal, id) ? throw new HhsException(FrozenObjects.Refusal) : permissions.GrantAsync(writer);
    }

    // A list's order is created once, so a record saves loading the list at each opening. The members of a space can change with the app.
    private async Task PrepareAsync(ServedName type, ContentHash id)
    {
        if (type.NeedsOrder && _records.HasOrder(id)) return;
        await type.PrepareAsync(host, id).ConfigureAwait(false);
        if (type.NeedsOrder) _records.SetHasOrder(id);
    }

    private Task RemoveAsync(IEnumerable<DeviceRight> rights, bool mayReplay) => ForEachAsync(rights, async right =>
    {
        await RevokeWritersAsync(right, mayReplay).ConfigureAwait(false);
        _records.Delete(user, right);
    });

    // Throws the first failure only at the end, so that one broken collection cannot keep the user's keys valid in the others.
    // A callback that hangs ends the loop at once, because each further call could hold the user's lock just as long.
    private static async Task ForEachAsync(IEnumerable<DeviceRight> rights, Func<DeviceRight, Task> change)
    {
        ExceptionDispatchInfo? first = null;
        foreach (var right in rights)
        {
            try
            {
                await change(right).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not TimeoutException)
            {
                first ??= ExceptionDispatchInfo.Capture(failure);
            }
        }
        first?.Throw();
    }

    // Lowers a device's access to read-only or none. That can also retire the keys of the user's other devices.
    private async Task LowerAsync(LoginDevice device, string name, Access access, DeviceRight? old, bool isRecovering)
    {
        if (isRecovering)
        {
            if (_records.RightsOf(user, name).Count + _records.PermitsOf(user, name).Count > 0) PostponeRefresh();
            return;
        }
        bool isNewlyLowered = RightsRules.IsNewlyLowered(access, old);
        foreach (var right in _records.RightsOf(user, name).Where(right => right.Writer is not null))
        {
            var other = right.Device == device.Key ? null : _records.FindDevice(user, right.Device);
            bool mayWrite = other is not null && await host.GetAccessAsync(other.Claims, name).ConfigureAwait(false) == Access.Write;
            var fate = RightsRules.FateOf(mayWrite, isNewlyLowered, other?.Issued, device.Issued);
            if (fate == KeyFate.Kept) continue;
            await RevokeWritersAsync(right, mayReplay: fate == KeyFate.Replaced).ConfigureAwait(false);
            // Read the right again, because a deletion or a forgetting may have removed or moved it meanwhile.
            var current = _records.RightsOf(user, name).FirstOrDefault(held => held.Device == right.Device);
            if (current is not null) _records.Put(user, current with { Writer = null, FormerWriter = null });
        }
        if (access == Access.None)
            await RemoveAsync(_records.RightsOf(user, name).Where(right => right.Device == device.Key), mayReplay: false).ConfigureAwait(false);
        await Permits.ReviewAsync(host, name).ConfigureAwait(false);
    }

    // Returns the previous key of a device that now writes with another one. Any key before that is revoked.
    // An honest device replaces only a retired key, so a server that still grants the previous key was restored from a backup.
    // Revoking it now would void its saved writes that have not come back yet. Devices bring the original revocation back with them.
    private async Task<KeyId?> KeepFormerWriterAsync(DeviceRight? old, KeyId writer)
    {
        if (old is null || old.Writer == writer) return old?.FormerWriter;
        if (old.FormerWriter is { } oldest && oldest != writer) await RevokeWriterAsync(old, oldest, mayReplay: true).ConfigureAwait(false);
        return old.Writer;
    }

    private async Task RevokeWritersAsync(DeviceRight right, bool mayReplay)
    {
        foreach (var writer in right.Writers) await RevokeWriterAsync(right, writer, mayReplay).ConfigureAwait(false);
    }

    // The collection is found by its name, because it may have moved to another object since the grant.
    private Task RevokeWriterAsync(DeviceRight right, KeyId writer, bool mayReplay) => WritePermissions.RetryIfReplacedAsync(async () =>
    {
        // A revocation depends on the order of its records, and on reading the changes of deletions and moves.
        _records.StopBuffering();
        if (host.RegistrationOf(right.Name) is null) return;
        var collection = await host.FindAsync(right.Name).ConfigureAwait(false);
        if (WritePermissions.Find(host, right.Name, collection) is not { } permissions) return;
        (HasRevoked, _summaries) = (true, null);
        if (!host.Recovery.Policy.MayEndRight())
        {
            bool isPermitted = mayReplay && !Pending.IsRevoked(right.Name, writer) && !await permissions.IsRetiredAsync(writer).ConfigureAwait(false);
            if (isPermitted) _records.Put(user, new ReplayPermit(right.Device, right.Name, writer));
            Pending.AddRevocation(right, writer);
            HasPostponed = true;
            return;
        }
        var deferred = writer == right.Device && PublicKey.TryDecodeBase64(right.DeferredKey, out var key, out _) ? key : null;
        if (deferred is not null) await permissions.AppendDeferredGrantAsync(deferred).ConfigureAwait(false);
        // The permit to replay is stored before the revocation, because a device on another instance can learn of the revocation at once.
        if (mayReplay && !await permissions.IsRetiredAsync(writer).ConfigureAwait(false))
            _records.Put(user, new ReplayPermit(right.Device, right.Name, writer));
        await permissions.RevokeAsync(writer).ConfigureAwait(false);
        // A move during the revocation can have applied the earlier permissions to the new object.
        if ((await host.FindAsync(right.Name).ConfigureAwait(false)).Id != collection.Id)
            await RevokeWriterAsync(right, writer, mayReplay).ConfigureAwait(false);
        // A modified client can name the key of the user's other device as its writer. That device must keep its owner.
        if (writer != right.Device && !_records.HasDevice(user, writer)) _records.SetOwner(writer, null);
    });

    private void RequireOwnKey(KeyId key)
    {
        bool isForeign = key == host.Identity.KeyId || (_records.OwnerOf(key) is { } owner && owner != user);
        if (isForeign) throw HhsException.Invalid("this device belongs to another user");
    }

    private static readonly TimeSpan UsedPrecision = TimeSpan.FromHours(1);
}
