using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls that work on objects of every data type, such as those for the status, the value, the log and conflicts.</summary>
internal static class ObjectCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("object.status", async call => Status(call, await (await call.ObjectAsync().ConfigureAwait(false)).StatusAsync().ConfigureAwait(false))),
        Idempotent("object.whenHere", async call => call.Tell(await WhenHereAsync(call).ConfigureAwait(false))),
        Idempotent("object.whenSynced", async call =>
            await Told.DoneAsync((await WhenHereAsync(call).ConfigureAwait(false)).WhenSyncedAsync()).ConfigureAwait(false)),
        // These two calls use the description that each data type provides, so a page needs no code for a specific type.
        Idempotent("object.value", call => call.ValueAsync()),
        Once("object.do", call => call.DoAsync(call.Text("what"), call.List("with"))),
        Idempotent("object.log", LogAsync),
        Idempotent("object.conflicts", ConflictsAsync),
        Once("object.resolve", ResolveAsync),
        Once("object.advance", AdvanceAsync),
        Once("object.drop", DropAsync),
        Idempotent("object.original", OriginalAsync),
        // The argument 'to' lists the key ids of the allowed peers. Without it, all peers are allowed.
        Once("object.offer", OfferAsync),
    ];

    private static async Task<Literal> ConflictsAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        var conflicts = await handle.ConflictsAsync(call.At).ConfigureAwait(false);
        return Told.List(conflicts.Select(Told.Conflict));
    }

    private static async Task<Literal> AdvanceAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        return await Told.EntryAsync(handle.AdvanceReferenceAsync()).ConfigureAwait(false);
    }

    private static async Task<Literal> DropAsync(Call call)
    {
        if (call.Has("path")) throw Call.Wrong("path", "names a nested object: remove it from its parent instead");
        var id = call.Id("id");
        return await Told.DoneAsync(call.Flag("ifSynced") ? call.Peer.Device.DropIfSyncedAsync(id) : call.Peer.DropAsync(id)).ConfigureAwait(false);
    }

    private static async Task<Literal> OfferAsync(Call call) =>
        await Told.DoneAsync(call.Peer.OfferAsync(call.Id("id"), call.Has("to") ? call.Keys("to") : null)).ConfigureAwait(false);

    private static async Task<ObjectHandle> WhenHereAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        await call.Peer.Device.Entrance.WhenHereAsync(handle).ConfigureAwait(false);
        return handle;
    }

    private static Literal Status(Call call, ObjectProtocol.Status status) => Literal.Map.Of(
        ("id", Told.Of(status.Id)), ("type", call.NameOf(status.TypeId)), ("entries", status.Entries), ("frontier", Told.Version(status.Frontier)),
        ("isPrivate", status.IsPrivate), ("access", AccessOf(status)), ("endedBy", Told.OrNothing(status.EndedBy?.ToString())), ("onlyHere", status.OnlyHere),
        ("missingEntries", status.MissingEntries), ("movedTo", Told.List(status.Moves.Select(move => Told.Of(move.To)))));

    /// <summary>Returns this device's access to a private object, as the lower-case text that pages use.</summary>
    public static string AccessOf(ObjectProtocol.Status status) => status.Access.ToString().ToLowerInvariant();

    // The argument 'version' sets the TypeScript version to share the object with. Without it, the call only reads the setting.
    private static async Task<Literal> OriginalAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        if (call.Has("version")) await handle.ShareWithOriginalAsync(call.Text("version")).ConfigureAwait(false);
        var (version, isAssumed) = await handle.OriginalAsync().ConfigureAwait(false);
        return Literal.Map.Of(("version", Told.OrNothing(version)), ("isAssumed", isAssumed));
    }

    // Each entry has the flag 'counts'. It is false if the author concurrently lost the permission, or if the transaction lost a conflict.
    private static async Task<Literal> LogAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        var question = new ObjectProtocol.GetLog(call.Number("from", 0), call.Number("most", PageMax));
        var page = await call.Peer.AskAsync<ObjectProtocol.Log>(handle.Root, question).ConfigureAwait(false);
        var counts = await new ObjectHandle(call.Peer, handle.Root).CountingAsync([.. page.Entries.Select(entry => entry.Hash)]).ConfigureAwait(false);
        var own = await call.Peer.WrittenHereAsync(page.Entries.Select(entry => entry.Hash)).ConfigureAwait(false);
        var entries = page.Entries.Zip(counts, (entry, isCounted) => Entry(entry, isCounted, own.Contains(entry.Hash)));
        return Literal.Map.Of(("total", page.Total), ("entries", Told.List(entries)));
    }

    private static Literal Entry(Entry entry, bool counts, bool isOwn) => Literal.Map.Of(
        ("id", Told.Of(entry.Hash)),
        ("after", Told.Version(entry.Header.PrevEntryHashes)),
        ("author", Told.OrNothing((entry.Payload as Literal.Map)?.Text(SignedPayload.Author))),
        ("isOwn", isOwn),
        ("counts", counts),
        ("payload", entry.Payload));

    private static async Task<Literal> ResolveAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        // The conflict must still have the candidates that the page showed. Otherwise it is a different conflict, which the user has to review again.
        string[] shown = [.. call.Texts("entries")];
        var conflicts = await handle.ConflictsAsync(null, default).ConfigureAwait(false);
        var conflict = conflicts.FirstOrDefault(c => c.Subject == call.Text("subject") && c.Candidates.Select(one => one.Entry.ToString()).SequenceEqual(shown))
            ?? throw Call.Wrong("subject", "has no such conflict any more: read the conflicts again");
        return await Told.EntryAsync(handle.ResolveAsync(conflict, call.Number("choice"))).ConfigureAwait(false);
    }

    private const int PageMax = 1000;
}
