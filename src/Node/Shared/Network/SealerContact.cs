using System.Diagnostics;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Tracker;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>A node that has tried to reach the sealer of a group, for a command that changes the members or invitations.</summary>
/// <remarks>The group stores such a request, and asks again at each sync. So a command need not wait for a sealer that is away.</remarks>
/// <param name="Node">The node, which the caller disposes.</param>
/// <param name="Group">The group, with the changes of the connected peers.</param>
/// <param name="SealTimeout">The time for which a request should wait for its seal.</param>
internal sealed record SealerContact(HhsNode Node, ObjectHandle Group, TimeSpan SealTimeout)
{
    /// <summary>Starts a node, or uses the running one, and connects to the group's known peers and to <paramref name="extraPeers"/>.</summary>
    public static async Task<SealerContact> StartAsync(CommandContext context, string target, string[] extraPeers, CancellationToken cancel)
    {
        var given = Peers.Parse(extraPeers);
        var node = await context.StartAsync(context.Settings with { Listen = [], Peers = [], Trackers = [], Lan = false });
        try
        {
            var errors = PeerErrors.Watch(node, context.Report.Json);
            var group = await node.OpenAsync(new ObjectNames(node.Journal).Resolve(target), cancel);
            var status = await new GroupHandle(group).StatusAsync(cancel);
            PeerAddress[] peers = [.. given.Union(KnownPeersOf(context, node, group.Id, status)).Where(peer => peer.KeyId != node.KeyId.Hash)];
            TrackerAddress[] trackers = CommandIo.Current is null ? [.. context.Settings.Trackers.Union(RememberedTrackersOf(node, group.Id))] : [];
            await ConnectAsync(node, status, peers, trackers, errors, cancel);
            return new(node, group, await CatchUpAsync(context, node, group, cancel));
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the peers that a group was founded with, joined through or synced with.</summary>
    public static IEnumerable<PeerAddress> RememberedPeersOf(HhsNode node, ContentHash id) =>
        new StoredInviters(node.Journal).Of(id) is { } invitation ? ObjectInvitations.PeersOf(invitation) : [];

    /// <summary>Returns true if this device is the sealer, or is connected to it.</summary>
    public static async Task<bool> IsReachableAsync(HhsNode node, GroupStatus status, CancellationToken cancel) =>
        status.IsSealer || (await node.Peers.ListAsync(cancel)).Any(peer => peer.KeyId.ToString() == status.Sealer);

    /// <summary>Returns the advice for a queued request.</summary>
    public static string HowToSend(string target) =>
        $"'hhs sync {target}' sends it again. Add --peer with the sealer's address if this device does not know it";

    // A running node connects to its own peers, and would offer all its objects to each added one.
    private static IEnumerable<PeerAddress> KnownPeersOf(CommandContext context, HhsNode node, ContentHash id, GroupStatus status) => CommandIo.Current is null
        ? context.Settings.Peers.Union(RememberedPeersOf(node, id))
        : RememberedPeersOf(node, id).Where(peer => peer.KeyId.ToString() == status.Sealer);

    private static IEnumerable<TrackerAddress> RememberedTrackersOf(HhsNode node, ContentHash id) =>
        new StoredInviters(node.Journal).Of(id) is { } invitation ? Invitations.TrackersOf(invitation) : [];

    // Waits until the sealer is connected, or each peer is connected or has failed.
    private static async Task ConnectAsync(
        HhsNode node, GroupStatus status, PeerAddress[] peers, TrackerAddress[] trackers, PeerErrors errors, CancellationToken cancel)
    {
        foreach (var peer in peers) node.Peers.Add(peer);
        foreach (var tracker in trackers) node.Peers.AddTracker(tracker);
        for (var waited = Stopwatch.StartNew(); waited.Elapsed < ConnectTimeout; await Task.Delay(PollInterval, cancel))
        {
            var connected = (await node.Peers.ListAsync(cancel)).Select(session => session.KeyId.Hash).ToHashSet();
            if (connected.Any(key => key.ToString() == status.Sealer)) return;
            bool areTried = errors.WereAllTried(peers.Where(peer => !connected.Contains(peer.KeyId)), trackers);
            if (areTried && (trackers.Length == 0 || waited.Elapsed > KnownPeers.TrackerGracePeriod)) return;
        }
    }

    // Gets the latest roster, because a request is checked against it. Returns the time that a seal may take.
    private static async Task<TimeSpan> CatchUpAsync(CommandContext context, HhsNode node, ObjectHandle group, CancellationToken cancel)
    {
        var (calls, timeout) = (new GroupHandle(group), context.Settings.Objects.FetchTimeout);
        var status = await calls.StatusAsync(cancel);
        bool hasPeers = (await node.Peers.ListAsync(cancel)).Count > 0;
        if (!hasPeers && !GroupText.IsWaiting(status)) return status.IsSealer ? timeout : TimeSpan.Zero;
        bool isReachable = await IsReachableAsync(node, status, cancel);
        var wait = new SyncWait(SyncGoal.WeHaveTheirs)
        {
            Timeout = timeout,
            TimeoutWithoutPeers = isReachable && !status.IsSealer ? timeout : Grace,
        };
        bool isSynced = hasPeers && await wait.WaitAsync(group, cancel);
        status = await calls.StatusAsync(cancel);
        foreach (string trouble in GroupText.WarningsOf(status)) context.Report.Warn(trouble);
        bool maySeal = status.IsSealer || (isReachable && isSynced);
        return maySeal && !GroupText.IsWaiting(status) ? timeout : Grace;
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);   // Another peer may pass a request on to the sealer.
}
