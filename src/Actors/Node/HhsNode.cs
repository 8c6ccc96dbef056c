using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors.Attachments;
using Hhs.Actors.Audiences;
using Hhs.Actors.BlindRelay;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Private;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Actors.Singletons;
using Hhs.Actors.Telemetry;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>A node that runs inside your app: stores replicated objects, syncs them with peers, and gives you typed handles to them.</summary>
/// <remarks>
/// <para>
/// Start a node with <c>StartAsync</c>, or with <see cref="StartInAsync"/> if you have an actor system. Then open a collection or an object by its
/// local name (<see cref="Map"/>, <see cref="TextAsync"/>), by its id (<c>OpenAsync</c>) or by an invitation (<see cref="JoinAsync"/>).
/// <see cref="Objects"/>, <see cref="Peers"/>, <see cref="Devices"/>, <see cref="Members"/>, <see cref="Attachments"/> and <see cref="Parts"/>
/// group the other operations.
/// </para>
/// <para>
/// This class is a facade. Calls on objects and peers become messages to the <see cref="NodeActor"/>, which supervises the actors for the store, the
/// connections and the objects. An app with its own actors can start that actor from <see cref="Props"/>, and send the messages itself.
/// </para>
/// <para>
/// Threading: you can call the node and its handles from any thread. A write completes after it is stored, and does not wait for peers.
/// </para>
/// <para>
/// Lifetime: handles work as long as their node runs, and throw <see cref="ObjectDisposedException"/> afterwards. <see cref="DisposeAsync"/> gives
/// calls in progress a few seconds to finish, and then closes the connections and the store.
/// </para>
/// <para>
/// Errors: a refused operation throws <see cref="HhsException"/>. A wrong setting, store or address throws an exception whose message says how to fix it.
/// </para>
/// </remarks>
public sealed partial class HhsNode : IAsyncDisposable, IDeviceHost
{
    private readonly NodeClient _client;
    private readonly NodeProtocol.Ready _ready;
    private readonly HhsSettings _settings;
    private readonly bool _borrowed;
    private readonly NodeAttachments _attachments;
    private bool _ownsSystem;

    private HhsNode(NodeClient link, NodeProtocol.Ready ready, HhsSettings settings, Device? borrowed = null)
    {
        (_client, _ready, _settings, _borrowed) = (link, ready, settings, borrowed is not null);
        Scheduler = new(link.System, ready.Journal);
        _attachments = new(link, ready, settings, Scheduler);
        Device = borrowed ?? new(this, _attachments.CreateSetup(this));
        link.Facade ??= this;
    }

    // The following members start and stop the node.

    /// <summary>Returns the props of a node, so that your app can start the node as a child of its own actor.</summary>
    /// <remarks>
    /// The node adds the dispatchers of <see cref="HhsSettings.Reference"/> to the actor system, unless the system already configures them.
    /// </remarks>
    public static Props Props(HhsSettings settings) => NodeActor.Props(ArgumentChecks.NotNull(settings));

    /// <summary>Starts a node in its own actor system. The task completes when the node listens.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="config">Additional configuration for the actor system (logging, dispatchers), or null for the defaults.</param>
    /// <param name="cancel">Cancels the start.</param>
    /// <exception cref="JournalException">The store cannot be opened.</exception>
    /// <exception cref="Transport.TransportException">The node cannot listen on one of its addresses.</exception>
    /// <exception cref="IdentityFileException">The identity file cannot be used.</exception>
    public static Task<HhsNode> StartAsync(HhsSettings settings, [Optional] Config? config, CancellationToken cancel) =>
        StartAsync(ArgumentChecks.NotNull(settings), config ?? Config.Empty, ActorSystemSetup.Empty, cancel);

