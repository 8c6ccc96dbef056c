using System.CommandLine;
using System.Text.Json.Nodes;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.LocalDiscovery;
using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Node.Commands.Objects;
using Hhs.Node.Commands.Parts;
using Hhs.Node.Control;
using Hhs.Node.Output;
using Hhs.Protocols.Invitation;
using Hhs.Protocols.Relay;
using Hhs.Protocols.Sync;

namespace Hhs.Node.Commands.Nodes;

/// <summary><c>hhs join</c>: fetches an object by its id or an invitation, then keeps it in sync.</summary>
internal static class JoinCommand
{
    public static Command Make(StoreCommands commands)
    {
        var what = new Argument<string[]>("ID or INVITATION")
        {
            Description = "An invitation of 'hhs share', as a link (hhs:...) or as words; or the object's id; or its name, if you joined it before",
            Arity = ArgumentArity.OneOrMore,
        };
        var peer = new Option<string[]>("--peer")
        {
            Description = "A peer that may have it; repeat for more",
            HelpName = "KEYID@ws://HOST:PORT",
            DefaultValueFactory = _ => [],
        };
        var tracker = Trackers.Option();
        var name = new Option<string?>("--name") { Description = "Name for the object on this device" };
        var until = new Option<bool>("--until-synced")
        {
            Description = "Exit once you have all changes of the connected peers, and a peer has yours. It also waits for attachments",
        };
        var timeout = new Option<int?>("--timeout")
        {
            Description = "Seconds to find the object, and with --until-synced to sync it. "
                + "They count once a peer is connected or all have failed. Default: hhs.objects.fetch-timeout",
            HelpName = "S",
            CustomParser = Numbers.Optional("--timeout", "30", 1, TimeoutSecondsMax),
        };
        var noLan = new Option<bool>("--no-lan") { Description = "Do not look for the inviting device on this network (local discovery)" };
        var original = OriginalOptions.VersionOption("Release of the TypeScript version that it is shared with, if its log does not tell");
        var moved = new Option<bool>("--moved") { Description = "Download the copy to which a private object has moved, and give it the object's name" };
        var command = new Command("join", "Download an object from peers, and sync it until Ctrl-C")
        {
            what, peer, tracker, name, until, timeout, noLan, original, moved,
        };
        WantedPart.AddTo(command);
        var tls = new TlsOptions(command, listens: false);
        command.SetAction(async (parsed, cancel) =>
        {
            string asked = string.Join(' ', parsed.GetValue(what)!);
            var context = new CommandContext(parsed);
            var named = Named(context, asked);
            var invitation = named is null && Invitations.IsMeant(asked) ? Invitations.Parse(asked) : null;
            var objectId = named ?? invitation?.Object ?? throw ObjectNames.BadId(asked);
            var settings = tls.ApplyTo(context.Settings, parsed) with
            {
                Listen = [],
                Peers = [.. context.Settings.Peers, .. Peers.Parse(parsed.GetValue(peer)!)],
                Trackers = [.. context.Settings.Trackers, .. Trackers.Parse(parsed.GetValue(tracker)!)],
            };
            // Where nobody is named, those are asked from whom the object came.
            bool isNamed = settings.Peers.Count + settings.Trackers.Count > 0;
            var from = invitation ?? (isNamed ? null : FromStore(context, journal => new Inviters(journal).Of(objectId)));
            if (from is not null)
            {
                settings = settings with
                {
                    Peers = [.. settings.Peers, .. ObjectInvitations.PeersOf(from).Except(settings.Peers)],
                    Trackers = [.. settings.Trackers, .. Invitations.TrackersOf(from).Except(settings.Trackers)],
                };
            }
            var part = WantedPart.Of(parsed, settings.Peers, invitation?.TypeName ?? "", context.HasStore);
            if (invitation is not null) ShowInvitation(context.Report, invitation);
            if (parsed.GetValue(noLan) || LanSwitch.IsOff) settings = settings with { Lan = false, IsNeverOnLan = true };
            KeyId[] inviters = settings.IsNeverOnLan ? [] : [.. (from?.Peers ?? []).Select(peer => new KeyId(peer.KeyId))];
            if (settings.Peers.Count + settings.Trackers.Count + inviters.Length == 0)
                throw CommandException.BadInput("there is no peer to ask: give a --peer KEYID@ws://HOST:PORT or a --tracker ws://HOST:PORT");
            if (parsed.GetValue(timeout) is { } seconds)
                settings = settings with { Objects = settings.Objects with { FetchTimeout = TimeSpan.FromSeconds(seconds) } };
            if (parsed.GetValue(moved)) return await MovedObject.FollowAsync(context, objectId, copy => JoinAsync(copy, untilSynced: true));
            return await JoinAsync(objectId, parsed.GetValue(until));

            Task<int> JoinAsync(ContentHash joined, bool untilSynced) =>
                RunAsync(context, settings, inviters, commands, joined, part, parsed.GetValue(original),
                    parsed.GetValue(name), untilSynced, invitation?.Link, cancel);
        });
        return command;
    }

