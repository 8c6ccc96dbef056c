using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Groups;
using Hhs.Protocols.Sync;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>
/// The node that <c>hhs join</c> and <c>hhs sync</c> use: it connects to the peers, waits until an object is synced, and prints the result.
/// </summary>
internal sealed class SyncNode(CommandContext context, HhsSettings settings, HhsNode node, PeerErrors errors, SyncProgressLine progressLine)
{
    public HhsNode Node => node;

    /// <summary>True once a sync has reported a rolled-back write or a refused request. That sync is complete, but a script must hear of it.</summary>
    public bool HasFoundRollback { get; private set; }

    /// <summary>
    /// Starts a node, or uses the running one, and runs <paramref name="work"/> on it.
    /// Meanwhile it searches the local network for the devices that invited this device to the object.
    /// </summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        CommandContext context, HhsSettings settings, StoreCommands commands, ContentHash id, KeyId[] inviters, Func<SyncNode, Task> work)
    {
        CommandIo.Install();
        using var progressLine = new SyncProgressLine(context.Report);   // Create this before the node, so that it counts the first bytes too.
        // Give the node the longest possible fetch timeout, because the command enforces its own timeout.
        // Start without peers and trackers, and add them after subscribing to their failures, so that no failure is missed.
        var objectSettings = settings.Objects with { FetchTimeout = SearchTimeout.MaxDuration(settings) };
        await using var node = await context.StartAsync(settings with { Peers = [], Trackers = [], Objects = objectSettings });
        await using var control = CommandIo.Current is null ? ControlServer.Start(node, settings, commands) : null;
        var errors = PeerErrors.Watch(node, context.Report.Json, includesLocalPeers: true);
        foreach (var peer in settings.Peers) node.Peers.Add(peer);
        foreach (var tracker in settings.Trackers) node.Peers.AddTracker(tracker);
        using var discovery = new LocalDiscoverySearch(node, settings, errors, context.Report.Json);
        discovery.Start(id, inviters);
        var syncNode = new SyncNode(context, settings, node, errors, progressLine);
        await work(syncNode);
        await new UpgradeUpkeep(node.Device).DeleteDueAsync(CancellationToken.None);
        return syncNode.HasFoundRollback ? ExitCode.Failed : ExitCode.Ok;
    }

    public SearchTimeout NewTimeout(ContentHash? joined = null) => new(node, settings, errors, TimeProvider.System) { Joined = joined };

    /// <summary>Shows the progress of a sync, and returns true if it has timed out. Throws if it cannot succeed.</summary>
    public async Task<bool> CheckAsync(ObjectHandle handle, SyncProgress progress, SearchTimeout timeout)
    {
        timeout.ThrowOnPermanentError();
        await progressLine.UpdateAsync(handle, progress);
        timeout.OnProgress(progress);
        return await timeout.HasExpiredAsync();
    }

    /// <inheritdoc cref="SyncProgressLine.End"/>
    public void EndProgressLine() => progressLine.End();

