using Hhs.Actors.Attachments;
using Hhs.Actors.Mesh;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The clock, randomness, limits and threading mode of a peer. Simulations replace the defaults.</summary>
/// <param name="Time">The clock and the timers.</param>
/// <param name="Random">The source of randomness.</param>
/// <param name="IsStepped">Whether the owner runs the loop by calling <see cref="EventLoop.Step"/> on one thread. Otherwise the loop runs by itself.</param>
internal sealed record PeerEnvironment(TimeProvider Time, IRandomSource Random, bool IsStepped = false)
{
    /// <summary>The limits and intervals of sync.</summary>
    public SyncSettings Sync { get; init; } = SyncSettings.Default;

    /// <summary>The limits and intervals of dialling. The defaults are those of a server node (Hhs.Actors).</summary>
    public DialSettings Dialling { get; init; } = new MeshSettings().Dialling;

    /// <summary>Whether the peer never connects to other peers, so that it can skip all preparation for sync.</summary>
    public bool IsOffline { get; init; }

    /// <summary>
    /// Whether the event loop runs in serial mode, in which the thread that posts a work item also runs it.
    /// This mode needs no background thread, but each write is committed separately instead of in a batch.
    /// </summary>
    public bool IsSerial { get; init; }

    /// <summary>
    /// A delay before each call returns its result. A single-threaded simulation sets it, so that calls complete on a simulated timer.
    /// If it is null, calls complete on the thread pool.
    /// </summary>
    public TimeSpan? ResultDelay { get; init; }

    /// <summary>The longest time for which dialling and the background work wait for <see cref="LoopPeer.StartSync"/>; null to start them at once.</summary>
    public TimeSpan? SyncDelay { get; init; }

    /// <summary>The time without activity after which an object that the app has not used is unloaded; null to unload nothing.</summary>
    public TimeSpan? UnloadAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <inheritdoc cref="ObjectMachineSetup.Snapshots"/>
    public SnapshotPolicy? Snapshots { get; init; } = SnapshotPolicy.Default;

    /// <summary>The key that signs writes; null to use the key in the journal.</summary>
    public SecretKey? Identity { get; init; }

    /// <summary>The author name and time settings for writes. A call can override them.</summary>
    public StampSettings Stamps { get; init; } = StampSettings.Default;

    /// <summary>The settings for fetching and deleting attachments.</summary>
    public AttachmentSettings Attachments { get; init; } = new();

    /// <summary>The maximum time that a reader of an attachment waits for the next piece.</summary>
    public TimeSpan PieceTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="AttachmentManagerSetup.FreeBytes"/>
    public Func<long?> FreeBytes { get; init; } = () => null;

    /// <summary>
    /// The rank of this peer: a device that only dials, a listening node, or a relay.
    /// Other peers use the rank to decide whether to rely on this peer's copy of an attachment.
    /// Simulations set it for a peer that accepts connections.
    /// </summary>
    public CopyRank Rank { get; init; }

    /// <summary>Finds an app's rules for entries from peers. Simulations set it for the peer that acts as the app's server.</summary>
    public FindChecks? Checks { get; init; }

    /// <summary>Makes the machine of a group, for tests and browsers. Null for the plain machine.</summary>
    public Func<IGroupHost, IGroupMachine>? NewGroup { get; init; }

    /// <summary>The waits of the groups that this peer seals, for a simulation that sets them by hand.</summary>
    public SealerWaits? Waits { get; init; }

    /// <summary>The stamp beside the store's file, by which a sealer notices a restore. Null if the store has no folder.</summary>
    public IStoreStamp? Stamp { get; init; }

    /// <inheritdoc cref="ObjectMachineSetup.OnGroupGeneration"/>
    public Action<ContentHash, int?>? OnGroupGeneration { get; init; }

    /// <inheritdoc cref="AttachmentManagerSetup.IsShared"/>
    public bool IsStoreShared { get; init; }

    /// <summary>
    /// A signal that wakes the background maintenance when something has happened, so that an idle app needs no polling.
    /// If it is null, the maintenance polls at intervals.
    /// </summary>
    public WakeUp? WakeUp { get; init; }

    /// <summary>
    /// The object name for the <see cref="ObjectDisposedException"/> that calls throw after the peer is disposed of.
    /// If it is null, such calls are cancelled or throw <c>HhsException</c> instead.
    /// </summary>
    public string? DisposedName { get; init; }

    /// <summary>The browser's tab on whose UI thread the peer runs; null outside Blazor.</summary>
    public IBrowserTab? Tab { get; init; }

    /// <summary>The store of a peer in such a tab, which commits after the journal's calls have returned; null outside Blazor.</summary>
    public ITabStore? TabStore { get; init; }

    /// <summary>The bindings of the local names, if they must outlast the peer.</summary>
    public NameBindings? Names { get; init; }

    /// <summary>The default environment: the system's clock and randomness, and the dial settings that suit a web page.</summary>
    public static readonly PeerEnvironment Default = new(TimeProvider.System, SystemRandom.Instance) { Dialling = new MeshSettings().Dialling.ForPage() };
}
