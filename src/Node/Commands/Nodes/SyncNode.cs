using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Node.Control;
using Hhs.Protocols.Sync;

namespace Hhs.Node.Commands.Nodes;

/// <summary>The node of <c>hhs join</c> and <c>hhs sync</c>: dials its peers, waits until an object is synced, and says so.</summary>
internal sealed class SyncNode(CommandContext context, HhsSettings settings, HhsNode node, PeerTrouble trouble, ArrivalLine arrival)
{
    public HhsNode Node => node;

    /// <summary>Runs a node for some work, or borrows the one that runs. It looks for the inviters of an object on the local network, too.</summary>
    public static async Task RunAsync(
        CommandContext context, HhsSettings settings, StoreCommands commands, ContentHash id, KeyId[] inviters, Func<SyncNode, Task> work)
    {
        using var arrival = new ArrivalLine(context.Report);   // counts from the first byte on
        // Peers and trackers are named once somebody listens to what becomes of them.
        var patient = settings.Objects with { FetchTimeout = SearchTime.Longest(settings) };
        await using var node = await context.StartAsync(settings with { Peers = [], Trackers = [], Objects = patient });
        await using var control = CommandIo.Current is null ? ControlServer.Start(node, settings, commands) : null;
        var trouble = PeerTrouble.Watch(node, context.Report.Json, ofNeighbours: true);
        foreach (var peer in settings.Peers) node.AddPeer(peer);
        foreach (var tracker in settings.Trackers) node.AddTracker(tracker);
        using var near = new LocalDiscoverySearch(node, settings, trouble, context.Report.Json);
        near.Begin(id, inviters);
        await work(new(context, settings, node, trouble, arrival));
    }

    public SearchTime NewTime() => new(node, settings, trouble);

    /// <summary>Waits for an object and its attachments. With a name, all that it prints says which object is meant.</summary>
    public async Task UntilSyncedAsync(ObjectHandle handle, SearchTime time, SecretKey? link, bool isNew, string? name, CancellationToken cancel)
    {
        var id = handle.Id;
        ObjectProtocol.Status status;
        bool isTaken;
        AttachmentsOwed owed;
        try
        {
            (status, isTaken) = await SyncAsync(handle, time, cancel);
            // What a node that runs on writes by itself a little later.
            if (status.IsPrivate && await AccessInvitationEntrance.TendAsync(node, handle, link))
                (status, isTaken) = await SyncAsync(handle, time, cancel);
            owed = await AttachmentWait.UntilDoneAsync(node, id, settings.Objects.FetchTimeout, arrival, cancel);
        }
        finally
        {
            arrival.End();
        }
        AttachmentWait.Warn(owed, Warn);
        bool isSynced = isTaken && owed.ToOffer == 0;
        await node.HandOverAsync([]);
        if (isNew) await node.WhenIntroducedAsync(cancel);   // the inviter may be off when this device is next on
        var ended = await EndedAccess.OfAsync(node.Keeper.Home, status);
        string verdict = $"{(isSynced ? "synced" : "received")} {name}".TrimEnd();
        arrival.End();   // another object may have written there
        context.Report.Write(() =>
        {
            var json = new JsonObject
            {
                ["event"] = isSynced ? "synced" : "unconfirmed", ["id"] = id.ToString(), ["entries"] = status.Entries,
                ["frontier"] = JsonLine.Array(status.Frontier, h => h.ToString()),
            };
            if (name is not null) json["name"] = name;
            if (ended is not null) json["ended"] = ended.Json();
            if (AttachmentWait.Json(owed) is { } left) json["attachments"] = left;
            return json;
        }, () => $"{verdict}: {status.Entries} entries{(ended is null ? "" : $"\n{ended.Text(NameHere())}")}");
        if (!isTaken) Warn("no connected peer has confirmed your changes: repeat the command, or leave 'hhs serve' running");
        if (status is { IsPrivate: true, Access: MemberAccess.None })
            Warn("this device stores the object, but cannot read it: it is end-to-end encrypted, and you have no access");
        if (status.MissingEntries > 0) Damage.Warn(context.Report, node.Journal, id);
        await MovedObject.TellAsync(context.Report, node.Keeper.Home, status);

        void Warn(string said) => context.Report.Warn(name is null ? said : $"{name}: {said}");

        string NameHere() => new ObjectNames(node.Journal).All.FirstOrDefault(one => one.Id == id).Name ?? $"{id}";
    }

    // Other peers may connect and write at any time: what is waited for is all that those who are connected have announced, and that one of
    // them has what was written here.
    private async Task<(ObjectProtocol.Status Status, bool IsTaken)> SyncAsync(ObjectHandle handle, SearchTime time, CancellationToken cancel)
    {
        var (last, isShared, isOver) = (default(SyncProgress), false, false);
        var wait = new SyncWait(SyncGoal.Both) { EndsAsync = IsOverAsync };
        ObjectProtocol.Status status;
        bool isTaken;
        do (isTaken, status) = (await wait.ForAsync(handle, cancel), await handle.StatusAsync(cancel));
        while (!isOver && status.Part is { IsWholeComing: true });
        if (!isOver || last.IsSynced) return (status, isTaken);
        if (await MisfitAsync(handle.Id) is { } misfit)
            throw new CommandException(ExitCode.Failed, $"{misfit}. 'hhs original {handle.Id.Short}' shows which version this device follows");
        if (!isShared) throw time.NobodyGave(handle.Id);
        throw new CommandException(ExitCode.Failed,
            $"not synced after {settings.Objects.FetchTimeout.TotalSeconds:0} s, at {status.Entries} entries ({arrival.Doing(last)}): "
            + "repeat the command with a longer --timeout. The downloaded entries are kept");

        async Task<bool> IsOverAsync(SyncProgress progress)
        {
            (last, isShared) = (progress, isShared || progress.Peers + progress.Unheard > 0);
            time.ThrowIfHopeless();
            await arrival.TellAsync(handle, progress);
            return isOver = await time.IsOverAsync();
        }
    }

    // A peer with another version of the original has left the object, and is connected for others.
    private async Task<string?> MisfitAsync(ContentHash id)
    {
        string begins = $"object {id.Short} is not synced with it";
        return (await node.PeersAsync()).Select(peer => peer.Note).FirstOrDefault(note => note?.Contains(begins, StringComparison.Ordinal) == true);
    }
}