    /// <summary>Starts a node in its own actor system, with an Akka setup for options that a configuration cannot express.</summary>
    internal static async Task<HhsNode> StartAsync(HhsSettings settings, Config config, ActorSystemSetup setup, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        bool usesAkkaPersistence = settings.Journal.Provider == JournalProvider.AkkaPersistence;
        var defaults = usesAkkaPersistence ? AkkaPersistenceSettings.Dispatcher.WithFallback(OwnSystemConfig) : OwnSystemConfig;
        config = config.WithFallback(defaults).WithFallback(HhsSettings.Reference);
        // Pass no ActorSystemSetup unless one is needed.
        // With a setup, Akka also reads the unused app.config of .NET Framework, which delays the start by a tenth of a second.
        var system = setup == ActorSystemSetup.Empty
            ? ActorSystem.Create("hhs", config)
            : ActorSystem.Create("hhs", setup.And(BootstrapSetup.Create().WithConfig(config)));
        try
        {
            var node = await StartNodeAsync(system, settings, cancel).ConfigureAwait(false);
            node._ownsSystem = true;
            return node;
        }
        catch
        {
            await system.Terminate().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Starts a node in an existing actor system, as the actor <c>/user/hhs</c>. The task completes when the node listens.</summary>
    /// <remarks>Disposing of the node leaves the system running. When the system terminates, the node stops too.</remarks>
    /// <param name="system">The app's actor system. The node writes to its log.</param>
    /// <param name="settings">The node's settings.</param>
    /// <param name="cancel">Cancels the start, and stops the node.</param>
    /// <exception cref="JournalException">The store cannot be opened.</exception>
    /// <exception cref="Transport.TransportException">The node cannot listen on one of its addresses.</exception>
    /// <exception cref="IdentityFileException">The identity file cannot be used.</exception>
    public static async Task<HhsNode> StartInAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        var node = await StartNodeAsync(ArgumentChecks.NotNull(system), ArgumentChecks.NotNull(settings), cancel).ConfigureAwait(false);
        node._client.FinishBeforeSystemEnds();
        return node;
    }

    private static async Task<HhsNode> StartNodeAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel)
    {
        if (!settings.IsOffline)
        {
            ZeroMetrics.OfCore();
            NodeFeatures.InitializeMetrics();
        }
        var node = system.ActorOf(NodeActor.Props(settings with { StartCancellation = cancel }), "hhs");
        var link = new NodeClient(system, node, settings.Objects.FetchTimeout)
        {
            OwnName = settings.Name,
            IsShared = settings.Singletons.IsShared,
        };
        try
        {
            object answer = await node.Ask(NodeProtocol.GetReady.Instance, cancel).ConfigureAwait(false);
            if (answer is Status.Failure failure) throw failure.Cause;
            var started = new HhsNode(link, (NodeProtocol.Ready)answer, settings);
            started._attachments.Start(started.Kept);
            started.Device.Start(!settings.IsOffline, link.WhenStopped);
            return started;
        }
        catch
        {
            await link.StopNodeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the reason why this node should not get requests at the moment, or null if it is ready. Use it for health checks.</summary>
    /// <remarks>A node is not ready if its store accepts no writes, if it is not up in its cluster, or if it has stopped.</remarks>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancel = default)
    {
        try
        {
            return (await _client.AskAsync<NodeProtocol.Readiness>(NodeProtocol.GetReadiness.Instance, null, cancel).ConfigureAwait(false)).WhyNot;
        }
        catch (ObjectDisposedException)
        {
            return "the node has been stopped";
        }
        catch (HhsException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Returns a reference to this node for code that must not stop it. Disposing of that reference does nothing.</summary>
    public HhsNode Borrow() => new(_client, _ready, _settings, Device);

    /// <summary>
    /// Stops the node and closes its connections. Calls in progress get up to five seconds to finish, and all acknowledged writes are stored.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_borrowed) return;
        await Device.StopAsync(async () =>
        {
            await _client.WaitForPendingCallsAsync().ConfigureAwait(false);
            Journal.Server?.Outage.EndWaits();
        }).ConfigureAwait(false);
        await _attachments.LastWork.ConfigureAwait(false);   // Finish the queued attachment work, because the store is closed next.
        // If the node owns the actor system, terminate the system instead of stopping the node first.
        // The system then leaves its cluster, if it has one, while the node can still hand its objects over to other nodes.
        // The node's actors stop with the system.
        await (_ownsSystem ? _client.System.Terminate() : _client.StopNodeAsync()).ConfigureAwait(false);
    }

    /// <summary>Throws <see cref="ObjectDisposedException"/> if the node has stopped.</summary>
    internal void ThrowIfStopped() => _client.ThrowIfStopped();

    /// <summary>Ends every stream through which the app observes an object's changes. The node keeps running.</summary>
    internal void EndChanges() => _client.EndChanges();

    /// <summary>Lets the node stop without waiting for calls in progress. In a cluster, such a call may have been lost and never complete.</summary>
    internal void AbandonCalls() => _client.AreCallsAbandoned = true;

    // The following members expose the node's keys, its store, and its groups of operations.

    /// <summary>The id of the node's key. Peers use it to verify that they are connected to this node.</summary>
    public KeyId KeyId => _ready.KeyId;

    /// <summary>The node's public key. Other users need it to give this node permissions.</summary>
    public PublicKey PublicKey => _ready.PublicKey;

    /// <summary>The node's signing key, for code that signs outside the node's actors.</summary>
    internal SecretKey Identity => _ready.Identity;

    /// <summary>The node's store. Use it only to read, and to store settings.</summary>
    public IJournal Journal => _ready.Journal;

    /// <summary>Runs work that calls the store.</summary>
    internal StoreScheduler Scheduler { get; }

    /// <summary>The actor system that the node runs in.</summary>
    public ActorSystem System => _client.System;

    /// <summary>Lists, names and deletes the objects of this node, and creates objects without a name.</summary>
    public NodeObjects Objects => field ??= new(this, _client);

    /// <summary>Connects to peers, blocks them, and manages the allow lists of objects.</summary>
    public NodePeers Peers => field ??= new(_client, _ready);

    /// <summary>Manages your devices and your recovery phrase.</summary>
    public UserDevices Devices => field ??= new(this, PrivateIndex, ThrowIfStopped);

    /// <summary>
    /// Manages the members (users) of end-to-end encrypted objects. It gives members names, and undoes a member's changes after a removal or a theft.
    /// </summary>
    public PrivateMembers Members => field ??= new(this, _client, ThrowIfStopped);

    /// <summary>
    /// Manages the local names of objects, the invitations that were accepted, and background work.
    /// Copies of this node made by <c>Borrow</c> use the same instance.
    /// </summary>
    internal Device Device { get; }

    /// <summary>Whether this node belongs to a cluster, whose nodes share one store.</summary>
    internal bool IsShared => _settings.Singletons.IsShared;

    /// <summary>Returns the tree of the node's actors, with the purpose, phase, mailbox size and restart count of each actor.</summary>
    /// <remarks>This method sends no message to any actor, so it returns at once and adds no load, even on a busy node.</remarks>
    /// <param name="path">
    /// The actor to start from, relative to the node, such as <c>mesh</c> or <c>objects/ID</c>. A leading <c>/</c> starts at the actor system's root.
    /// You can shorten a name to a unique prefix of at least 6 characters.
    /// </param>
    /// <param name="most">The maximum number of children to list for each actor. Further children are only counted.</param>
    /// <returns>The actor and its children, or null if there is no such actor. A passivated object has no actor.</returns>
    public ActorInfo? Actors(string path = "", int most = 20) =>
        ActorTree.Read(ArgumentChecks.NotNull(path).StartsWith('/') ? ((ExtendedActorSystem)System).Provider.RootGuardian : _client.Node, path, most);

    // The following methods return collections of the app's own types by name. HhsPeer has the same methods.
    // They are synchronous, so that the constructor of an actor or a service can call them.

    /// <summary>Returns the map with the given local name. The map is opened or created on its first use. Other users join it with an invitation.</summary>
    /// <remarks>
    /// Reuse the returned instance, because calls keep their order only within one instance.
    /// Its calls throw <see cref="HhsException"/> if the name belongs to another type, or to an unencrypted object although you asked for a private one.
    /// </remarks>
    /// <param name="name">The collection's name on this node. The <c>hhs</c> tool uses the same name.</param>
    /// <param name="type">Source-generated JSON metadata of the item type (<c>AppJson.Default.Todo</c>), or null to use reflection.</param>
    /// <param name="isPrivate">
    /// Whether the collection is end-to-end encrypted. Your other devices find it by its name; other people need an invitation.
    /// </param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    public IReplicatedMap<T> Map<T>(string name, JsonTypeInfo<T>? type = null, bool isPrivate = false) where T : notnull =>
        new ReplicatedMap<T>(RequireValidName(name), Device, new(type), isPrivate);

    /// <summary>Returns the ordered list with the given local name. The list is opened or created on its first use.</summary>
    /// <inheritdoc cref="Map"/>
    public IReplicatedList<T> List<T>(string name, JsonTypeInfo<T>? type = null, bool isPrivate = false) where T : notnull =>
        new ReplicatedList<T>(RequireValidName(name), Device, new(type), isPrivate);

    /// <summary>Returns the append-only log with the given local name. The log is opened or created on its first use.</summary>
    /// <inheritdoc cref="Map"/>
    public IReplicatedLog<T> Log<T>(string name, JsonTypeInfo<T>? type = null, bool isPrivate = false) where T : notnull =>
        new ReplicatedLog<T>(RequireValidName(name), Device, new(type), isPrivate);

    private static string RequireValidName(string name) =>
        LocalNames.WhyInvalid(ArgumentChecks.NotNull(name)) is { } error ? throw new ArgumentException(error, nameof(name)) : name;

    // The following methods also open the collection at once. Editors hide them, so that apps see one way to open a collection.
    // The overloads with `isPrivate` have a lower priority.
    // Otherwise the call MapAsync<T>(name, default) could bind `default` to `isPrivate`.

    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [EditorBrowsable(Never)]
    public Task<IReplicatedMap<T>> MapAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        MapAsync(name, isPrivate: false, type, cancel);

    /// <summary>Like <see cref="Map"/>, but opens or creates the map at once.</summary>
    /// <param name="name">The collection's name on this node. The <c>hhs</c> tool uses the same name.</param>
    /// <param name="isPrivate">
    /// Whether the collection is end-to-end encrypted. Your other devices find it by its name; other people need an invitation.
    /// </param>
    /// <param name="type">Source-generated JSON metadata of the item type (<c>AppJson.Default.Todo</c>), or null to use reflection.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// The name belongs to an object of another type, or to an unencrypted object although you asked for a private one.
    /// </exception>
    [OverloadResolutionPriority(-1)]
    [EditorBrowsable(Never)]
    public async Task<IReplicatedMap<T>> MapAsync<T>(
        string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var map = new ReplicatedMap<T>(name, Device, new(type), isPrivate);
        // The first query loads the object from disk, which is slow. Run a dummy query now, so that the app's first real query is fast.
        await CollectionObject.OrDefaultAsync(map.GetAsync("", cancel)).ConfigureAwait(false);
        return map;
    }

    /// <inheritdoc cref="ListAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [EditorBrowsable(Never)]
    public Task<IReplicatedList<T>> ListAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        ListAsync(name, isPrivate: false, type, cancel);

    /// <summary>Like <see cref="List"/>, but opens or creates the list at once.</summary>
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    [EditorBrowsable(Never)]
    public async Task<IReplicatedList<T>> ListAsync<T>(
        string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var list = new ReplicatedList<T>(name, Device, new(type), isPrivate);
        await CollectionObject.OrDefaultAsync(list.Items.GetAsync("", cancel)).ConfigureAwait(false);
        return list;
    }

    /// <inheritdoc cref="LogAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [EditorBrowsable(Never)]
    public Task<IReplicatedLog<T>> LogAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        LogAsync(name, isPrivate: false, type, cancel);

    /// <summary>Like <see cref="Log"/>, but opens or creates the log at once.</summary>
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    [EditorBrowsable(Never)]
    public async Task<IReplicatedLog<T>> LogAsync<T>(
        string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var log = new ReplicatedLog<T>(name, Device, new(type), isPrivate);
        await CollectionObject.OrDefaultAsync(log.CountAsync(cancel)).ConfigureAwait(false);
        return log;
    }

    /// <summary>Opens the space with the given local name, or creates it if the name is new. A space groups objects for transactions.</summary>
    /// <remarks>Other users join the space with an invitation.</remarks>
    /// <typeparam name="T">A class whose constructor takes the objects of the space (its members): see <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="name">The space's name on this node. The <c>hhs</c> tool uses the same name.</param>
    /// <param name="types">Source-generated JSON metadata of the item types (<c>AppJson.Default</c>), or null to use reflection.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The class declares no members, or its constructor takes something that is not a member.</exception>
    /// <exception cref="HhsException">The name of the space or of a member belongs to another type, or a map's items have a <c>[Counter]</c>.</exception>
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(
        string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, Device, _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    // Objects of each built-in type, by their local names. Source: docs/types/README.md.

    /// <summary>Returns a random string to pass as the seed when you create an object. The object then gets a unique id that cannot be guessed.</summary>
    public static string NewSeed() => SystemRandom.NewSeed();

    /// <summary>Opens the shared text with the given local name, or creates it if the name is new.</summary>
    /// <remarks>
    /// Initial contents, options and the authority apply only if the object is created.
    /// The handle keeps referring to the same object, even if the name is later given to another object.
    /// </remarks>
    /// <param name="name">The object's name on this node. The <c>hhs</c> tool uses the same name.</param>
    /// <param name="isPrivate">
    /// Whether the object is end-to-end encrypted, so that only its members can read it. Your other devices find it by its name.
    /// </param>
    /// <param name="authority">Access rules: see <see cref="CapabilitiesHandle.Require"/>. With null, anybody who knows the id may do anything.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">
    /// The name belongs to an object of another type, or to an unencrypted object although you asked for a private one.
    /// </exception>
    public Task<TextHandle> TextAsync(
        string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<TextHandle>(Device, name, TextPayloads.Create, isPrivate, authority, cancel);

    /// <summary>Opens or creates the sequence with the given local name. A sequence is a list of JSON values.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SequenceHandle> SequenceAsync(
        string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<SequenceHandle>(Device, name, SequencePayloads.Create, isPrivate, authority, cancel);

    /// <summary>Opens or creates the log of JSON values with the given local name.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<LogHandle> LogAsync(
        string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<LogHandle>(Device, name, LogPayloads.Create, isPrivate, authority, cancel);

    /// <summary>Opens or creates the counter with the given local name. A new counter starts at <paramref name="initial"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<CounterHandle> CounterAsync(
        string name, long initial = 0, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<CounterHandle>(Device, name, seed => CounterPayloads.Create(seed, initial), isPrivate, authority, cancel);

    /// <summary>
    /// Opens or creates the register with the given local name. A new register holds <paramref name="initial"/>, or no value if that is null.
    /// </summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<RegisterHandle> RegisterAsync(
        string name, Literal? initial = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<RegisterHandle>(Device, name, seed => RegisterPayloads.Create(seed, initial), isPrivate, authority, cancel);

    /// <summary>Opens or creates the grow-only set with the given local name. A new set contains the elements of <paramref name="initial"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<GrowSetHandle> GrowSetAsync(
        string name, IReadOnlyList<Literal>? initial = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<GrowSetHandle>(Device, name, seed => GrowSetPayloads.Create(seed, [.. initial ?? []]), isPrivate, authority, cancel);

    /// <summary>
    /// Opens or creates the record with the given local name.
    /// A record with a <paramref name="schema"/> refuses fields that are not in the schema, unless <paramref name="isOpen"/> is true.
    /// </summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<RecordHandle> RecordAsync(
        string name, Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false,
        bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<RecordHandle>(Device, name, seed => RecordPayloads.Create(seed, initial, schema, isOpen), isPrivate, authority, cancel);

    /// <summary>
    /// Opens or creates the set with the given local name.
    /// For a new set, <paramref name="options"/> changes the defaults: <c>set => set with { ... }</c>.
    /// </summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SetHandle> SetAsync(
        string name, Func<SetOptions, SetOptions>? options = null, bool isPrivate = false, AuthorityRules? authority = null,
        CancellationToken cancel = default) => TypedHandles.NamedAsync<SetHandle>(
            Device, name, seed => SetPayloads.Create(ApplyOptions(new() { Seed = seed, Authority = authority }, options), false), isPrivate, null, cancel);

    /// <summary>
    /// Opens or creates the space (a group of objects that transactions can change together) with the given local name.
    /// A new space has you as its creator, and <paramref name="options"/> changes its default settings.
    /// </summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SpaceHandle> SpaceAsync(
        string name, Func<SpaceOptions, SpaceOptions>? options = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<SpaceHandle>(
            Device, name, seed => SpacePayloads.Create(ApplyOptions(new() { Seed = seed, Creators = [PublicKey] }, options)), isPrivate: false, null, cancel);

    /// <summary>Opens the permissions object with the given local name. If the name is new, creates the object with you as its creator.</summary>
    /// <param name="name">The object's name on this node. The <c>hhs</c> tool uses the same name.</param>
    /// <param name="capabilities">For a new object: maps each permission to the names of the permissions that manage it, or to <c>creator</c>.</param>
    /// <param name="forOriginals">
    /// True creates the type that the TypeScript version understands (docs/internals/peer-details.md#permissions-with-the-typescript-version).
    /// </param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The name belongs to an object of another type.</exception>
    public Task<CapabilitiesHandle> CapabilitiesAsync(
        string name, IReadOnlyDictionary<string, string[]>? capabilities = null, bool forOriginals = false, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<CapabilitiesHandle>(Device, name, seed => CapabilityPayloads.Create(
            forOriginals ? CapabilityType.Original : CapabilityType.Ours, seed, [PublicKey], capabilities ?? new Dictionary<string, string[]>()),
            isPrivate: false, null, cancel);

    private static T ApplyOptions<T>(T defaults, Func<T, T>? options) => options is null ? defaults : options(defaults);

    // The following methods open, follow and create objects by their ids.

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<ObjectHandle> OpenAsync(ContentHash id) => OpenAsync(id, CancellationToken.None);

    /// <summary>Opens an object from the local store, or fetches it from a peer. The handle is returned before all entries have arrived.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="cancel">Cancels the wait for peers.</param>
    /// <exception cref="HhsException">
    /// No peer supplied the object in time, or the object's type does not match the handle.
    /// Use <see cref="FollowAsync(ContentHash, CancellationToken)"/> to wait without a timeout.
    /// </exception>
    public Task<ObjectHandle> OpenAsync(ContentHash id, CancellationToken cancel) => OpenAsync(id, "", cancel);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    /// <typeparam name="THandle">The handle class for the object's type, such as <see cref="TextHandle"/>.</typeparam>
    public async Task<THandle> OpenAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var handle = await OpenAsync(id, TypedHandles.TypeIdOf<THandle>(), cancel).ConfigureAwait(false);
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    /// <summary>Returns a handle at once, even if the object is not on this node yet. The node fetches the object when a connected peer has it.</summary>
    /// <remarks>
    /// Until then, reads and writes throw <see cref="ObjectNotHereException"/>, and <see cref="ObjectHandle.WhenHereAsync"/> waits.
    /// The handle's stream of changes begins with the object's full contents.
    /// The node keeps searching until it stops, or until you call <see cref="NodeObjects.Unfollow"/>. After a restart, follow the object again.
    /// </remarks>
    /// <exception cref="HhsException">
    /// Too many followed objects are still missing (<c>hhs.objects.awaited-max</c>), or the object is stored and its type does not match the handle.
    /// </exception>
    public Task<ObjectHandle> FollowAsync(ContentHash id, CancellationToken cancel = default) => FollowAsync(id, "", cancel);

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    /// <typeparam name="THandle">The handle class for the object's type, such as <see cref="TextHandle"/>.</typeparam>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var handle = await FollowAsync(id, TypedHandles.TypeIdOf<THandle>(), cancel).ConfigureAwait(false);
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    private async Task<ObjectHandle> OpenAsync(ContentHash id, string type, CancellationToken cancel)
    {
        var timeout = _client.FetchTimeout + NodeClient.ReplyTimeout;
        var status = await _client.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.Open(id), timeout, cancel).ConfigureAwait(false);
        ObjectHandle.RequireType(id, status.TypeId, type);
        return new(_client, id) { TypeId = status.TypeId };
    }

    private async Task<ObjectHandle> FollowAsync(ContentHash id, string type, CancellationToken cancel)
    {
        var handle = new ObjectHandle(_client, id) { ExpectedTypeId = type };
        try
        {
            string typeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
            ObjectHandle.RequireType(id, typeId, type);
            handle.TypeId = typeId;
        }
        catch (ObjectNotHereException)
        {
            await _client.AskAsync<Status.Success>(new AwaitedActor.Await(id), cancel: cancel).ConfigureAwait(false);
        }
        return handle;
    }

    internal async Task<ObjectHandle> CreateAsync(ObjectsProtocol.Create create, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(create.Payload, "createPayload");
        if (create.IsPrivate && PrivateObjects.WhyNotPrivate(create.Payload, _settings.Types) is { } why) throw new HhsException(why);
        var applied = await _client.AskAsync<ObjectProtocol.Applied>(create, cancel: cancel).ConfigureAwait(false);
        if (create.IsPrivate) PrivateIndex.RequestUpdate();
        return new(_client, applied.Entry) { TypeId = create.Payload.Text("type") ?? "" };
    }

    /// <summary>Imports entries, for example from a file, and validates them like a peer's. Returns the hash of the last entry that was stored.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="entries">The entries, in topological order.</param>
    /// <param name="rules">The object's rule set, in the form of <see cref="Model.Types.Replica.StoredRuleSetName"/>, or null if it is unknown.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The first entry is refused, or cannot be stored.</exception>
    internal async Task<ContentHash> TakeAsync(ContentHash id, IReadOnlyList<Entry> entries, string? rules, CancellationToken cancel) =>
        (await _client.AskAsync<ObjectProtocol.Applied>(id, new ObjectProtocol.Take(entries, rules), cancel).ConfigureAwait(false)).Entry;

    // The following members handle invitations and end-to-end encrypted objects. Source: docs/protocol/private.md.

    /// <summary>Joins a shared object with an invitation. The task completes when the object has arrived on this node.</summary>
    /// <remarks>
    /// If the invitation gives access to a private object, this device becomes a member that can read or write. Any connected peer with the log is enough.
    /// To get a typed handle, pass the object's id to <see cref="FollowAsync{THandle}"/>.
    /// </remarks>
    /// <param name="invitation">
    /// The link or words from <see cref="ObjectHandle.InviteAsync(MemberRight, int, TimeSpan?, CancellationToken)"/> or from <c>hhs share</c>.
    /// </param>
    /// <param name="cancel">Cancels the wait. The node keeps following the object.</param>
    /// <exception cref="HhsException">The text is not an invitation, or the invitation is no longer valid.</exception>
    public Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(invitation);
        ThrowIfStopped();
        return JoinedAsync();

        async Task<ObjectHandle> JoinedAsync() => await Device.JoinAsMemberAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);
    }

    /// <summary>Finds other peers that hold an object. An invitation lists their addresses if this node cannot be dialled.</summary>
    internal InvitationPeers InvitationPeerFinder => new(_client, _settings.Peers);

    /// <summary>
    /// Background task that maintains the encryption keys of private objects while they are passivated, and closes invitations that have
    /// ended. Copies of this node made by <c>Borrow</c> use the same instance.
    /// </summary>
    internal KeyMaintenance KeyUpkeep => Device.Maintenance;

    /// <summary>
    /// Background task that keeps the user's list of private (end-to-end encrypted) objects up to date. The user's devices share that list.
    /// </summary>
    internal PrivateIndexSync PrivateIndex => Device.PrivateIndex;

    /// <summary>Waits briefly until a connected peer has received this node's changes to the given objects and to the user's home object.</summary>
    /// <remarks>
    /// The home object is the encrypted list of a user's devices and private objects. A command-line command calls this method before it exits.
    /// </remarks>
    /// <param name="ids">The objects to wait for, in addition to the home object.</param>
    internal async Task FlushToPeersAsync(IReadOnlyList<ContentHash> ids)
    {
        await PrivateIndex.UpdateAsync().ConfigureAwait(false);
        var stopwatch = Stopwatch.StartNew();
        var idsWithHome = PrivateIndex.Home.Id is { } home && Journal.Contains(home, home) ? ids.Append(home) : ids;
        foreach (var id in idsWithHome)
        {
            var wait = new SyncWait(SyncGoal.PeerHasOurs)
            {
                Timeout = FlushTimeout - stopwatch.Elapsed,
                TimeoutWithoutPeers = PeerJoinTimeout - stopwatch.Elapsed,
            };
            await wait.WaitAsync(await FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Runs the pending maintenance of invitations and of the home object (the user's private list of devices and objects).
    /// A running node does this in the background. A short-lived command-line command calls this method before it exits.
    /// </summary>
    internal async Task RunUpkeepAsync()
    {
        if (PrivateIndex.Home.Id is { } id && Journal.Contains(id, id))
        {
            var home = new ObjectHandle(_client, id);
            await new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = FlushTimeout, TimeoutWithoutPeers = TimeSpan.Zero }.WaitAsync(home).ConfigureAwait(false);
            await home.ApplyAsync(new LinkMessages.Tend()).ConfigureAwait(false);
        }
        await KeyUpkeep.CloseLinksAsync(PeerJoinTimeout).ConfigureAwait(false);
    }

    // The following members handle the node's addresses, peer discovery and relays. Source: docs/operations/connections.md.

    /// <summary>Returns an address that you can give to a peer, so that the peer can connect to this node.</summary>
    /// <remarks>
    /// If the node listens on <c>0.0.0.0</c> or <c>[::]</c>, the host is the announced address, a name in the certificate, or the machine's first address.
    /// </remarks>
    /// <param name="index">The index in <see cref="NodePeers.Listening"/>.</param>
    /// <exception cref="InvalidOperationException">The node does not listen.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The node has no listening address with that index.</exception>
    public PeerAddress Address(int index = 0)
    {
        if (Peers.Listening.Count == 0)
            throw new InvalidOperationException("the node has no address, since it does not listen: give it one in HhsSettings.Listen (hhs.listen)");
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Peers.Listening.Count);
        return AddressesOf(Peers.Listening[index]).First();
    }

    /// <summary>The addresses at which peers can dial this node's listeners.</summary>
    internal IReadOnlyList<PeerAddress> Addresses => [.. Peers.Listening.SelectMany(AddressesOf).Distinct()];

    /// <summary>The addresses of this node to put into an invitation.</summary>
    internal IReadOnlyList<Uri> InvitationAddresses =>
        DialableAddresses.ForInvitation(Peers.Listening, _settings.Announce, _settings.Tls, [.. Peers.Doors.Select(door => door.Endpoint)]);

    /// <summary>
    /// Whether the settings give an explicit address for peers to dial.
    /// Without one, the node can only offer the machine's own IP address, which may be unreachable from outside, as in a container.
    /// </summary>
    internal bool HasExplicitAddress => AnnouncedAddresses.Of(_settings.Announce, Peers.Listening, Peers.Doors).Count > 0;

    /// <summary>
    /// Waits up to three seconds for the peers that this node has dialled to send the addresses of further peers that sync the same objects (peer exchange).
    /// </summary>
    internal Task WhenIntroducedAsync(CancellationToken cancel) =>
        _client.AskAsync<Status.Success>(new PeerExchangeActor.WaitForIntroductions(), cancel: cancel);

    private IEnumerable<PeerAddress> AddressesOf(Uri listening) =>
        DialableAddresses.Of(listening, _settings.Announce, _settings.Tls).Select(address => new PeerAddress(KeyId.Hash, address));

    /// <summary>The trackers that the node was started with.</summary>
    internal IReadOnlyList<TrackerAddress> Trackers => _settings.Trackers;

    /// <summary>Whether local network discovery is on, so that nearby peers find this node without an address.</summary>
    internal bool IsOnLan => _settings is { Lan: true, IsLanForbidden: false } && !LanSwitch.IsOff;

    /// <summary>Returns the peers that were discovered on the local network.</summary>
    internal Task<LocalDiscoveryActor.NearbyNodes> LanPeersAsync(CancellationToken cancel = default) =>
        _client.AskAsync<LocalDiscoveryActor.NearbyNodes>(new LocalDiscoveryActor.GetNearbyNodes(), cancel: cancel);

    /// <summary>
    /// Returns the configured blind relays (servers that forward encrypted connections to this node) that do not work at the moment, each with the reason.
    /// </summary>
    internal Task<BlindRelayStatus[]> BlindRelayErrorsAsync(CancellationToken cancel = default) =>
        _client.AskAsync<BlindRelayStatus[]>(new NodeProtocol.GetBlindRelayErrors(), cancel: cancel);

    /// <summary>Searches the local network for peers that sync an object.</summary>
    internal void SearchLan(ContentHash id, IReadOnlyList<KeyId> keys, bool startDiscovery)
    {
        _client.KnowsPeers = true;
        _client.Node.Tell(new LocalDiscoveryActor.Seek(id, keys, startDiscovery));
    }

    /// <summary>
    /// Returns the objects that this node stores for peers in its role as a relay.
    /// The result also lists the keys of the peers that it refused because it was full.
    /// </summary>
    internal Task<RelayProtocol.Hosted> HostingAsync(CancellationToken cancel = default) =>
        _client.AskAsync<RelayProtocol.Hosted>(RelayProtocol.GetHosted.Instance, cancel: cancel);

    // The following members store and transfer attached files. Source: docs/data/attachments.md and docs/data/attachments.md#automatic-downloads.

    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => field ??= new(this);

    IAttachmentManager IAttachmentHost.Manager => Kept;

    TimeProvider IAttachmentHost.Time => TimeProvider.System;

    TimeSpan IAttachmentHost.FetchTimeout => _client.FetchTimeout;

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => CreateAsync(create, cancel);

    Task<T> IAttachmentHost.AskAsync<T>(ContentHash id, object message, CancellationToken cancel) =>
        _client.AskAsync<T>(id, message, cancel);

    /// <summary>Transfers attachments to and from the node's peers.</summary>
    internal IAttachmentPeers AttachmentPeers => _attachments.Peers;

    /// <summary>
    /// Background task that downloads attachments, offers them to peers, and deletes them. Copies of this node made by <c>Borrow</c> use the same instance.
    /// </summary>
    internal AttachmentManager Kept => Device.Attachments;

    // The following members handle partial copies and signed snapshots of objects. Source: docs/internals/partial-sync.md.

    /// <summary>Fetches, lists and drops partial copies of large objects.</summary>
    public NodeParts Parts => field ??= new(_client, Journal);

    /// <summary>Returns the reason why a requested partial copy has not arrived.</summary>
    internal Task<PartActor.Trouble> PartStatusAsync(ContentHash id, CancellationToken cancel = default) =>
        _client.AskAsync<PartActor.Trouble>(id, PartActor.GetTrouble.Instance, cancel);

    /// <summary>Returns a signed snapshot of the object's current state on this node.</summary>
    /// <exception cref="HhsException">This node has no full copy of the object, or the object's type does not support snapshots.</exception>
    internal async Task<StateClaim> SignSnapshotAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var head = await handle.AskAsync<StateHead>(new StateMessages.GetHead(), null, cancel).ConfigureAwait(false);
        return await _client.AskAsync<StateClaim>(new NodeProtocol.SignSnapshot(head), cancel: cancel).ConfigureAwait(false);
    }

    // The following members serve an app whose own web server accepts the connections of logged-in users, and passes them to this node.

    internal IObjectHost ObjectHost => _client;

    internal ConnectionLimits Limits => _settings.Transport;

    /// <summary>The keep-alive interval of a device's WebSocket. It is zero, which means none, if the session's own pings come as often.</summary>
    internal TimeSpan LoginKeepAlive => _settings.Mesh.PingEvery + _settings.Mesh.CheckEvery <= Limits.KeepAlive ? TimeSpan.Zero : Limits.KeepAlive;

    internal long FetchMax => _settings.Attachments.FetchMax;

    internal void NotifyOtherNodes(ISingletonMessage message)
    {
        foreach (var other in OtherNodes()) other.Tell(message);
    }

    /// <summary>Makes history, authors and changes carry user ids. The function finds the user for an object and a signing key.</summary>
    internal void UseUserIds(Func<ContentHash, KeyId, string?> userIdOf) => _client.UserIdOf = userIdOf;

    /// <summary>Returns whether a name belongs to a family of the hosting app. If so, a missing collection is created, but a missing space is not.</summary>
    internal Task<bool> TryOpenInFamilyAsync(string name) => _settings.TryOpenInFamily?.Invoke(name) ?? Task.FromResult(false);

    /// <summary>The tokens that end a stream, because the node or its host is stopping.</summary>
    internal CancellationToken[] StreamStopTokens => _client.PresenceStopTokens;

    /// <summary>The node's <see cref="NodeActor"/>.</summary>
    internal IActorRef Actor => _client.Node;

    /// <summary>Returns the <see cref="NodeActor"/> of each other node of the cluster.</summary>
    internal IEnumerable<ActorSelection> OtherNodes() =>
        _settings.Singletons.OtherNodes(System).Select(other => System.ActorSelection(_client.Node.Path.ToStringWithAddress(other)));

    // The following members implement the interfaces through which the Device class uses this node.

    string IPersonHost.DeviceName => Environment.MachineName;

    TimeSpan IPersonHost.PeerTimeout => _settings.Objects.FetchTimeout;

    SecretKey IPersonHost.Identity => _ready.Identity;

    async Task<bool> IPersonHost.HasPeersAsync()
    {
        bool knowsPeers = _client.KnowsPeers || _settings.Peers.Count + _settings.Trackers.Count > 0;
        return knowsPeers || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);
    }

    async Task<bool> IPersonHost.IsConnectedAsync() => (await Peers.ListAsync().ConfigureAwait(false)).Count > 0;

    Task<ObjectHandle> IPersonHost.FollowAsync(ContentHash id) => FollowAsync(id);

    Task IPersonHost.ImportAsync(ContentHash id, IReadOnlyList<Entry> entries) => TakeAsync(id, entries, null, CancellationToken.None);

    Task IPersonHost.NameAsync(string name, ContentHash id) => Device.MoveNameAsync(name, id);

    Task IPersonHost.DropAsync(ContentHash id) => Device.DropAsync(id);

    void IPersonHost.Dial(ObjectInvitation invitation)
    {
        if (IsOnLan) SearchLan(invitation.Object, [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))], startDiscovery: false);
        foreach (var peer in ObjectInvitations.PeersOf(invitation)) Peers.Add(peer);
        foreach (var tracker in invitation.Trackers)
        {
            if (TrackerAddress.TryParse(tracker.ToString(), out var address, out _)) Peers.AddTracker(address);
        }
    }

