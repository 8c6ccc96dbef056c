using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Hhs.Actors.BlindRelay;
using Hhs.Actors.Journal;
using Hhs.Actors.Journal.Postgres;
using Hhs.Actors.LocalDevice;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Objects;
using Hhs.Actors.Private;
using Hhs.Actors.Relay;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>A node inside a host app: typed handles over its actors.</summary>
/// <remarks>
/// A host that runs actors itself can use <see cref="Props"/> instead and talk to the node by messages.
/// Errors: <see cref="HhsException"/> when an operation is refused; what a wrong setting, store or address raises says what to do.
/// </remarks>
public sealed partial class HhsNode : IAsyncDisposable
{
    private readonly NodeLink _link;
    private readonly NodeProtocol.Ready _ready;
    private readonly HhsSettings _settings;
    private readonly bool _borrowed;
    private bool _ownsSystem;

    private HhsNode(NodeLink link, NodeProtocol.Ready ready, HhsSettings settings, Device? borrowed = null)
    {
        (_link, _ready, _settings, _borrowed) = (link, ready, settings, borrowed is not null);
        Device = borrowed ?? NewDevice();
        link.Facade ??= this;
    }

    /// <summary>Names, joins and background work: one for all who share the node.</summary>
    internal Device Device { get; }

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
        var below = settings.Journal.Provider == JournalProvider.AkkaPersistence ? AkkaPersistenceSettings.Dispatcher.WithFallback(Quiet) : Quiet;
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
        var link = new NodeLink(system, node, settings.Objects.FetchTimeout) { OwnName = settings.Name, IsShared = settings.Singletons.IsShared };
        try
        {
            object answer = await node.Ask(NodeProtocol.GetReady.Instance, cancel).ConfigureAwait(false);
            var started = answer is Status.Failure failure ? throw failure.Cause : new HhsNode(link, (NodeProtocol.Ready)answer, settings);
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

    /// <summary>The objects that this node hosts as a relay, and the keys for which there was no room.</summary>
    internal Task<RelayProtocol.Hosted> HostingAsync(CancellationToken cancel = default) =>
        _link.AskAsync<RelayProtocol.Hosted>(RelayProtocol.GetHosted.Instance, cancel: cancel);

    internal async Task<ObjectHandle> CreateAsync(ObjectsProtocol.Create create, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(create.Payload, "createPayload");
        if (create.IsPrivate && PrivateObjects.WhyNot(create.Payload, _settings.Types) is { } why) throw new HhsException(why);
        var applied = await _link.AskAsync<ObjectProtocol.Applied>(create, cancel: cancel).ConfigureAwait(false);
        if (create.IsPrivate) Keeper.Look();
        return new(_link, applied.Entry) { TypeId = create.Payload.Text("type") ?? "" };
    }

    /// <exception cref="ObjectDisposedException">It has been.</exception>
    internal void ThrowIfStopped() => _link.ThrowIfStopped();

    /// <summary>Says to all who listen for changes that no more will come. All else goes on.</summary>
    internal void EndChanges() => _link.EndChanges();

    /// <summary>Has the node's end wait for no call that is under way. In a cluster such a call may be lost, and never end.</summary>
    internal void AbandonCalls() => _link.AreCallsOver = true;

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
}