    /// <summary>
    /// Waits until an object and its attachments are synced, and prints the result. If a name is given, the result and the warnings include it.
    /// </summary>
    /// <exception cref="CommandException">Changes or attachments were not transferred.</exception>
    public async Task UntilSyncedAsync(ObjectHandle handle, SearchTimeout timeout, SecretKey? accessKey, bool isNew, string? name, CancellationToken cancel)
    {
        var id = handle.Id;
        await handle.Host.ShareAsync(id, cancel);
        ObjectProtocol.Status status;
        bool isConfirmed;
        PendingAttachments pending;
        try
        {
            (status, isConfirmed) = await SyncAsync(handle, timeout, cancel);
            // For a private object, share missing encryption keys and revoke spent invitations now, then sync the resulting entries.
            // A node normally does this in the background, but this one exits too soon.
            if (status.IsPrivate && await AccessInvitationJoin.RunUpkeepAsync(node, handle, accessKey))
                (status, isConfirmed) = await SyncAsync(handle, timeout, cancel);
            // A sealed request can need more, such as the keys for a new member.
            if (status.IsGroup && await GroupFinality.WaitAsync(node, new(handle), timeout, cancel))
                (status, isConfirmed) = await SyncAsync(handle, timeout, cancel);
            pending = await AttachmentWait.UntilDoneAsync(node, id, settings.Objects.FetchTimeout, progressLine, cancel);
        }
        finally
        {
            progressLine.End();
        }
        List<string> problems = [.. AttachmentWait.Describe(pending)];
        if (!isConfirmed) problems.Insert(0, "no connected peer has confirmed your changes: repeat the command, or leave 'hhs serve' running");
        await node.FlushToPeersAsync([]);
        // For a newly joined object, wait until the inviter has sent the addresses of its other peers.
        // This device needs them if the inviter is offline at the next sync.
        if (isNew) await node.Peers.WhenIntroducedAsync(cancel);
        var ended = await EndedAccess.OfAsync(node.PrivateIndex.Home, status);
        var group = status.IsGroup ? await new GroupHandle(handle).StatusAsync(cancel) : null;
        var rollbacks = await RollbacksOfAsync(handle, status, group, cancel) with { Requests = group?.RefusedRequests ?? [] };
        rollbacks = rollbacks.TakeUnreported(node.Journal, id);
        string outcome = problems.Count > 0 ? "unconfirmed" : rollbacks.HasAny ? "rolledBack" : "synced";
        if (rollbacks.HasAny) HasFoundRollback = true;
        string verdict = $"{(outcome == "synced" ? "synced" : "received")} {name}".TrimEnd();
        progressLine.End();   // End the progress line again, because the sync of another object may have written to it.
        context.Report.Write(() =>
        {
            var json = new JsonObject
            {
                ["event"] = outcome, ["id"] = id.ToString(), ["entries"] = status.Entries,
                ["frontier"] = JsonLine.Array(status.Frontier, h => h.ToString()),
            };
            if (name is not null) json["name"] = name;
            if (group is not null) (json["unsealed"], json["queued"]) = (group.Unsealed, group.Requests);
            if (ended is not null) json["ended"] = ended.Json();
            if (AttachmentWait.Json(pending) is { } attachments) json["attachments"] = attachments;
            if (rollbacks.Writes.Count > 0) json["rolledBack"] = new JsonArray([.. rollbacks.Writes.Select(rollbacks.Text.Json)]);
            if (rollbacks.Requests.Length > 0) json["refused"] = JsonLine.Array(rollbacks.Requests, request => request.Text);
            return json;
        }, () => $"{verdict}: {status.Entries} entries{(ended is null ? "" : $"\n{ended.Text(LocalName())}")}");
        foreach (string rollback in context.Report.Json ? [] : rollbacks.Describe(LocalName())) Warn(rollback);
        if (status is { IsPrivate: true, Access: MemberAccess.None })
            Warn("this device stores the object, but cannot read it: it is end-to-end encrypted, and you have no access");
        if (group is not null) GroupFinality.Warn(group, Warn);
        if (status.MissingEntries > 0) DamageCheck.Warn(context.Report, node.Journal, id);
        if (status is { TypeId: GroupSpace.Id, Moves.Count: > 0 }) await FollowUpgradeAsync(handle, name, cancel);
        else await MovedObject.WarnAsync(context.Report, node.PrivateIndex.Home, status);
        if (problems.Count > 0) throw new CommandException(ExitCode.Failed, string.Join(". ", problems));

        void Warn(string message) => context.Report.Warn(name is null ? message : $"{name}: {message}");

        string LocalName() => new ObjectNames(node.Journal).All.FirstOrDefault(one => one.Id == id).Name ?? $"{id}";
    }

