using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Groups;
using Hhs.Loop;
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
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>
/// A complete peer for a desktop, phone or Blazor app. It stores data on the device, and syncs with relays or your server. Source: docs/platforms/devices.md.
/// </summary>
/// <remarks>
/// <para>
/// Set <see cref="Folder"/>, and choose how to sync with <see cref="Peers"/>, <see cref="Via"/> or <see cref="Server"/>.
/// Then get collections by name, such as with <c>Map</c>, or handles of other data types, such as with <c>TextAsync</c>.
/// Reads and writes use the local copy, so they work offline. A collection of the server needs a connection the first time that it is opened.
/// </para>
/// <para>
/// The first call that needs the store opens it on the thread pool, and throws a <see cref="Actors.Journal.JournalException"/> if that fails.
/// The next call tries again. Only one peer at a time can use a folder.
/// A write returns when it is on the disk, so a crash loses no write that has returned.
/// </para>
/// <para>
/// Changes sync in the background while the peer is open. <see cref="Connections"/> and <see cref="SyncStatesAsync"/> report the state,
/// and <see cref="SyncAsync"/> waits until the sync is complete.
/// With a server, the store belongs to the first user who logs in, until <see cref="SignOutAsync"/> deletes the store.
/// </para>
/// <para>
/// All members are thread-safe. The peer does its work on an internal event loop, which runs on the thread pool and needs no actor system.
/// Calls that are pending when the peer is disposed of, and all later calls, throw <see cref="ObjectDisposedException"/>.
/// A write that throws it may still have been stored. On a UI thread, use <c>DisposeAsync</c>, because <c>Dispose</c> waits for the disk.
/// </para>
/// </remarks>
public sealed class HhsPeer : IAsyncDisposable, IDisposable
{
    // The following properties configure the peer.

    /// <summary>
    /// The folder for the store; <c>~</c> stands for the home folder. The folder contains the private key, so exclude it from cloud backups.
    /// In Blazor WebAssembly, it names a database of the browser.
    /// </summary>
    public required string Folder { get; init; }

    /// <summary>
    /// The key that encrypts the store: 32 random bytes from the system's key store, or null for no encryption. Source: docs/platforms/encrypted-store.md.
    /// </summary>
    /// <remarks>The app needs the package <c>SQLite3MC.PCLRaw.bundle</c>. The peer keeps a copy of the key, so you can clear your array.</remarks>
    /// <exception cref="ArgumentException">The key does not have 32 bytes, or has only zeros.</exception>
    /// <exception cref="PlatformNotSupportedException">The app runs in a browser.</exception>
    public byte[]? StoreKey
    {
        get => field?.AsSpan().ToArray();
        init => field = value is null ? null : StoreKeyArgument.CheckedCopy(value);
    }

    /// <summary>
    /// The keys that the store may still have, with null for no encryption. Opening such a store encrypts it with <see cref="StoreKey"/>,
    /// and keeps the device and its data. Source: docs/platforms/encrypted-store.md.
    /// </summary>
    /// <remarks>
    /// Keep both keys until <see cref="OpenAsync"/> has succeeded, because a crash leaves the store with either of them. The setting can stay afterwards.
    /// The change deletes the copies that repairs have kept, such as <c>device.db.damaged</c>.
    /// If the same start has made such a copy, opening throws and keeps the old key, until you move the copy away or start the app again.
    /// </remarks>
    /// <inheritdoc cref="StoreKey" path="/exception"/>
    public IReadOnlyList<byte[]?> OldStoreKeys
    {
        get => [.. field.Select(key => key?.AsSpan().ToArray())];
        init => field = [.. ArgumentChecks.NotNull(value).Select(key => key is null ? null : StoreKeyArgument.CheckedCopy(key, "A key in OldStoreKeys"))];
    } = [];

    /// <summary>Relays and other nodes to stay connected to, each as <c>KEYID@wss://host</c>.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>
    /// The addresses of blind relays at which other devices can reach this device. A blind relay forwards encrypted connections and stores no data.
    /// </summary>
    public IReadOnlyList<string> Via { get; init; } = [];

    /// <summary>
    /// The URL of your server's <c>MapHhs</c> endpoint; null for no server.
    /// If it is set, the server hosts all maps, lists, logs and texts that are not end-to-end encrypted, and controls the access to them.
    /// The first call waits up to three seconds for the server to say who is logged in, and then uses the stored data.
    /// </summary>
    public Uri? Server { get; init; }

    /// <summary>
    /// Returns the user's bearer token for <see cref="Server"/>. The function is called before each connection, and the token is never stored.
    /// </summary>
    /// <remarks>
    /// Return null if the user must log in again. If the function throws, the device counts as offline, and tries again.
    /// But with <c>RequireLogin</c>, calls at the app's start then fail with <c>Declined</c> if the server can be reached.
    /// </remarks>
    public Func<CancellationToken, Task<string?>>? Token { get; init; }

