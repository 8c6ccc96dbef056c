using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Model.Hashing;
using Hhs.Peer.Store;

namespace Hhs.Peer;

// Attachments are fetched, offered and deleted while the page is open. Source: docs/attachments-storage.md.
internal sealed partial class LoopPeer
{
    /// <summary>The keeper of attachments.</summary>
    public AttachmentKeeper Kept { get; }

    private AttachmentKeeper BeginToKeep(PeerEnvironment environment)
    {
        void Note(Exception failure) => Noted?.Invoke($"attachments are seen to later: {failure.Message}");
        void Post(Action work) => Loop.Post(work);
        var kept = new AttachmentKeeper(new(Journal, Identity, Types, this, AttachmentPeers, environment.Time, Post, DropAttachmentAsync, Note)
        {
            Settings = environment.Attachments,
            FreeBytes = environment.FreeBytes,
            Rank = environment.Rank,
            IsStepped = environment.IsStepped,
            IsShared = environment.IsStoreShared,
        });
        if (environment.IsAlone) return kept;
        _objects.MayName += kept.Notice;
        _objects.Refused += _ => kept.Refused();
        _objects.RefusedPieces += kept.Refused;
        if (Journal is FileJournal file) file.CutOff += id => Loop.Post(() => OnCutOff(id));
        kept.Begin();
        return kept;
    }

    private void OnCutOff(ContentHash id)
    {
        _objects.CutOff(id);
        foreach (var session in Sessions.ToArray()) if (session.Has(id.ToString())) session.Reopen(id.ToString());
        Kept.LostPieces();
    }

    private Task DropAttachmentAsync(ContentHash id) => Loop.DoAsync(() =>
    {
        if (_objects.DropAnyway(id) is { } why) throw new HhsException(why);
        _connections.Offer(id);   // it is not here any more: sessions leave it
    });
}
