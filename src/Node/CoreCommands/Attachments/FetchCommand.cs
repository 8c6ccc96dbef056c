using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;

namespace Hhs.Node;

/// <c>hhs fetch</c>: downloads attachments of any size, and saves them as files. Running the command again resumes an interrupted download.
internal sealed class FetchCommand(Report report, TransferBar bar, SavedFiles? folder, CancellationToken cancel)
{
    private readonly List<Attachment> _remaining = [];
    private readonly Dictionary<ContentHash, long> _entryCounts = [];
    private int _undecryptable;

    public static Command Make(StoreCommands commands)
    {
        var target = ObjectCommand.ObjectArgument();
        var names = new Argument<string[]>("ATTACHMENT") { Description = "Name or id, as 'hhs attachments' shows them", Arity = ArgumentArity.ZeroOrMore };
        var all = new Option<bool>("--all") { Description = "All attachments of the object. Their previews are left out" };
        var to = Options.Path("--to", "FOLDER", "Save them as files in this folder. No file there is replaced. Default: only download them into the store");
        var peer = KnownPeers.Option();
        var timeout = Options.Number("--timeout", "S",
            "Give up after so many seconds in which nothing arrives. Default: hhs.objects.fetch-timeout", "30", 1, JoinCommand.TimeoutSecondsMax);
        var accept = DamageCheck.AcceptOption();
        var command = new PreparedCommand("fetch", "Download attachments of an object, and save them as files", CallerContext.Prepare)
        {
            target, names, all, to, peer, timeout, accept,
        };
        CallerContext.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            string[] named = parsed.GetValue(names)!;
            if (parsed.GetValue(all) == named.Length > 0) throw CommandException.BadInput("name attachments, or give --all: one of the two");
            string? path = parsed.GetValue(to) is { } given ? CallerContext.PathOf(parsed, given) : null;
            if (path is not null && !Directory.Exists(path)) throw CommandException.NotFound($"there is no folder {path}: make it first, or name another one");
            _ = Peers.Parse(parsed.GetValue(peer)!);
            var context = new CommandContext(parsed);
            CommandIo.Install();
            using var bar = new TransferBar(parsed);
            var fetch = new FetchCommand(context.Report, bar, path is null ? null : new(path), cancel);
            bool needsAll = parsed.GetValue(all) && path is not null && !parsed.GetValue(accept);
            var id = await fetch.SaveStoredAsync(context, parsed.GetValue(target)!, named, needsAll);
            if (fetch._remaining.Count == 0) return fetch.Code;
            await using var node = await KnownPeers.StartAsync(context, _ => [id], parsed.GetValue(peer)!, cancel);
            await using var control = CommandIo.Current is null ? ControlServer.Start(node, context.Settings, commands) : null;
            await node.OpenAsync(id, cancel);   // Open the object, because attachments are requested from the peers that sync it.
            await fetch.DownloadAsync(node, parsed.GetValue(timeout) is { } seconds ? TimeSpan.FromSeconds(seconds) : context.Settings.Objects.FetchTimeout);
            return fetch.Code;
        });
        return command;
    }

    private int Code => _undecryptable == 0 ? ExitCode.Ok : ExitCode.Failed;

    // Selects the requested attachments, and saves those that are already in the store. That needs no node and no network.
    private async Task<ContentHash> SaveStoredAsync(CommandContext context, string target, string[] names, bool needsAll)
    {
        await using var store = await context.OpenStoredAsync();
        var id = await AttachmentsCommand.ResolveAsync(report, store, target, "fetched");
        var listed = await store.AttachmentManager.ListAsync(id, cancel);
        if (needsAll) DamageCheck.Check(report, store.Journal, [id], isAccepted: false);
        Attachment[] files = [.. listed.Where(each => !each.IsPreview).Select(each => each.Attachment)];
        _remaining.AddRange(names.Length == 0 ? files : names.Select(Resolve).Distinct());
        if (_remaining.Count == 0) report.Warn($"{target} has no attachments");
        await SaveCompletedAsync(store.Attachments, store.Journal.Objects);
        return id;

        // Look the name up among the full files first, because a picture's preview (thumbnail) can have the same name as the picture.
        Attachment Resolve(string name) =>
            AttachmentNames.Find(files.Any(file => file.SafeName == name) ? files : [.. listed.Select(each => each.Attachment)], name);
    }

    private async Task DownloadAsync(HhsNode node, TimeSpan idleTimeout)
    {
        IDisposable[] requests = [.. _remaining.Select(node.Kept.RequestDownload)];
        long all = _remaining.Sum(file => file.Size), missingBytes = MissingBytes;
        bool wasConnected = false;
        try
        {
            for (var idle = Stopwatch.StartNew(); _remaining.Count > 0; await Task.Delay(PollInterval, cancel))
            {
                await SaveCompletedAsync(node.Attachments, node.Journal.Objects);
                if (MissingBytes < missingBytes) idle.Restart();
                missingBytes = MissingBytes;
                bar.Show(_remaining is [var last] ? last.SafeName : AttachmentNames.CountText(_remaining.Count), all - missingBytes, all);
                bool isConnected = (await node.Peers.ListAsync(cancel)).Count > 0;
                wasConnected |= isConnected;
                if (_remaining.Count == 0) return;
                // Give up at once if no peer has ever connected and this command started the node itself.
                // In that case, all peers were already tried during the start.
                // A node that was already running may still be connecting, so it gets the full timeout.
                bool hasNoPeerToWaitFor = !wasConnected && CommandIo.Current is null;
                if (!isConnected && (hasNoPeerToWaitFor || idle.Elapsed > idleTimeout))
                    throw IncompleteError(ExitCode.Network, "no peer is connected", "Give a --peer KEYID@ws://HOST:PORT that has it");
                if (idle.Elapsed > idleTimeout)
                    throw IncompleteError(ExitCode.NotFound, $"no connected peer has sent anything for {idleTimeout.TotalSeconds:0} s",
                        "Repeat the command to go on. A device that has the file must be online, and a node in between must have room for it");
            }
        }
        catch (OperationCanceledException stopped) when (_remaining.Count > 0)
        {
            var (code, message) = Failure.Of(stopped);
            throw IncompleteError(code, message, "Repeat the command to go on");
        }
        finally
        {
            foreach (var request in requests) request.Dispose();
        }
    }

    private async Task SaveCompletedAsync(AttachmentStore store, IReadOnlyList<ObjectSummary> stored)
    {
        _entryCounts.Clear();
        foreach (var each in stored) _entryCounts[each.ObjectId] = each.EntryCount;
        foreach (var file in _remaining.Where(file => StoredBytes(file) == file.Size).ToList())
        {
            try
            {
                await SaveAsync(store, file);
            }
            // This attachment cannot be decrypted. Any writer of the object could have stored a wrong key for it, so only warn, and go on
            // with the other files.
            catch (HhsException broken) when (broken.Why.Code == RejectCode.BadCiphertext)
            {
                bar.Clear();
                report.Warn(broken.Message);
                _undecryptable++;
            }
            _remaining.Remove(file);
        }
    }

    private async Task SaveAsync(AttachmentStore store, Attachment file)
    {
        await (await store.OpenAsync(file, cancel)).DisposeAsync();   // Opening the attachment verifies that its key decrypts it.
        var (path, isNew) = folder is null ? default : await folder.SaveAsync(store, file, bar.Of($"saving {file.SafeName}", file.Size), cancel);
        bar.Clear();
        report.Write(() =>
        {
            var json = AttachmentsCommand.Json(file);
            if (path is not null) (json["file"], json["isNew"]) = (path, isNew);
            return json;
        }, () => path is null
            ? $"here: {AttachmentNames.Text(file)}"
            : $"{(isNew ? "saved" : "saved before")}: {Report.Visible(path)}, {Sizes.Text(file.Size)}");
    }

    private long StoredBytes(Attachment file) => file.BytesStoredIn(_entryCounts.GetValueOrDefault(file.Id));

    private long MissingBytes => _remaining.Sum(file => file.Size - StoredBytes(file));

    private CommandException IncompleteError(int code, string reason, string advice)
    {
        var first = _remaining.Take(ListedMax).Select(file => $"{file.SafeName} ({Sizes.Text(StoredBytes(file))} of {Sizes.Text(file.Size)} here)");
        string more = _remaining.Count > ListedMax ? $" and {_remaining.Count - ListedMax} more" : "";
        return new(code, $"{reason}. Not fetched: {string.Join(", ", first)}{more}. {advice}");
    }

    private const int ListedMax = 3;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
}
