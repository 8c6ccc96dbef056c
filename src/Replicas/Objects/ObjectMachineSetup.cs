using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>The settings and callbacks that a driver gives to a <see cref="ObjectMachineBase"/>.</summary>
/// <param name="Foreign">Looks up the other objects that an object depends on, such as its permissions object.</param>
/// <param name="Identity">The key that signs local writes.</param>
/// <param name="Random">Randomness for timer delays.</param>
/// <param name="Now">Returns the time elapsed since an arbitrary fixed start.</param>
internal sealed record ObjectMachineSetup(IForeignObjects Foreign, SecretKey Identity, IRandomSource Random, Func<TimeSpan> Now)
{
    /// <summary>True if no peer will ever connect, so that missing data cannot arrive.</summary>
    public bool IsOffline { get; init; }

    /// <summary>Decides when a private object's snapshot is saved. Null to save none.</summary>
    public SnapshotPolicy? Snapshots { get; init; }

    /// <summary>Returns the time and author name for a caller's write. If this is null, writes get neither.</summary>
    public Func<object, Stamp>? StampFor { get; init; }

    /// <summary>Returns the signing key for an object, or null to refuse writes to it. If this is not set, <see cref="Identity"/> signs all writes.</summary>
    public Func<ContentHash, SecretKey?>? WriterOf { get; init; }

    /// <summary>Called before a permitted write to a full copy. It may append entries, and returns the commands to write. Optional.</summary>
    public Func<LocalObject, IReadOnlyList<IObjectCommand>, IReadOnlyList<IObjectCommand>>? BeforeWrite { get; init; }

    /// <summary>Called before an undo, revert or restore is written. If it returns a reason, the request is refused. Optional.</summary>
    public Func<LocalObject, ObjectProtocol.ApplyAll, Reject?>? BeforeUndo { get; init; }

    /// <summary>On an app's server, finds the app's rules for entries from peers. If this is null, all valid entries are admitted.</summary>
    public FindChecks? Checks { get; init; }

    /// <summary>Returns true for a peer that the settings, the app or an invitation names, and false for a discovered or unknown one.</summary>
    public Predicate<KeyId> IsChosenPeer { get; init; } = _ => false;

    /// <summary>Makes the machine of a group. If this is null, a group is only an object with one entry.</summary>
    public Func<IGroupHost, IGroupMachine>? NewGroup { get; init; }

    /// <summary>Returns true for a group that has reached a quota of this relay.</summary>
    public Predicate<ContentHash> IsGroupFull { get; init; } = _ => false;

    /// <summary>The waits of the groups that this node seals. The driver wakes its groups when they change. Null if there are none.</summary>
    public SealerWaits? Waits { get; init; }

    /// <summary>Stores <see cref="Waits"/>. Null if a simulation sets them by hand.</summary>
    public RestoreWatch? Restores { get; init; }

    /// <summary>Sends the notifications of the groups that this relay seals. Null if it sends none.</summary>
    public IPushSender? Push { get; init; }

    /// <summary>Returns true if a full disk has refused the latest commit.</summary>
    public Func<bool> IsDiskFull { get; init; } = () => false;

    /// <summary>Scrubs the store after a group has forgotten. It must be set together with <see cref="NewGroup"/>.</summary>
    public StoreScrubber? Scrubber { get; init; }

    /// <summary>Gets a group's id and generation when the group is loaded, and before each commit that changes the generation. Optional.</summary>
    /// <remarks>
    /// Each erasure begins a new generation, so the host must then delete its own copies of the items, such as a page's stored screen.
    /// The generation is null while the host may keep none: during an erasure, and while this device is no member.
    /// </remarks>
    public Action<ContentHash, int?>? OnGroupGeneration { get; init; }

    /// <summary>The wall clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Throws if another node has taken the object over. Null if that cannot happen.</summary>
    public Action? RequireOwnership { get; init; }

    /// <summary>Called with an object's id after it has stored entries that may refer to attachments. Optional.</summary>
    public Action<ContentHash>? OnAttachmentReferences { get; init; }

    /// <summary>Called after an object has stored new work for the upgrade of a space. A host that polls for that work needs none.</summary>
    public Action? OnUpgradeDue { get; init; }

    /// <summary>Returns true if a caller has stopped waiting. If this is not set, only a request's deadline ends its wait.</summary>
    public Predicate<object>? HasStoppedWaiting { get; init; }

    /// <summary>
    /// Returns true if a caller's writes may be acknowledged at once, before they are durable.
    /// Such a caller must itself wait for the next commit before it reports success to anyone.
    /// </summary>
    public Predicate<object>? DelaysResponse { get; init; }
}
