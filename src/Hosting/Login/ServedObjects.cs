using Hhs.Actors.Audiences;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Protocols.Invitation;

namespace Hhs.Hosting;

/// <summary>
/// The name of a collection that logged-in users can open. If <c>IsFamily</c> is true, it is the shared prefix of many such names.
/// <c>Kind</c> is the collection's type as web pages name it, such as "map".
/// </summary>
internal sealed record ServedName(string Name, string Kind, bool IsFamily)
{
    public bool Covers(string name) => IsFamily ? name.Length > Name.Length + 1 && name.StartsWith($"{Name}/", StringComparison.Ordinal) : name == Name;

    public Literal.Map Create(string seed) => Kind switch
    {
        "log" => LogPayloads.Create(seed),
        "text" => TextPayloads.Create(seed),
        _ => RecordPayloads.Create(seed),
    };
}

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

    public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var node = await host.NodeAsync(cancel).ConfigureAwait(false);
        bool isServed = !isPrivate && names.Any(served => served.Covers(name) && (Callback is not null || served.IsFamily));
        if (isServed && LocalNames.WhyInvalid(name) is null && await node.Objects.IdOfAsync(name, cancel).ConfigureAwait(false) is null)
        {
            var payloads = PayloadsOf(node, name, create);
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
    public static ContentHash? PermissionsOf(HhsNode node, ContentHash id, string name, ServedName served) =>
        PayloadsOf(node, name, served.Create) is [var permissions, var governed] && IdOf(governed) == id ? IdOf(permissions) : null;

    public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        host.JoinAsync(invitation, name, part, cancel);

    public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => host.JoinWithItemsAsync(invitation, name, cancel);

    private static Literal.Map[] PayloadsOf(HhsNode node, string name, Func<string, Literal.Map> create)
    {
        string seed = NodeActor.SeedOf(node.Identity, NameNormalizer.Composed(name));
        const string write = WriterMessages.Permission;
        var permissions = CapabilityPayloads.Create(CapabilityType.Ours, seed, [node.PublicKey], new Dictionary<string, string[]> { [write] = [] });
        var rules = new AuthorityRules($"{IdOf(permissions)}", new Dictionary<string, string> { [AuthorityRules.All] = write }, [], RefAdvanceCreators: true);
        return [permissions, rules.WriteTo(create(seed))];
    }

    private static ContentHash IdOf(Literal.Map create) => TypeRegistry.BuiltIn.CreateEntry(create, null).Hash;
}
