using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Opens the server's collections for an <see cref="HhsPeer"/>. It keeps nothing for a name that is open or closed.</summary>
/// <remarks>It never creates an object. Otherwise a name that is closed during its opening would become a local collection, which never syncs.</remarks>
internal sealed class AppCollections(HhsPeer app)
{
    // The kind of each name that the app has asked for, until the name is opened.
    private readonly ConcurrentDictionary<string, string> _pending = new(StringComparer.Ordinal);

    /// <summary>The names that the app has asked for, but has not used yet. A sync on demand fetches them.</summary>
    public IEnumerable<string> Pending => _pending.Keys;

    /// <summary>Returns the resolver for one kind of collection, such as "map".</summary>
    public INamedObjects Of(string kind) => new Resolver(this, kind);

    /// <summary>Returns the resolver of a collection that the server hosts, or null for any other collection.</summary>
    /// <remarks>It adds the name to <see cref="Pending"/>.</remarks>
    public INamedObjects? Find(string name, string kind, bool isPrivate)
    {
        if (LocalNames.WhyInvalid(ArgumentChecks.NotNull(name)) is { } error) throw new ArgumentException(error, nameof(name));
        if (app.Server is null || isPrivate) return null;
        _pending[NameNormalizer.Composed(name)] = kind;
        return Of(kind);
    }

    /// <summary>Opens the store for a call that needs the server.</summary>
    public ConfiguredTaskAwaitable<LoopPeer> OpenStoreAsync(CancellationToken cancel)
    {
        RequireServer();
        return app.Lifetime.OpenForUserAsync(cancel);
    }

    /// <summary>Opens the store for a call that needs the server's list of a family.</summary>
    public async Task<LoopPeer> OpenForFamilyAsync(CancellationToken cancel)
    {
        RequireServer();
        var running = await app.Lifetime.OpenAsync(cancel);
        // A new device cannot dial without the server's key, so it must repeat a request for that key that has failed.
        if (running.Peer.Login is { IsDialling: false, Error: not null }) await running.Server!.CheckLoginAsync(running.Peer, cancel).ConfigureAwait(false);
        return await OpenStoreAsync(cancel);
    }

    /// <summary>Opens a collection, and returns its id. A collection that is already stored opens without the network.</summary>
    /// <exception cref="HhsException">The server refuses the name, or has another kind of collection than the app expects.</exception>
    public async Task<ContentHash> OpenAsync(string name, string? expectedKind, CancellationToken cancel)
    {
        RequireServer();
        var running = await app.Lifetime.OpenAsync(cancel);
        bool isStored = new LocalNames(running.Peer.Journal).TryFind(name, out _);
        if (!isStored) await running.Server!.RetryIfFailedAsync(running.Peer, cancel).ConfigureAwait(false);
        var (id, kind) = await running.Peer.Login.OpenAsync(NameNormalizer.Composed(name), cancel).ConfigureAwait(false);
        expectedKind ??= _pending.GetValueOrDefault(NameNormalizer.Composed(name), kind);
        if (expectedKind != kind) throw HhsException.Invalid($"'{name}' is a {kind} at the server, and not a {expectedKind}");
        RemovePending(name);
        return id;
    }

    /// <inheritdoc cref="HhsPeer.CloseCollectionAsync"/>
    public Task CloseAsync(string name, CancellationToken cancel) => Scope.RunAsync(async stop =>
    {
        ArgumentNullException.ThrowIfNull(name);
        var peer = await OpenStoreAsync(stop);
        await peer.Login.Closer.CloseAsync(NameNormalizer.Composed(name), stop).ConfigureAwait(false);
        RemovePending(name);
    }, cancel);

    public void RequireServer()
    {
        if (app.Server is null) throw HhsException.Invalid("this peer has no Server");
    }

    /// <summary>Throws if a name that is about to take an invitation belongs to the server.</summary>
    /// <remarks>A name that is already open needs no check, because a private collection refuses to open an unencrypted object.</remarks>
    public void RequireLocal(string? name)
    {
        if (Pending.Contains(name)) throw TakesNoInvitation(name);
    }

    private CallScope Scope => app.Lifetime.Scope;

    // Loads a stored collection while the server is first asked who is logged in. The caller must still wait for that answer.
    private async Task PreloadAsync(string name, CancellationToken cancel)
    {
        RequireServer();
        var running = await app.Lifetime.OpenAsync(cancel);
        if (!running.Peer.Login.IsDialling && running.Guard!.Refusal is null) await BindAsync(running.Peer, name).ConfigureAwait(false);
    }

    // Loads a collection. Returns null if it is closed, or not downloaded yet.
    private Task<NameBinding?> BindAsync(LoopPeer peer, string name) =>
        peer.Loop.GetAsync(() => BindOnLoopAsync(peer, peer.Login.Find(NameNormalizer.Composed(name)))).Unwrap();

    private async Task<NameBinding?> BindOnLoopAsync(LoopPeer peer, ServerCollection? collection)
    {
        if (collection is null || !peer.Login.States.IsDownloaded(collection)) return null;
        var handle = await peer.FollowAsync(collection.Id!.Value).ConfigureAwait(false);
        return new(Scope.ForApp(handle)) { IsClosed = app.Lifetime.OrOutdated(peer, () => collection.IsRemoved) };
    }

    private void RemovePending(string name) => _pending.TryRemove(NameNormalizer.Composed(name), out _);

    private static HhsException TakesNoInvitation(string? name) =>
        HhsException.Invalid($"'{name}' belongs to the server, and takes no invitation: join with a private collection");

    private sealed class Resolver(AppCollections collections, string kind) : INamedObjects
    {
        public CallScope Scope => collections.Scope;

        public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
        {
            await collections.PreloadAsync(name, cancel).ConfigureAwait(false);
            var peer = await collections.OpenStoreAsync(cancel);
            while (true)
            {
                await collections.OpenAsync(name, kind, cancel).ConfigureAwait(false);
                if (await collections.BindAsync(peer, name).ConfigureAwait(false) is { } binding) return binding;
            }
        }

        public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
            throw TakesNoInvitation(name);

        public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => throw TakesNoInvitation(name);
    }
}
