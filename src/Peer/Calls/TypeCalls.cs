using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>
/// Handles the calls that a web page makes on specific data types, such as sets, counters and texts.
/// <see cref="ObjectCalls"/> has the calls that work on every type.
/// </summary>
internal static class TypeCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Once("set.add", call => call.ApplyAsync(new SetMessages.Add(call.Value("element"), call.Flag("barrier")))),
        Once("set.remove", call => call.ApplyAsync(SetMessages.RemoveAny(call.Value("element"), call.Flag("barrier")))),
        Idempotent("set.has", async call =>
            (await call.AskAsync<IReadOnlyList<bool>>(new SetMessages.ContainsAll([call.Value("element")])).ConfigureAwait(false))[0]),
        Idempotent("set.all", call => call.ValueAsync()),
        Once("growset.add", async call =>
            await CallResults.EntryAsync(new GrowSetHandle(await call.GetObjectAsync().ConfigureAwait(false)).AddAsync(call.List("elements")))
                .ConfigureAwait(false)),
        Idempotent("growset.all", call => call.ValueAsync()),
        Once("register.set", call => call.ApplyOperationAsync("set", call.Value("value"))),
        Once("register.clear", call => call.ApplyOperationAsync("clear")),
        Idempotent("register.value", call => call.ValueAsync()),
        Once("counter.add", call => call.ApplyOperationAsync("add", call.Number("amount", 1))),
        Idempotent("counter.value", call => call.ValueAsync()),
        Once("record.set", call =>
            call.ApplyAsync(new RecordMessages.Set([.. call.Map("fields").Entries.ToArray().Select(field => (field.Key, field.Value))]))),
        Once("record.remove", call => call.ApplyAsync(new RecordMessages.Remove([.. call.Texts("fields")]))),
        Idempotent("record.all", async call =>
            CallResults.List((await call.AskAsync<IReadOnlyList<RecordField>>(new RecordMessages.GetFields()).ConfigureAwait(false))
            .Select(field => (Literal)Literal.Map.Of(
                ("name", field.Name), ("value", CallResults.OrNull(field.Value)), ("child", CallResults.OrNull(field.Child)),
                ("isDisputed", field.IsDisputed))))),
        Once("text.insert", call => ShownVersions.WriteAsync(call, text => new TextHandle(text).InsertAsync(call.Number("index"), call.Text("text")))),
        Once("text.delete", call =>
            ShownVersions.WriteAsync(call, text => WithoutEntryAsync(new TextHandle(text).DeleteAsync(call.Number("index"), call.Number("count", 1))))),
        Idempotent("text.all", call => ReadWithVersionAsync(call, async (text, at) => await new TextHandle(text).TextAsync(at).ConfigureAwait(false))),
        Once("list.insert", call => ShownVersions.WriteAsync(call, list => new SequenceHandle(list).InsertAsync(call.Number("index"), call.List("items")))),
        Once("list.delete", call =>
            ShownVersions.WriteAsync(call, list => WithoutEntryAsync(new SequenceHandle(list).DeleteAsync(call.Number("index"), call.Number("count", 1))))),
        Once("list.move", call => ShownVersions.WriteAsync(call, list => new SequenceHandle(list).MoveAsync(call.Number("from"), call.Number("before")))),
        Idempotent("list.all", call =>
            ReadWithVersionAsync(call, async (list, at) => CallResults.List(await new SequenceHandle(list).ItemsAsync(at).ConfigureAwait(false)))),
        Once("log.append", call => call.ApplyOperationAsync("append", call.Value("value"))),
        Idempotent("log.all", RecordsAsync),
    ];

    private static async Task<Literal> RecordsAsync(CallArguments call)
    {
        var log = new LogHandle(await call.GetObjectAsync().ConfigureAwait(false));
        var records = await log.RecordsAsync(call.Number("skip", 0), call.Number("take", int.MaxValue), call.At).ConfigureAwait(false);
        return CallResults.List(records.Select(record => (Literal)Literal.Map.Of(
            ("entry", CallResults.Of(record.Entry)),
            ("author", CallResults.OrNull(record.Author)),
            ("value", record.Value))));
    }

    // Awaits a deletion, and returns the default hash in place of an entry id. A deletion can write several entries, so there is no single id to return.
    private static async Task<ContentHash> WithoutEntryAsync(Task deleted)
    {
        await deleted.ConfigureAwait(false);
        return default;
    }

    /// <summary>Returns a value together with the version at which it was read. The page makes its next writes at that version.</summary>
    public static async Task<Literal> ReadWithVersionAsync(CallArguments call, Func<ObjectHandle, Position, Task<Literal>> read)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        var at = call.At ?? (await handle.StatusAsync().ConfigureAwait(false)).Frontier;
        return Literal.Map.Of(("value", await read(handle, at).ConfigureAwait(false)), ("version", CallResults.Version(at)));
    }
}