    // Connects to the peers named in an invitation.
    // `isNew` is ignored: a node forgets its peers on restart, so it must also dial them for an invitation that it accepted earlier.
    void IDeviceHost.DialInviters(ObjectInvitation invitation, bool isNew) => ((IPersonHost)this).Dial(invitation);

    void IDeviceHost.ThrowIfStopped() => ThrowIfStopped();

    Task<T> IPersonHost.EnterStoreAsync<T>(Func<Task<T>> work) => Scheduler.EnterAsync(work);

    Task IDeviceHost.WithStoreAsync(Action work, CancellationToken cancel) => Scheduler.CallAsync(work, cancel);

    async Task<ObjectHandle> IDeviceHost.CreateAsync(
        string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        // Refuse to create an encrypted object on demand in a cluster.
        // Its id cannot be derived from its name, so two nodes that got the same request at once would create two different objects.
        if (isPrivate && IsShared)
            throw HhsException.Invalid(
                $"'{name}' does not exist, and a cluster cannot create a private object on demand: create it once with 'hhs create ... {name} --private'");
        // The seed determines the new object's id. In a cluster, derive the seed from the name, so that two nodes that get the same request
        // at once create the same object.
        string seed = IsShared
            ? (await _client.AskAsync<NodeProtocol.Seed>(new NodeProtocol.GetSeed(name), null, cancel).ConfigureAwait(false)).Text
            : NewSeed();
        var request = new ObjectsProtocol.Create(create(seed)) { Rules = rules, IsPrivate = isPrivate };
        // Ignore cancellation here. A cancelled call could still create the object, but the caller would not get to store its name.
        return await CreateAsync(request, CancellationToken.None).ConfigureAwait(false);
    }

