using System.Text;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>The <see cref="DeferredGrant"/>s of the device's own key for one collection. During a move, each of the two objects has one.</summary>
/// <remarks>A grant stays in the store until its object is erased. Use the class on the event loop.</remarks>
internal sealed class DeferredGrants(OpenObjects objects)
{
    private (ContentHash Object, GrantEntries? Entries) _lastUsed;

    public static (string Name, byte[]? Value) SettingFor(ContentHash id, DeferredGrant grant) =>
        (KeyOf(id), Encoding.UTF8.GetBytes(string.Join(' ', grant.IdentitySignature, grant.GrantSignature, grant.AdvanceSignature)));

    public static (string Name, byte[]? Value) RemovalOf(ContentHash id) => (KeyOf(id), null);

    /// <summary>Stores the grant for an object. A full store is ignored, because a device without a grant asks again.</summary>
    public void Add(ContentHash id, DeferredGrant grant)
    {
        _lastUsed = default;
        OpenObjects.TryStore(() => objects.Settings.Put(KeyOf(id), SettingFor(id, grant).Value));
    }

    public bool Has(ContentHash id) => Journal.TryGetSetting(KeyOf(id), out _);

    /// <summary>Returns whether an object has a grant that its log has not revoked. The object's permissions must have arrived.</summary>
    public bool CanUse(ReplicatedObject target) => Has(target.Id) && !IsRevoked(target);

    /// <summary>Appends the grant, and returns commands that are all based on it. Returns the same commands if there is no grant to use.</summary>
    public IReadOnlyList<IObjectCommand> PrepareWrite(LocalObject local, IReadOnlyList<IObjectCommand> commands)
    {
        if (commands.Count == 0 || Append(local) is not { } advance) return commands;
        // A form or an editor can write at a version from before the device's first write.
        return [.. commands.Select(command => command is ObjectMessages.At { Version.Count: > 0 } at ? BaseOn(advance, at) : command)];

        static ObjectMessages.At BaseOn(ContentHash advance, ObjectMessages.At at) =>
            at.Version.Contains(advance) ? at : at with { Version = Position.Of([.. at.Version, advance]) };
    }

    /// <summary>Appends the grant's entries, unless they are in the logs. Returns the ref-advance, or null if there is no grant to use.</summary>
    /// <remarks>The permissions join the next commit. The caller stores the entries of <paramref name="local"/>, with that commit or after it.</remarks>
    public ContentHash? Append(LocalObject local)
    {
        if (local.Replica.Object is not GuardedObject { Authority.References: [var permissionsId] } target) return null;
        if (objects.FindOpen(permissionsId) is not FullCopyDriver { IsStored: true, Object: ReplicatedCapabilities caps } permissions) return null;
        if (_lastUsed.Object != target.Id) _lastUsed = (target.Id, Read(target, caps));
        if (_lastUsed.Entries is not var (identity, grant, advance)) return null;
        var log = local.Replica.Log;
        if (log.Contains(advance.Hash)) return advance.Hash;
        if (target.CheckReadable(log.FrontierVersion) is not null || IsRevoked(target)) return null;

        permissions.Handle(new ObjectProtocol.Take([identity, grant]), new TaskCompletionSource<object>());
        if (local.Import([advance]).Last is { } appended) return appended;
        // The signatures are wrong. Without the grant, the device asks the server for a new one.
        _lastUsed = default;
        OpenObjects.TryStore(() => Journal.PutSetting(KeyOf(target.Id), null));
        objects.Hooks?.OnSyncActivity(target.Id);
        return null;
    }

    private IJournal Journal => objects.Journal;

    private static string KeyOf(ContentHash id) => $"{LoginDeviceKeys.Grant}{id}";

    private bool IsRevoked(ReplicatedObject target) =>
        (bool)new WriterMessages.IsRetired(objects.Identity.KeyId).Answer(target, target.Scope.Log.FrontierVersion);

    private GrantEntries? Read(ReplicatedObject target, ReplicatedCapabilities caps)
    {
        if (!Journal.TryGetSetting(KeyOf(target.Id), out var stored)) return null;
        if (Encoding.UTF8.GetString(stored.Span).Split(' ') is not [var identity, var grant, var advance]) return null;
        var terms = new GrantTerms(target.Id, target.TypeId, caps.Id, objects.Identity.PublicKey, WriterMessages.Permission);
        return new DeferredGrant(identity, grant, advance).ToEntries(terms, caps.Create.Creators.Values.First().KeyId);
    }
}
