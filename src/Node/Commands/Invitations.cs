using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tracker;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Protocols.Invitation;

namespace Hhs.Node.Commands;

/// <summary>Invitations as people give them.</summary>
internal static class Invitations
{
    /// <summary>Reads a link or words; what a person should know of a mistake is in the message.</summary>
    public static ObjectInvitation Parse(string text)
    {
        if (ObjectInvitations.TryRead(text, out var invitation, out string why)) return invitation;
        // 'hhs share' prints the link in a line of its own, and more below it.
        return ObjectInvitations.TryRead(text.Split('\n')[0], out invitation, out _) ? invitation : throw CommandException.BadInput(why);
    }

    /// <summary>Whether what was typed is meant as an invitation, and not as an object's id.</summary>
    public static bool IsMeant(string text) =>
        InvitationUri.LooksLike(text) || InvitationWords.LooksLike(text) || text.Contains($"#{InvitationUri.Prefix}", StringComparison.OrdinalIgnoreCase)
        || text.Split(' ') is [{ Length: < ContentHash.TextLength }, _, ..];

    /// <summary>The first words of an invitation, for comparing.</summary>
    public static string HintOf(ObjectInvitation invitation)
    {
        if (!InvitationCodec.TryWrite(invitation, out byte[] bytes, out var why))
            throw CommandException.BadInput($"the invitation cannot be written: {why.Detail}");
        return string.Join(' ', InvitationWords.Write(bytes).Take(InvitationWords.HintWords));
    }

    /// <summary>The invitation to an object, as bytes.</summary>
    /// <param name="id">The object.</param>
    /// <param name="typeId">Its type.</param>
    /// <param name="owner">Who has it, for where only trackers lead to them.</param>
    /// <param name="addresses">Of those who have it; the same key may come more than once.</param>
    /// <param name="trackers">Who knows others.</param>
    /// <param name="link">What lets its holder into a private object; null where it does not.</param>
    public static byte[] Write(
        ContentHash id, string typeId, KeyId owner, IReadOnlyList<PeerAddress> addresses, IReadOnlyList<InvitedTracker> trackers, SecretKey? link = null) =>
        ObjectInvitations.TryWrite(id, typeId, owner.Hash, addresses, trackers, out byte[] bytes, out string why, link) ? bytes
            : throw CommandException.BadInput(why);

    /// <summary>The trackers that an invitation names.</summary>
    public static IEnumerable<TrackerAddress> TrackersOf(ObjectInvitation invitation) => Trackers.Parse(invitation.Trackers.Select(t => t.ToString()));

    /// <summary>Reads <c>KEYID@ws://HOST:PORT</c>, or the address alone.</summary>
    public static InvitedTracker Tracker(string text)
    {
        int at = text.IndexOf('@', StringComparison.Ordinal);
        ContentHash? key = null;
        if (at == ContentHash.TextLength && ContentHash.TryParse(text.AsSpan(0, at), out var named)) key = named;
        string address = key is null ? text : text[(at + 1)..];
        return ObjectInvitations.TryEndpoint(address, out var endpoint, out string why) ? new(key, endpoint) : throw CommandException.BadInput(why);
    }
}
