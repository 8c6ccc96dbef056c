using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Attachments;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Relay;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Groups;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tracker;
using Hhs.Replicas;

namespace Hhs.Actors.Settings;

/// <summary>
/// Settings of a node. Create them in code, or read them from HOCON with <see cref="FromConfig"/>. The file reference.conf explains each key.
/// </summary>
public sealed record HhsSettings
{
    /// <summary>The folder for the store and the identity. If null, the node keeps everything in memory and gets a new identity.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>A store that you have already opened, to use instead of one in the data folder. The node disposes it when it stops.</summary>
    public IJournal? Store { get; init; }

    /// <summary>
    /// Creates the actor that manages the node's objects. The default is <see cref="ObjectsActor"/>, which runs all objects on this node.
    /// A replacement must handle the same messages.
    /// </summary>
    public Func<ObjectServices, Props> Registry { get; init; } = ObjectsActor.Props;

    /// <summary>Starts the actors that must run only once in a whole cluster. Outside a cluster, they are ordinary actors of this node.</summary>
    internal ISingletonHost Singletons { get; init; } = LocalSingletons.Instance;

    /// <summary>Finds the app's rules for entries from peers. Null if no app hosts this node.</summary>
    internal FindChecks? Checks { get; init; }

    /// <summary>Makes the machine of a group, for tests. Null for the real machine.</summary>
    internal Func<IGroupHost, IGroupMachine>? NewGroup { get; init; }

    /// <summary>True if a command only reads a temporary copy of the store, which is then no restore.</summary>
    internal bool IsStoreCopy { get; init; }

    /// <summary>Implements <c>NodeLogin.TryOpenInFamilyAsync</c>. Null if no app hosts this node.</summary>
    internal Func<string, Task<bool>>? TryOpenInFamily { get; init; }

    /// <summary>Whether an app serves families of collections from this node. Their number is unbounded, so the node looks objects up on demand.</summary>
    internal bool HasFamilies { get; init; }

    /// <summary>Whether the node works only on local data, and will never be given a peer.</summary>
    internal bool IsOffline { get; init; }

    /// <summary>
    /// Whether the node runs inside the <c>hhs</c> command-line tool, and not inside an app.
    /// Only such a node executes commands that other <c>hhs</c> processes send to it.
    /// </summary>
    internal bool IsCommandLine { get; init; }

    /// <summary>Cancelled when the caller stops waiting for the node to start. The node then stops waiting for its store.</summary>
    internal CancellationToken StartCancellation { get; init; }

    /// <summary>The node's identity. If null, it is read from the identity file, which is created if needed.</summary>
    public SecretKey? Identity { get; init; }

    /// <summary>The path of the identity file. If null, the file is in the data folder.</summary>
    public string? IdentityPath { get; init; }

    /// <summary>Tells an app's server that its store was restored from a backup. Each new value, such as today's date, starts one recovery.</summary>
    public string? Restored { get; init; }

    /// <summary>Makes an app's server a staging server, which shares no device with the original. Each value, such as today's date, is another one.</summary>
    public string? Staging { get; init; }

    /// <summary>Earlier addresses of an app's server that its restored store does not know. The server then accepts the devices that last used them.</summary>
    public IReadOnlyList<string> FormerAddresses { get; init; } = [];

    /// <summary>Returns the passphrase of the identity file. It is called only if the file has one.</summary>
    public Func<string?>? IdentityPassphrase { get; init; }

    /// <summary>The writer's name that others see in an object's history, or null for none. It is cut to 47 UTF-16 units, and is not verified.</summary>
    public string? Name { get; init; }

    /// <summary>Whether each write records its time, which every reader of the object can see.</summary>
    public bool Times { get; init; } = true;

    /// <summary>
    /// The settings <see cref="Name"/> and <see cref="Times"/>, combined into the value that adds the author's name and the time to each write.
    /// </summary>
    internal StampSettings Stamps => new(Name, Times);

    /// <summary>The addresses on which to accept connections, such as <c>ws://127.0.0.1:4000</c>. Port 0 selects a free port.</summary>
    public IReadOnlyList<Uri> Listen { get; init; } = [];

    /// <summary>The peers to stay connected to.</summary>
    public IReadOnlyList<PeerAddress> Peers { get; init; } = [];

    /// <summary>
    /// The blind relays through which peers can reach this node. A blind relay is a server that only forwards encrypted connections.
    /// The node stays connected to each relay, and reveals no object to it.
    /// </summary>
    public IReadOnlyList<PeerAddress> Via { get; init; } = [];

    /// <summary>
    /// Whether to discover peers on the local network.
    /// Everyone on that network can then see that some node is running, but only the node's peers can tell its identity.
    /// </summary>
    public bool Lan { get; init; }

