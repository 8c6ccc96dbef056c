using Hhs.Groups;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Describes a peer for the end of a run's history. The hash of its records makes two histories differ if any record does.</summary>
internal static class PeerReport
{
    public static IEnumerable<string> Of(Club club, ClubPeer peer)
    {
        if (peer.Group is not { Replica: var replica, Host.Store: var store }) yield break;
        var records = store.Logs.SelectMany(log => Enumerable.Range(0, store.CountOf(log)).SelectMany(position => store.Read(log, position).ToArray()));
        var (logs, hash) = (replica.Parts.Logs, ContentHash.Of([.. records]));
        yield return $"{peer.Name} has {Describe(replica.Parts.Holdings.Progress)}, {logs.Entries.List.Count} unsealed entries and the records {hash.Short}";
        foreach (var other in replica.Sync.Peers)
        {
            string name = club.Peers.First(each => each.Key == other.Node).Name;
            yield return $"  it takes {name} to have {Describe(other.Known)}, has told it {Describe(other.Told)}, and has given it {other.Strikes} strikes";
        }
    }

    private static string Describe(Progress? progress) => $"{progress?.Head.Short} with {progress?.Next?.Count} blocks of {progress?.Next?.ChapterId.Short}";
}
