using System.Text.Json.Nodes;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Node;

/// <c>hhs log</c>: prints the entries of an object in the order of their arrival, optionally as a graph.
internal static class LogCommand
{
    public static Command Make()
    {
        var target = new Argument<string>("OBJECT") { Description = "Name, id, or the first 6 or more characters of an id" };
        var graph = new Option<bool>("--graph") { Description = "Show which entries are based on which" };
        var setAside = new Option<bool>("--set-aside") { Description = "List your changes that were lost to a false snapshot, after 'hhs join --state-first'" };
        var command = new Command("log", "Show the entries of an object, in the order in which they arrived") { target, graph, setAside };
        command.SetAction((parsed, cancel) => parsed.GetValue(setAside)
            ? ListSetAsideAsync(new(parsed), parsed.GetValue(target)!)
            : RunAsync(new(parsed), parsed.GetValue(target)!, parsed.GetValue(graph), cancel));
        return command;
    }

    private static async Task<int> ListSetAsideAsync(CommandContext context, string target)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await store.OpenAsync(new ObjectNames(store.Journal).Resolve(target));
        foreach (var operation in new SetAsideChanges(store.Journal, handle.Id).All)
            context.Report.Write(() => new JsonObject { ["payload"] = JsonLine.From(operation) }, () => Report.Visible(operation.ToString()));
        return ExitCode.Ok;
    }

    private static async Task<int> RunAsync(CommandContext context, string target, bool graph, CancellationToken cancel)
    {
        await using var store = await context.OpenStoredAsync();
        var handle = await store.OpenAsync(new ObjectNames(store.Journal).Resolve(target));
        if (await GroupHandle.IsGroupAsync(handle, cancel))
        {
            if (graph) throw NotForGroups.LogGraph.Error;
            GroupLogDisplay.Write(context.Report, await new GroupHandle(handle).LogAsync(cancel: cancel));
            return ExitCode.Ok;
        }
        var lanes = new GraphLanes();
        var entries = await handle.LogAsync(cancel).ToListAsync(cancel);
        // Find out which entries take effect. The others are marked VOID in the output.
        // For an unknown data type this cannot be decided, so no entry is marked.
        var counts = TypeNames.Types.TryGet(handle.TypeId, out _) || TypeNames.IsSpace(handle.TypeId)
            ? await handle.CountingAsync([.. entries.Select(e => e.Hash)])
            : [.. entries.Select(_ => true)];
        // If this device can read a private object, show the decrypted operations.
        bool canDecrypt = (await handle.StatusAsync(cancel)).IsPrivate && handle.TypeId != PrivateType.Id;
        var decrypted = canDecrypt
            ? await handle.AskAsync<IReadOnlyList<Literal?>>(new MemberMessages.GetOperations([.. entries.Select(e => e.Hash)]), null, cancel)
            : null;
        foreach (var (i, entry) in entries.Index())
        {
            var operation = decrypted?[i];
            string? author = AuthorOf(entry);
            string by = (author is null ? "" : $"{author[..8]}  ") + (counts[i] ? "" : "VOID  ");
            context.Report.Write(() =>
            {
                var json = new JsonObject
                {
                    ["entry"] = entry.Hash.ToString(), ["prev"] = JsonLine.Array(entry.Header.PrevEntryHashes, h => h.ToString()), ["author"] = author,
                    ["counts"] = counts[i], ["payload"] = JsonLine.From(entry.Payload),
                };
                if (operation is not null) json["says"] = JsonLine.From(operation);
                return json;
            }, () => graph
                ? $"{lanes.Draw(entry)}  {entry.Hash.Short}  {by}{Text(operation ?? entry.Payload)}"
                : $"{entry.Hash}  {by}{Text(operation ?? entry.Payload)}");
        }
        return ExitCode.Ok;
    }

    private static string Text(Literal payload) => Report.Visible(AttachmentNames.RedactReferences(payload).ToString());

    // Returns the entry's author if it is a valid key id, or else null. In an object of an unknown type, a peer can write anything into that field.
    private static string? AuthorOf(Entry entry) =>
        entry.Payload is Literal.Map payload && payload.Text(SignedPayload.Author) is { } author && KeyId.TryParse(author, out _) ? author : null;

    /// <summary>
    /// Draws the graph of entries line by line, like <c>git log --graph</c>. Each entry that has no successor yet occupies one column, called a lane.
    /// </summary>
    private sealed class GraphLanes
    {
        private readonly List<ContentHash?> _tips = [];

        public string Draw(Entry entry)
        {
            var prev = entry.Header.PrevEntryHashes;
            var ended = Enumerable.Range(0, _tips.Count).Where(i => _tips[i] is { } tip && prev.Contains(tip)).ToList();
            // Each column remembers its latest entry. Continue the leftmost column whose latest entry is a predecessor of this one.
            // If there is none, take a free column.
            int ownLane = ended.Count > 0 ? ended[0] : _tips.IndexOf(null);
            if (ownLane < 0)
            {
                ownLane = _tips.Count;
                _tips.Add(null);
            }
            var cells = _tips.Select((tip, i) => tip switch
            {
                _ when i == ownLane => '*',
                _ when ended.Contains(i) => '/',
                null => ' ',
                _ => '|',
            }).ToArray();
            foreach (int lane in ended) _tips[lane] = null;
            _tips[ownLane] = entry.Hash;
            while (_tips is [.., null]) _tips.RemoveAt(_tips.Count - 1);
            // If this entry continues no column, the graph has no line to its predecessor. So print the predecessor's hash instead.
            string from = prev.Where(p => !ended.Any()).Take(1).Select(p => $" (from {p.Short})").FirstOrDefault("");
            return string.Join(' ', cells) + from;
        }
    }
}
