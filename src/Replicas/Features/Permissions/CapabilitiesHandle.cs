using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Node;

/// <summary>A handle to a permissions object, which lists identities and the permissions (capabilities) that they hold.</summary>
/// <remarks>The node's identity signs every operation. If that identity lacks a permission, the <see cref="HhsException"/> names the permission.</remarks>
public sealed partial class CapabilitiesHandle(ObjectHandle handle)
{
    /// <summary>The untyped handle, for features that all types share, such as status and log.</summary>
    public ObjectHandle Object => handle;

    /// <summary>The id by which other objects refer to this permissions object.</summary>
    public ContentHash Id => handle.Id;

    /// <summary>
    /// Returns the rules to pass when creating an object that this permissions object should govern. They name the permission that each operation needs.
    /// </summary>
    /// <param name="operations">
    /// Pairs of an operation, such as <c>add</c> or <c>all</c>, and its permission. Every enrolled identity may use unlisted operations.
    /// </param>
    /// <exception cref="InvalidOperationException">
    /// These are the permissions of a space (a group of objects with shared transactions), which cannot govern other objects.
    /// </exception>
    public AuthorityRules Require(params IReadOnlyList<(string Operation, string Capability)> operations)
    {
        if (handle.TypeId == SpaceType.Id)
        {
            throw new InvalidOperationException(
                "the capabilities of a space apply only to that space: set the requirements when you create the space or add a member");
        }
        var required = operations.ToDictionary(o => o.Operation, o => ArgumentChecks.NotNull(o.Capability), StringComparer.Ordinal);
        return new(Id.ToString(), required, [], RefAdvanceCreators: true);
    }

    /// <summary>Returns the rules for a new object in which every write needs the given permission.</summary>
    public AuthorityRules RequireAll(string capability) => Require((AuthorityRules.All, capability));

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
    public Task<ContentHash> GrantAsync(KeyId to, string capability, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.Grant(to, ArgumentChecks.NotNull(capability)), cancel);

    /// <summary>Revokes a permission from an identity. The identity's earlier writes remain, but writes concurrent with the revocation are ignored.</summary>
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
}
