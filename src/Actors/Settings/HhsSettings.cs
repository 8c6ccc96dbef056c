using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Attachments;
using Hhs.Actors.Configuration;
using Hhs.Actors.Discovery;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Relay;
using Hhs.Actors.Singletons;
using Hhs.Actors.Tracker;
using Hhs.Actors.Transport;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tracker;

namespace Hhs.Actors.Settings;

/// <summary>Settings of a node. Made in code, or read from HOCON by <see cref="FromConfig"/>; reference.conf explains each key.</summary>
public sealed record HhsSettings
{
    /// <summary>Folder of the store and the identity; null keeps everything in memory, under a new identity.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>A store that the host has opened, in place of one in the data folder; disposed of when the node stops.</summary>
    public IJournal? Store { get; init; }

    /// <summary>Who keeps the objects: the actor answers what <see cref="ObjectsActor"/> does, which keeps them on this node alone.</summary>
    public Func<ObjectServices, Props> Registry { get; init; } = ObjectsActor.Props;

    /// <summary>Where that runs which is to run once among all nodes that act as one peer.</summary>
    internal ISingletonHost Singletons { get; init; } = LocalSingletons.Instance;

    /// <summary>Whether the node is for what is here, and will never be told of a peer.</summary>
    internal bool IsOffline { get; init; }

    /// <summary>Whether the command line runs the node. Only such a node carries out the commands of other processes.</summary>
    internal bool IsCommandLine { get; init; }

    /// <summary>Cancelled when whoever starts the node waits no longer: neither is it to wait for its store then.</summary>
    internal CancellationToken GivenUp { get; init; }

    /// <summary>The node's identity; null takes the one on disk, and makes it if there is none.</summary>
    public SecretKey? Identity { get; init; }

    /// <summary>File of the identity; null has it in the data folder.</summary>
    public string? IdentityPath { get; init; }

    /// <summary>Answers the passphrase of that file. Called only if it has one.</summary>
    public Func<string?>? IdentityPassphrase { get; init; }

    /// <summary>The writer's name that others see in an object's history; null for none. It is cut at 47 UTF-16 units, and proves nothing.</summary>
    public string? Name { get; init; }

    /// <summary>Whether each write tells its time to everybody who can read the object.</summary>
    public bool Times { get; init; } = true;

    /// <summary>Both, as writes need them.</summary>
    internal StampSettings Stamps => new(Name, Times);

    /// <summary>Addresses to accept connections on, such as <c>ws://127.0.0.1:4000</c>; port 0 takes a free one.</summary>
    public IReadOnlyList<Uri> Listen { get; init; } = [];

    /// <summary>Peers to stay connected to.</summary>
    public IReadOnlyList<PeerAddress> Peers { get; init; } = [];

    /// <summary>Relays through which others can call this node, wherever it is: it stands by there, and tells them of no object.</summary>
    public IReadOnlyList<PeerAddress> Via { get; init; } = [];

    /// <summary>Whether peers on the same network are found without an address. It tells everybody there that a node is here, and only peers which.</summary>
    public bool Lan { get; init; }

    /// <summary>Whether not even a command that looks for somebody may turn <see cref="Lan"/> on.</summary>
    internal bool IsNeverOnLan { get; init; }

    /// <summary>Whether members of the same objects are told of one another, and of where they can be dialled.</summary>
    public bool Introduce { get; init; } = true;

    /// <summary>The addresses that others can dial this node at, to be announced to trackers; none means those of <see cref="Listen"/>.</summary>
    public IReadOnlyList<Uri> Announce { get; init; } = [];

    /// <summary>Trackers to announce to and to find peers by.</summary>
    public IReadOnlyList<TrackerAddress> Trackers { get; init; } = [];

    /// <summary>Transports beside WebSocket and TCP, by their schemes; an in-memory one for tests.</summary>
    public IReadOnlyList<ITransport> ExtraTransports { get; init; } = [];

    /// <summary>The types that the node interprets.</summary>
    public TypeRegistry Types { get; init; } = TypeRegistry.BuiltIn;

    /// <summary>Version of the TypeScript original that objects of its types are shared with, unless another is chosen or their logs show one.</summary>
    /// <remarks><see cref="OriginalVersion"/> has those that are known.</remarks>
    public string Original { get; init; } = OriginalVersion.Newest;

    /// <summary>The types, with what is assumed of the original's objects.</summary>
    internal TypeRegistry TypesWithRules => Types.Assuming(OriginalVersion.Find(Original));

    /// <summary>Whether to talk to nobody who cannot use our own key agreement (the original cannot).</summary>
    public bool RefuseOriginal { get; init; }

