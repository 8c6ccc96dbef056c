using Hhs.Actors.Attachments;
using Hhs.Actors.LocalDevice;
using Hhs.Model.Hashing;
using Hhs.Peer.Store;

namespace Hhs.Peer;

// Attachments are fetched, offered and deleted while the page is open. Source: docs/attachments-storage.md.
internal sealed partial class LoopPeer
{
    /// <summary>The keeper of attachments.</summary>
    public AttachmentKeeper Kept => Device.Kept;

    private Device NewDevice(PeerEnvironment environment)
    {
        void Note(Exception failure) => Noted?.Invoke($"attachments are seen to later: {failure.Message}");
        void Post(Action work) => Loop.Post(work);
        return new(this, new(Journal, Identity, Types, this, AttachmentPeers, environment.Time, Post, DeleteAsync, Note)
        {
            Settings = environment.Attachments,
            FreeBytes = environment.FreeBytes,
            Rank = environment.Rank,
            IsStepped = environment.IsStepped,
            IsShared = environment.IsStoreShared,
        }, isInOrder: true, environment.WakeUp);
    }

    private void BeginToKeep()
    {
        _connections.Sought = Kept.Sought;
        _objects.MayName += Kept.Notice;
        _objects.Refused += _ => Kept.Refused();
        _objects.RefusedPieces += Kept.Refused;
        if (Journal is FileJournal file) file.CutOff += id => Loop.Post(() => OnCutOff(id));
        Kept.Begin();
    }

    private void OnCutOff(ContentHash id)
    {
        _objects.CutOff(id);
        foreach (var session in Sessions.ToArray()) if (session.Has(id.ToString())) session.Reopen(id.ToString());
        Kept.LostPieces();
    }
}
