using System.Diagnostics;
using Hhs.Actors.Attachments;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Node.Commands.Files;
using Hhs.Node.Control;

namespace Hhs.Node.Commands.Nodes;

/// <c>hhs fetch</c>: downloads attachments of any size, and saves them as files. Running the command again resumes an interrupted download.
internal sealed class FetchCommand(Report report, TransferBar bar, SavedFiles? folder, CancellationToken cancel)
{
    private readonly List<Attachment> _left = [];
    private readonly Dictionary<ContentHash, long> _entries = [];
    private int _broken;

    public static Command Make(StoreCommands commands)
    {
        var target = ObjectCommand.Target();
        var names = new Argument<string[]>("ATTACHMENT") { Description = "Name or id, as 'hhs attachments' shows them", Arity = ArgumentArity.ZeroOrMore };
        var all = new Option<bool>("--all") { Description = "All attachments of the object. Their previews are left out" };
        var to = Options.Path("--to", "FOLDER", "Save them as files in this folder. No file there is replaced. Default: only download them into the store");
        var peer = KnownPeers.Option();
        var timeout = Options.Number("--timeout", "S",
            "Give up after so many seconds in which nothing arrives. Default: hhs.objects.fetch-timeout", "30", 1, JoinCommand.TimeoutSecondsMax);
        var accept = Damage.AcceptOption();
        var command = new PreparedCommand("fetch", "Download attachments of an object, and save them as files", Caller.Prepare)
        {
            target, names, all, to, peer, timeout, accept,
        };
        Caller.AddTo(command);
        command.SetAction(async (parsed, cancel) =>
        {
            string[] named = parsed.GetValue(names)!;
            if (parsed.GetValue(all) == named.Length > 0) throw CommandException.BadInput("name attachments, or give --all: one of the two");
            string? path = parsed.GetValue(to) is { } given ? Caller.PathOf(parsed, given) : null;
            if (path is not null && !Directory.Exists(path)) throw CommandException.NotFound($"there is no folder {path}: make it first, or name another one");
            _ = Peers.Parse(parsed.GetValue(peer)!);
            var context = new CommandContext(parsed);
            using var bar = new TransferBar(parsed);
            var fetch = new FetchCommand(context.Report, bar, path is null ? null : new(path), cancel);
            bool needsAll = parsed.GetValue(all) && path is not null && !parsed.GetValue(accept);
            var id = await fetch.TakeStoredAsync(context, parsed.GetValue(target)!, named, needsAll);
            if (fetch._left.Count == 0) return fetch.Code;
            await using var node = await KnownPeers.StartAsync(context, _ => [id], parsed.GetValue(peer)!, cancel);
            await using var control = CommandIo.Current is null ? ControlServer.Start(node, context.Settings, commands) : null;
            await node.OpenAsync(id, cancel);   // Open the object, because attachments are requested from the peers that sync it.
            await fetch.DownloadAsync(node, parsed.GetValue(timeout) is { } seconds ? TimeSpan.FromSeconds(seconds) : context.Settings.Objects.FetchTimeout);
            return fetch.Code;
        });
        return command;
    }

    private int Code => _broken == 0 ? ExitCode.Ok : ExitCode.Failed;

    // Selects the requested attachments, and saves those that are already in the store. That needs no node and no network.
    private async Task<ContentHash> TakeStoredAsync(CommandContext context, string target, string[] names, bool needsAll)
    {
        await using var store = await context.OpenStoredAsync();
        var id = await AttachmentsCommand.ResolveAsync(report, store, target, "fetched");
        var kept = await store.Kept.ListAsync(id, cancel);
        if (needsAll) Damage.Check(report, store.Journal, [id], isAccepted: false);
        Attachment[] files = [.. kept.Where(each => !each.IsPreview).Select(each => each.Attachment)];
        _left.AddRange(names.Length == 0 ? files : names.Select(Meant).Distinct());
        if (_left.Count == 0) report.Warn($"{target} has no attachments");
        await TakeWholeAsync(store.Attachments, store.Journal.Objects);
        return id;

        // Prefer the real files, because a preview can have the same name as its picture.
        Attachment Meant(string name) => NamedFiles.Find(files.Any(file => file.SafeName == name) ? files : [.. kept.Select(each => each.Attachment)], name);
    }

