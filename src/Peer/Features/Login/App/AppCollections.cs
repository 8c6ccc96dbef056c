using System.Collections.Concurrent;
using System.Runtime.Versioning;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Peer.Login;
using Hhs.Protocols.Invitation;

namespace Hhs.Peer.App;

/// <summary>Opens the server's collections for an <see cref="HhsPeer"/>. It keeps nothing for a name that is open or closed.</summary>
/// <remarks>It never creates an object. Otherwise a name that is closed during its opening would become a local collection, which never syncs.</remarks>
[UnsupportedOSPlatform("browser")]
internal sealed class AppCollections(HhsPeer app)
{
    // The kind of each name that the app has asked for, until the name is opened.
    private readonly ConcurrentDictionary<string, string> _pending = new(StringComparer.Ordinal);

    /// <summary>The names that the app has asked for, but has not used yet. A sync on demand fetches them.</summary>
    public IEnumerable<string> Pending => _pending.Keys;

    /// <summary>Returns the resolver for one kind of collection, such as "map".</summary>
    public INamedObjects Of(string kind) => new Resolver(app, kind);

    public void AddPending(string name, string kind) => _pending[NameNormalizer.Composed(name)] = kind;

    public void RemovePending(string name) => _pending.TryRemove(NameNormalizer.Composed(name), out _);

    /// <summary>Records that a name is open, and throws if the app expects another kind of collection than the server has.</summary>
    public void OnOpened(string name, string kind, string? expected)
    {
        expected ??= _pending.GetValueOrDefault(NameNormalizer.Composed(name), kind);
        if (expected != kind) throw HhsException.Invalid($"'{name}' is a {kind} at the server, and not a {expected}");
        RemovePending(name);
    }

    public static HhsException TakesNoInvitation(string? name) =>
        HhsException.Invalid($"'{name}' belongs to the server, and takes no invitation: join with a private collection");

    private sealed class Resolver(HhsPeer app, string kind) : INamedObjects
    {
        public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
        {
            var peer = await app.OpenAtServerAsync(cancel).ConfigureAwait(false);
            while (true)
            {
                await app.OpenServerCollectionAsync(peer, name, kind, cancel).ConfigureAwait(false);
                var bound = await peer.Loop.GetAsync(() => BindAsync(peer, peer.Login.Find(NameNormalizer.Composed(name)))).ConfigureAwait(false);
                if (await bound.ConfigureAwait(false) is { } binding) return binding;
            }
        }

        public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
            throw TakesNoInvitation(name);

        public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => throw TakesNoInvitation(name);

        // Runs on the event loop. Returns null if the collection was closed meanwhile.
        private static async Task<NameBinding?> BindAsync(LoopPeer peer, ServerCollection? collection)
        {
            if (collection is null || !peer.Login.States.IsDownloaded(collection)) return null;
            return new(await peer.FollowAsync(collection.Id!.Value).ConfigureAwait(false)) { IsClosed = () => collection.IsRemoved };
        }
    }
}
