using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Groups;
using Hhs.Protocols;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>The node's services and settings that all object actors and gossip actors use.</summary>
/// <param name="Journal">The store, for reads. It is safe to read while the journal actor writes.</param>
/// <param name="JournalActor">The actor that writes to the store.</param>
/// <param name="Mesh">The actor with which objects register their topics.</param>
/// <param name="Identity">The key that signs this node's writes.</param>
/// <param name="Types">The data types that this node knows.</param>
/// <param name="Random">The source of randomness for the protocols.</param>
/// <param name="Sync">The limits of the sync protocol.</param>
/// <param name="Settings">The limits and timeouts of objects.</param>
public sealed record ObjectServices(
    IJournal Journal,
    IActorRef JournalActor,
    IActorRef Mesh,
    SecretKey Identity,
    TypeRegistry Types,
    IRandomSource Random,
    SyncSettings Sync,
    ObjectSettings Settings)
{
    /// <summary>
    /// The relay actor, or <c>Nobody</c> if the node is not a relay.
    /// When an object that the relay stores refers to another object, this actor decides whether the node may fetch that other object too.
    /// </summary>
    public IActorRef Relay { get; init; } = ActorRefs.Nobody;

    /// <summary>Whether the node never connects to peers, so that a missing object will never arrive.</summary>
    internal bool IsOffline { get; init; }

    /// <summary>
    /// The key ids of the peers in the settings. A partial copy of an object starts from a signed snapshot of its state, and trusts the
    /// snapshots that these peers sign.
    /// </summary>
    internal IReadOnlyList<KeyId> ConfiguredPeers { get; init; } = [];

    /// <summary>The key ids of the peers that the app or an invitation has added since the node started. The values mean nothing.</summary>
    internal ConcurrentDictionary<KeyId, bool> AddedPeers { get; init; } = [];

    /// <summary>
    /// Whether other cluster nodes use the same store.
    /// If so, this node must become an object's owner with <see cref="ObjectsProtocol.Acquire"/> before it serves the object.
    /// </summary>
    internal bool IsShared { get; init; }

    /// <summary>Whether the node serves an app's families of collections, of which few are in use at a time.</summary>
    internal bool IsAppServer { get; init; }

    /// <summary>Whether a stored object is looked up when it is needed, instead of being listed at the start.</summary>
    internal bool IsOnDemand { get; init; }

    /// <summary>The topics of logged-in devices, and the number of those devices.</summary>
    internal LoginTopics Logins { get; init; } = new();

    /// <summary>How long this node waits before it acquires an object again, after another writer has taken the object (fencing).</summary>
    internal TimeSpan FencedDelay { get; init; }

    /// <summary>Returns the time and author name to record with a caller's write. If null, neither is recorded.</summary>
    internal Func<object, Stamp>? StampFor { get; init; }

    /// <inheritdoc cref="ObjectMachineSetup.OnAttachmentReferences"/>
    internal Action<ContentHash>? MayName { get; init; }

    /// <inheritdoc cref="ObjectMachineSetup.Checks"/>
    internal FindChecks? Checks { get; init; }

    /// <summary>The memory budget for received entries that have to wait before they can be validated. All objects share this budget.</summary>
    internal WaitingEntriesBudget WaitingRoom { get; } = new(Sync.WaitingBytesOfAllMax);

    /// <summary>The passivation actor, which talks to peers on behalf of passivated objects. The registry sets this property.</summary>
    internal IActorRef Passivation { get; init; } = ActorRefs.Nobody;

    internal NodeGroups Groups { get; init; } = new();

    /// <inheritdoc cref="ObjectMachineSetup.Restores"/>
    internal RestoreWatch? Restores { get; init; }

    /// <inheritdoc cref="ObjectMachineSetup.Push"/>
    internal IPushSender? Push { get; init; }

    /// <summary>Scrubs the store for all groups. A scrub has a thread of its own, because it can wait long.</summary>
    internal StoreScrubber Scrubber { get; init; } = new(Journal, () => Stopwatch.GetElapsedTime(0), (delay, scrub) =>
        Task.Delay(delay).ContinueWith(_ => scrub(), CancellationToken.None, TaskContinuationOptions.LongRunning, TaskScheduler.Default));

    /// <summary>Makes the machine of a group, for tests. Null for the real machine.</summary>
    internal Func<IGroupHost, IGroupMachine>? NewGroup { get; init; }

    /// <inheritdoc cref="ObjectMachineSetup.Clock"/>
    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    internal GossipSetup ForGossip => new(Mesh, Passivation, Random, Sync, WaitingRoom, Settings.FetchTimeout);

    /// <summary>Returns the dependencies of one object's state machine, with a clock that starts now.</summary>
    internal ObjectMachineSetup SetupWith(IForeignObjects observed)
    {
        long started = Stopwatch.GetTimestamp();
        return new(observed, Identity, Random, () => Stopwatch.GetElapsedTime(started))
        {
            IsOffline = IsOffline,
            IsChosenPeer = key => ConfiguredPeers.Contains(key) || AddedPeers.ContainsKey(key),
            Snapshots = IsShared ? null : SnapshotPolicy.Default,   // Another node could delete the object, and leave this node's file.
            StampFor = StampFor,
            NewGroup = NewGroup ?? (host => new GroupMachine(host)),
            IsGroupFull = Groups.IsFull,
            Waits = Restores?.Waits,
            Restores = Restores,
            Push = Push,
            Scrubber = Scrubber,
            Clock = Clock,
            OnAttachmentReferences = MayName,
            Checks = Checks ?? (IsShared ? CheckedObjects.RequireUnchecked : null),
        };
    }

    /// <summary>
    /// Sends an error reply to a caller after a short delay. An offline node uses this when a call needs a missing object.
    /// A local write may be creating that object right now. The delay then lets the call finish, and its real reply arrives before the error.
    /// </summary>
    internal static void RefuseSoon(IActorContext context, IActorRef caller, ObjectProtocol.Refused refusal) =>
        GuestSystem.SchedulerOf(context.System).ScheduleTellOnce(RefusalDelay, caller, refusal, context.Self);

    private static readonly TimeSpan RefusalDelay = TimeSpan.FromSeconds(2);
}
