using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>The peers of a short command: none.</summary>
internal sealed class NoPeers : IAttachmentPeers
{
    public event Action<KeyId>? PeerJoined { add { } remove { } }

    public Task<IReadOnlyList<KeyId>> TakingPartAsync(ContentHash id, CancellationToken cancel) => KeptAsync(cancel);

    public Task<IReadOnlyList<KeyId>> KeptAsync(CancellationToken cancel) => Task.FromResult<IReadOnlyList<KeyId>>([]);

    public Task<Transfer> FetchAsync(ContentHash attachment, KeyId from, CancellationToken cancel) => OfferAsync(attachment, from, cancel);

    public Task<Transfer> OfferAsync(ContentHash attachment, KeyId to, CancellationToken cancel) => Task.FromResult(new Transfer(TransferOutcome.Silent));

    public Task<bool> RemindAsync(ContentHash attachment, KeyId peer, CancellationToken cancel) => Task.FromResult(false);
}
