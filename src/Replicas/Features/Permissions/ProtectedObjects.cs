using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Replicas;

/// <summary>Grants and revokes permissions, and applies each change to all objects on this device that the permissions object protects.</summary>
/// <remarks>
/// <para>
/// A protected object uses the version of its permissions that its latest ref-advance names. So a change needs one more entry in each such object.
/// The objects are found by their create entries in the store, which also covers objects that are not open.
/// </para>
/// <para>
/// The entries are in several logs, and a crash can leave some of them unwritten. Repeating the call writes the rest.
/// Changes run one at a time, because each decides from the permissions that it has read.
/// </para>
/// </remarks>
/// <param name="host">The node or peer.</param>
/// <param name="withStore">Runs work on a thread that may use the store, after all earlier writes have reached the store.</param>
/// <param name="partialCopies">Returns the create entries of the partial copies, which have no log in the store.</param>
internal sealed class ProtectedObjects(IPersonHost host, Func<Action, CancellationToken, Task> withStore, Func<IEnumerable<Entry>> partialCopies)
{
    private readonly SemaphoreSlim _oneChange = new(1, 1);

    /// <summary>Returns the objects of the device on which a handle works.</summary>
    public static ProtectedObjects Of(ObjectHandle handle) => ((IPermissionsHost)handle.Host.Runtime).Protected;

    /// <inheritdoc cref="ObjectHandle.CapabilitiesAsync"/>
    public async Task<CapabilitiesHandle> PermissionsOfAsync(ObjectHandle handle, CancellationToken cancel)
    {
        await handle.WhenHereAsync(cancel).ConfigureAwait(false);
        var root = handle.RootHandle;
        var create = await root.AskAsync<Literal.Map>(new ObjectMessages.GetCreatePayload(), null, cancel).ConfigureAwait(false);
        if (create.Text("type") == SpaceType.Id && create.Has(SpacePayloads.Capabilities)) return new(handle);
        if (ReferenceOf(create) is not { } id) throw HhsException.Invalid($"object {root.Id} was created without permissions");
        var permissions = await host.FollowAsync(id).ConfigureAwait(false);
        await permissions.WhenHereAsync(cancel).ConfigureAwait(false);
        return new(handle.Host.Scope.ForApp(permissions));
    }

    /// <summary>Grants a permission. <paramref name="key"/> is needed only for a user who is not enrolled.</summary>
    public Task GrantAsync(CapabilitiesHandle permissions, KeyId to, PublicKey? key, string capability, CancellationToken cancel) =>
        ChangeAsync(permissions, capability, editor => editor.GrantAsync(to, key, capability, cancel), cancel);

    /// <summary>Revokes a permission.</summary>
    public Task RevokeAsync(CapabilitiesHandle permissions, KeyId from, string capability, CancellationToken cancel) =>
        ChangeAsync(permissions, capability, editor => editor.RevokeAsync(from, capability, cancel), cancel);

    /// <summary>Returns a create payload in which the managers of the required permissions may advance the object, as creators may.</summary>
    /// <remarks>The payload stays as it is if it says who may advance, or if its permissions object is not on this device.</remarks>
    public async Task<Literal.Map> WithManagersAsync(Literal.Map create, CancellationToken cancel)
    {
        if (create.Has(RefAdvanceField) || RuleSet.IsTypeScriptType(create.Text("type") ?? "")) return create;
        if (ReferenceOf(create) is not { } id) return create;
        if (!await ReadStoreAsync(() => host.Journal.Contains(id, id)).ConfigureAwait(false)) return create;
        var permissions = new CapabilitiesHandle(await host.FollowAsync(id).ConfigureAwait(false));
        if (TypeRegistry.BuiltIn.Describe(permissions.Object.TypeId) != CapabilityType.Ours.Description) return create;
        var roster = new PermissionRoster(await permissions.ContentsAsync(cancel).ConfigureAwait(false));
        Literal[] managers = [.. roster.ManagersAbove(RequiredBy(create)).Take(AuthorityRules.RefAdvanceMax).Select(name => (Literal)name)];
        return managers.Length == 0 ? create : create.With(RefAdvanceField, new Literal.Array(managers));
    }

    /// <summary>Throws if a create payload defines unsafe permissions, unless its object is stored already.</summary>
    public async Task RequireSafeAsync(Literal.Map create, TypeRegistry types, RuleSet? rules)
    {
        if (ManagerCycles.Check(create) is not { } why) return;
        var id = types.CreateEntry(create, rules).Hash;
        if (!await ReadStoreAsync(() => host.Journal.Contains(id, id)).ConfigureAwait(false)) throw new HhsException(why);
    }

    /// <summary>Applies the current permissions to a new object, if this device has made a change of them that must apply at once.</summary>
    /// <remarks>Until its first advance, an object knows no grant. Apps that advance by themselves keep deciding when that happens.</remarks>
    public async Task OnCreatedAsync(ObjectHandle created, Literal.Map create)
    {
        if (ReferenceOf(create) is not { } id) return;
        if (!await ReadStoreAsync(() => host.Journal.TryGetSetting(StoreKeys.AppliedAtOnce + id, out _)).ConfigureAwait(false)) return;
        try
        {
            await AdvanceAsync(created, await FrontierOfAsync(id, default).ConfigureAwait(false), default).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            // Only a creator may advance a new object. Other users create one, too: an empty collection, before they join the shared one.
        }
    }

