using Hhs.Actors.Node;
using Hhs.Model.Types.Authority;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Opens one name whose object must have permissions. A new object gets them, and an existing or joined object is refused without them.</summary>
/// <param name="getDevice">Returns the device, once its store is open.</param>
/// <param name="rules">The rules for a new object. Null if its create payload has its permissions already, as that of a space has.</param>
internal sealed class ProtectedNames(Func<CancellationToken, Task<Device>> getDevice, AuthorityRules? rules) : INamedObjects
{
    private Literal.Map? _wanted;
    private ObjectHandle? _checked;

    public ProtectedNames(Device device, AuthorityRules? rules) : this(_ => Task.FromResult(device), rules)
    {
    }

    /// <summary>True if a new object must get the id that earlier releases gave it. Managers are then not added to its rules.</summary>
    public bool KeepsId { get; init; }

    /// <inheritdoc/>
    public CallScope Scope { get; init; } = CallScope.Direct;

    /// <inheritdoc/>
    public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var device = await getDevice(cancel).ConfigureAwait(false);
        var wanted = WithRules(create(""));
        bool addsManagers = !KeepsId && rules is not null && CapabilitiesHandle.LeavesAdvancingToManagers(rules);
        if (addsManagers) wanted = await device.Protected.WithManagersAsync(wanted, cancel).ConfigureAwait(false);
        _wanted = wanted;
        var managers = addsManagers ? wanted[ProtectedObjects.RefAdvanceField] : null;
        return await device.OpenAsync(name, Create, isPrivate, cancel).ConfigureAwait(false);

        Literal.Map Create(string seed) =>
            managers is null ? WithRules(create(seed)) : WithRules(create(seed)).With(ProtectedObjects.RefAdvanceField, managers);
    }

    /// <inheritdoc/>
    public async Task CheckAsync(string name, ObjectHandle found, CancellationToken cancel)
    {
        if (_checked?.Id == found.Id) return;
        await RequireAsync(name, found, await Scope.RunAsync(IsJoinedAsync, cancel).ConfigureAwait(false), cancel).ConfigureAwait(false);
        _checked = found;

        async Task<bool> IsJoinedAsync(CancellationToken stop) =>
            await (await getDevice(stop).ConfigureAwait(false)).IsJoinedAsync(found.Id).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    /// <remarks>It waits until the object has arrived, because the name must not move to an object without permissions.</remarks>
    public async Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel)
    {
        var device = await RequireInvitedAsync(invitation, part, cancel).ConfigureAwait(false);
        return await device.JoinAsync(invitation, name, part, cancel).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel)
    {
        var device = await RequireInvitedAsync(invitation, null, cancel).ConfigureAwait(false);
        await device.JoinWithItemsAsync(invitation, name, cancel).ConfigureAwait(false);
    }

    private async Task<Device> RequireInvitedAsync(ObjectInvitation invitation, string? part, CancellationToken cancel)
    {
        if (invitation.Link is not null) throw HhsException.Invalid("the invitation is to a private object, which has roles instead of permissions");
        var device = await getDevice(cancel).ConfigureAwait(false);
        var invited = await device.JoinAsync(invitation, null, part, cancel).ConfigureAwait(false);
        await invited.WhenHereAsync(cancel).ConfigureAwait(false);
        try
        {
            await RequireAsync($"{invited.Id}", invited, isJoined: true, cancel).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            throw HhsException.Invalid("the invitation is to an object without the permissions that you ask for: get another one, or join without asking");
        }
        return device;
    }

    private async Task RequireAsync(string name, ObjectHandle found, bool isJoined, CancellationToken cancel)
    {
        if (!ExistingPermissions.HasPermissions(_wanted!)) return;
        // A handle from before the object's arrival knows no type, and would pass unchecked. The status throws until the object is here.
        var arrived = new ObjectHandle(found.Host, found.Id) { TypeId = (await found.StatusAsync(cancel).ConfigureAwait(false)).TypeId };
        await ExistingPermissions.RequireAsync(name, arrived, _wanted!, isJoined, cancel).ConfigureAwait(false);
    }

    private Literal.Map WithRules(Literal.Map create) => rules?.WriteTo(create) ?? create;
}
