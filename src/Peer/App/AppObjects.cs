using System.Diagnostics.CodeAnalysis;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Model.Types.Authority;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Connects an app's local collections, attachments, devices and members to its peer. Each of their calls awaits the opening of the store.</summary>
internal sealed class AppObjects(HhsPeer app) : INamedObjects
{
    public CallScope Scope => app.Lifetime.Scope;

    public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        var peer = await app.Lifetime.OpenForUserAsync(cancel);
        return await peer.Device.OpenAsync(name, CreateAndWarn, isPrivate, cancel).ConfigureAwait(false);

        Literal.Map CreateAndWarn(string seed)
        {
            if (!isPrivate && app is { Server: not null, Peers.Count: 0, Via.Count: 0 })
            {
                ((IObjectHost)peer).Warn($"'{name}' stays on this device, because this call does not use your Server. "
                    + "To open the server's data, use Map, List, Log, TextAsync or ServerSpaceAsync");
            }
            return create(seed);
        }
    }

    public async Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel)
    {
        app.ServerCollections.RequireLocal(name);
        var running = await app.Lifetime.OpenAsync(cancel);
        return await running.Peer.Device.JoinAsync(invitation, name, part, cancel).ConfigureAwait(false);
    }

    public async Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel)
    {
        app.ServerCollections.RequireLocal(name);
        var running = await app.Lifetime.OpenAsync(cancel);
        await running.Peer.Device.JoinWithItemsAsync(invitation, name, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns the resolver for one name whose object must have permissions.</summary>
    public INamedObjects Protect(AuthorityRules? authority) =>
        new ProtectedNames(async cancel => (await app.Lifetime.OpenForUserAsync(cancel)).Device, authority) { Scope = Scope };

    /// <summary>Like <see cref="Protect"/>, for a map, list, log or text. With a server, such a name means the server's collection.</summary>
    public INamedObjects ProtectCollection(string name, AuthorityRules authority)
    {
        ArgumentNullException.ThrowIfNull(authority);
        if (LocalNames.WhyInvalid(ArgumentChecks.NotNull(name)) is { } error) throw new ArgumentException(error, nameof(name));
        if (app.Server is not null) throw new InvalidOperationException($"'{name}' takes no authority, because your server decides who may write it");
        return Protect(authority);
    }

    public AttachmentStore CreateAttachments()
    {
        app.Lifetime.OpenInBackground();
        return new(async cancel => (await app.Lifetime.OpenAsync(cancel)).Peer, Scope);
    }

    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public UserDevices CreateDevices()
    {
        app.Lifetime.OpenInBackground();
        return new(async cancel =>
        {
            var peer = await app.Lifetime.OpenForUserAsync(cancel);
            return (peer, peer.PrivateIndex);
        }, Scope);
    }

    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public UserGroups CreateGroups()
    {
        app.Lifetime.OpenInBackground();
        return new(async cancel => new((await app.Lifetime.OpenForUserAsync(cancel)).Device)
        {
            ConfiguredPeers = [.. app.Peers.Select(address => new KeyId(AppAddresses.Parse(address).KeyId))],
        }, Scope);
    }

    public PrivateMembers CreateMembers()
    {
        app.Lifetime.OpenInBackground();
        return new(async cancel =>
        {
            var peer = await app.Lifetime.OpenForUserAsync(cancel);
            return (peer, peer);
        }, Scope);
    }
}
