using System.Collections.ObjectModel;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>A handle to a permissions object, which lists identities and the permissions (capabilities) that they hold.</summary>
/// <remarks>The node's identity signs every operation. If that identity lacks a permission, the <see cref="HhsException"/> names the permission.</remarks>
public sealed class CapabilitiesHandle(ObjectHandle handle)
{
    /// <summary>The untyped handle, for features that all types share, such as status and log.</summary>
    public ObjectHandle Object => handle;

    /// <summary>The id by which other objects refer to this permissions object.</summary>
    public ContentHash Id => handle.Id;

    /// <summary>
    /// Returns the rules to pass when creating an object that this permissions object should govern. They name the permission that each operation needs.
    /// </summary>
    /// <remarks>
    /// If the object is created by a name, the managers of those permissions may advance it, as the creators may.
    /// To choose them yourself, or for an object without a name, add <c>with { RefAdvance = ["admin"] }</c>.
    /// </remarks>
    /// <param name="operations">
    /// Pairs of an operation, such as <c>add</c> or <c>all</c>, and its permission. Every enrolled identity may use unlisted operations.
    /// A map, a record and a list of items have <c>set</c>, which adds and edits, and <c>remove</c>.
    /// For their nested objects, they have <c>add</c>, <c>keep</c> and <c>update</c>.
    /// A text has <c>insert</c> and <c>delete</c>, and a sequence also <c>move</c>.
    /// A set has <c>add</c>, <c>delete</c> and, for nested objects, <c>update</c>. A register has <c>set</c> and <c>clear</c>.
    /// A counter and a grow-only set have <c>add</c>, and a log has <c>append</c>.
    /// </param>
    /// <exception cref="InvalidOperationException">
    /// These are the permissions of a space, which cannot govern other objects.
    /// </exception>
    public AuthorityRules Require(params IReadOnlyList<(string Operation, string Capability)> operations)
    {
        if (handle.TypeId == SpaceType.Id)
        {
            throw new InvalidOperationException(
                "the capabilities of a space apply only to that space: set the requirements when you create the space or add a member");
        }
        var required = operations.ToDictionary(o => o.Operation, o => ArgumentChecks.NotNull(o.Capability), StringComparer.Ordinal);
        return new(Id.ToString(), required, Managers, RefAdvanceCreators: true);
    }

    /// <summary>Returns the rules for a new object in which every write needs the given permission.</summary>
    public AuthorityRules RequireAll(string capability) => Require((AuthorityRules.All, capability));

    /// <summary>Grants a permission, and applies it at once to all protected objects on this device, including those that you create later.</summary>
    /// <remarks>
    /// A newcomer is enrolled first. A manager also gets the permission to enroll. Repeating the call writes only the entries that are missing.
    /// If the user kept writing after an earlier revocation, those writes take effect if they arrive after this grant.
    /// </remarks>
    /// <param name="to">The key of the user's device.</param>
    /// <param name="capability">The permission.</param>
    /// <param name="cancel">Cancels the wait. The change may then apply to only some objects, until you repeat the call.</param>
    /// <exception cref="HhsException">
    /// This device does not manage the permission, and nothing was written. Or the change is stored, but an object that the message names has not applied it.
    /// </exception>
    public Task GrantNowAsync(PublicKey to, string capability, CancellationToken cancel = default) =>
        GrantNowAsync(ArgumentChecks.NotNull(to).KeyId, to, ArgumentChecks.NotNull(capability), cancel);

    /// <summary>Grants a permission to an enrolled user, and applies it at once to all protected objects on this device.</summary>
    /// <inheritdoc cref="GrantNowAsync(PublicKey, string, CancellationToken)"/>
    public Task GrantNowAsync(KeyId to, string capability, CancellationToken cancel = default) =>
        GrantNowAsync(to, null, ArgumentChecks.NotNull(capability), cancel);

    /// <summary>Revokes a permission, and applies that at once to all protected objects on this device.</summary>
    /// <remarks>The user's writes stay if they have reached this device. All others are ignored, so sync first.</remarks>
    /// <param name="from">The key id of the user's device.</param>
    /// <param name="capability">The permission.</param>
    /// <param name="cancel">Cancels the wait. The change may then apply to only some objects, until you repeat the call.</param>
    /// <exception cref="HhsException">
    /// This device does not manage the permission, or the key is not enrolled or is a creator's, and nothing was written.
    /// Or the change is stored, but an object that the message names has not applied it.
    /// </exception>
    public Task RevokeNowAsync(KeyId from, string capability, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(capability);
        return handle.Host.Scope.RunAsync(stop => ProtectedObjects.Of(handle).RevokeAsync(this, from, capability, stop), cancel);
    }

