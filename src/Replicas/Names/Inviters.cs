using System.Text;
using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>From whom objects came, kept in the node's store as settings <c>invited/ID</c>: the same peers can be dialled again.</summary>
internal sealed class Inviters(IJournal journal)
{
    /// <summary>The invitation to an object; null where none was kept.</summary>
    public ObjectInvitation? Of(ContentHash id)
    {
        if (!journal.TryGetSetting(StoreKeys.Invited + id, out var link)) return null;
        return ObjectInvitations.TryRead(Encoding.ASCII.GetString(link.Span), out var invitation, out _) ? invitation : null;
    }

    /// <summary>Keeps an invitation, durably, in the place of one before.</summary>
    public void Keep(ContentHash id, byte[] invitation) => journal.PutSetting(StoreKeys.Invited + id, Encoding.ASCII.GetBytes(InvitationUri.Write(invitation)));

    /// <summary>Has the peers of an object be those of another one, too.</summary>
    public void Copy(ContentHash from, ContentHash to)
    {
        if (Of(from) is { } known && InvitationCodec.TryWrite(known with { Object = to }, out byte[] invitation, out _)) Keep(to, invitation);
    }

    /// <summary>Forgets the invitation to an object.</summary>
    public void Forget(ContentHash id)
    {
        if (journal.TryGetSetting(StoreKeys.Invited + id, out _)) journal.PutSetting(StoreKeys.Invited + id, null);
    }
}
