using System.Text.Json.Nodes;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs join</c>: downloads an object by its id or an invitation, then keeps it in sync.
internal static class JoinCommand
{
    public static Command Make(StoreCommands commands)
    {
        var source = new Argument<string[]>("ID or INVITATION")
        {
            Description = "An invitation of 'hhs share', as hhs:..., in an app's link or as words; or the object's id; or its name, if you joined it before",
            Arity = ArgumentArity.OneOrMore,
        };
        var name = new Option<string?>("--name") { Description = "Name for the object on this device" };
        var until = new Option<bool>("--until-synced")
        {
            Description = "Exit once you have all changes of the connected peers, and a peer has yours. It also waits for attachments",
        };
        var original = OriginalOptions.VersionOption("Release of the TypeScript version that it was made for");
        var moved = new Option<bool>("--moved") { Description = "Download the copy to which a private object has moved, and give it the object's name" };
        var withItems = new Option<bool>("--with-items") { Description = "If --name is your own map, list or log: copy its items into the joined one" };
        var command = new Command("join", "Download an object from peers, and sync it until Ctrl-C") { source, name, until, original, moved, withItems };
        var peers = new PeerOptions(command);
        PartialCopyRequest.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            string input = string.Join(' ', parsed.GetValue(source)!);
            var context = new CommandContext(parsed);
            if (parsed.GetValue(withItems) && (parsed.GetValue(name) is null || parsed.GetValue(moved)))
                throw CommandException.BadInput("--with-items needs the --name of your own items, and does not go with --moved");
            var named = FindObject(context, input);
            var invitation = named is null && Invitations.LooksLikeInvitation(input) ? Invitations.Parse(input) : null;
            var objectId = named ?? invitation?.Object ?? throw ObjectNames.BadIdError(input);
            var (settings, inviters) =
                peers.Read(parsed, context.Settings, invitation, () => FromStore(context, journal => new StoredInviters(journal).Of(objectId)));
            var part = PartialCopyRequest.Of(parsed, settings.Peers, invitation?.TypeName ?? "", context.HasStore);
            if (invitation is not null) ShowInvitation(context.Report, invitation);
            if (settings.Peers.Count + settings.Trackers.Count + inviters.Length == 0)
                throw CommandException.BadInput("there is no peer to ask: give a --peer KEYID@ws://HOST:PORT or a --tracker ws://HOST:PORT");
            if (parsed.GetValue(moved)) return await MovedObject.FollowAsync(context, objectId, copy => JoinAsync(copy, untilSynced: true));
            return await JoinAsync(objectId, parsed.GetValue(until));

            Task<int> JoinAsync(ContentHash joined, bool untilSynced) =>
                SyncNode.RunAsync(context, settings, commands, joined, inviters, syncNode => RunAsync(
                    context, settings, inviters, syncNode, joined, part, parsed.GetValue(original),
                    parsed.GetValue(name), parsed.GetValue(withItems), untilSynced, invitation?.Link, cancel));
        });
        return command;
    }

    // Returns the object that an id, a local name or an id prefix refers to, or null for any other text.
    private static ContentHash? FindObject(CommandContext context, string input)
    {
        if (ObjectNames.TryParse(input, out var id)) return id;
        return InvitationUri.LooksLike(input) ? null : FromStore(context, journal => new ObjectNames(journal).Find(input));
    }

    private static T? FromStore<T>(CommandContext context, Func<IJournal, T?> read) => context.HasStore ? context.Read(read) : default;

    // Prints the invitation before anything is downloaded, so that the user can compare it with what the inviter sees.
    private static void ShowInvitation(Hhs.Node.Report report, ObjectInvitation invitation)
    {
        string hint = Invitations.FirstWordsOf(invitation);
        string type = invitation.TypeName.Length > 0 ? $" ({invitation.TypeName}, says the invitation)" : "";
        report.Write(
            () => new JsonObject
            {
                ["event"] = "invited", ["id"] = invitation.Object.ToString(), ["type"] = invitation.TypeName, ["begins"] = hint,
                ["peers"] = JsonLine.Array(ObjectInvitations.PeersOf(invitation), p => p.ToString()),
                ["trackers"] = JsonLine.Array(invitation.Trackers, t => t.ToString()),
            },
            () => $"invited to {invitation.Object}{type}, which begins with the words: {hint}");
    }

    private static async Task RunAsync(
        CommandContext context, HhsSettings settings, KeyId[] inviters, SyncNode syncNode, ContentHash id, PartialCopyRequest wanted, RuleSet? original,
        string? name, bool withItems, bool untilSynced, SecretKey? accessKey, CancellationToken cancel)
    {
        var (node, timeout) = (syncNode.Node, syncNode.NewTimeout(joined: id));
        var names = new ObjectNames(node.Journal);
        if (name is not null) names.RequireFree(name, withItems && new LocalNames(node.Journal).TryFind(name, out var own) ? own : id);
        bool isNew = !node.Journal.Contains(id, id);
        // Store the --original choice (a release of the TypeScript implementation) before downloading, because it selects the rules that
        // validate the entries.
        if (original is not null && isNew) ReplicaStorage.SaveOriginalVersion(node.Journal, id, original.Name);
        var part = wanted.Of(node.Journal, id);
        if (withItems && part is not null) throw CommandException.BadInput("--with-items needs a full copy of the joined object");
        var handle = part is null
            ? await OpenAsync(node, id, null, timeout, cancel)
            : await OpenPartialCopyAsync(node, id, new(node, id, part, context.Report.Json), timeout, cancel);
        await handle.Host.ShareAsync(id, cancel);
        if (name is not null && !withItems) names.Assign(name, id);
        if (original is not null && (await handle.OriginalAsync(cancel)).Version != original.Name)
            throw new CommandException(ExitCode.Refused, $"this device has {id.Short} with other rules than {original.Name}: drop it, and join it again");
        SaveInviters(node, handle, settings, inviters.Length > 0 ? inviters[0] : null);
        var status = await handle.StatusAsync(cancel);
        var (heldPart, type) = (status.Part, status.IsGroup ? GroupType.Id : handle.TypeId);
        context.Report.TryWrite(() =>
        {
            var json = new JsonObject { ["event"] = "opened", ["id"] = id.ToString(), ["type"] = type };
            if (heldPart is not null) json["part"] = PartialCopyText.Json(heldPart);
            return json;
        }, () => $"opened {id} ({type}){(heldPart is null ? "" : $"\n{PartialCopyText.Of(heldPart)}")}");
        if (accessKey is not null) await AccessInvitationJoin.JoinAsync(context.Report, syncNode, handle, accessKey, timeout, cancel);
        if (withItems)
        {
            var wait = new SyncWait(SyncGoal.WeHaveTheirs) { ShouldStopAsync = progress => syncNode.CheckAsync(handle, progress, timeout) };
            if (!await wait.WaitAsync(handle, cancel))
                throw new CommandException(ExitCode.Failed, "not synced, so your items are not copied: repeat the command with a longer --timeout");
            syncNode.EndProgressLine();
            await node.Device.TakeNameWithItemsAsync(name!, handle, cancel);
        }
        await (untilSynced
            ? syncNode.UntilSyncedAsync(handle, timeout, accessKey, isNew, name: null, cancel)
            : WatchAsync(context.Report, node, handle, cancel));
    }

    private static async Task WatchAsync(Hhs.Node.Report report, HhsNode node, ObjectHandle handle, CancellationToken cancel)
    {
        using var watching = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        bool isPrivate = (await handle.StatusAsync(CancellationToken.None)).IsPrivate;
        var access = isPrivate ? EndedAccess.WatchAsync(report, node.PrivateIndex.Home, handle, watching.Token) : Task.CompletedTask;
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

    internal static void SaveInviters(HhsNode node, ObjectHandle handle, HhsSettings settings, KeyId? owner = null) => new StoredInviters(node.Journal)
        .Add(handle.Id, handle.TypeId, settings.Peers, settings.Trackers.Select(tracker => Invitations.ParseTracker($"{tracker}")), (owner ?? node.KeyId).Hash);

    private static async Task<ObjectHandle> OpenPartialCopyAsync(HhsNode node, ContentHash id,
        PartialCopyDownload part, SearchTimeout timeout, CancellationToken cancel)
    {
        try
        {
            return await OpenAsync(node, id, part, timeout, cancel);
        }
        catch
        {
            await part.EndAsync();
            throw;
        }
    }

    internal static async Task<ObjectHandle> OpenAsync(HhsNode node, ContentHash id, PartialCopyDownload? part, SearchTimeout timeout, CancellationToken cancel)
    {
        while (true)
        {
            var opening = part is null ? node.OpenAsync(id) : part.DownloadAsync(cancel);
            while (await Task.WhenAny(opening, Task.Delay(PollInterval, cancel)) != opening)
            {
                cancel.ThrowIfCancellationRequested();
                timeout.ThrowOnPermanentError();
                if (part is not null) await part.WarnIfUntrustedAsync();
                await ThrowIfTimedOutAsync();
            }
            try
            {
                return await opening;
            }
            catch (HhsException refused) when (refused.Why.Code == RejectCode.TimedOut)
            {
                // The node's own timeout has expired. If the node was already running, that timeout can be shorter than this command's, so
                // retry until the command's timeout has passed.
                await ThrowIfTimedOutAsync();
            }
        }

        async Task ThrowIfTimedOutAsync()
        {
            if (!await timeout.HasExpiredAsync()) return;
            var partError = part is null ? null : await part.FailureAsync();
            throw partError ?? timeout.NotReceivedError(id);
        }
    }

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    public const int TimeoutSecondsMax = 86_400;
}
