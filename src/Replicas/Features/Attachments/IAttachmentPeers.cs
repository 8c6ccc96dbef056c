using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Transfers of attachments with connected peers. The caller decides when, and with whom.</summary>
/// <remarks>
/// Only peers whose hello says that they know attachments are listed or asked. Cancelling ends a transfer, and the pieces that have come stay.
/// Source: docs/protocol/quiet-topics.md.
/// </remarks>
internal interface IAttachmentPeers
{
    /// <summary>A peer has connected, or has begun to take part in an object other than an attachment.</summary>
    /// <remarks>Raised on any thread, and once for each object: a handler only takes a note.</remarks>
    event Action<KeyId>? PeerJoined;

    /// <summary>The peers that take part in an object, the nearest first.</summary>
    Task<IReadOnlyList<KeyId>> TakingPartAsync(ContentHash id, CancellationToken cancel);

    /// <summary>The peers that this device stays connected to, as far as they are connected now, the nearest first.</summary>
    Task<IReadOnlyList<KeyId>> KeptAsync(CancellationToken cancel);

    /// <summary>The sessions of the peers that take part in an object, in any order; without an object, those that this device keeps.</summary>
    Task<IReadOnlyList<NearPeer>> PeersAsync(ContentHash? takingPartIn, CancellationToken cancel);

    /// <summary>Fetches what is missing of an attachment from one peer.</summary>
    /// <remarks>A reference can lie. So a first entry is not stored if it is of another type, or has more pieces than <paramref name="piecesMax"/>.</remarks>
    Task<Transfer> FetchAsync(ContentHash attachment, int piecesMax, KeyId from, CancellationToken cancel);

    /// <summary>Offers an attachment that is whole here to one peer, until the peer has all of it. A relay counts that as a use.</summary>
    Task<Transfer> OfferAsync(ContentHash attachment, KeyId to, CancellationToken cancel);

    /// <summary>Tells a relay that an attachment is still needed, whether it is here or not. Loads nothing; false if no answer came.</summary>
    Task<bool> RemindAsync(ContentHash attachment, KeyId peer, CancellationToken cancel);
}

/// <summary>Result of a fetch or an offer.</summary>
/// <param name="Outcome">How it has ended.</param>
/// <param name="PeerHasAll">Whether the peer has shown to have all pieces.</param>
internal readonly record struct Transfer(TransferOutcome Outcome, bool PeerHasAll = false);

/// <summary>End of a fetch or an offer.</summary>
internal enum TransferOutcome
{
    /// <summary>All pieces are stored: here after a fetch, at the peer after an offer.</summary>
    Whole,

    /// <summary>The peer does not have such an attachment, or does not want it. Also an offer of one that is not whole here.</summary>
    No,

    /// <summary>No piece has moved for 30 seconds, or the peer is not connected any more.</summary>
    Silent,

    /// <summary>The peer is a relay, and has no room for it.</summary>
    Declined,
}
