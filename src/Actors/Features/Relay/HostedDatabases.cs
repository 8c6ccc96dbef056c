using Akka.Actor;
using Hhs.Actors.Journal;
using Hhs.Actors.Mesh;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Actors;

/// <summary>Learns which hosted objects form an Rdb database, and asks each of its hosts for all of them. Only the relay's desk uses this class.</summary>
/// <remarks>
/// <para>A host uses one connection for all objects of its database, but may request only the first.
/// A new host with an allow list also announces nothing. So it would never get the object that has that list.</para>
/// <para>The ids cannot be read from the database. So the relay stores which objects a host has synced together with the root, the object that
/// names the database. It reveals them only to a peer that syncs the root. Source: docs/protocol/original.md#databases.</para>
/// </remarks>
/// <param name="journal">The store, which the nodes of a cluster share.</param>
internal sealed class HostedDatabases(IJournal journal)
{
    private readonly HashSet<ContentHash> _roots =
        [.. journal.Settings(StoreKeys.RelayDatabase).Select(setting => ContentHash.Parse(setting.Key.AsSpan(StoreKeys.RelayDatabase.Length)))];
    private readonly Dictionary<PeerId, Host> _hosts = [];

    /// <summary>The roots of the databases that were not known. The caller takes them out.</summary>
    public Queue<ContentHash> Found { get; } = new();

    public bool IsRoot(ContentHash id) => _roots.Contains(id);

    public void OnJoined(MeshProtocol.TopicJoined joined, IActorRef session)
    {
        if (!joined.IsOriginal) return;
        if (!_hosts.TryGetValue(joined.Peer, out var host)) _hosts.Add(joined.Peer, host = new(joined.KeyId, session));
        var id = ContentHash.Parse(joined.Topic);
        host.Joined.Add(id);
        host.Unread.Add(id);
        // A host dials once for each object, and keeps one of the connections. The root may have been requested on any of them.
        foreach (var other in _hosts.Values.Where(other => other.Key == host.Key && other != host))
        {
            other.Offer([id]);
            host.Offer(other.Joined);
        }
        Update(host);
    }

    public void OnLeft(MeshProtocol.TopicLeft left)
    {
        if (!_hosts.TryGetValue(left.Peer, out var host)) return;
        var id = ContentHash.Parse(left.Topic);
        host.Joined.Remove(id);
        if (host.Joined.Count == 0) _hosts.Remove(left.Peer);
        if (host.Unread.Remove(id)) Update(host, [id]);
    }

    /// <summary>Looks again at the objects whose first entry had not arrived.</summary>
    public void OnTick()
    {
        foreach (var host in _hosts.Values) Update(host);
    }

    private void Update(Host host) => Update(host, [.. host.Unread]);

    private void Update(Host host, ContentHash[] unread)
    {
        bool hasNew = false;
        foreach (var id in unread)
        {
            if (TypeOf(id) is not { } type) continue;
            host.Unread.Remove(id);
            if (RdbTypes.IsRoot(type)) hasNew |= host.Roots.Add(id);
            else if (RdbTypes.Contains(type)) hasNew |= host.Parts.Add(id);
        }
        if (!hasNew) return;
        foreach (var root in host.Roots)
        {
            // With several databases on one connection, it is unknown which of them an object belongs to.
            var parts = Extend(root, host.Roots.Count == 1 ? host.Parts : []);
            foreach (var each in _hosts.Values.Where(each => each.Roots.Contains(root))) each.Offer(parts);
            if (_roots.Add(root)) Found.Enqueue(root);
        }
    }

    // Adds objects to a database's stored list, and returns the list. If two cluster nodes write at once, the next connection adds what was lost.
    private ContentHash[] Extend(ContentHash root, HashSet<ContentHash> parts)
    {
        journal.TryGetSetting(StoreKeys.RelayDatabase + root, out var stored);
        ContentHash[] before = ContentHash.FromDigests(stored.Span);
        ContentHash[] all = [.. before.Union(parts).Take(PartsMax)];
        if (all.Length > before.Length) journal.PutSetting(StoreKeys.RelayDatabase + root, all.SelectMany(id => id.ToBytes()).ToArray());
        return all;
    }

    // Returns null if the first entry is not stored.
    private string? TypeOf(ContentHash id)
    {
        try
        {
            if (!journal.TryReadPayload(id, id, out var json)) return null;
            return LiteralReader.TryRead(json.Span, out var create, out _) && create is Literal.Map map ? map.Text("type") ?? "" : "";
        }
        catch (JournalException damage) when (damage.Fault == JournalFault.DamagedRecord)
        {
            return "";
        }
    }

    // One connection of a peer that runs the TypeScript version.
    private sealed class Host(KeyId key, IActorRef session)
    {
        private readonly HashSet<ContentHash> _offered = [];

        public KeyId Key => key;

        public HashSet<ContentHash> Joined { get; } = [];

        // The joined objects whose type is not known yet.
        public HashSet<ContentHash> Unread { get; } = [];

        public HashSet<ContentHash> Roots { get; } = [];

        public HashSet<ContentHash> Parts { get; } = [];

        public void Offer(IEnumerable<ContentHash> ids)
        {
            string[] topics = [.. ids.Where(id => !Joined.Contains(id) && _offered.Add(id)).Select(id => id.ToString())];
            if (topics.Length > 0) session.Tell(new MeshProtocol.Offer(topics));
        }
    }

    // Further objects of a database are synced only when a host requests or announces them.
    private const int PartsMax = 1024;
}
