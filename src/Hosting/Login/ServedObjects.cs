using Hhs.Actors.Audiences;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Protocols.Invitation;

namespace Hhs.Hosting;

/// <summary>
/// Opens and creates the replicated objects that a server shares with its logged-in users.
/// A new object is hidden from all peers, and every write needs a permission.
/// </summary>
/// <remarks>
/// An object's id is derived from the node's key and the collection's name. So all nodes of a cluster create the same object for a name.
/// A server that has lost its data but kept its key also creates the same object again.
/// </remarks>
internal sealed class ServedObjects(HostedNode host, IEnumerable<ServedName> names) : INamedObjects
{
    /// <summary>The app's access callback, or null if the app has not called <c>MapHhs</c>.</summary>
    public AccessCallback? Callback { get; set; }

    // Returns the registration that covers a collection name, or null. Only names in Unicode normal form are accepted.
    // Another form of a name would open the same object, but the app's access callback might not recognize the name.
    public ServedName? Find(string name) =>
        LocalNames.WhyInvalid(name) is null && NameNormalizer.Composed(name) == name ? names.FirstOrDefault(served => served.Covers(name)) : null;

    public bool IsServed(string name) => RegistrationOf(name) is not null;

    public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var node = await host.NodeAsync(cancel).ConfigureAwait(false);
        var served = isPrivate ? null : RegistrationOf(name);
        if (served is { Kind: ServedSpace.Kind }) create = seed => served.Create(seed, node.PublicKey);
        if (served is not null && LocalNames.WhyInvalid(name) is null && await node.Objects.IdOfAsync(name, cancel).ConfigureAwait(false) is null)
        {
            var payloads = PayloadsOf(node, name, served, create);
            new LoginRecords(node.Journal).SetName(IdOf(payloads[^1]), NameNormalizer.Composed(name));
            foreach (var payload in payloads)
            {
                await node.Peers.OfferToAsync(IdOf(payload), new Audience.Keys([node.KeyId]), cancel).ConfigureAwait(false);
                await node.Objects.CreateAsync(payload, cancel: cancel).ConfigureAwait(false);
            }
            await node.Objects.NameAsync(IdOf(payloads[^1]), name, cancel).ConfigureAwait(false);
        }
        return await host.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns the id of the object that stores the write permissions for the collection <paramref name="id"/>.
    /// Returns null if this server did not create the collection for logged-in users, for example because it came from an invitation.
    /// </summary>
    public static ContentHash? PermissionsOf(HhsNode node, ContentHash id, string name, ServedName served)
    {
        var payloads = PayloadsOf(node, name, served, seed => served.Create(seed, node.PublicKey));
        return IdOf(payloads[^1]) == id ? IdOf(payloads[0]) : null;
    }

    public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        host.JoinAsync(invitation, name, part, cancel);

    public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => host.JoinWithItemsAsync(invitation, name, cancel);

    // A single collection without a check is served only if the app has called MapHhs.
    private ServedName? RegistrationOf(string name) =>
        names.FirstOrDefault(one => one.Covers(name) && (Callback is not null || one.IsFamily || one.IsChecked));

    // Returns the create payloads of the permissions and of the data. A space is one object that holds both.
    private static Literal.Map[] PayloadsOf(HhsNode node, string name, ServedName served, Func<string, Literal.Map> create)
    {
        string seed = NodeActor.SeedOf(node.Identity, NameNormalizer.Composed(name));
        if (served.Kind == ServedSpace.Kind) return [create(seed)];
        const string write = WriterMessages.Permission;
        var permissions = CapabilityPayloads.Create(CapabilityType.Ours, seed, [node.PublicKey], new Dictionary<string, string[]> { [write] = [] });
        var rules = new AuthorityRules($"{IdOf(permissions)}", new Dictionary<string, string> { [AuthorityRules.All] = write }, [], RefAdvanceCreators: true);
        return [permissions, rules.WriteTo(create(seed))];
    }

    private static ContentHash IdOf(Literal.Map create) => TypeRegistry.BuiltIn.CreateEntry(create, null).Hash;
}