    Task<ObjectHandle> IDeviceHost.FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? FollowAsync(id, cancel) : Parts.OpenPartAsync(id, part, cancel);

    async Task<ObjectSources> IDeviceHost.SourcesAsync(ContentHash id, CancellationToken cancel)
    {
        PeerAddress[] addresses = [.. InvitationAddresses.Select(address => new PeerAddress(KeyId.Hash, address))];
        var trackers = new List<InvitedTracker>();
        foreach (var address in Trackers)
        {
            if (!ObjectInvitations.TryEndpoint($"{address.Endpoint}", out var endpoint, out string error)) throw HhsException.Invalid(error);
            trackers.Add(new(address.KeyId?.Hash, endpoint));
        }
        var status = await (await OpenAsync(id, cancel).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false);
        bool isFoundOtherwise = addresses.Length + trackers.Count > 0 || IsOnLan;
        if (!HasExplicitAddress && status.Part is null)
            addresses = [.. addresses, .. await InvitationPeerFinder.FindAsync(id, !isFoundOtherwise, cancel).ConfigureAwait(false)];
        if (addresses.Length > 0 || isFoundOtherwise) return new(status.TypeId, addresses, trackers, IsOnLan);
        throw HhsException.Invalid("an invitation would not work, since no peer of this node has the object: "
            + "have the node listen (hhs.listen), or give it a relay (hhs.peers) or a tracker (hhs.trackers)");
    }