    /// <summary>Whether local network discovery is forbidden, even for a command that would turn <see cref="Lan"/> on to find a peer.</summary>
    internal bool IsLanForbidden { get; init; }

    /// <summary>Whether to use peer exchange, in which peers that share an object learn each other's addresses.</summary>
    public bool Introduce { get; init; } = true;

    /// <summary>The addresses at which peers can dial this node, to announce to trackers. If empty, those of <see cref="Listen"/> are used.</summary>
    public IReadOnlyList<Uri> Announce { get; init; } = [];

    /// <summary>The trackers at which the node announces itself and finds peers.</summary>
    public IReadOnlyList<TrackerAddress> Trackers { get; init; } = [];

    /// <summary>Transports in addition to WebSocket and TCP, such as an in-memory one for tests. An address selects a transport by its scheme.</summary>
    public IReadOnlyList<ITransport> ExtraTransports { get; init; } = [];

    /// <summary>The data types that the node understands.</summary>
    public TypeRegistry Types { get; init; } = TypeRegistry.BuiltIn;

    /// <summary>
    /// The default version of the TypeScript implementation to be compatible with.
    /// It affects only the data types that come from that implementation.
    /// An object overrides this default if its log shows a version, or if a version was chosen for it.
    /// </summary>
    /// <remarks><see cref="OriginalVersion"/> lists the known versions.</remarks>
    public string Original { get; init; } = OriginalVersion.Newest;

    /// <summary>
    /// The data types in <see cref="Types"/>, with default validation rules. The defaults are the rules of the TypeScript version in <see cref="Original"/>.
    /// </summary>
    internal TypeRegistry TypesWithRules => Types.WithAssumedRules(OriginalVersion.Find(Original)).WithRetired(RuledSpaceType.Instance);

    /// <summary>
    /// Whether to refuse peers that do not support this library's own key agreement in the handshake.
    /// Peers that run the TypeScript implementation do not support it, so they are refused.
    /// </summary>
    public bool RefuseOriginal { get; init; }

    /// <summary>Selects the kind of store, and limits how many writes are combined into one commit.</summary>
    public JournalSettings Journal { get; init; } = new();

    /// <summary>Limits and timeouts of open objects.</summary>
    public ObjectSettings Objects { get; init; } = new();

    /// <summary>Rules for fetching and deleting attachments.</summary>
    public AttachmentSettings Attachments { get; init; } = new();

    /// <summary>Limits and timeouts of connections.</summary>
    public ConnectionLimits Transport { get; init; } = new();

    /// <summary>The TLS certificates for <c>wss://</c> addresses.</summary>
    public TlsSettings Tls { get; init; } = new();

    /// <summary>Limits and intervals of dialling and sessions.</summary>
    public MeshSettings Mesh { get; init; } = new();

    /// <summary>Settings of peer discovery.</summary>
    public DiscoverySettings Discovery { get; init; } = new();

    /// <summary>Limits and intervals of the sync protocol.</summary>
    public SyncSettings Sync { get; init; } = SyncSettings.Default;

    /// <summary>Limits and intervals of requests to trackers.</summary>
    public TrackerClientSettings TrackerClient { get; init; } = new();

    /// <summary>Relay settings: whether and how the node hosts objects for its peers.</summary>
    public RelaySettings Relay { get; init; } = new();

    /// <summary>The wall clock. It gives writes their time, and decides when a relay deletes unused objects.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Limits and intervals of the tracker, if this process runs one.</summary>
    public TrackerServerSettings Tracker { get; init; } = new();

    /// <summary>The content of reference.conf, which has the default of every key.</summary>
    public static Config Reference { get; } = ConfigurationFactory.FromResource<HhsSettings>("Hhs.Actors.reference.conf");

