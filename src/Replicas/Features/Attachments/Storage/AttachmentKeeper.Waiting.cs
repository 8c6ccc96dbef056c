using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Protocols.Mux;

namespace Hhs.Actors.Attachments;

// Readers and peers that wait for an attachment.
internal sealed partial class AttachmentKeeper
{
    private readonly HashSet<(KeyId Peer, ContentHash Id)> _sought = [];   // under its own lock

    /// <inheritdoc/>
    public Task<TimeSpan> QueueStillForAsync(ContentHash id, CancellationToken cancel) =>
        _turns.RunAsync(() => Task.FromResult(_wants.QueueStillFor(id)), cancel);

    /// <summary>A peer has asked for what may be an attachment. A device that only dials, such as a phone, fetches nothing for others.</summary>
    public void Sought(KeyId peer, ContentHash id)
    {
        if (_setup.Rank == CopyRank.Dialling) return;
        lock (_sought) if (_sought.Count >= SoughtMax || !_sought.Add((peer, id)) || _sought.Count > 1) return;
        _turns.Post(() => TakeAll(_sought).ForEach(one => FetchFor(Wants.TagOf(one.Peer), one.Id)));
    }

    private void FetchFor(long peer, ContentHash id)
    {
        if (TryPassOn(KeeperNews.Sought, id, peer) || _wants.Sought(id, peer) is not { } want) return;
        if (_wants.IsWantedByRule(want) && _room.ForRule(0)(want)) return;
        _setup.Note(new HhsException(new(RejectCode.OverLimit, $"a peer waits for {id}, which does not fit hhs.attachments.object-bytes-max or free-min")));
    }

    private const int SoughtMax = 1024;
}