    /// <summary>Whether reads and writes fail after the <see cref="Server"/> answers without a user, until the store's user logs in again.</summary>
    /// <remarks>
    /// Redirects and error pages count too. An outage (408, 429, 5xx) counts only while it lasts, and until the server has named the user to this peer.
    /// The default is true in a browser, which people may share. With false, reads and writes continue, and sync after that user's next login.
    /// They always fail while the server reports that another user is logged in.
    /// </remarks>
    public bool RequireLogin { get; init; } = OperatingSystem.IsBrowser();

    /// <summary>Whether to verify the signatures of the changes that the <see cref="Server"/> sends. That makes a first sync slower.</summary>
    /// <remarks>By default, the device relies on the server, which has verified them. Changes from any other peer are always verified.</remarks>
    public bool VerifyAllSignatures { get; init; }

    /// <summary>The author name that other users see in the history of your changes; null for none.</summary>
    public string? Name { get; init; }

    /// <summary>The data types that this peer knows. Add your own with <c>TypeRegistry.BuiltIn.With</c>. Source: docs/types/custom-type.md.</summary>
    public TypeRegistry Types { get; init; } = TypeRegistry.BuiltIn;

    /// <summary>The size in bytes up to which attachments are downloaded automatically. Set it to 0 to save mobile data.</summary>
    public long FetchMax { get; init; } = new AttachmentSettings().FetchMax;

    /// <summary>
    /// Receives warnings, for example about a damaged store. It may be called on any thread. By default, warnings are written to standard error.
    /// It may call this peer.
    /// </summary>
    public Action<string> Warn { get; init; } = Console.Error.WriteLine;

    /// <summary>Receives the finished share, from 0 to 1, while the store of an earlier release is migrated, and while a store gets a new key.</summary>
    /// <remarks>The migration waits for each report. Pass a <see cref="Progress{T}"/>, which forwards the reports to your UI thread.</remarks>
    public IProgress<double>? MigrationProgress { get; init; }

    // The following members give access to this device's identity, its connections and the peer's features.

    /// <summary>Opens the store now instead of on its first use, and starts to sync. Await it to show a start screen, or to catch errors early.</summary>
    /// <param name="cancel">Cancels the wait. The opening continues until the peer is disposed of.</param>
    /// <exception cref="Actors.Journal.JournalException">The store cannot be opened. The next call tries again.</exception>
    public async Task OpenAsync(CancellationToken cancel = default) => await Lifetime.OpenAsync(cancel);

    /// <summary>The id of this device's key.</summary>
    /// <remarks>The key is in the store, so the first read waits for the disk. On a UI thread or in a browser, await <see cref="OpenAsync"/> first.</remarks>
    public KeyId KeyId => PublicKey.KeyId;

    /// <summary>This device's public key.</summary>
    /// <inheritdoc cref="KeyId" path="/remarks"/>
    public PublicKey PublicKey => Lifetime.WaitForKey();

    /// <summary>The state of the connection to each peer and to the server, with the reason if a connection fails or the store is not open.</summary>
    public IReadOnlyList<PeerState> Connections => Lifetime.OpenInBackground()?.Connections ?? new AppAddresses(this).Disconnected(Lifetime.WhyNotOpen);

    /// <summary>Whether this tab of a browser has given the store to another tab, so that its live lists and streams may show old data.</summary>
    /// <remarks>
    /// The tab catches up at its next write, or when the user returns. A visible window also does so when the user stops typing in the other one.
    /// Other calls, such as a timer's reads, get the store at once the first time, and then wait for 1, 2, 4, 8 and 15 minutes.
    /// So a hidden tab should save a draft without reading first. A frozen tab loses the store after five seconds.
    /// Outside a browser, it is false. Source: docs/platforms/blazor.md.
    /// </remarks>
    public bool IsPaused => Lifetime.IsPaused;

    /// <summary>Raised after <see cref="IsPaused"/> has changed. The reads that a handler causes in a paused tab wait for its next turn.</summary>
    public event EventHandler? PausedChanged;

    /// <summary>Whether this page was reloaded because the browser had deleted the store. The peer is then a new device, without the former data.</summary>
    /// <remarks>Read it after <see cref="OpenAsync"/>, or after any other awaited call. Outside a browser, it is false.</remarks>
    public bool WasCleared => Lifetime.WasCleared;

    /// <summary>Adds and reads photos, PDFs and other files that items refer to.</summary>
    public AttachmentStore Attachments => LazyInitializer.EnsureInitialized(ref field, Objects.CreateAttachments);

    /// <summary>Manages your devices and the recovery phrase.</summary>
    public UserDevices Devices => LazyInitializer.EnsureInitialized(ref field, Objects.CreateDevices);

    /// <summary>Manages the members of your private (end-to-end encrypted) objects.</summary>
    public PrivateMembers Members => LazyInitializer.EnsureInitialized(ref field, Objects.CreateMembers);

    /// <summary>Founds, opens and joins groups: encrypted maps with rules, whose relay makes writes final without reading them.</summary>
    public UserGroups Groups => LazyInitializer.EnsureInitialized(ref field, Objects.CreateGroups);