    /// <summary>Reads the section <c>hhs</c>. Keys that are not set get their defaults from reference.conf.</summary>
    /// <exception cref="ConfigurationException">A key is unknown, or a value is invalid. The message names the key.</exception>
    public static HhsSettings FromConfig(Config config)
    {
        UnknownKeys.ThrowIfAny(config, Reference);
        config = config.WithFallback(Reference);
        var read = new SectionReader(config);
        return new()
        {
            DataDirectory = read.Path("hhs.data-directory"),
            IdentityPath = read.Path("hhs.identity-file"),
            Restored = config.GetString("hhs.restored") is { Length: > 0 } restored ? restored : null,
            Staging = config.GetString("hhs.staging") is { Length: > 0 } staging ? staging : null,
            FormerAddresses = [.. config.GetStringList("hhs.former-addresses").Select(read.FormerAddress)],
            Name = config.GetString("hhs.name") is { Length: > 0 } name ? name : null,
            Times = read.Flag("hhs.times"),
            Listen = [.. config.GetStringList("hhs.listen").Select(read.Address)],
            Peers = [.. config.GetStringList("hhs.peers").Select(read.Peer)],
            Via = [.. config.GetStringList("hhs.via").Select(read.Relay)],
            Lan = read.Flag("hhs.lan"),
            Introduce = read.Flag("hhs.introduce"),
            Announce = [.. config.GetStringList("hhs.announce").Select(read.Announced)],
            Trackers = [.. config.GetStringList("hhs.trackers").Select(read.Tracker)],
            Original = read.TypeScriptVersion("hhs.original"),
            RefuseOriginal = read.Flag("hhs.mesh.refuse-original"),
            Journal = JournalSettings.FromConfig(config),
            Objects = new()
            {
                PayloadCacheBytesMax = read.Bytes("hhs.objects.payload-cache-bytes-max"),
                FetchTimeout = read.Time("hhs.objects.fetch-timeout"),
                AwaitedMax = read.Count("hhs.objects.awaited-max"),
                PassivateAfter = read.Time("hhs.objects.passivate-after"),
                ActiveMax = read.Count("hhs.objects.active-max"),
                WakesPerPeerMax = read.Count("hhs.objects.wakes-per-peer-max"),
                SleepingBytesMax = read.Bytes("hhs.objects.sleeping-bytes-max"),
            },
            Attachments = read.Attachments(),
            Transport = new()
            {
                FrameBytesMax = read.Bytes("hhs.transport.frame-bytes-max"),
                ReceiveWindowBytes = read.Bytes("hhs.transport.receive-window-bytes"),
                SendQueueBytesMax = read.Bytes("hhs.transport.send-queue-bytes-max"),
                InboundMax = read.Count("hhs.transport.inbound-max"),
                InboundPerAddressMax = read.CountOrZero("hhs.transport.inbound-per-address-max"),
                InboundPerAddressCountsLoopback = read.Flag("hhs.transport.inbound-per-address-counts-loopback"),
                TrustedProxies = [.. config.GetStringList("hhs.transport.trusted-proxies").Select(read.Proxy)],
                Origins = [.. config.GetStringList("hhs.transport.origins").Select(read.Origin)],
                DialTimeout = read.Time("hhs.transport.dial-timeout"),
                RequestTimeout = read.Time("hhs.transport.request-timeout"),
                KeepAlive = read.Time("hhs.transport.keep-alive"),
            },
            Tls = new()
            {
                Certificate = read.Path("hhs.transport.tls.certificate"),
                Key = read.Path("hhs.transport.tls.key"),
                Ca = read.Path("hhs.transport.tls.ca"),
            },
            Mesh = read.Mesh(),
            Discovery = read.Discovery(),
            Sync = read.Sync(),
            TrackerClient = read.TrackerClient(),
            Relay = read.Relay(),
            Tracker = read.TrackerServer(),
        };
    }

    /// <summary>Returns a copy with absolute paths, because the working directory may change while the node runs.</summary>
    /// <exception cref="ArgumentException">A path is empty, or an address is not absolute. The message names the setting.</exception>
    internal HhsSettings WithAbsolutePaths()
    {
        RequireAbsolute(nameof(Listen), Listen);
        RequireAbsolute(nameof(Announce), Announce);
        RequireAbsolute(nameof(Peers), Peers.Select(peer => peer.Endpoint));
        RequireAbsolute(nameof(Via), Via.Select(relay => relay.Endpoint));
        RequireAbsolute(nameof(Trackers), Trackers.Select(tracker => tracker.Endpoint));
        return this with
        {
            DataDirectory = AbsolutePath(nameof(DataDirectory), DataDirectory), IdentityPath = AbsolutePath(nameof(IdentityPath), IdentityPath),
            Tls = Tls with { Certificate = AbsolutePath("Tls.Certificate", Tls.Certificate),
                Key = AbsolutePath("Tls.Key", Tls.Key), Ca = AbsolutePath("Tls.Ca", Tls.Ca) },
        };
    }

    private static string? AbsolutePath(string setting, string? path) => path switch
    {
        null => null,
        "" => throw new ArgumentException($"HhsSettings.{setting} is empty: give a path, or null for none"),
        _ => Path.GetFullPath(path),
    };

    private static void RequireAbsolute(string setting, IEnumerable<Uri> addresses)
    {
        if (addresses.FirstOrDefault(address => !address.IsAbsoluteUri) is { } relative)
            throw new ArgumentException($"HhsSettings.{setting}: '{relative}' is not an address, such as ws://127.0.0.1:4000");
    }
}
