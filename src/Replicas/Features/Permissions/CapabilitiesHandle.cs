using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Node;

/// <summary>Handle of a capability object: identities, and the capabilities that they hold.</summary>
/// <remarks>Every operation is signed by the node's identity. Errors: <see cref="HhsException"/> says which capability is missing.</remarks>
public sealed partial class CapabilitiesHandle(ObjectHandle handle)
{
    /// <summary>The object under it: its id, status, log.</summary>
    public ObjectHandle Object => handle;

    /// <summary>The id, which other objects name as their authority.</summary>
    public ContentHash Id => handle.Id;

    /// <summary>What an object is given to be governed by this: the capability that each operation needs.</summary>
    /// <param name="operations">Operations of the type, such as <c>add</c>, or <c>all</c>. Any other is open to every known identity.</param>
    /// <exception cref="InvalidOperationException">These are the capabilities of a space, which governs itself alone.</exception>
    public AuthorityRules Require(params IReadOnlyList<(string Operation, string Capability)> operations)
    {
        if (handle.TypeId == SpaceType.Id)
        {
            throw new InvalidOperationException(
                "the capabilities of a space govern the space alone: say what it requires when it is made, or its member is added");
        }
        var required = operations.ToDictionary(o => o.Operation, o => Given.NotNull(o.Capability), StringComparer.Ordinal);
        return new(Id.ToString(), required, [], RefAdvanceCreators: true);
    }

    /// <summary>The same, where every write needs one capability.</summary>
    public AuthorityRules RequireAll(string capability) => Require((AuthorityRules.All, capability));

    /// <summary>Makes an identity known; a creator may, and holders of the enroll capability.</summary>
    public Task<ContentHash> AddIdentityAsync(PublicKey key, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.AddIdentity(Given.NotNull(key)), cancel);

    /// <summary>Makes a capability; creators only.</summary>
    public Task<ContentHash> CreateCapabilityAsync(string name, params IReadOnlyList<string> managedBy) =>
        CreateCapabilityAsync(name, managedBy, CancellationToken.None);

    /// <summary>The same, with a token that ends the wait.</summary>
    public Task<ContentHash> CreateCapabilityAsync(string name, IReadOnlyList<string> managedBy, CancellationToken cancel) =>
        handle.ApplyAsync(new CapabilityMessages.CreateCap(Given.NotNull(name), Given.Items(managedBy)), cancel);

    /// <summary>Takes a capability away from everybody; creators only.</summary>
    public Task<ContentHash> DeleteCapabilityAsync(string name, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.DeleteCap(Given.NotNull(name)), cancel);

    /// <summary>Gives a capability to an identity that is known. Its writes from a time of revocation count if they arrive afterwards.</summary>
    public Task<ContentHash> GrantAsync(KeyId to, string capability, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.Grant(to, Given.NotNull(capability)), cancel);

    /// <summary>Takes a capability from an identity; what it did before stands, what it does concurrently does not.</summary>
    /// <exception cref="HhsException">The key is a creator's, who holds every capability for ever, or is not enrolled here.</exception>
    public Task<ContentHash> RevokeAsync(KeyId from, string capability, CancellationToken cancel = default) =>
        handle.ApplyAsync(new CapabilityMessages.RevokeKnown(from, Given.NotNull(capability)), cancel);

    /// <summary>Whether an identity holds a capability, as known here.</summary>
    public Task<bool> HasAsync(KeyId who, string capability, CancellationToken cancel = default) =>
        handle.AskAsync<bool>(new CapabilityMessages.HasCapability(who, Given.NotNull(capability)), null, cancel);

    /// <summary>Waits until something of the object is here: at once for all but a followed one.</summary>
    /// <param name="cancel">Ends the wait; the object stays followed.</param>
    /// <exception cref="HhsException">The object is no capability object.</exception>
    public Task WhenHereAsync(CancellationToken cancel = default) => handle.WhenHereAsync(cancel);

    /// <summary>Who is known and who holds what, as known here.</summary>
    public Task<CapabilityContents> ContentsAsync(CancellationToken cancel = default) =>
        handle.AskAsync<CapabilityContents>(new CapabilityMessages.Contents(), null, cancel);
}
