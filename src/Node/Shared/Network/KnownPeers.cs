using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// Starts a node for a command that needs the latest changes first. The node connects to the peers that the objects were synced with before.
/// </summary>
internal static class KnownPeers
{
    /// <summary>Returns the <c>--peer</c> option, which names additional peers.</summary>
    public static Option<string[]> Option() => Options.Repeated("--peer", "KEYID@ws://HOST:PORT",
        "A relay, or another device of yours; repeat for more. Default: the peers that your objects were synced with");

    /// <summary>Starts the node, and waits until each object has a connected peer, all peers have been tried, or the timeout has passed.</summary>
    /// <param name="context">The command's context.</param>
    /// <param name="objects">Returns the objects whose known peers the node connects to.</param>
    /// <param name="extraPeers">The addresses of additional peers.</param>
    /// <param name="cancel">Cancels the wait.</param>
    public static async Task<HhsNode> StartAsync(
        CommandContext context, Func<IJournal, IReadOnlyList<ContentHash>> objects, string[] extraPeers, CancellationToken cancel)
    {
        var settings = context.Settings with { Listen = [], Peers = [.. context.Settings.Peers, .. Peers.Parse(extraPeers)] };
        IReadOnlyList<ContentHash> ids = [];
        // A running node already connects to its own peers, so only the additional peers are needed.
        if (CommandIo.Current is not null) settings = settings with { Peers = [.. Peers.Parse(extraPeers)], Trackers = [] };
        else if (context.HasStore) settings = WithPeersOf(context, journal => ids = objects(journal), settings);
        // Add peers and trackers only after subscribing to their failures, so that no failure is missed.
        var node = await context.StartAsync(settings with { Peers = [], Trackers = [] });
        try
        {
            if (settings.Peers.Count + settings.Trackers.Count > 0) await ConnectAsync(context, node, settings, ids, cancel);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends objects to the connected peers. Returns the objects for which no peer has confirmed all of this device's changes.</summary>
    public static async Task<IReadOnlyList<ContentHash>> SendToPeersAsync(HhsNode node, IReadOnlyList<ContentHash> ids)
    {
        if ((await node.Peers.ListAsync()).Count == 0) return ids;
        await node.FlushToPeersAsync(ids);
        var unconfirmed = new List<ContentHash>();
        foreach (var id in ids)
        {
            if (await (await node.FollowAsync(id)).ProgressAsync() is not { Peers: > 0, Untaken: 0 }) unconfirmed.Add(id);
        }
        return unconfirmed;
    }

    // Connects to the peers, and waits until each object has a connected peer that syncs it.
    // Waiting for the first connection is not enough, because that peer may lack the objects.
    private static async Task ConnectAsync(CommandContext context, HhsNode node, HhsSettings settings, IReadOnlyList<ContentHash> ids, CancellationToken cancel)
    {
        var errors = PeerErrors.Watch(node, context.Report.Json);
        foreach (var peer in settings.Peers) node.Peers.Add(peer);
        foreach (var tracker in settings.Trackers) node.Peers.AddTracker(tracker);
        var withoutPeer = new Queue<ContentHash>(ids.Where(id => node.Journal.Contains(id, id)));
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(PollInterval, cancel))
        {
            var connected = (await node.Peers.ListAsync(cancel)).Select(session => session.KeyId.Hash).ToHashSet();
            bool areTried = errors.WereAllTried(settings.Peers.Where(peer => !connected.Contains(peer.KeyId)), settings.Trackers);
            if (areTried && (settings.Trackers.Count == 0 || waited.Elapsed > TrackerGracePeriod)) return;
            if (connected.Count == 0) continue;
            while (withoutPeer.TryPeek(out var id) && (await (await node.OpenAsync(id, cancel)).ProgressAsync(cancel)).Peers > 0) withoutPeer.Dequeue();
            if (withoutPeer.Count == 0 || waited.Elapsed > settings.Objects.FetchTimeout) return;
        }
    }

    private static HhsSettings WithPeersOf(CommandContext context, Func<IJournal, IReadOnlyList<ContentHash>> objects, HhsSettings settings)
    {
        var invitations = context.Read(journal => objects(journal).Select(id => new StoredInviters(journal).Of(id)).OfType<ObjectInvitation>().ToList());
        return settings with
        {
            Peers = [.. settings.Peers.Union(invitations.SelectMany(ObjectInvitations.PeersOf))],
            Trackers = [.. settings.Trackers.Union(invitations.SelectMany(Invitations.TrackersOf))],
        };
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    // The minimum wait for peers if a tracker is used. A tracker's response only supplies addresses, and connecting to them takes more time.
    public static readonly TimeSpan TrackerGracePeriod = TimeSpan.FromSeconds(3);
}
