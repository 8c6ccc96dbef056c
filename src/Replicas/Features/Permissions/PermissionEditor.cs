using Hhs.Actors.Node;
using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Writes all entries that one grant or revocation needs in a permissions object.</summary>
/// <remarks>
/// A grant enrolls a newcomer. Enrolling needs a permission of its own, so a manager gets that one too, and loses it with the last manager permission.
/// A refused grant writes nothing, because an enrolled user may already do the operations that need no permission.
/// </remarks>
/// <param name="permissions">The permissions object.</param>
/// <param name="roster">Its contents before the change.</param>
/// <param name="enroll">The name of the permission whose holders may enroll users. It need not exist.</param>
/// <param name="author">This device's key.</param>
internal sealed class PermissionEditor(CapabilitiesHandle permissions, PermissionRoster roster, string enroll, KeyId author)
{
    public static async Task<PermissionEditor> ReadAsync(CapabilitiesHandle permissions, KeyId author, CancellationToken cancel)
    {
        var contents = await permissions.ContentsAsync(cancel).ConfigureAwait(false);
        var create = await permissions.Object.AskAsync<Literal.Map>(new ObjectMessages.GetCreatePayload(), null, cancel).ConfigureAwait(false);
        var section = create[SpacePayloads.Capabilities] as Literal.Map ?? create;
        return new(permissions, new(contents), section.Text("enrollCapability") ?? "enroll", author);
    }

    public async Task GrantAsync(KeyId to, PublicKey? key, string capability, CancellationToken cancel)
    {
        RequireManager(capability);
        if (!roster.IsEnrolled(to)) await permissions.AddIdentityAsync(RequireEnrollable(to, key), cancel).ConfigureAwait(false);
        if (!roster.Holds(to, capability)) await permissions.GrantAsync(to, capability, cancel).ConfigureAwait(false);
        if (!BringsEnrolling(capability) || roster.Holds(to, enroll)) return;
        if (!roster.Exists(enroll))
        {
            // Users who may appoint a manager must also be able to let that manager enroll.
            string[] managers = [.. roster.Managers.SelectMany(roster.ManagersOf).Distinct()];
            await permissions.CreateCapabilityAsync(enroll, managers, cancel).ConfigureAwait(false);
        }
        await permissions.GrantAsync(to, enroll, cancel).ConfigureAwait(false);
    }

    public async Task RevokeAsync(KeyId from, string capability, CancellationToken cancel)
    {
        RequireManager(capability);
        bool staysManager = roster.Managers.Any(other => other != capability && roster.Holds(from, other));
        // This comes first, because a manager who steps down can no longer revoke anything afterwards.
        if (BringsEnrolling(capability) && !staysManager && roster.Holds(from, enroll))
            await permissions.RevokeAsync(from, enroll, cancel).ConfigureAwait(false);
        // The revocation is written even if the user lacks the permission, because it also wins over a concurrent grant.
        await permissions.RevokeAsync(from, capability, cancel).ConfigureAwait(false);
    }

    private bool BringsEnrolling(string capability) => capability != enroll && roster.Managers.Contains(capability) && roster.Manages(author, enroll);

    private void RequireManager(string capability)
    {
        string name = Reject.Excerpt(capability);
        if (!roster.Exists(capability))
            throw HhsException.Invalid($"there is no permission '{name}'. The permissions are: {Reject.Excerpt(string.Join(", ", roster.Names))}");
        if (!roster.Manages(author, capability))
            throw HhsException.Invalid($"this device may not grant or revoke '{name}': only its managers and creators may. If you are a manager, sync first");
    }

    private PublicKey RequireEnrollable(KeyId user, PublicKey? key)
    {
        if (key is null) throw HhsException.Invalid($"{user} is not enrolled: give the user's public key instead of the key id");
        if (roster.Holds(author, enroll)) return key;
        throw HhsException.Invalid($"{user} is not enrolled, and this device lacks the permission '{Reject.Excerpt(enroll)}': "
            + "a creator must grant you your manager permission again, with GrantNowAsync or grantNow");
    }
}