    private async Task ChangeAsync(CapabilitiesHandle permissions, string capability, Func<PermissionEditor, Task> change, CancellationToken cancel)
    {
        await _oneChange.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            await change(await PermissionEditor.ReadAsync(permissions, host.Identity.KeyId, cancel).ConfigureAwait(false)).ConfigureAwait(false);
            await AdvanceAllAsync(permissions.Id, capability, cancel).ConfigureAwait(false);
        }
        finally
        {
            _oneChange.Release();
        }
    }

    // One object's refusal must not keep the change from the others, so the errors are collected.
    private async Task AdvanceAllAsync(ContentHash permissions, string capability, CancellationToken cancel)
    {
        List<Found> objects = [];
        await withStore(() =>
        {
            string mark = StoreKeys.AppliedAtOnce + permissions;
            if (!host.Journal.TryGetSetting(mark, out _)) host.Journal.PutSetting(mark, ReadOnlyMemory<byte>.Empty);
            objects = FindProtected(permissions);
        }, cancel).ConfigureAwait(false);
        var version = await FrontierOfAsync(permissions, cancel).ConfigureAwait(false);
        List<string> failures = [];
        foreach (var found in objects)
        {
            try
            {
                await AdvanceAsync(await host.FollowAsync(found.Id).ConfigureAwait(false), version, cancel).ConfigureAwait(false);
            }
            catch (HhsException refused)
            {
                bool isOfOthers = refused.Why.Code == RejectCode.InvalidOperation && (found.IsUnused || !DependsOn(found.Create, capability));
                if (!isOfOthers) failures.Add($"{found.Label} ({refused.Why.Detail})");
            }
        }
        if (failures.Count > 0) throw HhsException.Invalid(DescribeFailures(failures));
    }

    private async Task<Position> FrontierOfAsync(ContentHash id, CancellationToken cancel) =>
        (await (await host.FollowAsync(id).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false)).Frontier;

    private static async Task AdvanceAsync(ObjectHandle target, Position version, CancellationToken cancel)
    {
        if (await target.AskAsync<bool>(new CapabilityMessages.HasAppliedLatest(version), null, cancel).ConfigureAwait(false)) return;
        await target.AdvanceReferenceAsync(cancel).ConfigureAwait(false);
    }

    private List<Found> FindProtected(ContentHash permissions)
    {
        var whole = host.Journal.ReplicatedObjects()
            .Select(stored => (Id: stored.ObjectId, Create: ReadCreate(stored.ObjectId), IsEmpty: stored.EntryCount == 1));
        var parts = partialCopies().Select(create => (Id: create.Hash, Create: create.Payload as Literal.Map, IsEmpty: false));
        var names = new LocalNames(host.Journal).All.ToLookup(named => named.Id, named => named.Name);
        return [.. whole.Concat(parts)
            .Where(stored => stored.Create is not null && ReferenceOf(stored.Create) == permissions)
            .Select(stored => new Found(stored.Id, stored.Create!, names[stored.Id].FirstOrDefault(), stored.IsEmpty))];
    }

    private Literal.Map? ReadCreate(ContentHash id) =>
        host.Journal.TryReadPayload(id, id, out var json) && LiteralReader.TryRead(json.Span, out var create, out _) ? create as Literal.Map : null;

    private Task<bool> ReadStoreAsync(Func<bool> read) => host.EnterStoreAsync(() => Task.FromResult(read()));

    private static ContentHash? ReferenceOf(Literal.Map create) =>
        create.Text("capabilityRef") is { } text && ContentHash.TryParse(text, out var id) ? id : null;

    private static bool DependsOn(Literal.Map create, string capability) =>
        RequiredBy(create).Contains(capability) || create[RefAdvanceField] is Literal.Array managers && managers.Items.ToArray().Contains(capability);

    private static IEnumerable<string> RequiredBy(Literal.Map create) => (create["capRequirements"] as Literal.Map ?? Literal.Map.Empty).Entries.ToArray()
        .Select(requirement => requirement.Value).OfType<Literal.String>().Select(capability => capability.Value);

    private static string DescribeFailures(List<string> failures)
    {
        string more = failures.Count > NamedFailuresMax ? $" and {failures.Count - NamedFailuresMax} more" : "";
        return $"the change is stored, but has no effect yet in {string.Join(", ", failures.Take(NamedFailuresMax))}{more}. "
            + "Sync, and try again. If you may not advance an object, a creator of the permissions must repeat the call";
    }

    private sealed record Found(ContentHash Id, Literal.Map Create, string? Name, bool IsEmpty)
    {
        // A collection leaves such an object behind when it joins another one.
        public bool IsUnused => IsEmpty && Name is null;

        public string Label => Name is null ? $"object {Id}" : $"'{Name}'";
    }

    /// <summary>The field of a create payload that lists the permissions whose holders may advance the object.</summary>
    public const string RefAdvanceField = "refAdvance";

    private const int NamedFailuresMax = 5;
}
