using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Protocols.Invitation;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Node of a command that has to hear what is new first: it dials the peers that its objects were synced with before.</summary>
internal static class KnownPeers
{
    /// <summary>The option for further peers.</summary>
    public static Option<string[]> Option() => Options.Repeated("--peer", "KEYID@ws://HOST:PORT",
        "A relay, or another device of yours; repeat for more. Default: the peers that your objects were synced with");

    /// <summary>Starts the node, and waits until each object has a peer, or there is nobody left to wait for.</summary>
    /// <param name="context">The command's.</param>
    /// <param name="objects">The objects whose peers are dialled.</param>
    /// <param name="more">Further peers.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<HhsNode> StartAsync(
        CommandContext context, Func<IJournal, IReadOnlyList<ContentHash>> objects, string[] more, CancellationToken cancel)
    {
        var settings = context.Settings with { Listen = [], Peers = [.. context.Settings.Peers, .. Peers.Parse(more)] };
        IReadOnlyList<ContentHash> ids = [];
        // A running node has its own peers.
        if (CommandIo.Current is not null) settings = settings with { Peers = [.. Peers.Parse(more)], Trackers = [] };
        else if (context.HasStore) settings = WithPeersOf(context, journal => ids = objects(journal), settings);
        // Peers and trackers are named once somebody listens to what becomes of them.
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

    /// <summary>Hands objects over to the connected peers. Answers those of which no peer has all that was written here.</summary>
    public static async Task<IReadOnlyList<ContentHash>> HandOverAsync(HhsNode node, IReadOnlyList<ContentHash> ids)
    {
        if ((await node.PeersAsync()).Count == 0) return ids;
        await node.HandOverAsync(ids);
        var untaken = new List<ContentHash>();
        foreach (var id in ids)
        {
            if (await (await node.FollowAsync(id)).ProgressAsync() is not { Peers: > 0, Untaken: 0 }) untaken.Add(id);
        }
        return untaken;
    }

    // The first peer to connect need not have the objects.
    private static async Task ConnectAsync(CommandContext context, HhsNode node, HhsSettings settings, IReadOnlyList<ContentHash> ids, CancellationToken cancel)
    {
        var trouble = PeerTrouble.Watch(node, context.Report.Json);
        foreach (var peer in settings.Peers) node.AddPeer(peer);
        foreach (var tracker in settings.Trackers) node.AddTracker(tracker);
        var unfound = new Queue<ContentHash>(ids.Where(id => node.Journal.Contains(id, id)));
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(BetweenLooks, cancel))
        {
            var connected = (await node.PeersAsync(cancel)).Select(session => session.KeyId.Hash).ToHashSet();
            bool areTried = trouble.IsHeardOf(settings.Peers.Where(peer => !connected.Contains(peer.KeyId)), settings.Trackers);
            if (areTried && (settings.Trackers.Count == 0 || waited.Elapsed > TrackedWithin)) return;
            if (connected.Count == 0) continue;
            while (unfound.TryPeek(out var id) && (await (await node.OpenAsync(id, cancel)).ProgressAsync(cancel)).Peers > 0) unfound.Dequeue();
            if (unfound.Count == 0 || waited.Elapsed > settings.Objects.FetchTimeout) return;
        }
    }

    private static HhsSettings WithPeersOf(CommandContext context, Func<IJournal, IReadOnlyList<ContentHash>> objects, HhsSettings settings)
    {
        var from = context.Read(journal => objects(journal).Select(id => new Inviters(journal).Of(id)).OfType<ObjectInvitation>().ToList());
        return settings with
        {
            Peers = [.. settings.Peers.Union(from.SelectMany(ObjectInvitations.PeersOf))],
            Trackers = [.. settings.Trackers.Union(from.SelectMany(Invitations.TrackersOf))],
        };
    }

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TrackedWithin = TimeSpan.FromSeconds(3);   // the peers that a tracker names are dialled after its answer
}
