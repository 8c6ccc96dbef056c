using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>Transfers of attachments to and from connected peers. The caller chooses the time and the peer.</summary>
/// <remarks>
/// Only peers whose hello message announces support for attachments are listed or asked. Cancelling a transfer keeps the pieces received so far.
/// Source: docs/protocol/quiet-topics.md.
/// </remarks>
internal interface IAttachmentPeers
{
    /// <summary>Raised when a peer connects, or starts to sync an object that is not an attachment.</summary>
    /// <remarks>It is raised on any thread and once for each object, so a handler should only queue the event.</remarks>
    event Action<KeyId>? PeerJoined;

    /// <summary>Returns the peers that sync an object, nearest first.</summary>
    Task<IReadOnlyList<KeyId>> SyncingPeersAsync(ContentHash id, CancellationToken cancel);

    /// <summary>Returns the persistent peers (those that this device stays connected to) that are connected now, nearest first.</summary>
    Task<IReadOnlyList<KeyId>> PersistentPeersAsync(CancellationToken cancel);

    /// <summary>
    /// Returns the connections to the peers that sync the object <paramref name="syncing"/>, in any order.
    /// If it is null, returns the connections to the peers that this device stays connected to.
    /// </summary>
    Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? syncing, CancellationToken cancel);

    /// <summary>Downloads the missing pieces of an attachment from one peer.</summary>
    /// <remarks>
    /// A forged reference could point to any object, of any size.
    /// So the download is refused if the object's first entry shows that it is not an attachment, or has more pieces than
    /// <paramref name="piecesMax"/>.
    /// </remarks>
    Task<Transfer> FetchAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel);

    /// <summary>Like <see cref="FetchAsync"/>, but waits only briefly for pieces that the peer lacks itself. Use it while other peers remain.</summary>
    Task<Transfer> FetchAvailableAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel) =>
        FetchAsync(attachment, piecesMax, from, cancel);

    /// <summary>
    /// Offers to upload a complete local attachment to a peer, and waits until the peer has all pieces or the offer fails.
    /// A relay treats the offer as a sign that the file is still needed.
    /// </summary>
    Task<Transfer> OfferAsync(ContentHash attachment, KeyId to, CancellationToken cancel);

    /// <summary>
    /// Tells a relay that an attachment is still needed, even if this device lacks it. Downloads nothing. Returns false if the peer did not respond.
    /// </summary>
    Task<bool> RemindAsync(ContentHash attachment, KeyId peer, CancellationToken cancel);
}

/// <summary>Result of an attempt to download an attachment from a peer, or to upload one to it.</summary>
/// <param name="Outcome">How the transfer ended.</param>
/// <param name="PeerHasAll">Whether the peer has confirmed that it has all pieces.</param>
internal readonly record struct Transfer(TransferOutcome Outcome, bool PeerHasAll = false);

/// <summary>How an attempt to download or upload an attachment ended.</summary>
internal enum TransferOutcome
{
    /// <summary>All pieces are stored: on this device after a download, or at the peer after an upload.</summary>
    Whole,

    /// <summary>
    /// The peer does not have the attachment, or does not want it. An attempt to upload an attachment that is incomplete on this device also ends this way.
    /// </summary>
    No,

    /// <summary>No piece was transferred for 30 seconds, the peer has disconnected, or it is a relay that has not admitted this device.</summary>
    Silent,

    /// <summary>The peer is a relay that has no space for the attachment.</summary>
    Declined,
}
