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
        if (others.Count >= options.DevicesMax)
        {
            var oldest = others.Where(other => !connected.Contains(other.Key)).MinBy(other => other.Used);
            await RetireAsync(oldest
                ?? throw HhsException.Invalid($"you have {options.DevicesMax} devices connected: close one of them")).ConfigureAwait(false);
        }
        _records.Put(device);
        _records.SetOwner(device.Key, user);
    }

    public async Task RetireAsync(LoginDevice device)
    {
        await RevokeAsync(right => right.Device == device.Key).ConfigureAwait(false);
        _records.SetOwner(device.Key, null);
        _records.Delete(device);
    }

    /// <summary>Revokes the user's rights that match a condition, in one collection or in all.</summary>
    public async Task RevokeAsync(Func<DeviceRight, bool> matches, string? name = null)
    {
        foreach (var right in _records.RightsOf(user, name).Where(matches))
        {
            await RevokeWriterAsync(right).ConfigureAwait(false);
            _records.Delete(user, right);
        }
    }

    /// <summary>Sets a device's access to a collection, after the app's access callback has decided it. Returns the response for the device.</summary>
    /// <exception cref="HhsException">A limit is reached, or read-only access is requested for a collection that cannot restrict writing.</exception>
    public async Task<LoginMessage> ApplyAsync(LoginDevice device, string name, PublicKey writer, Access access)
    {
        var old = _records.RightsOf(user, name).FirstOrDefault(right => right.Device == device.Key);
        if (access != Access.Write) await LowerAsync(device, name, access, old).ConfigureAwait(false);
        else if (old is not null && old.Writer != writer.KeyId) await RevokeWriterAsync(old).ConfigureAwait(false);
        var none = new LoginMessage.Opened(name, Access.None, "", []);
        var existingId = await node.Objects.IdOfAsync(name).ConfigureAwait(false);
        if (served.Find(name) is not { } type || (existingId is null && access == Access.None)) return none;
        if (existingId is null && !_records.TryCountCreated(user, options.NamesMax))
            throw HhsException.Invalid($"you have created {options.NamesMax} collections, which is the limit");
        var id = existingId ?? (await served.OpenAsync(name, type.Create, false, default).ConfigureAwait(false)).Current.Object.Id;
        var permissions = await PermissionsAsync(id, name).ConfigureAwait(false);
        if (permissions is not null && await IsRetiredAsync(permissions, writer.KeyId).ConfigureAwait(false))
            return new LoginMessage.Retired(name, writer.KeyId);
        if (access == Access.None) return none;
        if (permissions is null && access == Access.Read) throw HhsException.Invalid($"'{name}' was made without permissions, so it cannot have viewers");
        RequireOwnKey(writer.KeyId);
        _records.Put(user, new(device.Key, name, id, access == Access.Write ? writer.KeyId : null));
        if (access == Access.Write) _records.SetUserId(id, writer.KeyId, device.UserId!);
        if (permissions is null) return new LoginMessage.Opened(name, access, type.Kind, [id]);
        if (access == Access.Write) await GrantAsync(permissions, id, writer).ConfigureAwait(false);
        return new LoginMessage.Opened(name, access, type.Kind, [id, permissions.Id]);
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
    }

    // Lowers a device's access to read-only or none.
    // This device could still send entries signed with the keys of the user's other devices, so their write permissions are revoked too.
    // Another device is spared if the app's callback still lets it write.
    // When this device's access is first lowered, only devices with a newer login can be spared.
    private async Task LowerAsync(LoginDevice device, string name, Access access, DeviceRight? old)
    {
        bool isNewlyLowered = access == Access.None ? old is not null : old is not { Writer: null };
        foreach (var right in _records.RightsOf(user, name).Where(right => right.Writer is not null))
        {
            var other = _records.DevicesOf(user).FirstOrDefault(one => one.Key == right.Device && one.Key != device.Key);
            bool usesOwnClaims = other is not null && (!isNewlyLowered || other.Issued > device.Issued);
            if (usesOwnClaims && await served.Callback!.GetAccessAsync(other!.Claims, name).ConfigureAwait(false) == Access.Write) continue;
            await RevokeWriterAsync(right).ConfigureAwait(false);
            _records.Put(user, right with { Writer = null });
        }
        if (access == Access.None) await RevokeAsync(right => right.Device == device.Key, name).ConfigureAwait(false);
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

    private async Task RevokeWriterAsync(DeviceRight right)
    {
        if (right.Writer is not { } writer || await PermissionsAsync(right.Object, right.Name).ConfigureAwait(false) is not { } permissions) return;
        HasRevoked = true;
        if (await permissions.HasAsync(writer, WriterMessages.Permission).ConfigureAwait(false))
            await permissions.RevokeAsync(writer, WriterMessages.Permission).ConfigureAwait(false);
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
