using Hhs.Model.Types.Sealed;
using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups;

/// <summary>Tells relays which attachments the group needs, and takes such messages. Source: docs/protocol/groups.md#attachments.</summary>
internal sealed class AttachmentSync(
    GroupLogs logs, OwnKeys own, GroupReader reader, Outbox outbox, SeenAttachments seen, NamedAttachments named, GroupEnvironment environment)
{
    private (ContentHash? Base, IReadOnlyList<ContentHash> Files) _shared = (null, []);

    /// <summary>True if this relay has dropped chapters, and waits for a manager's list.</summary>
    public bool WantsList => own.Device is null && logs.Diary.Has(Note.AttachmentsDue) && !named.IsListed;

    /// <summary>Sends all that is due to a relay with the same roster. Call it before passing on the requests and transactions.</summary>
    public void Advance(GroupPeer relay)
    {
        if (!own.IsIn || reader.Final is null) return;
        NameOutbox(relay);
        NameShared(relay);
        if (own.Right >= Right.Manage && reader.IsCurrent && reader.Chapter == Roster.Present) List(relay);
    }

    public void Receive(GroupPeer peer, Attachments message, PeerAccess access)
    {
        var right = access.RightOf(peer);
        if (own.Device is not null && access.IsTrusted(peer) && !access.IsDevice(peer)) environment.Attachments?.OfferAgain(message.Needed);
        else if (own.Device is null && right > Right.None) Send(peer, message.Chapter, named.Take(message, peer.Node, right));
    }

    private Roster Roster => logs.Roster;

    private void NameOutbox(GroupPeer relay)
    {
        if (outbox.Count == 0) return;
        long after = relay.NamedWrites.Chapter == Roster.Present.Id ? relay.NamedWrites.Number : 0;
        relay.NamedWrites = (Roster.Present.Id, outbox.HighestNumber);
        Send(relay, Roster.Present.Id, outbox.After(after).SelectMany(SeenAttachments.In).Distinct());
    }

    // The relay cannot see that a private object needs the same attachment. An erasure comes first, because it may end that need.
    private void NameShared(GroupPeer relay)
    {
        if (Roster.Bases is not [.., var newest] || relay.NamedSharedAt == newest.Id || logs.Diary.Has(Note.AttachmentsDue)) return;
        var chapter = Roster.ChapterAt(newest.Number);
        if (newest.Detail is DecisionDetail.Based { IsNow: true } && !reader.IsCurrent) return;
        if (_shared.Base != newest.Id) _shared = (newest.Id, environment.Attachments?.FindShared() ?? []);
        relay.NamedSharedAt = newest.Id;
        Send(relay, chapter.Id, _shared.Files);
    }

    // The list goes ahead of a base with "now", so the owner's app may close as soon as that is sealed.
    private void List(GroupPeer relay)
    {
        bool isForgetting = logs.Requests.List.Entries.Any(entry => entry.Body is Request.Base { IsNow: true } && own.Find(entry.Author) is not null);
        var reason = (Roster.Present.Id, isForgetting ? -1 : relay.Status!.FirstChapter);
        if (!(isForgetting || relay.Status!.WantsAttachments) || relay.Listed == reason) return;
        relay.Listed = reason;

        var (live, chapter) = (seen.FindLive(), Roster.Present.Id);
        Send(relay, chapter, live);
        foreach (var unused in seen.All.Except(live).Chunk(MessageCodec.AttachmentsMax)) relay.Send(MessageCodec.Write(new Attachments(chapter, [], unused)));
        relay.Send(MessageCodec.Write(new Attachments(chapter, [], [], isForgetting ? ListEnd.BeforeForgetting : ListEnd.AfterDrop)));
    }

    private static void Send(GroupPeer peer, ContentHash chapter, IEnumerable<ContentHash> needed)
    {
        foreach (var files in needed.Chunk(MessageCodec.AttachmentsMax)) peer.Send(MessageCodec.Write(new Attachments(chapter, files, [])));
    }
}