    async Task IDeviceHost.DeleteAsync(ContentHash id)
    {
        Objects.Unfollow(id);
        _client.Node.Tell(new RelayProtocol.Drop(id));
        await _client.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id)).ConfigureAwait(false);
        _client.Node.Tell(new PeerExchangeActor.Forget(id));
        // Delete the object's allow list too. The way to do that is to set it to Everyone.
        // This step comes last, because the list must keep other peers out until the object is gone.
        await Peers.OfferToAsync(id, new Audience.Everyone()).ConfigureAwait(false);
    }

    // Logs expected failures at Info level, and all others as errors.
    // Expected failures can repeat endlessly: a revoked device, for example, gets the same refusal at every attempt.
    void IDeviceHost.LogFailure(string what, Exception failure)
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) System.Log.Info("{0}: {1}", what, failure.Message);
        else System.Log.Error(failure, "{0}", what);
    }

    /// <summary>Configuration for an actor system that the node owns. It logs to standard error, and uses no processor time while idle.</summary>
    internal static readonly Config OwnSystemConfig = ConfigurationFactory.ParseString(
        """
        # Standard output is the program's.
        akka.loggers = ["Hhs.Actors.Telemetry.StderrLogger, Hhs.Actors"]
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.log-dead-letters = off
        akka.log-dead-letters-during-shutdown = off
        akka.scheduler.implementation = "Hhs.Actors.Node.TimerScheduler, Hhs.Actors"
        # What a tcp:// connection reads in one go; Akka's own 512 bytes make many small steps.
        akka.io.tcp.disabled-buffer-pool.buffer-size = 16384
        """);

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeerJoinTimeout = TimeSpan.FromMilliseconds(500);
}
