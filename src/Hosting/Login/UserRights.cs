using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Login;

namespace Hhs.Hosting;

/// <summary>Grants and revokes write permissions for one user's devices, as the app's access callback decides.</summary>
/// <remarks>
/// <para>On each node, only one instance at a time changes a user's rights.</para>
/// <para>A revoked signing key never gets its permission back. Otherwise its writes from the time in between would become valid.</para>
/// <para>The server keeps its own record of each right. It writes the record before a grant, and deletes it after a revocation.
/// So the record survives a crash during either change, and the next access check can complete the change.</para>
/// </remarks>
internal sealed class UserRights(HhsNode node, ServedObjects served, HhsLoginOptions options, ContentHash user)
{
    private readonly LoginRecords _records = new(node.Journal);

    private ReplayPermits Permits => new(_records, user);

    /// <summary>True if this instance has revoked a key, so that the user's sockets must check their rights again.</summary>
    public bool HasRevoked { get; private set; }

    /// <summary>
    /// Returns true if the app has revoked a login. A login without a time also counts as revoked, because it could be older than the revocation.
    /// </summary>
    public bool IsLoginRevoked(LoginDevice device) => _records.RevokedAt(user) is { } revoked && (device.Issued is null || device.Issued < revoked);

    /// <summary>Registers a device for the user. At the device limit, it retires the least recently used device that is not connected.</summary>
    /// <exception cref="HhsException">The key belongs to another user, or the limit is reached and all devices are connected.</exception>
    public async Task BindAsync(LoginDevice device, IReadOnlyCollection<KeyId> connected)
    {
        RequireOwnKey(device.Key);
        var others = _records.DevicesOf(user).Where(other => other.Key != device.Key).ToList();
        int excess = others.Count + 1 - options.DevicesMax;
        var evicted = others.Where(other => !connected.Contains(other.Key)).OrderBy(other => other.Used).Take(excess).ToList();
        if (evicted.Count < excess) throw HhsException.Invalid($"you have {options.DevicesMax} devices connected: close one of them");
        foreach (var other in evicted) await RetireAsync(other).ConfigureAwait(false);
        Register(device);
    }

    /// <summary>Removes a device whose user keeps all rights. The device, or a copy of it, can return and repeat its unsaved writes.</summary>
    public async Task RetireAsync(LoginDevice device)
    {
        await RemoveAsync(_records.RightsOf(user).Where(right => right.Device == device.Key), mayReplay: true).ConfigureAwait(false);
        Permits.KeepClaimsOf(device);
        _records.SetOwner(device.Key, null);
        _records.Delete(device);
    }

    /// <summary>Revokes the rights of all the user's devices.</summary>
    public Task RevokeAllAsync()
    {
        Permits.EndAll();
        return RemoveAsync(_records.RightsOf(user), mayReplay: false);
    }

