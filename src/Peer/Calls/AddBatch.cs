using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Runs consecutive <c>map.add</c> calls that a page has sent as one message (add-batch.js). Small items share log entries.</summary>
/// <remarks>
/// <para>
/// Input: lines of JSON. The first line has the common arguments, and each further line has one item.
/// The lines are parsed separately, so that a malformed item fails alone.
/// </para>
/// <para>Output: an array with each item's key, or <c>{ error }</c>. If the commit fails, the whole batch fails.</para>
/// <para>With a login, an entry is signed once. The server's check judges each of its items, and a replay keeps those that were not refused.</para>
/// <para>Threading: all writes start in one work item of the event loop, so that no later call overtakes them.</para>
/// </remarks>
internal sealed class AddBatch
{
    /// <summary>The name that the page sends in place of a call's name.</summary>
    public const string Name = "map.addBatch";

    private readonly CallArguments _call;
    private readonly ObjectHandle _map;
    private readonly Literal[] _results;
    private readonly List<Task> _writes = [];
    private readonly List<StoredItem> _group = [];   // Consecutive items that will share an entry.
    private int _groupStart, _groupLength;

    private AddBatch(CallArguments call, ObjectHandle map, int count) => (_call, _map, _results) = (call, map, new Literal[count]);

    /// <summary>Runs a batch after all earlier calls, and completes when its items are stored.</summary>
    public static Task<Literal> InvokeAsync(LoopPeer peer, string text)
    {
        string[] lines = text.Split('\n');
        return CallTable.InvokeAsync(peer, PageCall.Once(Name, RunAsync), CallText.ParseArguments(lines[0]));

        async Task<Literal> RunAsync(CallArguments call)
        {
            var batch = new AddBatch(call, await call.GetObjectAsync().ConfigureAwait(false), lines.Length - 1);
            batch.StartWrites(lines.AsSpan(1));
            foreach (var write in batch._writes) await write.ConfigureAwait(false);
            return new Literal.Array(batch._results);
        }
    }

    private void StartWrites(ReadOnlySpan<string> lines)
    {
        int groupCapacity = MayShareEntries() ? RecordPayloads.FieldsMax : 1;
        var parser = new PageItems(_call);
        // A map lists the items of one entry by key, so sorted keys keep the order of the calls.
        string[] keys = parser.Table?.NewSortedKeys(lines.Length) ?? StoredItem.NewSortedKeys(lines.Length);
        for (int i = 0; i < lines.Length; i++)
        {
            var item = Parse(parser, i, keys[i], lines[i]);
            if (item is null || !PageItemWriter.CanAdd(_map, item))
            {
                FlushGroup();
                if (item is not null) _writes.Add(WriteAloneAsync(i, item));
                continue;
            }
            if (_group.Count == 0) (_groupStart, _groupLength) = (i, 0);
            _group.Add(item);
            _groupLength += lines[i].Length;
            if (_group.Count == groupCapacity || _groupLength >= GroupLengthMax) FlushGroup();
        }
        FlushGroup();
    }

    // A check that reads its own map sees only the items of earlier entries. So the server decides for its maps.
    private bool MayShareEntries() => _call.Peer.LoginClient?.AllowsSharedEntries(_call.Peer.Replicas.Redirects.Resolve(_call.Id("id"))) ?? true;

    private StoredItem? Parse(PageItems parser, int index, string key, string line)
    {
        try
        {
            _results[index] = key;
            return parser.ParseItem(key, new CallArguments(_call.Peer, CallText.ParseArguments(line)).Value("item"));
        }
        catch (Exception failure)
        {
            _results[index] = ErrorOf(failure);
            return null;
        }
    }

    private void FlushGroup()
    {
        if (_group.Count > 0) _writes.Add(WriteGroupAsync(_groupStart, [.. _group]));
        _group.Clear();
    }

    private async Task WriteGroupAsync(int start, StoredItem[] items)
    {
        try
        {
            if (await PageItemWriter.TryAddAsync(_map, items).ConfigureAwait(false)) return;
            await Task.WhenAll(items.Select((item, i) => WriteAloneAsync(start + i, item))).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _results.AsSpan(start, items.Length).Fill(ErrorOf(failure));
        }
    }

    private async Task WriteAloneAsync(int index, StoredItem item)
    {
        try
        {
            await PageItemWriter.WriteAsync(_map, item, replacesItem: true).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _results[index] = ErrorOf(failure);
        }
    }

    private static Literal.Map ErrorOf(Exception failure) => Literal.Map.Of(("error", CallText.FormatError(failure)));

    // A later change of one item parses its whole entry, so an entry takes no more items beyond this many characters.
    private const int GroupLengthMax = 4096;
}
