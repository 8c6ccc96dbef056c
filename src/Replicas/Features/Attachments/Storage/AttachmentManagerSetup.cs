using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Dependencies and options of an <see cref="AttachmentManager"/>. They hold everything that differs between a node and a web page.</summary>
/// <param name="Journal">The store.</param>
/// <param name="Identity">The device's key, which decrypts private objects.</param>
/// <param name="Types">The data types that this device knows.</param>
/// <param name="Objects">Answers queries to objects.</param>
/// <param name="Peers">Transfers attachments to and from peers.</param>
/// <param name="Time">The clock and timers.</param>
/// <param name="Post">Queues a work item. It must never run two items at the same time.</param>
/// <param name="DropAsync">Deletes an object that has no name and no allow list.</param>
/// <param name="OnError">Receives errors of background work. The work is retried later.</param>
internal sealed record AttachmentManagerSetup(
    IJournal Journal,
    SecretKey Identity,
    TypeRegistry Types,
    IObjectHost Objects,
    IAttachmentPeers Peers,
    TimeProvider Time,
    Action<Action> Post,
    Func<ContentHash, Task> DropAsync,
    Action<Exception> OnError)
{
    /// <summary>The current settings. The property has a setter because an app in a browser can change them at run time.</summary>
    public AttachmentSettings Settings { get; set; } = new();

    /// <summary>Returns the number of bytes by which the store can still grow, or null if that is unknown.</summary>
    public Func<long?> FreeBytes { get; init; } = () => null;

    /// <summary>
    /// This device's rank as a keeper of attachments, which it announces to its peers.
    /// A device that is short of space deletes its copy of a file only if a higher-ranking peer has one.
    /// </summary>
    public CopyRank Rank { get; init; }

    /// <summary>Whether a simulator runs the manager. The manager then starts no thread, and assumes that no earlier release has written the store.</summary>
    public bool IsStepped { get; init; }

    /// <summary>Whether other processes write to the store, and may be adding an attachment.</summary>
    public bool IsShared { get; init; }

    /// <summary>
    /// Sends an event to the cluster node whose attachment manager does the background work.
    /// It is used while this node's manager is not started, and is null outside a cluster.
    /// </summary>
    public Action<AttachmentEvent, ContentHash, long>? Forward { get; init; }

    /// <summary>
    /// Returns whether this node stores the object only as a relay for others.
    /// That is the case if it hosts the object, and its operator has given the object no local name.
    /// </summary>
    public bool IsOnlyHosted(ContentHash id) => IsHosted(id) && !new LocalNames(Journal).All.Any(name => name.Id == id);

    public bool IsHosted(ContentHash id) => Journal.TryGetSetting(StoreKeys.Relay + id, out _);

    /// <summary>The current time, in seconds since 1970.</summary>
    public long UnixSeconds => Time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The current date, in days since 1970.</summary>
    public int Today => (int)(Time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;
}
