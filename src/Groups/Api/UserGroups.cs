using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Founds, opens and joins your groups: end-to-end encrypted maps with rules, whose sealer makes writes final without reading them.</summary>
/// <remarks>All calls are thread-safe, and can be repeated. Source: docs/peer-to-peer/groups.md.</remarks>
public sealed class UserGroups
{
    private readonly Func<CancellationToken, Task<DeviceGroups>> _openDevice;
    private readonly CallScope _scope;

    internal UserGroups(Func<CancellationToken, Task<DeviceGroups>> openDevice, CallScope scope) => (_openDevice, _scope) = (openDevice, scope);

    /// <summary>Opens the group that has a name on this or another of your devices. If there is none, it founds a group that you own.</summary>
    /// <remarks>A space with rules opens read-only, with the trouble <see cref="GroupTroubleKind.NeedsUpgrade"/>.</remarks>
    /// <typeparam name="T">The class that declares the maps: see <see cref="IGroup{T}"/>.</typeparam>
    /// <param name="name">The group's name on your devices.</param>
    /// <param name="rules">
    /// The rules of a new group, or null to found none. A map's <c>fields</c> follow from its record if you leave them out.
    /// An existing group keeps its rules, and the app gets a warning if they differ.
    /// </param>
    /// <param name="types">The source-generated JSON metadata of the item types, such as <c>AppJson.Default</c>.</param>
    /// <param name="sealer">
    /// The address or key id of the peer that seals a new group. With it, founding works offline.
    /// The default is the first configured peer that is a relay, or this device if none is.
    /// </param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The class declares something that is not a map.</exception>
    /// <exception cref="HhsException">
    /// The rules have a mistake or do not fit a class, the name is not a group's, or a configured peer that may be the sealer is unreachable.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    public Task<IGroup<T>> OpenAsync<[DynamicallyAccessedMembers(DeclaredMaps.Constructors)] T>(
        string name, string? rules, JsonSerializerContext types, string? sealer = null, CancellationToken cancel = default) where T : class =>
        FoundOrOpenAsync<T>(ArgumentChecks.NotNull(name), rules, ArgumentChecks.NotNull(types), sealer, cancel);

    /// <summary>Opens or founds a group, and serializes its items by reflection.</summary>
    /// <inheritdoc cref="OpenAsync{T}(string, string?, JsonSerializerContext, string?, CancellationToken)"/>
    [RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public Task<IGroup<T>> OpenAsync<T>(string name, string? rules = null, string? sealer = null, CancellationToken cancel = default) where T : class =>
        FoundOrOpenAsync<T>(ArgumentChecks.NotNull(name), rules, null, sealer, cancel);

    /// <summary>Joins a group by an invitation, and gives it a name. It returns when this device has the rules and the items.</summary>
    /// <remarks>It needs the sealer, but no member. After a cancellation or a restart, the join continues in the background.</remarks>
    /// <typeparam name="T">The class that declares the maps: see <see cref="IGroup{T}"/>.</typeparam>
    /// <param name="name">The group's name on your devices.</param>
    /// <param name="invitation">The result of <see cref="IGroup{T}.InviteAsync"/>.</param>
    /// <param name="types">The source-generated JSON metadata of the item types, such as <c>AppJson.Default</c>.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// The invitation is invalid, used up, closed, expired or older than your removal, or the name belongs to another object that is in use.
    /// </exception>
    public Task<IGroup<T>> JoinAsync<[DynamicallyAccessedMembers(DeclaredMaps.Constructors)] T>(
        string name, string invitation, JsonSerializerContext types, CancellationToken cancel = default) where T : class =>
        JoinWithAsync<T>(ArgumentChecks.NotNull(name), ArgumentChecks.NotNull(invitation), ArgumentChecks.NotNull(types), cancel);

    /// <summary>Joins a group by an invitation, and serializes its items by reflection.</summary>
    /// <inheritdoc cref="JoinAsync{T}(string, string, JsonSerializerContext, CancellationToken)"/>
    [RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public Task<IGroup<T>> JoinAsync<T>(string name, string invitation, CancellationToken cancel = default) where T : class =>
        JoinWithAsync<T>(ArgumentChecks.NotNull(name), ArgumentChecks.NotNull(invitation), null, cancel);

    /// <summary>Turns a space with rules that you own into a group of the same name. The members' devices follow by themselves.</summary>
    /// <remarks>Items, authors, rights and attachments stay. Open invitations end. Afterwards, open the name with <c>OpenAsync</c>.</remarks>
    /// <param name="name">The space's name on your devices. If it is a group already, the call does nothing.</param>
    /// <param name="sealer">The address or key id of the group's sealer. The default is that of a new group.</param>
    /// <param name="cancel">Cancels the wait. Repeat the call to finish the upgrade.</param>
    /// <returns>The group's id.</returns>
    /// <exception cref="HhsException">The name is no space with rules, you are not its owner, or no sealer can be chosen.</exception>
    public Task<ContentHash> UpgradeAsync(string name, string? sealer = null, CancellationToken cancel = default)
    {
        ArgumentChecks.NotNull(name);
        return IdOfAsync(RunAsync((groups, stop) => groups.UpgradeAsync(name, sealer, stop), cancel));
    }

    /// <summary>Founds a group that you own, with the rules and the final items of a group that you manage. Use it if all owners are gone.</summary>
    /// <remarks>The old group stays as it is. Invite its members to the new one. Any member may copy a space with rules, with all its items.</remarks>
    /// <param name="name">The name of the old group.</param>
    /// <param name="newName">The name of the new group.</param>
    /// <param name="sealer">The address or key id of its sealer. The default is that of a new group.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>The new group's id.</returns>
    /// <exception cref="HhsException">You are no manager, the new name is in use, or no sealer can be chosen.</exception>
    public Task<ContentHash> CopyAsync(string name, string newName, string? sealer = null, CancellationToken cancel = default)
    {
        ArgumentChecks.NotNull(name);
        ArgumentChecks.NotNull(newName);
        return IdOfAsync(RunAsync((groups, stop) => groups.CopyAsync(name, newName, sealer, stop), cancel));
    }

    private static async Task<ContentHash> IdOfAsync(Task<ObjectHandle> opening) => (await opening.ConfigureAwait(false)).Id;

    private async Task<IGroup<T>> FoundOrOpenAsync<[DynamicallyAccessedMembers(DeclaredMaps.Constructors)] T>(
        string name, string? rules, JsonSerializerContext? types, string? sealer, CancellationToken cancel) where T : class
    {
        var shape = await ShapeAsync<T>(types).ConfigureAwait(false);
        string? text = rules is null ? null : shape.RequireFit(RecordFields.AddTo(rules, shape.Find));
        var handle = await RunAsync(OpenNamedAsync, cancel).ConfigureAwait(false);
        return await TypedGroup<T>.OpenAsync(name, handle, shape, text, cancel).ConfigureAwait(false);

        Task<ObjectHandle> OpenNamedAsync(DeviceGroups groups, CancellationToken stop) =>
            text is null ? groups.OpenAsync(name, stop) : groups.FoundOrOpenAsync(name, text, sealer, stop);
    }

    private async Task<IGroup<T>> JoinWithAsync<[DynamicallyAccessedMembers(DeclaredMaps.Constructors)] T>(
        string name, string invitation, JsonSerializerContext? types, CancellationToken cancel) where T : class
    {
        var shape = await ShapeAsync<T>(types).ConfigureAwait(false);
        var handle = await RunAsync((groups, stop) => groups.JoinAsync(name, invitation, stop), cancel).ConfigureAwait(false);
        return await TypedGroup<T>.OpenAsync(name, handle, shape, rules: null, cancel).ConfigureAwait(false);
    }

    private Task<ObjectHandle> RunAsync(Func<DeviceGroups, CancellationToken, Task<ObjectHandle>> open, CancellationToken cancel) => _scope.RunAsync(
        async stop => _scope.ForApp(await open(await _openDevice(stop).ConfigureAwait(false), stop).ConfigureAwait(false)), cancel);

    // Building the JSON metadata takes about as long as Blazor's first rendering, which usually makes this call. So it gets a task of its own.
    private static async Task<DeclaredMaps<T>> ShapeAsync<[DynamicallyAccessedMembers(DeclaredMaps.Constructors)] T>(JsonSerializerContext? types)
        where T : class
    {
        if (OperatingSystem.IsBrowser()) await Task.Yield();
        return new(typeof(T), types);
    }

    private const string NeedsReflection = "The items are serialized by reflection. In a trimmed app, pass their JsonSerializerContext.";
}
