using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Answers the query for the key of a group's presence, which follows from the present chapter's key.</summary>
/// <remarks>A device that is removed or holds back gets none, so it is not shown and sees nobody. Source: docs/protocol/presence.md#groups.</remarks>
internal sealed class PresenceRequests(GroupContext context) : IGroupRequests
{
    public bool TryHandle(object request, object caller)
    {
        if (request is not ObjectProtocol.Ask { Query: PresenceMessages.GetKeys }) return false;
        var keys = new PresenceKeys(context.Replica.PresentKey is { } key ? [(NameOf(key), GroupCrypto.Labelled("presence").ToKey(key))] : []);
        context.Answer(caller, new ObjectProtocol.Answered(PresenceMessages.GetKeys.Numbered(keys)));
        return true;
    }

    public void OnChanged() { }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private static ContentHash NameOf(byte[] chapterKey) => ContentHash.FromDigest(GroupCrypto.Labelled("presence-name").ToKey(chapterKey));
}