    // The object that an id or a local name stands for; null for anything else.
    private static ContentHash? Named(CommandContext context, string asked)
    {
        if (ObjectNames.TryParse(asked, out var id)) return id;
        return InvitationUri.LooksLike(asked) ? null : FromStore(context, journal => new ObjectNames(journal).Find(asked));
    }

    private static T? FromStore<T>(CommandContext context, Func<IJournal, T?> read)
    {
        T? found = default;
        if (context.HasStore) context.Read(journal => { found = read(journal); return ExitCode.Ok; });
        return found;
    }

    // What is joined is shown in full before anything is fetched: to be compared with what the inviter sees.
    private static void ShowInvitation(Output.Report report, ObjectInvitation invitation)
    {
        string hint = Invitations.HintOf(invitation);
        string type = invitation.TypeName.Length > 0 ? $" ({invitation.TypeName}, says the invitation)" : "";
        report.Write(
            () => new JsonObject
            {
                ["event"] = "invited", ["id"] = invitation.Object.ToString(), ["type"] = invitation.TypeName, ["begins"] = hint,
                ["peers"] = Output.JsonLine.Array(ObjectInvitations.PeersOf(invitation), p => p.ToString()),
                ["trackers"] = Output.JsonLine.Array(invitation.Trackers, t => t.ToString()),
            },
            () => $"invited to {invitation.Object}{type}, which begins with the words: {hint}");
    }

    private static async Task<int> RunAsync(
        CommandContext context, HhsSettings settings, KeyId[] inviters, StoreCommands commands, ContentHash id, WantedPart wanted, RuleSet? original,
        string? name, bool untilSynced, SecretKey? link, CancellationToken cancel)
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
        var time = new SearchTime(node, settings, trouble);
        var names = new ObjectNames(node.Journal);
        if (name is not null) names.RequireFree(name, id);
        bool isNew = !node.Journal.Contains(id, id);
        // Before the first entry comes.
        if (original is not null && isNew) StoredReplica.KeepOriginal(node.Journal, id, original.Name);
        var part = wanted.Of(node.Journal, id);
        var handle = part is null
            ? await OpenAsync(node, settings, id, null, trouble, time, cancel)
            : await TakeAsync(node, settings, id, new(node, id, part, context.Report.Json), trouble, time, cancel);
        if (name is not null) names.Give(name, id);
        if (original is not null && (await handle.OriginalAsync(cancel)).Version != original.Name)
            await handle.ShareWithOriginalAsync(original.Name, cancel);
        KeepInviters(node, handle, settings, inviters.Length > 0 ? inviters[0] : null);
        var held = (await handle.StatusAsync(cancel)).Part;
        context.Report.Tell(() =>
        {
            var json = new JsonObject { ["event"] = "opened", ["id"] = id.ToString(), ["type"] = handle.TypeId };
            if (held is not null) json["part"] = PartText.Json(held);
            return json;
        }, () => $"opened {id} ({handle.TypeId}){(held is null ? "" : $"\n{PartText.Of(held)}")}");
        if (link is not null) await AccessInvitationEntrance.ComeInAsync(context.Report, node, handle, link, async () =>
        {
            ThrowIfHopeless(trouble, settings.Peers);
            return await time.IsOverAsync();
        }, () => NobodyGave(id, settings, trouble, time), cancel);
        if (!untilSynced)
        {
            await WatchAsync(context.Report, node, handle, cancel);
            return ExitCode.Ok;
        }
        ObjectProtocol.Status status;
        bool isTaken;
        AttachmentsOwed owed;
        try
        {
            (status, isTaken) = await SyncAsync(node, settings, handle, trouble, time, arrival, cancel);
            // What a node that runs on writes by itself a little later.
            if (status.IsPrivate && await AccessInvitationEntrance.TendAsync(node, handle, link))
                (status, isTaken) = await SyncAsync(node, settings, handle, trouble, time, arrival, cancel);
            owed = await AttachmentWait.UntilDoneAsync(node, id, settings.Objects.FetchTimeout, arrival, cancel);
        }
        finally
        {
            arrival.End();
        }
        AttachmentWait.Warn(context.Report, owed);
        bool isSynced = isTaken && owed.ToOffer == 0;
        await node.HandOverAsync([]);
        if (isNew) await node.WhenIntroducedAsync(cancel);   // the inviter may be off when this device is next on
        var ended = await EndedAccess.OfAsync(node.Keeper.Home, status);
        context.Report.Write(() =>
        {
            var json = new JsonObject
            {
                ["event"] = isSynced ? "synced" : "unconfirmed", ["id"] = id.ToString(), ["entries"] = status.Entries,
                ["frontier"] = Output.JsonLine.Array(status.Frontier, h => h.ToString()),
            };
            if (ended is not null) json["ended"] = ended.Json();
            if (AttachmentWait.Json(owed) is { } left) json["attachments"] = left;
            return json;
        }, () => $"{(isSynced ? "synced" : "received")}: {status.Entries} entries{(ended is null ? "" : $"\n{ended.Text(NameHere())}")}");
        if (!isTaken)
            Failure.Warn(Console.Error, context.Report.Json, "no connected peer has confirmed your changes: repeat the command, or leave 'hhs serve' running");
        if (status is { IsPrivate: true, Access: MemberAccess.None })
        {
            Output.Failure.Warn(Console.Error, context.Report.Json,
                "this device stores the object, but cannot read it: it is end-to-end encrypted, and you have no access");
        }
        await MovedObject.TellAsync(context.Report, node.Keeper.Home, status);
        return ExitCode.Ok;