    // Typed collections, as in HhsNode. The methods for maps, lists and logs are synchronous, because an app's startup code cannot await.
    // The collection is opened later, on its first use.

    /// <summary>Returns the map with the given name. The map is opened or created on its first use.</summary>
    /// <remarks>Reuse the returned instance, because calls keep their order only within one instance.</remarks>
    /// <param name="name">The name of the collection on this device, or at the <see cref="Server"/>.</param>
    /// <param name="type">The source-generated JSON metadata of an item, such as <c>AppJson.Default.Todo</c>.</param>
    /// <param name="isPrivate">
    /// Whether the collection is end-to-end encrypted, so that only its members can read it. Your other devices find it by name.
    /// </param>
    public IReplicatedMap<T> Map<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        CreateMap(name, ArgumentChecks.NotNull(type), isPrivate);

    /// <summary>Returns the map with the given name, and serializes its items by reflection. It is opened or created on its first use.</summary>
    [RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public IReplicatedMap<T> Map<T>(string name, bool isPrivate = false) where T : notnull => CreateMap<T>(name, null, isPrivate);

    /// <summary>Returns the maps of a family that the <see cref="Server"/> keeps on this device. Source: docs/server/many-collections.md.</summary>
    /// <param name="family">The prefix of the maps' names, such as <c>jobs</c> for <c>jobs/42</c>.</param>
    /// <param name="type">The source-generated JSON metadata of an item, such as <c>AppJson.Default.Work</c>.</param>
    public KeptMaps<T> Maps<T>(string family, JsonTypeInfo<T> type) where T : notnull
    {
        if (LocalNames.WhyInvalid(ArgumentChecks.NotNull(family)) is { } error) throw new ArgumentException(error, nameof(family));
        return new(this, NameNormalizer.Composed(family), ArgumentChecks.NotNull(type));
    }

    /// <summary>Returns a map that holds the rows of several tables, each with its own class. The map is opened or created on its first use.</summary>
    /// <remarks>Reuse the returned instance, because calls keep their order only within one instance. Source: docs/types/collections.md.</remarks>
    /// <param name="name">The name of the map at the <see cref="Server"/>, such as <c>carers/1</c>, or on this device if there is no server.</param>
    public ReplicatedRows Rows(string name) => new(this, name, ServerCollections.Find(name, "map", isPrivate: false) ?? Objects);

    /// <summary>Returns the list with the given name. The list is opened or created on its first use.</summary>
    /// <inheritdoc cref="Map{T}(string, JsonTypeInfo{T}, bool)" path="/param"/>
    public IReplicatedList<T> List<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        CreateList(name, ArgumentChecks.NotNull(type), isPrivate);

    /// <summary>Returns the list with the given name, and serializes its items by reflection. It is opened or created on its first use.</summary>
    [RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public IReplicatedList<T> List<T>(string name, bool isPrivate = false) where T : notnull => CreateList<T>(name, null, isPrivate);

    /// <summary>Returns the log with the given name. The log is opened or created on its first use.</summary>
    /// <inheritdoc cref="Map{T}(string, JsonTypeInfo{T}, bool)" path="/param"/>
    public IReplicatedLog<T> Log<T>(string name, JsonTypeInfo<T> type, bool isPrivate = false) where T : notnull =>
        CreateLog(name, ArgumentChecks.NotNull(type), isPrivate);

    /// <summary>Returns the log with the given name, and serializes its items by reflection. It is opened or created on its first use.</summary>
    [RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public IReplicatedLog<T> Log<T>(string name, bool isPrivate = false) where T : notnull => CreateLog<T>(name, null, isPrivate);

    /// <summary>
    /// Opens or creates the space with the given name. A space is a set of objects that a transaction can change together.
    /// The class <typeparamref name="T"/> declares those objects. Source: docs/reference/spaces.md.
    /// </summary>
    [RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(string name, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        await Lifetime.OpenAsync(cancel);   // Reading the public key would otherwise block.
        var space = new ReplicatedSpace<T>(name, Objects, _ => Task.FromResult(PublicKey), new(types));
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    // Methods that return handles for the other data types. The methods have the same names as in HhsNode. Source: docs/types/README.md.

    /// <summary>
    /// Opens or creates the collaborative text with the given name.
    /// If <see cref="Server"/> is set, the server hosts the text, unless <paramref name="isPrivate"/> makes it end-to-end encrypted.
    /// </summary>
    public Task<TextHandle> TextAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        ServerCollections.Find(name, "text", isPrivate) is { } server
            ? TypedHandles.NamedAsync<TextHandle>(server, name, TextPayloads.Create, isPrivate, cancel)
            : OpenNamedAsync<TextHandle>(name, TextPayloads.Create, isPrivate, cancel);

    /// <summary>Opens or creates the sequence with the given name. A sequence is a list of JSON values.</summary>
    public Task<SequenceHandle> SequenceAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<SequenceHandle>(name, SequencePayloads.Create, isPrivate, cancel);

    /// <summary>Opens or creates the log of JSON values with the given name.</summary>
    public Task<LogHandle> LogAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<LogHandle>(name, LogPayloads.Create, isPrivate, cancel);

    /// <summary>Opens or creates the counter with the given name. A new counter starts at <paramref name="initial"/>.</summary>
    public Task<CounterHandle> CounterAsync(string name, long initial = 0, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<CounterHandle>(name, seed => CounterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>Opens or creates the register with the given name. A register holds one JSON value.</summary>
    public Task<RegisterHandle> RegisterAsync(string name, Literal? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<RegisterHandle>(name, seed => RegisterPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>Opens or creates the record with the given name. A record holds named fields.</summary>
    public Task<RecordHandle> RecordAsync(string name, Literal.Map? initial = null, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<RecordHandle>(name, seed => RecordPayloads.Create(seed, initial), isPrivate, cancel);

    /// <summary>Opens or creates the set with the given name.</summary>
    public Task<SetHandle> SetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<SetHandle>(name, seed => SetPayloads.Create(new() { Seed = seed }, false), isPrivate, cancel);

    /// <summary>Opens or creates the grow-only set with the given name. Elements cannot be removed from such a set.</summary>
    public Task<GrowSetHandle> GrowSetAsync(string name, bool isPrivate = false, CancellationToken cancel = default) =>
        OpenNamedAsync<GrowSetHandle>(name, seed => GrowSetPayloads.Create(seed, []), isPrivate, cancel);

    /// <summary>
    /// Opens or creates the space with the given name. A space is a set of objects that a transaction can change together.
    /// A new space records this device as its creator.
    /// </summary>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public Task<SpaceHandle> SpaceAsync(string name, CancellationToken cancel = default) =>
        OpenNamedAsync<SpaceHandle>(name, seed => NewSpace.Create(seed, PublicKey, null), isPrivate: false, cancel);

    /// <summary>Joins the object of an invitation, and returns when the object has arrived.</summary>
    /// <remarks>To get a typed handle, pass the id of the result to <see cref="FollowAsync{THandle}"/>.</remarks>
    /// <exception cref="HhsException">The invitation is invalid, or no longer admits new members.</exception>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public Task<ObjectHandle> JoinAsync(string invitation, CancellationToken cancel = default) => Lifetime.Scope.RunAsync(async stop =>
    {
        var device = (await Lifetime.OpenForUserAsync(stop)).Device;
        return Lifetime.Scope.ForApp(await device.JoinAsMemberAsync(ObjectInvitations.Read(invitation), stop).ConfigureAwait(false));
    }, cancel);

    /// <summary>
    /// Returns a handle, such as a <see cref="TextHandle"/>, for an object. If the object is not stored yet, it is requested from peers from now on.
    /// </summary>
    public async Task<THandle> FollowAsync<THandle>(ContentHash id, CancellationToken cancel = default) where THandle : class
    {
        var handle = await FollowAsync(id, cancel).ConfigureAwait(false);
        if (handle.TypeId.Length > 0) ObjectHandle.RequireType(id, handle.TypeId, TypedHandles.TypeIdOf<THandle>());
        return await TypedHandles.OfAsync<THandle>(handle, cancel).ConfigureAwait(false);
    }

    /// <summary>Deletes an object from this device, if connected peers have all of its changes and attachments. Source: docs/server/erasing.md.</summary>
    /// <exception cref="HhsException">This device may have the only copy of a change or an attachment.</exception>
    public Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) => Lifetime.Scope.RunAsync(
        async stop => await (await Lifetime.OpenForUserAsync(stop)).Device.DropIfSyncedAsync(id, stop).ConfigureAwait(false), cancel);

    // Objects with permissions, as in HhsNode. An existing or joined object is refused if it lacks them. Source: docs/peer-to-peer/permissions.md.
    // These overloads have a lower priority. Otherwise a call such as TextAsync(name, default) would be ambiguous.

    /// <summary>Opens the permissions object with the given name. If the name is new, creates the object with this device as its creator.</summary>
    /// <param name="name">The object's name on this device.</param>
    /// <param name="capabilities">For a new object: maps each permission to the names of the permissions that manage it.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public Task<CapabilitiesHandle> CapabilitiesAsync(
        string name, IReadOnlyDictionary<string, string[]>? capabilities = null, CancellationToken cancel = default) => OpenNamedAsync<CapabilitiesHandle>(
            name, seed => CapabilityPayloads.Create(CapabilityType.Ours, seed, [PublicKey], capabilities ?? new Dictionary<string, string[]>()), false, cancel);

    /// <summary>Returns the map with the given name, in which only users with a permission may write.</summary>
    /// <remarks>Its calls throw <see cref="HhsException"/> if the name belongs to an object without these permissions.</remarks>
    /// <param name="name">The name of the collection on this device.</param>
    /// <param name="type">The source-generated JSON metadata of an item, such as <c>AppJson.Default.Todo</c>.</param>
    /// <param name="authority">The permission that each operation needs, such as <c>team.RequireAll("write")</c>.</param>
    /// <exception cref="InvalidOperationException">The peer has a <see cref="Server"/>, which decides who may write.</exception>
    [OverloadResolutionPriority(-1)]
    public IReplicatedMap<T> Map<T>(string name, JsonTypeInfo<T> type, AuthorityRules authority) where T : notnull =>
        new ReplicatedMap<T>(name, Objects.ProtectCollection(name, authority), new(ArgumentChecks.NotNull(type)));

    /// <summary>Returns the map with the given name, in which only users with a permission may write. It serializes its items by reflection.</summary>
    [OverloadResolutionPriority(-1), RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public IReplicatedMap<T> Map<T>(string name, AuthorityRules authority) where T : notnull =>
        new ReplicatedMap<T>(name, Objects.ProtectCollection(name, authority), new((JsonTypeInfo<T>?)null));

    /// <summary>Returns the list with the given name, in which only users with a permission may write.</summary>
    /// <inheritdoc cref="Map{T}(string, JsonTypeInfo{T}, AuthorityRules)"/>
    [OverloadResolutionPriority(-1)]
    public IReplicatedList<T> List<T>(string name, JsonTypeInfo<T> type, AuthorityRules authority) where T : notnull =>
        new ReplicatedList<T>(name, Objects.ProtectCollection(name, authority), new(ArgumentChecks.NotNull(type)));

    /// <summary>Returns the list with the given name, in which only users with a permission may write. It serializes its items by reflection.</summary>
    [OverloadResolutionPriority(-1), RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public IReplicatedList<T> List<T>(string name, AuthorityRules authority) where T : notnull =>
        new ReplicatedList<T>(name, Objects.ProtectCollection(name, authority), new((JsonTypeInfo<T>?)null));

    /// <summary>Returns the log with the given name, in which only users with a permission may write.</summary>
    /// <inheritdoc cref="Map{T}(string, JsonTypeInfo{T}, AuthorityRules)"/>
    [OverloadResolutionPriority(-1)]
    public IReplicatedLog<T> Log<T>(string name, JsonTypeInfo<T> type, AuthorityRules authority) where T : notnull =>
        new ReplicatedLog<T>(name, Objects.ProtectCollection(name, authority), new(ArgumentChecks.NotNull(type)));

    /// <summary>Returns the log with the given name, in which only users with a permission may write. It serializes its items by reflection.</summary>
    [OverloadResolutionPriority(-1), RequiresUnreferencedCode(NeedsReflection), RequiresDynamicCode(NeedsReflection)]
    public IReplicatedLog<T> Log<T>(string name, AuthorityRules authority) where T : notnull =>
        new ReplicatedLog<T>(name, Objects.ProtectCollection(name, authority), new((JsonTypeInfo<T>?)null));

    /// <summary>Opens or creates a typed space with options, such as permissions: <c>space => space with { Capabilities = ..., Requires = ... }</c>.</summary>
    [OverloadResolutionPriority(-1), RequiresUnreferencedCode(SpaceShape.NeedsReflection), RequiresDynamicCode(SpaceShape.NeedsReflection)]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public async Task<IReplicatedSpace<T>> SpaceAsync<T>(
        string name, Func<SpaceOptions, SpaceOptions> options, JsonSerializerContext? types = null, CancellationToken cancel = default) where T : class
    {
        await Lifetime.OpenAsync(cancel);
        var space = new ReplicatedSpace<T>(name, Objects.Protect(null), _ => Task.FromResult(PublicKey), new(types))
        {
            Options = ArgumentChecks.NotNull(options),
        };
        await space.OpenAsync(cancel).ConfigureAwait(false);
        return space;
    }

    /// <summary>Opens or creates a space with options, such as permissions: <c>space => space with { Capabilities = ..., Requires = ... }</c>.</summary>
    [OverloadResolutionPriority(-1)]
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public Task<SpaceHandle> SpaceAsync(string name, Func<SpaceOptions, SpaceOptions> options, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return TypedHandles.NamedAsync<SpaceHandle>(Objects.Protect(null), name, seed => NewSpace.Create(seed, PublicKey, options), false, cancel);
    }

    /// <summary>Opens or creates the collaborative text with the given name, in which only users with a permission may write.</summary>
    /// <exception cref="InvalidOperationException">The peer has a <see cref="Server"/>, which decides who may write.</exception>
    [OverloadResolutionPriority(-1)]
    public Task<TextHandle> TextAsync(string name, AuthorityRules authority, CancellationToken cancel = default) =>
        TypedHandles.NamedAsync<TextHandle>(Objects.ProtectCollection(name, authority), name, TextPayloads.Create, isPrivate: false, cancel);

    /// <summary>Opens or creates the sequence with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<SequenceHandle> SequenceAsync(string name, AuthorityRules authority, CancellationToken cancel = default) =>
        OpenProtectedAsync<SequenceHandle>(name, SequencePayloads.Create, authority, cancel);

    /// <summary>Opens or creates the log of JSON values with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<LogHandle> LogAsync(string name, AuthorityRules authority, CancellationToken cancel = default) =>
        OpenProtectedAsync<LogHandle>(name, LogPayloads.Create, authority, cancel);

    /// <summary>Opens or creates the counter with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<CounterHandle> CounterAsync(string name, AuthorityRules authority, long initial = 0, CancellationToken cancel = default) =>
        OpenProtectedAsync<CounterHandle>(name, seed => CounterPayloads.Create(seed, initial), authority, cancel);

    /// <summary>Opens or creates the register with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<RegisterHandle> RegisterAsync(string name, AuthorityRules authority, Literal? initial = null, CancellationToken cancel = default) =>
        OpenProtectedAsync<RegisterHandle>(name, seed => RegisterPayloads.Create(seed, initial), authority, cancel);

    /// <summary>Opens or creates the record with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<RecordHandle> RecordAsync(string name, AuthorityRules authority, Literal.Map? initial = null, CancellationToken cancel = default) =>
        OpenProtectedAsync<RecordHandle>(name, seed => RecordPayloads.Create(seed, initial), authority, cancel);

    /// <summary>Opens or creates the set with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<SetHandle> SetAsync(string name, AuthorityRules authority, CancellationToken cancel = default) =>
        OpenProtectedAsync<SetHandle>(name, seed => SetPayloads.Create(new() { Seed = seed }, false), authority, cancel);

    /// <summary>Opens or creates the grow-only set with the given name, in which only users with a permission may write.</summary>
    [OverloadResolutionPriority(-1)]
    public Task<GrowSetHandle> GrowSetAsync(string name, AuthorityRules authority, CancellationToken cancel = default) =>
        OpenProtectedAsync<GrowSetHandle>(name, seed => GrowSetPayloads.Create(seed, []), authority, cancel);

    // Objects of any known type, by their ids, as in HhsNode.Objects. Source: docs/types/custom-type.md.

    /// <summary>Creates an object of a type in <see cref="Types"/>. Equal payloads create the same object, unless it is private.</summary>
    /// <param name="createPayload">The payload of the object's first entry.</param>
    /// <param name="isPrivate">Whether the object is end-to-end encrypted, so that only its members can read it.</param>
    /// <param name="cancel">Cancels the wait for the store.</param>
    /// <exception cref="HhsException">The payload is invalid, or its type is unknown or cannot be private.</exception>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public async Task<ObjectHandle> CreateAsync(Literal.Map createPayload, bool isPrivate = false, CancellationToken cancel = default)
    {
        string type = ArgumentChecks.NotNull(createPayload).Text("type") ?? "";
        if (!Types.TryGet(type, out _)) throw HhsException.Invalid($"the type '{Reject.Excerpt(type)}' is unknown: add it to {nameof(Types)}");
        return Lifetime.Scope.ForApp(await Lifetime.Scope.RunToEndAsync(CreateOnceAsync, cancel).ConfigureAwait(false));

        async Task<ObjectHandle> CreateOnceAsync(CancellationToken stop) =>
            await (await Lifetime.OpenForUserAsync(stop)).CreateAsync(createPayload, null, isPrivate).ConfigureAwait(false);
    }

    /// <summary>Gives an object on this device a name, by which <see cref="IdOfAsync"/> finds it after a restart.</summary>
    /// <exception cref="HhsException">The name is invalid or belongs to another object, or the object is not on this device.</exception>
    public Task NameAsync(ContentHash id, string name, CancellationToken cancel = default) => Lifetime.Scope.RunAsync(async stop =>
    {
        var peer = await Lifetime.OpenForUserAsync(stop);
        await peer.Device.AssignNameAsync(name, new(peer, id), stop).ConfigureAwait(false);
    }, cancel);

    /// <summary>Returns the id of the object with the given local name, or null if no object has that name.</summary>
    public Task<ContentHash?> IdOfAsync(string name, CancellationToken cancel = default) => Lifetime.Scope.RunAsync(async stop =>
    {
        ArgumentNullException.ThrowIfNull(name);
        var peer = await Lifetime.OpenForUserAsync(stop);
        return await peer.Loop.GetAsync(() => new LocalNames(peer.Journal).TryFind(name, out var id) ? id : (ContentHash?)null).ConfigureAwait(false);
    }, cancel);

    /// <summary>Returns the untyped handle of an object. If the object is not stored yet, it is requested from peers from now on.</summary>
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicConstructors, typeof(GroupMachine))]
    public Task<ObjectHandle> FollowAsync(ContentHash id, CancellationToken cancel = default) => Lifetime.Scope.RunAsync(
        async stop => Lifetime.Scope.ForApp(await (await Lifetime.OpenForUserAsync(stop)).FollowAsync(id).ConfigureAwait(false)), cancel);

    // The following methods sync on demand, report the sync state, and sign out.

    /// <summary>Reconnects, and waits until all changes are sent and received. Call it when the app resumes, or in a background job.</summary>
    /// <returns>
    /// True if everything is in sync. False on a timeout, if the peer is disposed of meanwhile, or if there is no server or peer to sync with.
    /// After a timeout, the sync continues, and <see cref="Connections"/> shows any connection errors.
    /// If a peer or the server is connected, <see cref="Warn"/> gets the reason.
    /// </returns>
    /// <remarks>
    /// It waits for the writes that were made before the call, so it also ends while you or others keep writing.
    /// It also waits until your attachments are uploaded. It does not wait for the attachments of other users.
    /// It also answers what other members ask of this device, such as a key. So after true, the app may close at once.
    /// </remarks>
    public async Task<bool> SyncAsync(TimeSpan within, CancellationToken cancel = default)
    {
        Lifetime.ThrowIfClosed();
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancel, Lifetime.Closing);
        timeout.CancelAfter(within);
        OnDemandSync? sync = null;
        try
        {
            return await Lifetime.Scope.RunAsync(RunAsync, timeout.Token).WaitAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException && !cancel.IsCancellationRequested)
        {
            if (!Lifetime.Closing.IsCancellationRequested) sync?.LogTimeout();
            return false;
        }

        async Task<bool> RunAsync(CancellationToken endOfWait)
        {
            var running = await Lifetime.OpenAsync(cancel);
            running.Guard?.ExemptCurrentTask();
            sync = new(this, running.Peer, running.Server);
            return await sync.RunAsync(endOfWait).ConfigureAwait(false);
        }
    }

    /// <summary>Stops dialling a peer that an invitation has named, such as a relay that is gone, and deletes all its stored addresses.</summary>
    /// <param name="address">One of the peer's addresses, as <see cref="Connections"/> lists it.</param>
    /// <param name="cancel">Cancels the wait for the store.</param>
    /// <remarks>The next start dials the peer again if <see cref="Peers"/> names it. Other members can still introduce a peer that runs.</remarks>
    /// <exception cref="ArgumentException">The address does not have the form <c>KEYID@wss://host</c>.</exception>
    public Task ForgetPeerAsync(string address, CancellationToken cancel = default) => Lifetime.Scope.RunAsync(async stop =>
    {
        var key = new KeyId(AppAddresses.Parse(ArgumentChecks.NotNull(address)).KeyId);
        await (await Lifetime.OpenForUserAsync(stop)).ForgetPeerAsync(key).ConfigureAwait(false);
    }, cancel);

    /// <summary>Returns the current state of a collection's sync with the <see cref="Server"/>, and then each new state.</summary>
    /// <remarks>Without a server, it reports the sync with relays and other peers. Source: docs/peer-to-peer/sharing.md#delivery.</remarks>
    /// <exception cref="HhsException">The collection does not belong to the server, or cannot be opened.</exception>
    public IAsyncEnumerable<SyncState> SyncStatesAsync(string name, CancellationToken cancel = default) => SyncStates.OfCollectionAsync(name, cancel);

    /// <summary>Returns the keys of a map's items that have writes which the <see cref="Server"/> has not saved, and then each new set.</summary>
    /// <remarks>
    /// A set includes the keys of unsaved removals, and never changes. A key leaves when its last write is saved or rejected,
    /// even if an attachment is still being uploaded. Source: docs/server/life-of-a-write.md#mark-unsaved-items.
    /// </remarks>
    /// <exception cref="HhsException">The name is not that of a map of the server, or the map cannot be opened.</exception>
    public IAsyncEnumerable<IReadOnlySet<string>> UnsavedKeysAsync(string name, CancellationToken cancel = default) =>
        SyncStates.UnsavedKeysAsync(name, null, cancel);

    /// <summary>Returns the current state of the sync of all collections with the <see cref="Server"/>, and then each new state.</summary>
    /// <remarks>Without a server, it reports the sync of all objects with relays and other peers.</remarks>
    public IAsyncEnumerable<StoreSyncState> StoreSyncStatesAsync(CancellationToken cancel = default) => SyncStates.OfStoreAsync(cancel);

    /// <summary>Deletes this device's copy of a collection of the <see cref="Server"/>, and frees its place among the open collections.</summary>
    /// <remarks>The next use of a map, list or log downloads it again, so dispose of its live lists first. A name that is not open is ignored.</remarks>
    /// <exception cref="HhsException">The server keeps the collection on this device, or it has unsaved or rejected writes.</exception>
    public Task CloseCollectionAsync(string name, CancellationToken cancel = default) => ServerCollections.CloseAsync(name, cancel);

    /// <summary>
    /// Returns the writes to a collection that the <see cref="Server"/> did not accept, with the reasons. Source: docs/server/life-of-a-write.md#rejected.
    /// </summary>
    /// <remarks>They stay on the device until <see cref="DismissRejectedAsync"/>. <see cref="SyncStatesAsync"/> reports when there are new ones.</remarks>
    /// <param name="name">The name of the map, list, log or text.</param>
    /// <param name="type">The source-generated JSON metadata of an item. For a text, pass that of <see cref="string"/>.</param>
    /// <param name="cancel">Cancels the call.</param>
    /// <exception cref="HhsException">The collection does not belong to the server, or cannot be opened.</exception>
    public Task<IReadOnlyList<RejectedWrite<T>>> RejectedAsync<T>(string name, JsonTypeInfo<T> type, CancellationToken cancel = default)
        where T : notnull => SyncStates.RejectedAsync(name, type, cancel);

    /// <summary>Clears the lists <see cref="SyncState.Rejected"/> and <see cref="SyncState.Refused"/> of a collection.</summary>
    public Task DismissRejectedAsync(string name, CancellationToken cancel = default) => SyncStates.DismissRejectedAsync(name, cancel);

    /// <summary>Deletes the store and its key, and disposes of this peer. This also works offline. Create a new peer for the next user.</summary>
    /// <param name="lose">Whether to discard data that may exist only on this device.</param>
    /// <exception cref="HhsException">
    /// <paramref name="lose"/> is false, and writes or files are unsaved, rejected writes are not dismissed, or an object exists only on this device.
    /// Without a <see cref="Server"/>, also if the user still has to write down the recovery phrase: see <see cref="UserDevices.ForgetWordsAsync"/>.
    /// </exception>
    public async Task SignOutAsync(bool lose = false)
    {
        RunningPeer? running = null;
        Task signingOut = Lifetime.Scope.RunToEndAsync(BeginAsync, CancellationToken.None);
        await signingOut.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        // In a browser, the call can still fail after the sign-out. That does not matter, because the store is deleted.
        if (running?.IsSignedOut != true) await signingOut.ConfigureAwait(false);
        await DisposeAsync().ConfigureAwait(false);
        await running!.Erased.ConfigureAwait(false);

        async Task<bool> BeginAsync(CancellationToken stop)
        {
            running = await Lifetime.OpenAsync(stop);
            running.Guard?.ExemptCurrentTask();
            if (!lose) await Lifetime.ConfirmStoreAsync(running.Peer).ConfigureAwait(false);
            if (Server is null) await new LocalSignOut(running.Peer).RunAsync(lose).ConfigureAwait(false);
            else await running.Peer.LoginClient!.SignOutAsync(lose).ConfigureAwait(false);
            return true;
        }
    }

    /// <summary>Closes the connections and the store. If the app is killed without this call, no write that has returned is lost.</summary>
    public ValueTask DisposeAsync() => new(Lifetime.CloseAsync());

    /// <inheritdoc cref="DisposeAsync"/>
    public void Dispose() => Lifetime.Close();

    // The remaining members are not part of the public API.

    /// <summary>Opens connections to all peers except the server. Tests replace it to simulate network failures.</summary>
    internal Connect Connect { get; init; } = WebSocketFrames.ConnectAsync;

    /// <summary>The maximum time that opening a collection waits for the server to report the logged-in user.</summary>
    internal TimeSpan LoginTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Blocks until the store is open, and returns the internal peer. Only tests use it.</summary>
    internal LoopPeer Opened => Lifetime.OpenAsync(CancellationToken.None).GetAwaiter().GetResult().Peer;

    internal AppLifetime Lifetime { get => LazyInitializer.EnsureInitialized(ref field, () => new FolderLifetime(this)); set; }

    internal AppCollections ServerCollections => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    internal void RaisePausedChanged() => PausedChanged?.Invoke(this, EventArgs.Empty);

    private AppObjects Objects => new(this);

    private AppSyncStates SyncStates => new(this);

    private ReplicatedMap<T> CreateMap<T>(string name, JsonTypeInfo<T>? type, bool isPrivate) where T : notnull =>
        new(name, ServerCollections.Find(name, "map", isPrivate) ?? Objects, CreateSerializer(type, isPrivate), isPrivate);

    private ReplicatedList<T> CreateList<T>(string name, JsonTypeInfo<T>? type, bool isPrivate) where T : notnull =>
        new(name, ServerCollections.Find(name, "list", isPrivate) ?? Objects, CreateSerializer(type, isPrivate), isPrivate);

    private ReplicatedLog<T> CreateLog<T>(string name, JsonTypeInfo<T>? type, bool isPrivate) where T : notnull =>
        new(name, ServerCollections.Find(name, "log", isPrivate) ?? Objects, CreateSerializer(type, isPrivate), isPrivate);

    private ItemSerializer<T> CreateSerializer<T>(JsonTypeInfo<T>? type, bool isPrivate) where T : notnull =>
        Server is not null && !isPrivate ? ItemSerializer<T>.ForWeb(type) : new(type);

    private Task<THandle> OpenNamedAsync<THandle>(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel) =>
        TypedHandles.NamedAsync<THandle>(Objects, name, create, isPrivate, cancel);

    private Task<THandle> OpenProtectedAsync<THandle>(string name, Func<string, Literal.Map> create, AuthorityRules authority, CancellationToken cancel) =>
        TypedHandles.NamedAsync<THandle>(Objects.Protect(ArgumentChecks.NotNull(authority)), name, create, isPrivate: false, cancel);

    internal const string NeedsReflection = "The items are serialized by reflection. In a trimmed app, pass their JsonTypeInfo.";
}