    /// <summary>Sets a device's access to a collection, after the app's access callback has decided it. Returns the response for the device.</summary>
    /// <exception cref="HhsException">A limit is reached, or read-only access is requested for a collection that cannot restrict writing.</exception>
    public async Task<LoginMessage> ApplyAsync(LoginDevice device, string name, PublicKey writer, Access access)
    {
        // A connected device loses its record if a copy of it signs out, or if another instance evicts it.
        if (_records.FindDevice(user, device.Key) is null) Register(device);
        var old = _records.RightsOf(user, name).FirstOrDefault(right => right.Device == device.Key);
        if (access != Access.Write) await LowerAsync(device, name, access, old).ConfigureAwait(false);

        var none = new LoginMessage.Opened(name, Access.None, "", []);
        var existingId = await node.Objects.IdOfAsync(name).ConfigureAwait(false);
        if (served.Find(name) is not { } type || (existingId is null && access == Access.None)) return none;
        var id = existingId ?? await CreateAsync(name, type).ConfigureAwait(false);
        var permissions = await PermissionsAsync(id, name).ConfigureAwait(false);
        if (permissions is not null && await IsRetiredAsync(permissions, writer.KeyId).ConfigureAwait(false))
            return new LoginMessage.Retired(name, writer.KeyId) { MayReplay = access == Access.Write && Permits.Has(name, writer.KeyId) };
        if (access == Access.None) return none;

        if (permissions is null && access == Access.Read) throw HhsException.Invalid($"'{name}' was made without permissions, so it cannot have viewers");
        if (permissions is null && type.IsChecked) throw HhsException.Invalid($"'{name}' was made without permissions, so its writes cannot be checked");
        RequireOwnKey(writer.KeyId);
        await type.PrepareAsync(node, id).ConfigureAwait(false);
        if (access == Access.Read) _records.Put(user, new DeviceRight(device.Key, name, id, null));
        else
        {
            var former = await KeepFormerWriterAsync(old, writer.KeyId).ConfigureAwait(false);
            _records.Put(user, new DeviceRight(device.Key, name, id, writer.KeyId) { FormerWriter = former });
            _records.SetUserId(id, writer.KeyId, device.UserId!);
            if (permissions is not null) await GrantAsync(permissions, id, writer).ConfigureAwait(false);
        }
        // A space holds its own permissions.
        return new LoginMessage.Opened(name, access, type.Kind, permissions is null || permissions.Id == id ? [id] : [id, permissions.Id]);
    }

    /// <summary>
    /// Asks the app's access callback again about each collection that the user's devices have access to, and lowers the access where
    /// needed. Each call uses the claims of that device's latest login.
    /// </summary>
    public async Task RefreshAsync()
    {
        var devices = _records.DevicesOf(user).ToDictionary(device => device.Key);
        foreach (var right in _records.RightsOf(user))
        {
            // Skip a right whose device is no longer stored. That happens while another cluster node is removing the device.
            if (!devices.TryGetValue(right.Device, out var device)) continue;
            var access = await served.Callback!.GetAccessAsync(device.Claims, right.Name).ConfigureAwait(false);
            if (access != Access.Write) await LowerAsync(device, right.Name, access, right).ConfigureAwait(false);
        }
        await Permits.ReviewAsync(served.Callback!).ConfigureAwait(false);
    }

    private void Register(LoginDevice device)
    {
        RequireOwnKey(device.Key);
        _records.Put(device);
        _records.SetOwner(device.Key, user);
        _records.DeleteRetired(device);
    }

    private async Task<ContentHash> CreateAsync(string name, ServedName type)
    {
        if (!_records.TryCountCreated(user, options.NamesMax))
            throw HhsException.Invalid($"you have created {options.NamesMax} collections, which is the limit");
        return (await served.OpenAsync(name, seed => type.Create(seed, node.PublicKey), false, default).ConfigureAwait(false)).Current.Object.Id;
    }

    private async Task RemoveAsync(IEnumerable<DeviceRight> rights, bool mayReplay)
    {
        foreach (var right in rights)
        {
            await RevokeWritersAsync(right, mayReplay).ConfigureAwait(false);
            _records.Delete(user, right);
        }
    }

    // Lowers a device's access to read-only or none.
    // This device could still send entries signed with the keys of the user's other devices, so their write permissions are revoked too.
    // Another device is spared if the app's callback still lets it write.
    // When this device's access is first lowered, only devices with a newer login can be spared.
    // An older login that may still write loses only its key: its device repeats the unsaved writes with a new one.
    private async Task LowerAsync(LoginDevice device, string name, Access access, DeviceRight? old)
    {
        bool isNewlyLowered = access == Access.None ? old is not null : old is not { Writer: null };
        foreach (var right in _records.RightsOf(user, name).Where(right => right.Writer is not null))
        {
            var other = right.Device == device.Key ? null : _records.FindDevice(user, right.Device);
            bool mayWrite = other is not null && await served.Callback!.GetAccessAsync(other.Claims, name).ConfigureAwait(false) == Access.Write;
            if (mayWrite && (!isNewlyLowered || other!.Issued > device.Issued)) continue;
            await RevokeWritersAsync(right, mayReplay: mayWrite).ConfigureAwait(false);
            _records.Put(user, right with { Writer = null, FormerWriter = null });
        }
        if (access == Access.None)
            await RemoveAsync(_records.RightsOf(user, name).Where(right => right.Device == device.Key), mayReplay: false).ConfigureAwait(false);
        await Permits.ReviewAsync(served.Callback!, name).ConfigureAwait(false);
    }