    /// <summary>Enrolls an identity. Only creators and holders of the enroll permission may do this.</summary>
    public Task<ContentHash> AddIdentityAsync(PublicKey key, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.AddIdentity(ArgumentChecks.NotNull(key)), cancel);

    /// <summary>
    /// Creates a permission. Only creators may do this. Holders of the permissions in <paramref name="managedBy"/> may grant and revoke it.
    /// </summary>
    public Task<ContentHash> CreateCapabilityAsync(string name, params IReadOnlyList<string> managedBy) =>
        CreateCapabilityAsync(name, managedBy, CancellationToken.None);

    /// <inheritdoc cref="CreateCapabilityAsync(string, IReadOnlyList{string})"/>
    public Task<ContentHash> CreateCapabilityAsync(string name, IReadOnlyList<string> managedBy, CancellationToken cancel) =>
        handle.ApplyAsync(new CapabilityMessages.CreateCap(ArgumentChecks.NotNull(name), ArgumentChecks.CopyNotNull(managedBy)), cancel);

    /// <summary>Deletes a permission, which revokes it from all holders. Only creators may do this.</summary>
    public Task<ContentHash> DeleteCapabilityAsync(string name, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.DeleteCap(ArgumentChecks.NotNull(name)), cancel);

    /// <summary>
    /// Grants a permission to an enrolled identity. The identity may have kept writing while the permission was revoked.
    /// Those writes take effect if they arrive after this grant.
    /// </summary>
    /// <remarks>A protected object applies it at its next advance. <see cref="GrantNowAsync(PublicKey, string, CancellationToken)"/> does both.</remarks>
    public Task<ContentHash> GrantAsync(KeyId to, string capability, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.Grant(to, ArgumentChecks.NotNull(capability)), cancel);

    /// <summary>Revokes a permission from an identity. The identity's earlier writes remain, but writes concurrent with the revocation are ignored.</summary>
    /// <remarks>A protected object applies it at its next advance. <see cref="RevokeNowAsync"/> does both.</remarks>
    /// <exception cref="HhsException">The key is not enrolled, or belongs to a creator. Creators always hold every permission.</exception>
    public Task<ContentHash> RevokeAsync(KeyId from, string capability, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.RevokeKnown(from, ArgumentChecks.NotNull(capability)), cancel);

    /// <summary>Returns whether an identity holds a permission, according to the local copy.</summary>
    public Task<bool> HasAsync(KeyId who, string capability, CancellationToken cancel = default) =>
        handle.AskAsync<bool>(new CapabilityMessages.HasCapability(who, ArgumentChecks.NotNull(capability)), null, cancel);

    /// <summary>Waits until the object's first entry has arrived. It completes at once if the object was stored locally when you opened it.</summary>
    /// <param name="cancel">Cancels the wait. The node still fetches the object.</param>
    /// <exception cref="HhsException">The object is not a permissions object.</exception>
    public Task WhenHereAsync(CancellationToken cancel = default) => handle.WhenHereAsync(cancel);

    /// <summary>Returns the creators, the enrolled identities, and the holders of each permission, according to the local copy.</summary>
    public Task<CapabilityContents> ContentsAsync(CancellationToken cancel = default) =>
        handle.AskAsync<CapabilityContents>(new CapabilityMessages.Contents(), null, cancel);

    /// <summary>Returns true if the rules come from <see cref="Require"/>, and the app has not said who may advance.</summary>
    internal static bool LeavesAdvancingToManagers(AuthorityRules rules) => ReferenceEquals(rules.RefAdvance, Managers);

    // This empty list is recognized by its identity. Require cannot list the managers, because that would change the id of an object with a given seed.
    private static readonly ReadOnlyCollection<string> Managers = new([]);

    private Task GrantNowAsync(KeyId to, PublicKey? key, string capability, CancellationToken cancel) =>
        handle.Host.Scope.RunAsync(stop => ProtectedObjects.Of(handle).GrantAsync(this, to, key, capability, stop), cancel);
}
