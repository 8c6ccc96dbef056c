using Hhs.Actors.Objects;
using static Hhs.Replicas.GroupAttachmentMessages;

namespace Hhs.Replicas;

/// <summary>Lets a group decide about the transfers of its attachments. Strangers must not learn their ids, and no erased one must return to a relay.</summary>
/// <param name="setup">The manager's dependencies.</param>
/// <param name="queue">The manager's serial queue.</param>
internal sealed class GroupTransferGate(AttachmentManagerSetup setup, SerialQueue queue)
{
    private readonly HashSet<(ContentHash Group, KeyId Peer)> _stalled = [];   // A stalled group must not hold up the other objects' uploads.

    /// <summary>Returns the peers that may be asked for an object's attachments, nearest first.</summary>
    public async Task<IReadOnlyList<KeyId>> SourcesAsync(ContentHash obj, CancellationToken cancel)
    {
        var peers = await queue.Resume(setup.Peers.SyncingPeersAsync(obj, cancel));
        if (peers.Count == 0 || !IsGroup(obj)) return peers;
        string[] trusted = await queue.Resume(AskAsync<string[]>(obj, new FindTrusted([.. peers.Select(peer => $"{peer}")])));
        return Array.ConvertAll(trusted, key => KeyId.Parse(key));
    }

    /// <summary>Returns whether an attachment may be offered to a peer. It waits while a group catches up with that peer.</summary>
    public async Task<Offer> PrepareOfferAsync(AttachmentRecord? record, KeyId peer)
    {
        var referrers = (record?.Referrers ?? []).Where(obj => setup.Journal.Contains(obj, obj)).ToList();
        if (!referrers.Exists(IsGroup)) return Offer.Allowed;
        List<Offer> offers = [];
        foreach (var obj in referrers) offers.Add(await queue.Resume(PrepareOfferAsync(obj, record!.Id, peer)));
        return offers.Max();
    }

    private async Task<Offer> PrepareOfferAsync(ContentHash obj, ContentHash file, KeyId peer)
    {
        for (var end = queue.Now + Timeout; ; await queue.Pause(PollInterval))
        {
            if (!(await queue.Resume(setup.Peers.SyncingPeersAsync(obj, queue.Stopping))).Contains(peer)) return Offer.Needless;
            var offer = IsGroup(obj) ? await queue.Resume(AskAsync<Offer>(obj, new PrepareOffer(file, peer))) : Offer.Allowed;
            if (offer != Offer.Early) _stalled.Remove((obj, peer));
            else if (queue.Now >= end) _stalled.Add((obj, peer));
            if (offer != Offer.Early || _stalled.Contains((obj, peer))) return offer;
        }
    }

    private bool IsGroup(ContentHash obj) => StoredGroups.IsGroup(setup.Journal, obj);

    private async Task<T> AskAsync<T>(ContentHash group, IObjectQuery query) =>
        (T)(await queue.Resume(setup.Objects.AskAsync<ObjectProtocol.Answered>(group, new ObjectProtocol.Ask(query), queue.Stopping))).Value;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30), PollInterval = TimeSpan.FromMilliseconds(100);
}