        string NameHere() => names.All.FirstOrDefault(one => one.Id == id).Name ?? $"{id}";
    }

    private static async Task WatchAsync(Output.Report report, HhsNode node, ObjectHandle handle, CancellationToken cancel)
    {
        using var watching = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        bool isPrivate = (await handle.StatusAsync(CancellationToken.None)).IsPrivate;
        var access = isPrivate ? EndedAccess.WatchAsync(report, node.Keeper.Home, handle, watching.Token) : Task.CompletedTask;
        try
        {
            await ServeCommand.WatchAsync(report, node, cancel);
        }
        finally
        {
            await watching.CancelAsync();
            await access;
        }
    }

    // Who is named now comes first, so that those before are forgotten some day.
    internal static void KeepInviters(HhsNode node, ObjectHandle handle, HhsSettings settings, KeyId? owner = null)
    {
        var inviters = new Inviters(node.Journal);
        var before = inviters.Of(handle.Id);
        var former = before is null ? [] : ObjectInvitations.PeersOf(before);
        var peers = settings.Peers.GroupBy(peer => peer.KeyId).UnionBy(former.GroupBy(peer => peer.KeyId), of => of.Key)
            .Take(InvitationCodec.PeersMax).ToList();
        var trackers = settings.Trackers.Select(tracker => Invitations.Tracker($"{tracker}")).Union(before?.Trackers ?? []).Take(InvitationCodec.PeersMax);
        // Each address of a peer may be the one that works from here. Where all are too long together, the first ones are kept.
        if (TryWrite(InvitationCodec.EndpointsMax, out byte[] invitation) || TryWrite(1, out invitation)) inviters.Keep(handle.Id, invitation);

        bool TryWrite(int addressesMax, out byte[] bytes) => ObjectInvitations.TryWrite(
            handle.Id, handle.TypeId, (owner ?? node.KeyId).Hash, [.. peers.SelectMany(of => of.Take(addressesMax))], [.. trackers], out bytes, out _);
    }

    private static async Task<ObjectHandle> TakeAsync(
        HhsNode node, HhsSettings settings, ContentHash id, PartSearch part, PeerTrouble trouble, SearchTime time, CancellationToken cancel)
    {
        try
        {
            return await OpenAsync(node, settings, id, part, trouble, time, cancel);
        }
        catch
        {
            await part.EndAsync();
            throw;
        }
    }

    private static async Task<ObjectHandle> OpenAsync(
        HhsNode node, HhsSettings settings, ContentHash id, PartSearch? part, PeerTrouble trouble, SearchTime time, CancellationToken cancel)
    {
        while (true)
        {
            var opening = part is null ? node.OpenAsync(id) : part.TakeAsync(cancel);
            while (await Task.WhenAny(opening, Task.Delay(Often, cancel)) != opening)
            {
                cancel.ThrowIfCancellationRequested();
                ThrowIfHopeless(trouble, settings.Peers);
                if (part is not null) await part.LookAsync();
                await ThrowIfOverAsync();
            }
            try
            {
                return await opening;
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.TimedOut)
            {
                // A node that was running already gives up after a time of its own.
                await ThrowIfOverAsync();
            }
        }

        async Task ThrowIfOverAsync()
        {
            if (!await time.IsOverAsync()) return;
            var ofPart = part is null ? null : await part.FailureAsync();
            throw ofPart ?? NobodyGave(id, settings, trouble, time);
        }
    }

    // Other peers may connect and write at any time: what is waited for is all that those who are connected have announced, and that one of
    // them has what was written here.
    private static async Task<(ObjectProtocol.Status Status, bool IsTaken)> SyncAsync(
        HhsNode node, HhsSettings settings, ObjectHandle handle, PeerTrouble trouble, SearchTime time, ArrivalLine arrival, CancellationToken cancel)
    {
        var (last, isShared, isOver) = (default(SyncProgress), false, false);
        var wait = new SyncWait(SyncGoal.Both) { EndsAsync = IsOverAsync };
        ObjectProtocol.Status status;
        bool isTaken;
        do (isTaken, status) = (await wait.ForAsync(handle, cancel), await handle.StatusAsync(cancel));
        while (!isOver && status.Part is { IsWholeComing: true });
        if (!isOver || last.IsSynced) return (status, isTaken);
        if (await MisfitAsync(node, handle.Id) is { } misfit)
            throw new CommandException(ExitCode.Failed, $"{misfit}. 'hhs original {handle.Id.Short}' shows which version this device follows");
        if (!isShared) throw NobodyGave(handle.Id, settings, trouble, time);
        throw new CommandException(ExitCode.Failed,
            $"not synced after {settings.Objects.FetchTimeout.TotalSeconds:0} s, at {status.Entries} entries ({arrival.Doing(last)}): "
            + "repeat the command with a longer --timeout. The downloaded entries are kept");

        async Task<bool> IsOverAsync(SyncProgress progress)
        {
            (last, isShared) = (progress, isShared || progress.Peers + progress.Unheard > 0);
            ThrowIfHopeless(trouble, settings.Peers);
            await arrival.TellAsync(handle, progress);
            return isOver = await time.IsOverAsync();
        }
    }

    // A peer with another version of the original has left the object, and is connected for others.
    private static async Task<string?> MisfitAsync(HhsNode node, ContentHash id)
    {
        string begins = $"object {id.Short} is not synced with it";
        return (await node.PeersAsync()).Select(peer => peer.Note).FirstOrDefault(note => note?.Contains(begins, StringComparison.Ordinal) == true);
    }

    private static void ThrowIfHopeless(PeerTrouble trouble, IReadOnlyList<PeerAddress> peers)
    {
        if (trouble.Store is { } store) throw new CommandException(ExitCode.Store, store);
        if (trouble.Hopeless(peers) is { } why) throw new CommandException(ExitCode.Network, why);
    }

    private static CommandException NobodyGave(ContentHash id, HhsSettings settings, PeerTrouble trouble, SearchTime time)
    {
        if (trouble.NoRoomFor(id) is { } full)
            return CommandException.NotFound($"no connected peer has object {id}, and the relay has no room for it: {full.Refused.Limit.Reason()}");
        if (time.WasConnected || trouble.Declined)
            return CommandException.NotFound($"no connected peer has object {id}: check the id, or ask its sender to run 'hhs serve'");
        string reason = trouble.Any is { } why ? $": {why}" : "";
        return new(ExitCode.Network, $"no peer could be reached within {settings.Objects.FetchTimeout.TotalSeconds:0} s{reason}");
    }

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(100);
    public const int TimeoutSecondsMax = 86_400;
}