    private async Task GrantAsync(CapabilitiesHandle permissions, ContentHash id, PublicKey writer)
    {
        _records.SetOwner(writer.KeyId, user);
        if (!await permissions.HasAsync(writer.KeyId, WriterMessages.Permission).ConfigureAwait(false))
        {
            IObjectCommand[] grant = [new CapabilityMessages.AddIdentity(writer), new CapabilityMessages.Grant(writer.KeyId, WriterMessages.Permission)];
            await permissions.Object.ApplyAllAsync(grant).ConfigureAwait(false);
        }
        await AdvanceAsync(id, writer.KeyId, mayWrite: true).ConfigureAwait(false);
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

    private async Task RevokeWriterAsync(DeviceRight right, KeyId writer, bool mayReplay)
    {
        if (await PermissionsAsync(right.Object, right.Name).ConfigureAwait(false) is not { } permissions) return;
        HasRevoked = true;
        if (await permissions.HasAsync(writer, WriterMessages.Permission).ConfigureAwait(false))
        {
            // The permit comes first, because a device on another instance can learn of the revocation at once.
            if (mayReplay) _records.Put(user, new ReplayPermit(right.Device, right.Name, writer));
            await permissions.RevokeAsync(writer, WriterMessages.Permission).ConfigureAwait(false);
        }
        await AdvanceAsync(right.Object, writer, mayWrite: false).ConfigureAwait(false);
        if (writer != right.Device) _records.SetOwner(writer, null);
    }

    // Waits until the collection `id` reflects that `writer` has gained or lost the write permission.
    // Permissions are stored in a separate object. In a cluster, the node that runs the collection may receive the change a moment later.
    private async Task AdvanceAsync(ContentHash id, KeyId writer, bool mayWrite)
    {
        var handle = await node.OpenAsync(id).ConfigureAwait(false);
        for (int tries = 0; await handle.AskAsync<bool>(new WriterMessages.MayWrite(writer)).ConfigureAwait(false) != mayWrite; tries++)
        {
            if (tries == TriesMax) throw new HhsException(new(RejectCode.TimedOut, $"the new permissions have not reached object {id}"));
            await Task.Delay(TimeSpan.FromMilliseconds(50 * tries * tries)).ConfigureAwait(false);
            await handle.AdvanceReferenceAsync().ConfigureAwait(false);
        }
    }

    private static async Task<bool> IsRetiredAsync(CapabilitiesHandle permissions, KeyId writer) =>
        await permissions.Object.AskAsync<bool>(new WriterMessages.IsEnrolled(writer)).ConfigureAwait(false)
        && !await permissions.HasAsync(writer, WriterMessages.Permission).ConfigureAwait(false);

    // Opens the object that stores a collection's write permissions.
    // Returns null if the collection has no such object, if the app has deleted the collection, or if the app no longer registers its name.
    private async Task<CapabilitiesHandle?> PermissionsAsync(ContentHash id, string name) =>
        node.Journal.Contains(id, id) && served.Find(name) is { } type && ServedObjects.PermissionsOf(node, id, name, type) is { } permissions
            ? new(await node.OpenAsync(permissions).ConfigureAwait(false)) : null;

    private void RequireOwnKey(KeyId key)
    {
        if (key == node.KeyId || (_records.OwnerOf(key) is { } owner && owner != user)) throw HhsException.Invalid("this device belongs to another user");
    }

    private const int TriesMax = 8;
}