    private async Task DownloadAsync(HhsNode node, TimeSpan patience)
    {
        IDisposable[] wishes = [.. _left.Select(node.Kept.Want)];
        long all = _left.Sum(file => file.Size), lacking = Lacking;
        bool wasConnected = false;
        try
        {
            for (var silence = Stopwatch.StartNew(); _left.Count > 0; await Task.Delay(Often, cancel))
            {
                await TakeWholeAsync(node.Attachments, node.Journal.Objects);
                if (Lacking < lacking) silence.Restart();
                lacking = Lacking;
                bar.Show(_left is [var last] ? last.SafeName : NamedFiles.Count(_left.Count), all - lacking, all);
                bool isConnected = (await node.PeersAsync(cancel)).Count > 0;
                wasConnected |= isConnected;
                if (_left.Count == 0) return;
                // This command's own node has already tried all peers, so it can fail at once. A running node may still be connecting to its peers.
                bool isHopeless = !wasConnected && CommandIo.Current is null;
                if (!isConnected && (isHopeless || silence.Elapsed > patience))
                    throw Stopped(ExitCode.Network, "no peer is connected", "Give a --peer KEYID@ws://HOST:PORT that has it");
                if (silence.Elapsed > patience)
                    throw Stopped(ExitCode.NotFound, $"no connected peer has sent anything for {patience.TotalSeconds:0} s",
                        "Repeat the command to go on. A device that has the file must be online, and a node in between must have room for it");
            }
        }
        catch (OperationCanceledException stopped) when (_left.Count > 0)
        {
            var (code, message) = Failure.Of(stopped);
            throw Stopped(code, message, "Repeat the command to go on");
        }
        finally
        {
            foreach (var wish in wishes) wish.Dispose();
        }
    }

    private async Task TakeWholeAsync(AttachmentStore store, IReadOnlyList<ObjectSummary> stored)
    {
        _entries.Clear();
        foreach (var each in stored) _entries[each.ObjectId] = each.EntryCount;
        foreach (var file in _left.Where(file => Here(file) == file.Size).ToList())
        {
            try
            {
                await TakeAsync(store, file);
            }
            // Any writer can store a reference with a wrong key, so the other files are still saved.
            catch (HhsException broken) when (broken.Why.Code == RejectCode.BadCiphertext)
            {
                bar.Clear();
                report.Warn(broken.Message);
                _broken++;
            }
            _left.Remove(file);
        }
    }

    private async Task TakeAsync(AttachmentStore store, Attachment file)
    {
        await (await store.OpenAsync(file, cancel)).DisposeAsync();   // Opening the attachment verifies that its key decrypts it.
        var (path, isNew) = folder is null ? default : await folder.SaveAsync(store, file, bar.Of($"saving {file.SafeName}", file.Size), cancel);
        bar.Clear();
        report.Write(() =>
        {
            var json = AttachmentsCommand.Json(file);
            if (path is not null) (json["file"], json["isNew"]) = (path, isNew);
            return json;
        }, () => path is null ? $"here: {NamedFiles.Text(file)}" : $"{(isNew ? "saved" : "saved before")}: {Report.Visible(path)}, {Sizes.Text(file.Size)}");
    }

    private long Here(Attachment file) => file.BytesIn(_entries.GetValueOrDefault(file.Id));

    private long Lacking => _left.Sum(file => file.Size - Here(file));

    private CommandException Stopped(int code, string why, string advice)
    {
        var first = _left.Take(NamedMax).Select(file => $"{file.SafeName} ({Sizes.Text(Here(file))} of {Sizes.Text(file.Size)} here)");
        string more = _left.Count > NamedMax ? $" and {_left.Count - NamedMax} more" : "";
        return new(code, $"{why}. Not fetched: {string.Join(", ", first)}{more}. {advice}");
    }

    private const int NamedMax = 3;
    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(100);
}
