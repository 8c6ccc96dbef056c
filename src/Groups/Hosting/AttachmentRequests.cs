using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Objects;

namespace Hhs.Groups;

/// <summary>Tells the attachment manager when a group may refer to new files, and answers its scans.</summary>
/// <remarks>
/// It sets the group's marker before the commit of the step that has read the reference, so a crash leaves no reference without a marker.
/// For the same reason it need not check the items and writes that the group has loaded from its store.
/// </remarks>
internal sealed class AttachmentRequests : IGroupRequests
{
    private readonly GroupContext _context;
    private bool _hasNewReferences;

    public AttachmentRequests(GroupContext context)
    {
        _context = context;
        context.View.OnWrite = write => _hasNewReferences = _hasNewReferences || ReferenceMarkers.MayContainReference(JsonText.Write(write.Transaction));
        context.View.OnReset = items => _hasNewReferences = _hasNewReferences || MayHaveReferences(items);
    }

    public bool TryHandle(object request, object caller)
    {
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
    private NamingMessages.Naming ScanAll(NamingMessages.GetNamed scan)
    {
        var (view, finder) = (_context.View, new ReferenceFinder(scan.Sought));
        foreach (var map in view.Final.Maps) RuledReferences.SearchItems(view.Final[map.Name]!, finder);
        foreach (var write in view.Writes.Pending.Concat(view.Writes.InReview).Select(known => known.Write))
        {
            if (write.IsOwn || write.Author is not null) finder.SearchPayload(JsonText.Write(write.Transaction));
        }
        return NamingMessages.Naming.Of(finder, isWhole: true, scan.InFull) with { Version = view.Version };
    }

    private static bool MayHaveReferences(GroupItems items) =>
        items.Maps.SelectMany(map => items[map.Name]!.ToSorted()).Any(item => ReferenceMarkers.MayContainReference(item.Text));
}
