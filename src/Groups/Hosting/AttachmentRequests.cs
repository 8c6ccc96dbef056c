using Hhs.Actors.Journal;
using Hhs.Actors.Objects;
using Hhs.Replicas;
using static Hhs.Replicas.GroupAttachmentMessages;

namespace Hhs.Groups;

/// <summary>Tells the attachment manager when a group may refer to new files, and answers its scans and queries.</summary>
/// <remarks>
/// It sets the group's marker before the commit of the step that has read the reference, so a crash leaves no reference without a marker.
/// For the same reason it need not check the items and writes that the group has loaded from its store.
/// </remarks>
internal sealed class AttachmentRequests : IGroupRequests
{
    private readonly GroupContext _context;
    private bool _hasNewReferences;
    private (Chapter Chapter, HashSet<ContentHash> Files)? _needed;   // The attachments that the group has referred to in the chapter that is being read.

    public AttachmentRequests(GroupContext context)
    {
        _context = context;
        context.View.OnWrite = OnWrite;
        context.View.OnReset = items => (_hasNewReferences, _needed) = (_hasNewReferences || MayHaveReferences(items), null);
    }

    public bool TryHandle(object request, object caller)
    {
        if (request is ObjectProtocol.Ask { Query: var query } && Answer(query) is { } answer)
        {
            _context.Answer(caller, new ObjectProtocol.Answered(answer));
            return true;
        }
        if (request is not ObjectProtocol.Ask(NamingMessages.GetNamed scan, null)) return false;
        if (!_context.View.IsReady) return TryAnswerAsRelay(caller);
        var found = ScanChanges(scan) ?? ScanAll(scan);
        // The chapters that this device cannot read yet may refer to any file.
        _context.Answer(caller, new ObjectProtocol.Answered(found with { IsWhole = found.IsWhole && _context.Replica.Parts.Reader.IsCurrent }));
        return true;
    }

    public void OnChanged()
    {
        if (!_hasNewReferences) return;
        _hasNewReferences = false;
        try
        {
            ReferenceMarkers.Set(_context.Host.Journal, _context.Replica.Id);
        }
        catch (JournalException)
        {
            // The store will probably refuse the commit too. If it does not, the manager sets the marker after its scan.
        }
        _context.Host.Setup.OnAttachmentReferences?.Invoke(_context.Replica.Id);
    }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private GroupParts Parts => _context.Replica.Parts;

    private void OnWrite(GroupWrite write)
    {
        if (write.HasNoAttachments || (_hasNewReferences && _needed is null)) return;
        var json = JsonText.Write(write.Transaction);
        _hasNewReferences |= ReferenceMarkers.MayContainReference(json);
        _needed?.Files.UnionWith(SeenAttachments.In(json));
    }

    private object? Answer(IObjectQuery query) => query switch
    {
        FindTrusted(var peers) => Array.FindAll(peers, peer => Parts.Sync.Access.IsTrusted(PeerOf(KeyId.Parse(peer)))),
        FindUnnamed(var relay) => Parts.AttachmentSync.FindUnnamed(relay),
        FindRolledBack(var files) => _context.View.IsReady ? files.Except(ScanAll(Everything, withReview: false).Ids).ToArray() : [],
        PrepareOffer(var file, var peer) => Prepare(file, PeerOf(peer)),
        _ => null,
    };

    // The group may not have heard of a connection yet. Its node's key then speaks for it.
    private GroupPeer PeerOf(KeyId node) =>
        Parts.Sync.Peers.Where(peer => peer.Node == node).MaxBy(peer => peer.IsHeard) ?? new(default, node, (_, _) => { });

    private Offer Prepare(ContentHash file, GroupPeer peer)
    {
        var access = Parts.Sync.Access;
        if (!Parts.Own.IsIn) return Offer.Denied;
        if (!access.IsTrusted(peer)) return peer.IsHeard ? Offer.Denied : Offer.Early;
        if (access.IsDevice(peer)) return Offer.Allowed;
        if (!_context.View.IsReady || Parts.AttachmentSync.ChapterToNameIn(peer) is not { } chapter) return Offer.Early;
        if (_needed?.Chapter != chapter) _needed = (chapter, ScanAll(Everything).Ids.ToHashSet());
        if (!_needed!.Value.Files.Contains(file)) return Offer.Needless;
        AttachmentSync.Send(peer, chapter.Id, [file]);
        return Offer.Allowed;
    }

    // A relay knows only the ids that members have named to it, and no sizes.
    private bool TryAnswerAsRelay(object caller)
    {
        var (replica, journal) = (_context.Replica, _context.Host.Journal);
        if (!journal.TryGetSetting(StoreKeys.Relay + replica.Id, out _)) return false;
        var ids = replica.Parts.NamedAttachments.FindLive();
        _context.Answer(caller, new ObjectProtocol.Answered(new NamingMessages.Naming(ids, Sizes: [], Met: [], IsWhole: false, ids.Length)));
        return true;
    }

    private NamingMessages.Naming? ScanChanges(NamingMessages.GetNamed scan)
    {
        var frame = _context.View.Show();
        if (scan.Since is null || _context.View.FindFrame(scan.Since)?.Log != frame.Log) return null;
        return scan.Answer(frame.Space, frame.Version) is NamingMessages.Naming { IsAll: false } changes ? changes : null;
    }

    // The view's log also has earlier final writes, whose files nobody needs. So this reads only the items, the pending writes and the review.
    private NamingMessages.Naming ScanAll(NamingMessages.GetNamed scan, bool withReview = true)
    {
        var (view, finder) = (_context.View, new ReferenceFinder(scan.Sought));
        foreach (var map in view.Final.Maps) GroupReferences.SearchItems(view.Final[map.Name]!, finder);
        var writes = withReview ? view.Writes.Pending.Concat(view.Writes.InReview) : view.Writes.Pending;
        foreach (var write in writes.Select(known => known.Write))
        {
            if (write.IsOwn || write.Author is not null) finder.SearchPayload(JsonText.Write(write.Transaction));
        }
        return NamingMessages.Naming.Of(finder, isWhole: true, scan.InFull) with { Version = view.Version };
    }

    private static bool MayHaveReferences(GroupItems items) =>
        items.Maps.Any(map => items[map.Name]!.Containing(ReferenceMarkers.MayContainReference).Any());

    private static readonly NamingMessages.GetNamed Everything = new(null, [], InFull: false);
}
