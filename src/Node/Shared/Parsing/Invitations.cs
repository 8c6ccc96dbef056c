using Hhs.Actors.Mesh;
using Hhs.Actors.Tracker;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Parses and builds invitations for the command line, and turns errors into messages for the user.</summary>
internal static class Invitations
{
    /// <summary>Parses an invitation given as a link or as words. Throws a usage error that explains the mistake.</summary>
    public static ObjectInvitation Parse(string text)
    {
        if (!InvitationUri.LooksLike(text)) text = FindInLink(text) ?? text;
        if (ObjectInvitations.TryRead(text, out var invitation, out string error)) return invitation;
        // Try the first line alone, because 'hhs share' prints the link on its own line, with more text below it.
        return ObjectInvitations.TryRead(text.Split('\n')[0], out invitation, out _) ? invitation : throw CommandException.BadInput(error);
    }

    /// <summary>Returns true if a text looks like an invitation rather than an object's id.</summary>
    public static bool LooksLikeInvitation(string text) =>
        InvitationUri.LooksLike(text) || InvitationWords.LooksLike(text) || FindInLink(text) is not null
        || text.Split(' ') is [{ Length: < ContentHash.TextLength }, _, ..];

    /// <summary>
    /// Returns the first words of the invitation's spoken form (a list of words).
    /// The sender and the receiver can compare them to check that they have the same invitation.
    /// </summary>
    public static string FirstWordsOf(ObjectInvitation invitation)
    {
        if (!InvitationCodec.TryWrite(invitation, out byte[] bytes, out var error))
            throw CommandException.BadInput($"the invitation cannot be written: {error.Detail}");
        return string.Join(' ', InvitationWords.Write(bytes).Take(InvitationWords.HintWords));
    }

    /// <summary>Encodes an invitation to an object.</summary>
    /// <param name="id">The object's id.</param>
    /// <param name="typeId">The object's type.</param>
    /// <param name="owner">The key of a node that has the object. It is named if the invitation has no address.</param>
    /// <param name="addresses">The addresses of peers that have the object. The same key may appear more than once.</param>
    /// <param name="trackers">The trackers that know more peers.</param>
    /// <param name="accessKey">The secret key that gives access to a private object, or null if the invitation gives no access.</param>
    public static byte[] Encode(
        ContentHash id, string typeId, KeyId owner, IReadOnlyList<PeerAddress> addresses,
        IReadOnlyList<InvitedTracker> trackers, SecretKey? accessKey = null) =>
        ObjectInvitations.TryWrite(id, typeId, owner.Hash, addresses, trackers, out byte[] bytes, out string error, accessKey) ? bytes
            : throw CommandException.BadInput(error);

    /// <summary>Returns the trackers that an invitation names.</summary>
    public static IEnumerable<TrackerAddress> TrackersOf(ObjectInvitation invitation) => Trackers.Parse(invitation.Trackers.Select(t => t.ToString()));

    /// <summary>Parses a tracker given as <c>KEYID@ws://HOST:PORT</c>, or as an address without a key.</summary>
    public static InvitedTracker ParseTracker(string text)
    {
        int at = text.IndexOf('@', StringComparison.Ordinal);
        ContentHash? key = null;
        if (at == ContentHash.TextLength && ContentHash.TryParse(text.AsSpan(0, at), out var named)) key = named;
        string address = key is null ? text : text[(at + 1)..];
        return ObjectInvitations.TryEndpoint(address, out var endpoint, out string error) ? new(key, endpoint) : throw CommandException.BadInput(error);
    }

    // Returns the invitation in an app's link, such as one that ends with #join=hhs%3A...&tab=1, or null if there is none.
    private static string? FindInLink(string text) => Uri.UnescapeDataString(text).Split('#', '?', '&', '/').Skip(1)
        .Select(part => InvitationUri.LooksLike(part) ? part : part.Split('=', 2)[^1])
        .LastOrDefault(InvitationUri.LooksLike);
}