    /// <summary>Bounds of the group commit.</summary>
    public JournalSettings Journal { get; init; } = new();

    /// <summary>Bounds of objects.</summary>
    public ObjectSettings Objects { get; init; } = new();

    /// <summary>Rules for fetching and deleting attachments.</summary>
    public AttachmentSettings Attachments { get; init; } = new();

    /// <summary>Bounds of connections.</summary>
    public ConnectionLimits Transport { get; init; } = new();

    /// <summary>Certificates of <c>wss://</c>.</summary>
    public TlsSettings Tls { get; init; } = new();

    /// <summary>Bounds and paces of dialling and sessions.</summary>
    public MeshSettings Mesh { get; init; } = new();

    /// <summary>How peers are found.</summary>
    public DiscoverySettings Discovery { get; init; } = new();

    /// <summary>Bounds and paces of the sync protocol.</summary>
    public SyncSettings Sync { get; init; } = SyncSettings.Default;

    /// <summary>Bounds and paces of what is said to trackers.</summary>
    public TrackerClientSettings TrackerClient { get; init; } = new();

    /// <summary>Whether and how the node hosts what peers ask it for.</summary>
    public RelaySettings Relay { get; init; } = new();

    /// <summary>The wall clock, by which writes are stamped and a relay forgets.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Bounds and paces of a tracker, for a process that is one.</summary>
    public TrackerServerSettings Tracker { get; init; } = new();

    /// <summary>The configuration that every key has its default in.</summary>
    public static Config Reference { get; } = ConfigurationFactory.FromResource<HhsSettings>("Hhs.Actors.reference.conf");

    /// <summary>Reads the section <c>hhs</c>; keys that are not set have the defaults of reference.conf.</summary>
    /// <exception cref="ConfigurationException">A key is not known, or a value makes no sense; the message names the key.</exception>
    public static HhsSettings FromConfig(Config config)
    {
        UnknownKeys.Refuse(config, Reference);
        config = config.WithFallback(Reference);
        var read = new SectionReader(config);
        return new()
        {
            DataDirectory = read.Path("hhs.data-directory"),
            IdentityPath = read.Path("hhs.identity-file"),
            Name = config.GetString("hhs.name") is { Length: > 0 } name ? name : null,
            Times = read.Flag("hhs.times"),
            Listen = [.. config.GetStringList("hhs.listen").Select(read.Address)],
            Peers = [.. config.GetStringList("hhs.peers").Select(read.Peer)],
            Via = [.. config.GetStringList("hhs.via").Select(read.Relay)],
            Lan = read.Flag("hhs.lan"),
            Introduce = read.Flag("hhs.introduce"),
            Announce = [.. config.GetStringList("hhs.announce").Select(read.Announced)],
            Trackers = [.. config.GetStringList("hhs.trackers").Select(read.Tracker)],
            Original = read.Original("hhs.original"),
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
                InboundPerAddressMax = read.CountOrNone("hhs.transport.inbound-per-address-max"),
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

    /// <summary>The same with whole paths: the program may go to another folder while the node runs.</summary>
    /// <exception cref="ArgumentException">A path is empty, or an address is not whole; the message names the setting.</exception>
    internal HhsSettings Rooted()
    {
        RequireWhole(nameof(Listen), Listen);
        RequireWhole(nameof(Announce), Announce);
        RequireWhole(nameof(Peers), Peers.Select(peer => peer.Endpoint));
        RequireWhole(nameof(Via), Via.Select(relay => relay.Endpoint));
        RequireWhole(nameof(Trackers), Trackers.Select(tracker => tracker.Endpoint));
        return this with
        {
            DataDirectory = Whole(nameof(DataDirectory), DataDirectory), IdentityPath = Whole(nameof(IdentityPath), IdentityPath),
            Tls = Tls with { Certificate = Whole("Tls.Certificate", Tls.Certificate), Key = Whole("Tls.Key", Tls.Key), Ca = Whole("Tls.Ca", Tls.Ca) },
        };
    }

    private static string? Whole(string setting, string? path) => path switch
    {
        null => null,
        "" => throw new ArgumentException($"HhsSettings.{setting} is empty: give a path, or null for none"),
        _ => Path.GetFullPath(path),
    };

    private static void RequireWhole(string setting, IEnumerable<Uri> addresses)
    {
        if (addresses.FirstOrDefault(address => !address.IsAbsoluteUri) is { } part)
            throw new ArgumentException($"HhsSettings.{setting}: '{part}' is not an address, such as ws://127.0.0.1:4000");
    }
}
