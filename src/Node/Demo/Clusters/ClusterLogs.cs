using Hhs.Actors.Journal;

namespace Hhs.Node;

/// <summary>Checks the cluster's logs for lost writes and forks. It reads the database directly, so that it does not rely on the nodes under test.</summary>
internal sealed class ClusterLogs
{
    /// <summary>Reads and checks the log of every object.</summary>
    /// <param name="database">The cluster's database.</param>
    /// <param name="ids">The ids of the objects.</param>
    /// <param name="ofPeers">Every entry that a peer wrote. All other entries are attributed to the cluster, whether acknowledged or not.</param>
    /// <param name="ofCluster">Every entry that a cluster node acknowledged.</param>
    public ClusterLogs(IJournal database, IEnumerable<string> ids, IEnumerable<string> ofPeers, IEnumerable<string> ofCluster)
    {
        var peers = ofPeers.Select(entry => ContentHash.Parse(entry)).ToHashSet();
        var all = new HashSet<ContentHash>();
        foreach (string id in ids)
        {
            Header[] log = [.. database.ReadIndex(ContentHash.Parse(id)).Select(entry => entry.Header)];
            var (forks, written) = CountForks(log, peers);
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

    /// <summary>
    /// The number of forks in the logs. A fork occurs when the cluster writes two concurrent entries to one object.
    /// It shows that the object was active on two nodes at once.
    /// </summary>
    public int Forks { get; }

    /// <summary>The number of entries that the cluster wrote, whether acknowledged or not.</summary>
    public int Written { get; }

    /// <summary>The number of records in the journal's quarantine.</summary>
    public int Damaged { get; }

    /// <summary>Checks that the entries written by the cluster form a linear history, in which each entry descends from all earlier ones.</summary>
    /// <remarks>
    /// If two cluster nodes had the same object active, they would write concurrent entries.
    /// The log lists every entry after its predecessors.
    /// So it is enough to check that each cluster entry descends from the previous cluster entry in the log.
    /// </remarks>
    /// <returns>The number of entries at which the history forks, and the number of entries that the cluster wrote.</returns>
    internal static (int Forks, int Written) CountForks(IReadOnlyList<Header> log, IReadOnlySet<ContentHash> peers)
    {
        // Number the cluster's entries 1, 2, 3 in log order. `reach` maps any entry to the highest number in its history, including itself.
        // Cluster entry 5 is a fork if its predecessors reach less than 4.
        var reach = new Dictionary<ContentHash, int>();
        int forks = 0, written = 0;
        foreach (var entry in log)
        {
            int below = entry.PrevEntryHashes.Select(p => reach.GetValueOrDefault(p)).DefaultIfEmpty().Max();
            bool isByCluster = entry.PrevEntryHashes.Count > 0 && !peers.Contains(entry.Hash);
            if (isByCluster && below < written++) forks++;
            reach[entry.Hash] = isByCluster ? written : below;
        }
        return (forks, written);
    }
}
