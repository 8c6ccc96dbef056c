using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Attachments;

/// <summary>Surroundings of an <see cref="AttachmentKeeper"/>: all in which a node and a page differ.</summary>
/// <param name="Journal">The store.</param>
/// <param name="Identity">Reads private objects.</param>
/// <param name="Types">The types known here.</param>
/// <param name="Objects">Answers questions to objects.</param>
/// <param name="Peers">Makes transfers.</param>
/// <param name="Time">Clock and timers.</param>
/// <param name="Post">Does a piece of work later, never two at once.</param>
/// <param name="DropAsync">Deletes an object that has no name and no audience.</param>
/// <param name="Note">Told what went wrong; it is tried again.</param>
internal sealed record KeeperSetup(
    IJournal Journal,
    SecretKey Identity,
    TypeRegistry Types,
    IObjectHost Objects,
    IAttachmentPeers Peers,
    TimeProvider Time,
    Action<Action> Post,
    Func<ContentHash, Task> DropAsync,
    Action<Exception> Note)
{
    /// <summary>The rules. A page changes them while it runs.</summary>
    public AttachmentSettings Settings { get; set; } = new();

    /// <summary>Bytes by which the store can still grow; null where nobody knows.</summary>
    public Func<long?> FreeBytes { get; init; } = () => null;

    /// <summary>The rank that this device says in its hello.</summary>
    public CopyRank Rank { get; init; }

    /// <summary>Whether a simulator runs it: then it starts no thread, and no earlier release has written its store.</summary>
    public bool IsStepped { get; init; }

    /// <summary>Whether other processes write to the store, and may be adding an attachment.</summary>
    public bool IsShared { get; init; }

    /// <summary>Tells the keeper of a cluster's other node, as long as this one is not begun; null for none.</summary>
    public Action<KeeperNews, ContentHash, long>? PassOn { get; init; }

    /// <summary>Whether a relay hosts an object for others, and its operator has given it no name.</summary>
    public bool IsOfOthers(ContentHash id) => IsHosted(id) && !new LocalNames(Journal).All.Any(name => name.Id == id);

    public bool IsHosted(ContentHash id) => Journal.TryGetSetting(StoreKeys.Relay + id, out _);

    /// <summary>The current time, in seconds since 1970.</summary>
    public long UnixSeconds => Time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Days since 1970.</summary>
    public int Today => (int)(Time.GetUtcNow() - DateTimeOffset.UnixEpoch).TotalDays;
}
