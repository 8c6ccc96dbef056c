using System.CommandLine;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Node.Output;
using Hhs.Protocols.Invitation;

namespace Hhs.Node.Commands.Nodes;

/// <summary>Node of a command that has to hear what is new first: it dials the peers that its objects were synced with before.</summary>
internal static class KnownPeers
{
    /// <summary>The option for further peers.</summary>
    public static Option<string[]> Option() => new("--peer")
    {
        Description = "A relay, or another device of yours; repeat for more. Default: those that your objects were synced with",
        HelpName = "KEYID@ws://HOST:PORT", DefaultValueFactory = _ => [],
    };

    /// <summary>Starts the node, and waits until a peer is connected or all have failed.</summary>
    /// <param name="context">The command's.</param>
    /// <param name="objects">The objects whose peers are dialled.</param>
    /// <param name="more">Further peers.</param>
    /// <param name="cancel">Ends the wait.</param>
    public static async Task<HhsNode> StartAsync(
        CommandContext context, Func<IJournal, IReadOnlyList<ContentHash>> objects, string[] more, CancellationToken cancel)
    {
        var settings = context.Settings with { Listen = [], Peers = [.. context.Settings.Peers, .. Peers.Parse(more)] };
        // A running node has its own peers.
        if (CommandIo.Current is not null) settings = settings with { Peers = [.. Peers.Parse(more)], Trackers = [] };
        else if (context.HasStore) settings = WithPeersOf(context, objects, settings);
        // Peers and trackers are named once somebody listens to what becomes of them.
        var node = await context.StartAsync(settings with { Peers = [], Trackers = [] });
        try
        {
            if (settings.Peers.Count + settings.Trackers.Count == 0) return node;
            var trouble = PeerTrouble.Watch(node, context.Report.Json);
            foreach (var peer in settings.Peers) node.AddPeer(peer);
            foreach (var tracker in settings.Trackers) node.AddTracker(tracker);
            while ((await node.PeersAsync(cancel)).Count == 0 && !trouble.IsHeardOf(settings.Peers, settings.Trackers)) await Task.Delay(BetweenLooks, cancel);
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

    private static HhsSettings WithPeersOf(CommandContext context, Func<IJournal, IReadOnlyList<ContentHash>> objects, HhsSettings settings)
    {
        List<ObjectInvitation> from = [];
        context.Read(journal =>
        {
            from.AddRange(objects(journal).Select(id => new Inviters(journal).Of(id)).OfType<ObjectInvitation>());
            return ExitCode.Ok;
        });
        return settings with
        {
            Peers = [.. settings.Peers.Union(from.SelectMany(ObjectInvitations.PeersOf))],
            Trackers = [.. settings.Trackers.Union(from.SelectMany(Invitations.TrackersOf))],
        };
    }

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
}
