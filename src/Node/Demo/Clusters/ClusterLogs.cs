using Hhs.Actors.Journal;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;

namespace Hhs.Node.Demo.Clusters;

/// <summary>The cluster's logs, read from its database: the check does not rely on the nodes that it judges.</summary>
internal sealed class ClusterLogs
{
    /// <summary>Reads every log.</summary>
    /// <param name="database">The database.</param>
    /// <param name="ids">The objects.</param>
    /// <param name="ofPeers">Every entry that a peer wrote. Nodes of the cluster wrote all others, acknowledged or not.</param>
    /// <param name="ofCluster">Every entry that a node of the cluster acknowledged.</param>
    public ClusterLogs(IJournal database, IEnumerable<string> ids, IEnumerable<string> ofPeers, IEnumerable<string> ofCluster)
    {
        var peers = ofPeers.Select(entry => ContentHash.Parse(entry)).ToHashSet();
        var all = new HashSet<ContentHash>();
        foreach (string id in ids)
        {
            Header[] log = [.. database.ReadIndex(ContentHash.Parse(id)).Select(entry => entry.Header)];
            var (forks, written) = Line(log, peers);
            Forks += forks;
            Written += written;
            all.UnionWith(log.Select(entry => entry.Hash));
            var heads = log.Select(entry => entry.Hash).Except(log.SelectMany(entry => entry.PrevEntryHashes));
            Logs[id] = (log.Length, [.. heads.Select(head => head.ToString())]);
        }
        LostOfPeers = peers.Count(entry => !all.Contains(entry));
        LostOfCluster = ofCluster.Count(entry => !all.Contains(ContentHash.Parse(entry)));
        Damaged = database.Quarantine.Count;
    }

    public Dictionary<string, (int Entries, HashSet<string> Heads)> Logs { get; } = [];

    public int LostOfPeers { get; }

    public int LostOfCluster { get; }

    /// <summary>Entries of the cluster that are not based on all that it wrote before.</summary>
    public int Forks { get; }

    /// <summary>Entries that the cluster wrote, acknowledged or not.</summary>
    public int Written { get; }

    /// <summary>Records in quarantine.</summary>
    public int Damaged { get; }

    /// <summary>Checks that the cluster's own entries form one line: each is based on all that the cluster wrote before it.</summary>
    /// <remarks>
    /// Two nodes that both had the object active would write concurrent entries. The order of arrival is a topological order.
    /// So it is enough that each entry has the cluster's previous one in its history: the rest follows by induction.
    /// </remarks>
    /// <returns>The number of entries at which the line forks, and how many the cluster wrote.</returns>
    internal static (int Forks, int Written) Line(IReadOnlyList<Header> log, IReadOnlySet<ContentHash> peers)
    {
        // Of each entry: how many of the cluster's, counted in arrival order without a gap, are in its history, itself included.
        var reach = new Dictionary<ContentHash, int>();
        int forks = 0, written = 0;
        foreach (var entry in log)
        {
            int below = entry.PrevEntryHashes.Select(p => reach.GetValueOrDefault(p)).DefaultIfEmpty().Max();
            bool isOurs = entry.PrevEntryHashes.Count > 0 && !peers.Contains(entry.Hash);
            if (isOurs && below < written++) forks++;
            reach[entry.Hash] = isOurs ? written : below;
        }
        return (forks, written);
    }
}
