using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Attachments;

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
    /// <summary>The current settings. A web page can change them at run time.</summary>
    public AttachmentSettings Settings { get; set; } = new();

    /// <summary>Returns the number of bytes by which the store can still grow, or null if that is unknown.</summary>
    public Func<long?> FreeBytes { get; init; } = () => null;

    /// <summary>The rank that this device announces in its hello message.</summary>
    public CopyRank Rank { get; init; }

    /// <summary>Whether a simulator runs the manager. The manager then starts no thread, and assumes that no earlier release has written the store.</summary>
    public bool IsStepped { get; init; }

    /// <summary>Whether other processes write to the store, and may be adding an attachment.</summary>
    public bool IsShared { get; init; }

    /// <summary>Forwards an event to the manager on another cluster node, while this manager is not started. Null outside a cluster.</summary>
    public Action<AttachmentEvent, ContentHash, long>? Forward { get; init; }

    /// <summary>Returns whether this node only hosts an object as a relay, which means that its operator has given the object no local name.</summary>
    public bool IsOnlyHosted(ContentHash id) => IsHosted(id) && !new LocalNames(Journal).All.Any(name => name.Id == id);

    public bool IsHosted(ContentHash id) => Journal.TryGetSetting(StoreKeys.Relay + id, out _);

    /// <summary>The current time, in seconds since 1970.</summary>
    public long UnixSeconds => Time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>The current date, in days since 1970.</summary>
    public int Today => (int)(Time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;
}