    private async Task<OwnRollbacks> RollbacksOfAsync(ObjectHandle handle, ObjectProtocol.Status status, GroupStatus? group, CancellationToken cancel)
    {
        if (group is { IsReady: true }) return await OwnRollbacks.ReadAsync(handle, author: null, cancel);
        return status is { TypeId: SpaceType.Id, Part: null } ? await OwnRollbacks.ReadAsync(handle, node.KeyId, cancel) : OwnRollbacks.None;
    }

    // A node follows an upgrade in the background, but this one exits too soon.
    private async Task FollowUpgradeAsync(ObjectHandle space, string? name, CancellationToken cancel)
    {
        if (name is not null && SpaceFollower.IsOldName(name) && UpgradeRecord.Of(node.Journal, space.Id) is { IsFollowed: true }) return;
        var group = await new SpaceFollower(node.Device, space).FollowAsync(settings.Objects.FetchTimeout, cancel);
        context.Report.Warn($"{name ?? "the space"} is a group now: its owner has upgraded it");
        await UntilSyncedAsync(group, NewTimeout(), accessKey: null, isNew: false, name, cancel);
        JoinCommand.SaveInviters(node, group, settings);
    }

    // Waits until this node has all entries that the connected peers have announced, and one peer has this node's changes.
    // A stronger goal is impossible, because other peers may connect and write at any time.
    private async Task<(ObjectProtocol.Status Status, bool IsTaken)> SyncAsync(ObjectHandle handle, SearchTimeout timeout, CancellationToken cancel)
    {
        var (last, isShared, hasTimedOut, hasNothingToSend) = (default(SyncProgress), false, false, false);
        var wait = new SyncWait(SyncGoal.Both) { ShouldStopAsync = ShouldStopAsync };
        ObjectProtocol.Status status;
        bool isConfirmed;
        do (isConfirmed, status) = (await wait.WaitAsync(handle, cancel), await handle.StatusAsync(cancel));
        while (!hasTimedOut && status.Part is { IsWholeComing: true });
        if (hasNothingToSend) return (status, true);
        if (!hasTimedOut || last.IsSynced) return (status, isConfirmed);
        if (await FindIncompatibilityAsync(handle.Id) is { } incompatibility)
            throw new CommandException(ExitCode.Failed, $"{incompatibility}. 'hhs show {handle.Id.Short}' shows which version this device follows");
        await GroupFinality.ThrowIfTroubledAsync(handle, $"not synced after {settings.Objects.FetchTimeout.TotalSeconds:0} s", cancel);
        if (!isShared) throw timeout.NotReceivedError(handle.Id);
        throw new CommandException(ExitCode.Failed,
            $"not synced after {settings.Objects.FetchTimeout.TotalSeconds:0} s, at {status.Entries} entries ({progressLine.DescribeWait(last)}): "
            + "repeat the command with a longer --timeout. The downloaded entries are kept");

        async Task<bool> ShouldStopAsync(SyncProgress progress)
        {
            (last, isShared) = (progress, isShared || progress.Peers + progress.Unheard > 0);
            // The peers of a group take nothing from a device that is no member, so they never confirm it. A waiting sealer may keep its writes back.
            hasNothingToSend = progress.IsSynced
                && (await handle.StatusAsync(cancel) is { IsGroup: true, Access: < MemberAccess.Read }
                    || await GroupFinality.FindWaitingAsync(handle, cancel) is { IsSealer: true, Unsent: > 0 });
            if (hasNothingToSend) return true;
            return hasTimedOut = await CheckAsync(handle, progress, timeout);
        }
    }

    // Returns the message about a connected peer that has stopped syncing this object, or null if there is none.
    // This happens if the two sides validate the object by different releases of the TypeScript implementation.
    // The peer stays connected for other objects.
    private async Task<string?> FindIncompatibilityAsync(ContentHash id)
    {
        string marker = $"object {id.Short} is not synced with it";
        return (await node.Peers.ListAsync()).Select(peer => peer.Note).FirstOrDefault(note => note?.Contains(marker, StringComparison.Ordinal) == true);
    }
}
