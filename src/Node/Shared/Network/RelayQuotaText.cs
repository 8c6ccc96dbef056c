using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Protocols.Relay;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Messages about objects that a relay refuses to store because a quota is reached.</summary>
internal static class RelayQuotaText
{
    /// <summary>Returns the warning for the first object that a relay refuses.</summary>
    public static string Warning(MeshProtocol.RelayFull full)
    {
        string state = full.Refused.Limit == RelayLimit.NotAdmitted ? "" : "is full and ";
        return $"the relay {full.Relay} {state}does not store all your objects: {full.Refused.Limit.Reason()}. 'hhs peers' names them";
    }

    /// <summary>Returns the lines that <c>hhs peers</c> prints below a relay, one for each quota that was reached.</summary>
    public static IEnumerable<string> Lines(MeshProtocol.PeerInfo peer, IJournal journal)
    {
        if (peer.NoRoomFor.Count == 0) yield break;
        var names = new ObjectNames(journal).All.ToLookup(named => named.Id, named => named.Name);
        var home = PrivateObjects.HomeIn(journal);
        foreach (var group in peer.NoRoomFor.Where(refused => refused.Id != home).GroupBy(refused => refused.Limit))
        {
            string[] all = [.. group.Select(refused => names[refused.Id].FirstOrDefault() ?? refused.Id.ToString()).Order(StringComparer.Ordinal)];
            string more = all.Length > ListedMax ? $" and {all.Length - ListedMax} more (--json has all)" : "";
            yield return $"  no room for {Report.Visible(string.Join(", ", all.Take(ListedMax)))}{more}: {group.Key.Reason()}";
        }
        if (peer.NoRoomFor.FirstOrDefault(refused => refused.Id == home) is { } refusedHome)
            yield return "  no room for the list of your private objects, so your recovery phrase cannot restore them from there: "
                + refusedHome.Limit.Reason();
    }

    private const int ListedMax = 20;
}
