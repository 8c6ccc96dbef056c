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
using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.PeerExchange;
using Hhs.Actors.Private;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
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
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Node;

/// <summary>A node that runs inside your app: stores replicated objects, syncs them with peers, and gives you typed handles to them.</summary>
/// <remarks>
/// <para>
/// Start a node with <c>StartAsync</c>, or with <see cref="StartInAsync"/> if you have an actor system. Then open a collection or an object by its
/// local name (<c>MapAsync</c>, <see cref="TextAsync"/>), by its id (<c>OpenAsync</c>) or by an invitation (<see cref="JoinAsync"/>).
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
    private readonly NodeLink _link;
    private readonly NodeProtocol.Ready _ready;
    private readonly HhsSettings _settings;
    private readonly bool _borrowed;
    private bool _ownsSystem;
    private readonly Lock _keeperTurn = new();
    private Task _lastTurn = Task.CompletedTask;

    private HhsNode(NodeLink link, NodeProtocol.Ready ready, HhsSettings settings, Device? borrowed = null)
    {
        (_link, _ready, _settings, _borrowed) = (link, ready, settings, borrowed is not null);
        Device = borrowed ?? NewDevice();
        link.Facade ??= this;
    }

    // Starting and stopping

    /// <summary>Props of a node, to be spawned as a child of a host's own actor.</summary>
    /// <remarks>The actor system gets the dispatchers of <see cref="HhsSettings.Reference"/> where its configuration has none of their names.</remarks>
    public static Props Props(HhsSettings settings) => NodeActor.Props(Given.NotNull(settings));

    /// <summary>Starts a node in an actor system of its own; answers once it listens.</summary>
    /// <param name="settings">How it runs.</param>
    /// <param name="config">More configuration for the actor system (logging, dispatchers); null for the defaults.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="JournalException">The store cannot be opened.</exception>
    /// <exception cref="Transport.TransportException">An address cannot be listened on.</exception>
    /// <exception cref="IdentityFileException">The identity cannot be used.</exception>
    public static Task<HhsNode> StartAsync(HhsSettings settings, [Optional] Config? config, CancellationToken cancel) =>
        StartAsync(Given.NotNull(settings), config ?? Config.Empty, ActorSystemSetup.Empty, cancel);

    /// <summary>The same for an actor system that is given more than a configuration can hold.</summary>
    internal static async Task<HhsNode> StartAsync(HhsSettings settings, Config config, ActorSystemSetup more, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        bool usesAkkaPersistence = settings.Journal.Provider == JournalProvider.AkkaPersistence;
        var below = usesAkkaPersistence ? AkkaPersistenceSettings.Dispatcher.WithFallback(Quiet) : Quiet;
        config = config.WithFallback(below).WithFallback(HhsSettings.Reference);
        // With a setup, Akka reads the app.config of .NET Framework beside it, which takes a tenth of a second and is not used.
        var system = more == ActorSystemSetup.Empty
            ? ActorSystem.Create("hhs", config)
            : ActorSystem.Create("hhs", more.And(BootstrapSetup.Create().WithConfig(config)));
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

    /// <summary>Starts a node in an actor system that is there already, as its actor <c>/user/hhs</c>; answers once it listens.</summary>
    /// <remarks>Disposing of the node leaves the system running. When the system ends, so does the node.</remarks>
    /// <param name="system">The app's actor system, which logs for the node, too.</param>
    /// <param name="settings">How the node runs.</param>
    /// <param name="cancel">Ends the wait, and the node.</param>
    /// <exception cref="JournalException">The store cannot be opened.</exception>
    /// <exception cref="Transport.TransportException">An address cannot be listened on.</exception>
    /// <exception cref="IdentityFileException">The identity cannot be used.</exception>
    public static async Task<HhsNode> StartInAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel = default)
    {
        cancel.ThrowIfCancellationRequested();
        var node = await StartNodeAsync(Given.NotNull(system), Given.NotNull(settings), cancel).ConfigureAwait(false);
        node._link.FinishBeforeSystemEnds();
        return node;
    }

    private static async Task<HhsNode> StartNodeAsync(ActorSystem system, HhsSettings settings, CancellationToken cancel)
    {
        if (!settings.IsOffline) ZeroMetrics.OfNode();
        var node = system.ActorOf(NodeActor.Props(settings with { GivenUp = cancel }), "hhs");
        var link = new NodeLink(system, node, settings.Objects.FetchTimeout)
        {
            OwnName = settings.Name,
            IsShared = settings.Singletons.IsShared,
        };
        try
        {
            object answer = await node.Ask(NodeProtocol.GetReady.Instance, cancel).ConfigureAwait(false);
            if (answer is Status.Failure failure) throw failure.Cause;
            var started = new HhsNode(link, (NodeProtocol.Ready)answer, settings);
            started.BeginToKeep();
            started.Device.Begin(!settings.IsOffline, link.WhenStopped);
            return started;
        }
        catch
        {
            await link.StopNodeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Why this node should get no work for the moment; null if it is ready.</summary>
    /// <remarks>Its store takes no writes, it is not up in its cluster, or it has stopped.</remarks>
    public async Task<string?> WhyNotReadyAsync(CancellationToken cancel = default)
    {
        try
        {
            return (await _link.AskAsync<NodeProtocol.Readiness>(NodeProtocol.GetReadiness.Instance, null, cancel).ConfigureAwait(false)).WhyNot;
        }
        catch (ObjectDisposedException)
        {
            return "the node has been stopped";
        }
        catch (HhsException silent)
        {
            return silent.Message;
        }
    }

    /// <summary>The same node for somebody who must not stop it: disposing of what is answered does nothing.</summary>
    public HhsNode Borrow() => new(_link, _ready, _settings, Device);

    /// <summary>Stops: what was begun is finished, for as long as five seconds, what was acknowledged is stored, connections are closed.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_borrowed) return;
        await Device.EndAsync(async () =>
        {
            await _link.FinishAsync().ConfigureAwait(false);
            (Journal as IServerStore)?.Outage.EndWaits();
        }).ConfigureAwait(false);
        await LastKeeperTurn.ConfigureAwait(false);   // the store is closed next
        // A system that is one of several leaves them first, while the node still runs and can hand its objects over; the node's actors end with it.
        await (_ownsSystem ? _link.System.Terminate() : _link.StopNodeAsync()).ConfigureAwait(false);
    }

    /// <exception cref="ObjectDisposedException">It has been.</exception>
    internal void ThrowIfStopped() => _link.ThrowIfStopped();

    /// <summary>Says to all who listen for changes that no more will come. All else goes on.</summary>
    internal void EndChanges() => _link.EndChanges();

    /// <summary>Has the node's end wait for no call that is under way. In a cluster such a call may be lost, and never end.</summary>
    internal void AbandonCalls() => _link.AreCallsOver = true;

    // Identity, store and groups of operations

    /// <summary>The node's key id, which peers pin.</summary>
    public KeyId KeyId => _ready.KeyId;

    /// <summary>The node's public key, which others enrol.</summary>
    public PublicKey PublicKey => _ready.PublicKey;

    /// <summary>What the node signs by, for programs that write beside it.</summary>
    internal SecretKey Identity => _ready.Identity;

    /// <summary>The node's store, for reading and for settings.</summary>
    public IJournal Journal => _ready.Journal;

    /// <summary>The actor system that the node runs in.</summary>
    public ActorSystem System => _link.System;

    /// <summary>Lists, names and deletes the objects that are here, and creates objects without a name.</summary>
    public NodeObjects Objects => field ??= new(this, _link);

    /// <summary>Connects to peers, blocks them, and keeps the allow lists of objects.</summary>
    public NodePeers Peers => field ??= new(_link, _ready);

    /// <summary>Your devices, and your recovery phrase.</summary>
    public UserDevices Devices => field ??= new(this, Keeper, ThrowIfStopped);

    /// <summary>Names the members of private objects, and undoes their changes.</summary>
    public PrivateMembers Members => field ??= new(this, _link, ThrowIfStopped);

    /// <summary>Names, joins and background work: one for all who share the node.</summary>
    internal Device Device { get; }

    /// <summary>Whether several nodes have one store.</summary>
    internal bool IsShared => _settings.Singletons.IsShared;

    /// <summary>The node's actors: what each is for and does, what waits for it, how often it failed.</summary>
    /// <remarks>None of them is asked, so a busy node is as quick to answer, and does no more than before.</remarks>
    /// <param name="path">
    /// Where to begin: names below the node, such as <c>mesh</c> or <c>objects/ID</c>. With <c>/</c> in front, they are below the actor system's root.
    /// The first 6 or more characters of a name are enough.
    /// </param>
    /// <param name="most">How many children of each actor are told; the others are counted.</param>
    /// <returns>Null if there is no such actor: an object that sleeps has none.</returns>
    public ActorInfo? Actors(string path = "", int most = 20) =>
        ActorTree.Read(Given.NotNull(path).StartsWith('/') ? ((ExtendedActorSystem)System).Provider.RootGuardian : _link.Node, path, most);

    // Collections of the app's own types, by their local names.
    // The overloads with isPrivate have a lower priority, so that MapAsync<T>(name, default) still binds to the overload without it.

    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    public Task<IReplicatedMap<T>> MapAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        MapAsync(name, isPrivate: false, type, cancel);

    /// <summary>A map of items by keys. A name that is new here makes a new map, which others join by an invitation.</summary>
    /// <param name="name">What the collection is called at this node, also by <c>hhs</c>.</param>
    /// <param name="isPrivate">Whether only its members read it. Your other devices find it by the name, and other people by an invitation.</param>
    /// <param name="type">What a source generator has made for the type (<c>AppJson.Default.Todo</c>); null to look at it by reflection.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is that of another type of object, or of an open one where you ask for a private one.</exception>
    [OverloadResolutionPriority(-1)]
    public async Task<IReplicatedMap<T>> MapAsync<T>(
        string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var map = new ReplicatedMap<T>(name, Device, new(type), isPrivate);
        // The first question has the object read from the disk: who opens a collection waits for that, and not who asks it later.
        await NamedObject.OrDefaultAsync(map.GetAsync("", cancel)).ConfigureAwait(false);
        return map;
    }

    /// <inheritdoc cref="ListAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    public Task<IReplicatedList<T>> ListAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        ListAsync(name, isPrivate: false, type, cancel);

    /// <summary>A list of items in an order that people choose. A name that is new here makes a new list, which others join by an invitation.</summary>
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public async Task<IReplicatedList<T>> ListAsync<T>(
        string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var list = new ReplicatedList<T>(name, Device, new(type), isPrivate);
        await NamedObject.OrDefaultAsync(list.Items.GetAsync("", cancel)).ConfigureAwait(false);
        return list;
    }

    /// <inheritdoc cref="LogAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    public Task<IReplicatedLog<T>> LogAsync<T>(
        string name, JsonTypeInfo<T>? type = null, CancellationToken cancel = default) where T : notnull =>
        LogAsync(name, isPrivate: false, type, cancel);

    /// <summary>A log to which everybody appends items. A name that is new here makes a new log, which others join by an invitation.</summary>
    /// <inheritdoc cref="MapAsync{T}(string, bool, JsonTypeInfo{T}, CancellationToken)"/>
    [OverloadResolutionPriority(-1)]
    public async Task<IReplicatedLog<T>> LogAsync<T>(
        string name, bool isPrivate, JsonTypeInfo<T>? type = null, CancellationToken cancel = default)
        where T : notnull
    {
        var log = new ReplicatedLog<T>(name, Device, new(type), isPrivate);
        await NamedObject.OrDefaultAsync(log.CountAsync(cancel)).ConfigureAwait(false);
        return log;
    }

    /// <summary>A space with the members that a class declares. A name that is new here makes a new space, which others join by an invitation.</summary>
    /// <typeparam name="T">A class whose constructor takes the members, see <see cref="IReplicatedSpace{T}"/>.</typeparam>
    /// <param name="name">What the space is called at this node, also by <c>hhs</c>.</param>
    /// <param name="types">What a source generator has made for the items (<c>AppJson.Default</c>); null to look at them by reflection.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">The class declares no members, or something else among them.</exception>
    /// <exception cref="HhsException">The name, or that of a member, belongs to another type; or a map's items have a <c>[Counter]</c>.</exception>
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(
        string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        var space = new ReplicatedSpace<T>(name, Device, _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    // Objects of each built-in type, by their local names. Source: docs/types/README.md.

    /// <summary>A seed that nobody else has or can guess: an object that is made with it has an id of its own.</summary>
    public static string NewSeed() => SystemRandom.NewSeed();

    /// <summary>The text with a name.</summary>
    /// <remarks>
    /// A name that is new here makes a new object. Initial contents, options and the authority count only then.
    /// The handle stays with its object, also if the name goes to another.
    /// </remarks>
    /// <param name="name">What the object is called at this node, also by <c>hhs</c>.</param>
    /// <param name="isPrivate">Whether only its members read it. Your other devices find it by the name.</param>
    /// <param name="authority">Access rules, see <see cref="CapabilitiesHandle.Require"/>. With null, anybody who knows its id may do anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is that of another type of object, or of an open one where you ask for a private one.</exception>
    public Task<TextHandle> TextAsync(
        string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<TextHandle>(Device, name, TextPayloads.Create, isPrivate, authority, cancel);

    /// <summary>The sequence with a name: a list of JSON values.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SequenceHandle> SequenceAsync(
        string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<SequenceHandle>(Device, name, SequencePayloads.Create, isPrivate, authority, cancel);

    /// <summary>The log of JSON values with a name.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<LogHandle> LogAsync(
        string name, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<LogHandle>(Device, name, LogPayloads.Create, isPrivate, authority, cancel);

    /// <summary>The counter with a name. A new one begins at <paramref name="initial"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<CounterHandle> CounterAsync(
        string name, long initial = 0, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<CounterHandle>(Device, name, seed => CounterPayloads.Create(seed, initial), isPrivate, authority, cancel);

    /// <summary>The register with a name. A new one has the value <paramref name="initial"/>, or none.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<RegisterHandle> RegisterAsync(
        string name, Literal? initial = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<RegisterHandle>(Device, name, seed => RegisterPayloads.Create(seed, initial), isPrivate, authority, cancel);

    /// <summary>The grow-only set with a name. A new one has the elements <paramref name="initial"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<GrowSetHandle> GrowSetAsync(
        string name, IReadOnlyList<Literal>? initial = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<GrowSetHandle>(Device, name, seed => GrowSetPayloads.Create(seed, [.. initial ?? []]), isPrivate, authority, cancel);

    /// <summary>The record with a name. A <paramref name="schema"/> refuses other fields than its own, except with <paramref name="isOpen"/>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<RecordHandle> RecordAsync(
        string name, Literal.Map? initial = null, IReadOnlyDictionary<string, FieldRule>? schema = null, bool isOpen = false,
        bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<RecordHandle>(Device, name, seed => RecordPayloads.Create(seed, initial, schema, isOpen), isPrivate, authority, cancel);

    /// <summary>The set with a name. <paramref name="options"/> changes the defaults of a new one: <c>set => set with { ... }</c>.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SetHandle> SetAsync(
        string name, Func<SetOptions, SetOptions>? options = null, bool isPrivate = false, AuthorityRules? authority = null,
        CancellationToken cancel = default) => TypedHandles.NamedAsync<SetHandle>(
            Device, name, seed => SetPayloads.Create(With(new() { Seed = seed, Authority = authority }, options), false), isPrivate, null, cancel);

    /// <summary>The space with a name. You are the creator of a new one, and <paramref name="options"/> changes its defaults.</summary>
    /// <inheritdoc cref="TextAsync"/>
    public Task<SpaceHandle> SpaceAsync(
        string name, Func<SpaceOptions, SpaceOptions>? options = null, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<SpaceHandle>(
            Device, name, seed => SpacePayloads.Create(With(new() { Seed = seed, Creators = [PublicKey] }, options)), isPrivate: false, null, cancel);

    /// <summary>The permissions object with a name. A name that is new here makes a new one, and you are its creator.</summary>
    /// <param name="name">What the object is called at this node, also by <c>hhs</c>.</param>
    /// <param name="capabilities">The permissions of a new one, each with the names of those that manage it, or <c>creator</c>.</param>
    /// <param name="forOriginals">Makes the type of the TypeScript version (docs/permissions.md#two-types); otherwise ours.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The name is that of another type of object.</exception>
    public Task<CapabilitiesHandle> CapabilitiesAsync(
        string name, IReadOnlyDictionary<string, string[]>? capabilities = null, bool forOriginals = false, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<CapabilitiesHandle>(Device, name, seed => CapabilityPayloads.Create(
            forOriginals ? CapabilityType.Original : CapabilityType.Ours, seed, [PublicKey], capabilities ?? new Dictionary<string, string[]>()),
            isPrivate: false, null, cancel);

    private static T With<T>(T defaults, Func<T, T>? options) => options is null ? defaults : options(defaults);

    // Objects by their ids

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    public Task<ObjectHandle> OpenAsync(ContentHash id) => OpenAsync(id, CancellationToken.None);

    /// <summary>Opens an object that is stored here or that a peer has; the rest of it arrives as peers supply it.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="cancel">Ends the wait for peers.</param>
    /// <exception cref="HhsException">
    /// No peer had it in time, or it is of another type than the handle.
    /// <see cref="FollowAsync(ContentHash, CancellationToken)"/> waits for as long as it takes.
    /// </exception>
    public Task<ObjectHandle> OpenAsync(ContentHash id, CancellationToken cancel) => OpenAsync(id, "", cancel);

    /// <inheritdoc cref="OpenAsync(ContentHash, CancellationToken)"/>
    /// <typeparam name="THandle">The handle of its type, such as <see cref="TextHandle"/>.</typeparam>
    public async Task<THandle> OpenAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var handle = await OpenAsync(id, TypedHandles.TypeIdOf<THandle>(), cancel).ConfigureAwait(false);
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    /// <summary>A handle of an object that may not be here yet: answered at once, and filled when a peer that has the object is connected.</summary>
    /// <remarks>
    /// Until then, reading and writing throw <see cref="ObjectNotHereException"/>, and <see cref="ObjectHandle.WhenHereAsync"/> waits.
    /// The changes of the handle begin with all that there is.
    /// The object is looked for as long as the node runs, or until <see cref="NodeObjects.Unfollow"/>. After a restart, follow it again.
    /// </remarks>
    /// <exception cref="HhsException">
    /// Too many followed objects are still missing (<c>hhs.objects.awaited-max</c>), or it is here and of another type than the handle.
    /// </exception>
    public Task<ObjectHandle> FollowAsync(ContentHash id, CancellationToken cancel = default) => FollowAsync(id, "", cancel);

    /// <inheritdoc cref="FollowAsync(ContentHash, CancellationToken)"/>
    /// <typeparam name="THandle">The handle of its type, such as <see cref="TextHandle"/>.</typeparam>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var handle = await FollowAsync(id, TypedHandles.TypeIdOf<THandle>(), cancel).ConfigureAwait(false);
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    private async Task<ObjectHandle> OpenAsync(ContentHash id, string type, CancellationToken cancel)
    {
        var within = _link.FetchTimeout + NodeLink.AnswerWithin;
        var status = await _link.AskAsync<ObjectProtocol.Status>(new ObjectsProtocol.Open(id), within, cancel).ConfigureAwait(false);
        ObjectHandle.RequireType(id, status.TypeId, type);
        return new(_link, id) { TypeId = status.TypeId };
    }

    private async Task<ObjectHandle> FollowAsync(ContentHash id, string type, CancellationToken cancel)
    {
        var handle = new ObjectHandle(_link, id) { Followed = type };
        try
        {
            string typeId = (await handle.StatusAsync(cancel).ConfigureAwait(false)).TypeId;
            ObjectHandle.RequireType(id, typeId, type);
            handle.TypeId = typeId;
        }
        catch (ObjectNotHereException)
        {
            await _link.AskAsync<Status.Success>(new AwaitedActor.Await(id), cancel: cancel).ConfigureAwait(false);
        }
        return handle;
    }

    internal async Task<ObjectHandle> CreateAsync(ObjectsProtocol.Create create, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(create.Payload, "createPayload");
        if (create.IsPrivate && PrivateObjects.WhyNot(create.Payload, _settings.Types) is { } why) throw new HhsException(why);
        var applied = await _link.AskAsync<ObjectProtocol.Applied>(create, cancel: cancel).ConfigureAwait(false);
        if (create.IsPrivate) Keeper.Look();
        return new(_link, applied.Entry) { TypeId = create.Payload.Text("type") ?? "" };
    }

    /// <summary>Takes entries of an object, in topological order, after it has judged them like a peer's; answers the last one that is stored.</summary>
    /// <param name="id">The object.</param>
    /// <param name="entries">The entries.</param>
    /// <param name="rules">What is known of its rule set, as <see cref="Model.Types.Replica.KnownRules"/>; null for nothing.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The first is refused, or cannot be stored.</exception>
    internal async Task<ContentHash> TakeAsync(ContentHash id, IReadOnlyList<Entry> entries, string? rules, CancellationToken cancel) =>
        (await _link.AskAsync<ObjectProtocol.Applied>(id, new ObjectProtocol.Take(entries, rules), cancel).ConfigureAwait(false)).Entry;

    // Invitations and private objects. Source: docs/protocol/private.md.

    /// <summary>Takes part in an object that somebody has shared, by his invitation: the link or the words. Answers once it is here.</summary>
    /// <remarks>
    /// By an invitation that lets into a private object this device is a member then, and reads or writes: all that it takes is a connected peer with the log.
    /// Its id then opens a handle of its type, as with <see cref="FollowAsync{THandle}"/>.
    /// </remarks>
    /// <param name="invitation">
    /// What <see cref="ObjectHandle.InviteAsync(MemberRight, int, TimeSpan?, CancellationToken)"/> answers, or <c>hhs share</c> shows.
    /// </param>
    /// <param name="cancel">Ends the wait. The object stays followed.</param>
    /// <exception cref="HhsException">It is no invitation, or it lets nobody in any more.</exception>
    public Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(invitation);
        ThrowIfStopped();
        return JoinedAsync();

        async Task<ObjectHandle> JoinedAsync() => await Device.JoinAndEnterAsync(ObjectInvitations.Read(invitation), cancel).ConfigureAwait(false);
    }

    /// <summary>The peers that invitations name in the place of this node.</summary>
    internal HoldingPeers Holders => new(_link, _settings.Peers);

    /// <summary>Upkeep of private objects that sleep, and the ends of links. All who share the node have the same.</summary>
    internal KeyMaintenance Owed => Device.Owed;

    /// <summary>Keeps the list of your private objects complete.</summary>
    internal PrivateIndexSync Keeper => Device.Keeper;

    /// <summary>Waits a moment until connected peers that take part in home have what was written there: for a command that ends then.</summary>
    /// <param name="ids">Other objects for which it does the same.</param>
    internal async Task HandOverAsync(IReadOnlyList<ContentHash> ids)
    {
        await Keeper.CompleteAsync().ConfigureAwait(false);
        var waited = Stopwatch.StartNew();
        var idsWithHome = Keeper.Home.Id is { } home && Journal.Contains(home, home) ? ids.Append(home) : ids;
        foreach (var id in idsWithHome)
        {
            var wait = new SyncWait(SyncGoal.PeerHasOurs)
            {
                Patience = HandOverWithin - waited.Elapsed,
                PatienceAlone = PeersJoinWithin - waited.Elapsed,
            };
            await wait.ForAsync(await FollowAsync(id).ConfigureAwait(false)).ConfigureAwait(false);
        }
    }

    /// <summary>Does at once what a node that runs on would do a little later for home and for links: for a command that is about to end.</summary>
    internal async Task SeeToOwnAsync()
    {
        if (Keeper.Home.Id is { } id && Journal.Contains(id, id))
        {
            var home = new ObjectHandle(_link, id);
            await new SyncWait(SyncGoal.WeHaveTheirs) { Patience = HandOverWithin, PatienceAlone = TimeSpan.Zero }.ForAsync(home).ConfigureAwait(false);
            await home.ApplyAsync(new LinkMessages.Tend()).ConfigureAwait(false);
        }
        await Owed.CloseLinksAsync(PeersJoinWithin).ConfigureAwait(false);
    }

    // Addresses, discovery and relays. Source: docs/operations/connections.md.

    /// <summary>The address that a peer can be given for this node.</summary>
    /// <remarks>For <c>0.0.0.0</c> or <c>[::]</c> it has the announced address, a name of the certificate, or the machine's first address.</remarks>
    /// <param name="index">Which of <see cref="NodePeers.Listening"/>.</param>
    /// <exception cref="InvalidOperationException">The node does not listen.</exception>
    /// <exception cref="ArgumentOutOfRangeException">It listens on fewer addresses.</exception>
    public PeerAddress Address(int index = 0)
    {
        if (Listening.Count == 0)
            throw new InvalidOperationException("the node has no address, since it does not listen: give it one in HhsSettings.Listen (hhs.listen)");
        ArgumentOutOfRangeException.ThrowIfNegative(index);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(index, Listening.Count);
        return AddressesOf(Listening[index]).First();
    }

    /// <summary>The addresses at which peers can dial this node's listeners.</summary>
    internal IReadOnlyList<PeerAddress> Addresses => [.. Listening.SelectMany(AddressesOf).Distinct()];

    /// <summary>The addresses of this node that an invitation names.</summary>
    internal IReadOnlyList<Uri> Reachable =>
        DialableAddresses.ToInvite(Listening, _settings.Announce, _settings.Tls, [.. Doors.Select(door => door.Endpoint)]);

    /// <summary>Whether the settings name an address. The machine's own may be of no use to others, as in a container.</summary>
    internal bool HasNamedAddress => AnnouncedAddresses.Of(_settings.Announce, Listening, Doors).Count > 0;

    /// <summary>Waits until the peers that were dialled have introduced the other members, for three seconds at most.</summary>
    internal Task WhenIntroducedAsync(CancellationToken cancel) =>
        _link.AskAsync<Status.Success>(new PeerExchangeActor.AwaitFirstWords(), cancel: cancel);

    private IEnumerable<PeerAddress> AddressesOf(Uri listening) =>
        DialableAddresses.Of(listening, _settings.Announce, _settings.Tls).Select(address => new PeerAddress(KeyId.Hash, address));

    /// <summary>The trackers that the node was started with.</summary>
    internal IReadOnlyList<TrackerAddress> Trackers => _settings.Trackers;

    /// <summary>Whether peers on the same network find this node without an address.</summary>
    internal bool IsOnLan => _settings is { Lan: true, IsNeverOnLan: false } && !LanSwitch.IsOff;

    /// <summary>Who is heard on the local network.</summary>
    internal Task<LocalDiscoveryActor.Near> NearAsync(CancellationToken cancel = default) =>
        _link.AskAsync<LocalDiscoveryActor.Near>(new LocalDiscoveryActor.GetNear(), cancel: cancel);

    /// <summary>Relays at which nobody can call this node now, and why.</summary>
    internal Task<BlindRelayStatus[]> DoorTroublesAsync(CancellationToken cancel = default) =>
        _link.AskAsync<BlindRelayStatus[]>(new NodeProtocol.GetDoorTroubles(), cancel: cancel);

    /// <summary>Looks on the local network for peers who take part in an object.</summary>
    internal void SeekNear(ContentHash id, IReadOnlyList<KeyId> keys, bool isToBegin)
    {
        _link.KnowsPeers = true;
        _link.Node.Tell(new LocalDiscoveryActor.Seek(id, keys, isToBegin));
    }

    /// <summary>The objects that this node hosts as a relay, and the keys for which there was no room.</summary>
    internal Task<RelayProtocol.Hosted> HostingAsync(CancellationToken cancel = default) =>
        _link.AskAsync<RelayProtocol.Hosted>(RelayProtocol.GetHosted.Instance, cancel: cancel);

    // Attachments. Source: docs/attachments.md and docs/attachments-storage.md.

    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => field ??= new(this);

    IAttachmentKeeper IAttachmentHost.Kept => Kept;

    TimeProvider IAttachmentHost.Time => TimeProvider.System;

    TimeSpan IAttachmentHost.FetchTimeout => _link.FetchTimeout;

    Task IAttachmentHost.CreateAsync(Literal.Map create, CancellationToken cancel) => CreateAsync(create, cancel);

    Task<T> IAttachmentHost.AskAsync<T>(ContentHash id, object message, CancellationToken cancel) =>
        _link.AskAsync<T>(id, message, cancel);

    /// <summary>Transfers of attachments with its peers.</summary>
    internal IAttachmentPeers AttachmentPeers => field ??= new NodeTransfers(_link, _ready.Joins, _settings.Singletons);

    /// <summary>The keeper of attachments: one for all who share the node.</summary>
    internal AttachmentKeeper Kept => Device.Kept;

    // The nodes of a cluster have one store, so they must not differ by which of them listen.
    internal static CopyRank RankBy(HhsSettings settings)
    {
        if (settings.Relay.Enabled) return CopyRank.Relay;
        bool acceptsConnections = settings.Listen.Count + settings.Via.Count > 0 || settings.Singletons.IsShared;
        return acceptsConnections ? CopyRank.Listening : CopyRank.Dialling;
    }

    private Task LastKeeperTurn
    {
        get { lock (_keeperTurn) return _lastTurn; }
    }

    private Device NewDevice()
    {
        Task Drop(ContentHash id) => _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id));
        void Note(Exception failure) => ((IDeviceHost)this).Note("attachments are seen to later", failure);
        return new(this, new(Journal, Identity, _settings.TypesWithRules, _link, AttachmentPeers, _settings.Clock, PostToKeeper, Drop, Note)
        {
            Settings = _settings.Attachments,
            FreeBytes = () => (Journal as SqliteJournal)?.FreeBytes,
            Rank = RankBy(_settings),
            PassOn = _ready.News.PassOn,
            IsShared = _settings.Journal.IsShared || _settings.Singletons.IsShared,
        });
    }

    private void BeginToKeep()
    {
        _link.WhenStopped.Register(Kept.End);
        _ready.Joins.Sought += Kept.Sought;
        if (!_settings.IsOffline) _ready.News.GoTo(Kept);
    }

    private void PostToKeeper(Action work)
    {
        lock (_keeperTurn) _lastTurn = _lastTurn.ContinueWith(_ => work(), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    // Partial copies. Source: docs/partial-sync.md.

    /// <summary>Takes, lists and drops partial copies of large objects.</summary>
    public NodeParts Parts => field ??= new(_link, Journal);

    /// <summary>Why a part is not here that was asked for.</summary>
    internal Task<PartActor.Trouble> WhyNoPartAsync(ContentHash id, CancellationToken cancel = default) =>
        _link.AskAsync<PartActor.Trouble>(id, PartActor.GetTrouble.Instance, cancel);

    /// <summary>Signs what an object comes to, as it is here.</summary>
    /// <exception cref="HhsException">Not all of it is here, or its type does not tell what it holds.</exception>
    internal async Task<StateClaim> ClaimAsync(ObjectHandle handle, CancellationToken cancel = default)
    {
        var head = await handle.AskAsync<StateHead>(new StateMessages.GetHead(), null, cancel).ConfigureAwait(false);
        return await _link.AskAsync<StateClaim>(new NodeProtocol.ClaimState(head), cancel: cancel).ConfigureAwait(false);
    }

    // Login: for an app whose own web server accepts the connections of logged-in users.

    internal ConnectionLimits Limits => _settings.Transport;

    internal long FetchMax => _settings.Attachments.FetchMax;

    internal void Accept(ILoginConnection connection) => _link.Node.Tell(new MeshActor.Accepted(connection));

    internal void TellOtherNodes(UserChanged news)
    {
        foreach (var other in _settings.Singletons.Others(System))
            System.ActorSelection(_link.Node.Path.ToStringWithAddress(other)).Tell(news);
    }

    // The services that Device needs from the node

    string IPersonHost.DeviceName => Environment.MachineName;

    TimeSpan IPersonHost.Patience => _settings.Objects.FetchTimeout;

    SecretKey IPersonHost.Identity => _ready.Identity;

    async Task<bool> IPersonHost.HasPeersAsync()
    {
        bool knowsPeers = _link.KnowsPeers || _settings.Peers.Count + _settings.Trackers.Count > 0;
        return knowsPeers || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);
    }

    async Task<bool> IPersonHost.IsConnectedAsync() => (await Peers.ListAsync().ConfigureAwait(false)).Count > 0;

    Task<ObjectHandle> IPersonHost.FollowAsync(ContentHash id) => FollowAsync(id);

    Task IPersonHost.TakeAsync(ContentHash id, IReadOnlyList<Entry> entries) => TakeAsync(id, entries, null, CancellationToken.None);

    Task IPersonHost.NameAsync(string name, ContentHash id) => Device.MoveNameAsync(name, id);

    Task IPersonHost.DropAsync(ContentHash id) => Device.DropAsync(id);

    void IPersonHost.Dial(ObjectInvitation invitation)
    {
        if (IsOnLan) SeekNear(invitation.Object, [.. invitation.Peers.Select(peer => new KeyId(peer.KeyId))], isToBegin: false);
        foreach (var peer in ObjectInvitations.PeersOf(invitation)) Peers.Add(peer);
        foreach (var tracker in invitation.Trackers)
        {
            if (TrackerAddress.TryParse(tracker.ToString(), out var address, out _)) Peers.AddTracker(address);
        }
    }

    // A node keeps no peers over a restart, so it dials the earlier inviters, too.
    void IDeviceHost.DialInviters(ObjectInvitation invitation, bool isNew) => ((IPersonHost)this).Dial(invitation);

    void IDeviceHost.ThrowIfStopped() => ThrowIfStopped();

    Task IDeviceHost.WithStoreAsync(Action work, CancellationToken cancel) => Task.Run(work, cancel);   // a store can take its time

    async Task<ObjectHandle> IDeviceHost.CreateAsync(
        string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        // Its id does not follow from the name, so two nodes that are asked at once would make two.
        if (isPrivate && IsShared)
            throw HhsException.Invalid(
                $"'{name}' is new here, and a cluster makes a private object once, for all nodes: do that with 'hhs create ... {name} --private'");
        // Any of several nodes can be the first that is asked for a name, and two at once.
        string seed = IsShared
            ? (await _link.AskAsync<NodeProtocol.Seed>(new NodeProtocol.GetSeed(name), null, cancel).ConfigureAwait(false)).Text
            : NewSeed();
        var made = new ObjectsProtocol.Create(create(seed)) { Rules = rules, IsPrivate = isPrivate };
        return await CreateAsync(made, CancellationToken.None).ConfigureAwait(false);   // to the end, or it could be made and have no name
    }

    Task<ObjectHandle> IDeviceHost.FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? FollowAsync(id, cancel) : Parts.OpenPartAsync(id, part, cancel);

    async Task<ObjectSources> IDeviceHost.SourcesAsync(ContentHash id, CancellationToken cancel)
    {
        PeerAddress[] addresses = [.. Reachable.Select(address => new PeerAddress(KeyId.Hash, address))];
        var trackers = new List<InvitedTracker>();
        foreach (var address in Trackers)
        {
            if (!ObjectInvitations.TryEndpoint($"{address.Endpoint}", out var endpoint, out string bad)) throw HhsException.Invalid(bad);
            trackers.Add(new(address.KeyId?.Hash, endpoint));
        }
        var status = await (await OpenAsync(id, cancel).ConfigureAwait(false)).StatusAsync(cancel).ConfigureAwait(false);
        bool isFoundOtherwise = addresses.Length + trackers.Count > 0 || IsOnLan;
        if (!HasNamedAddress && status.Part is null)
            addresses = [.. addresses, .. await Holders.FindAsync(id, !isFoundOtherwise, cancel).ConfigureAwait(false)];
        if (addresses.Length > 0 || isFoundOtherwise) return new(status.TypeId, addresses, trackers, IsOnLan);
        throw HhsException.Invalid("an invitation would not work, since no peer of this node has the object: "
            + "have the node listen (hhs.listen), or give it a relay (hhs.peers) or a tracker (hhs.trackers)");
    }

    async Task IDeviceHost.DeleteAsync(ContentHash id)
    {
        Objects.Unfollow(id);
        _link.Node.Tell(new RelayProtocol.Drop(id));
        await _link.AskAsync<ObjectsProtocol.Dropped>(new ObjectsProtocol.Drop(id)).ConfigureAwait(false);
        _link.Node.Tell(new PeerExchangeActor.Forget(id));
        await Peers.OfferToAsync(id, new Audience.Everyone()).ConfigureAwait(false);   // last: until it has gone, the allow list holds
    }

    // A device that was revoked hears that here again and again.
    void IDeviceHost.Note(string what, Exception failure)
    {
        if (failure is HhsException or JournalException or ObjectDisposedException) System.Log.Info("{0}: {1}", what, failure.Message);
        else System.Log.Error(failure, "{0}", what);
    }

    /// <summary>For an actor system that is ours alone: it logs to standard error, and does nothing while there is nothing to do.</summary>
    internal static readonly Config Quiet = ConfigurationFactory.ParseString(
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

    private static readonly TimeSpan HandOverWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PeersJoinWithin = TimeSpan.FromMilliseconds(500);
}
