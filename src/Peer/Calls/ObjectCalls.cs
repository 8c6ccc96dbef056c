using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>
/// Handles the calls from a web page that work on objects of every data type, such as reading the status, the value, the log or the conflicts.
/// </summary>
internal static class ObjectCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("object.status", async call =>
            StatusToJson(call, await (await call.GetObjectAsync().ConfigureAwait(false)).StatusAsync().ConfigureAwait(false))),
        Idempotent("object.whenHere", async call =>
            await GroupCalls.DescribeAnyAsync(call, await WaitForObjectAsync(call).ConfigureAwait(false)).ConfigureAwait(false)),
        Idempotent("object.isDelivered", async call =>
            await (await call.GetObjectAsync().ConfigureAwait(false)).IsDeliveredAsync(call.Id("entry")).ConfigureAwait(false)),
        Idempotent("object.whenSynced", async call =>
            await CallResults.DoneAsync((await WaitForObjectAsync(call).ConfigureAwait(false)).WhenSyncedAsync()).ConfigureAwait(false)),
        // The next two calls read a value and apply an operation for any data type.
        // They rely on each type's description of itself, so the web page needs no type-specific code.
        Idempotent("object.value", call => call.ValueAsync()),
        Once("object.do", call => call.ApplyOperationAsync(call.Text("what"), call.List("with"))),
        Idempotent("object.log", LogAsync),
        Idempotent("object.conflicts", ConflictsAsync),
        Once("object.resolve", ResolveAsync),
        Once("object.advance", AdvanceAsync),
        Once("object.drop", DropAsync),
        Idempotent("object.original", OriginalAsync),
        // Sets which peers may sync the object. The argument 'to' lists their key ids. If 'to' is missing, all peers are allowed.
        Once("object.offer", SetAllowListAsync),
    ];

    private static async Task<Literal> ConflictsAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        var conflicts = await handle.ConflictsAsync(call.At).ConfigureAwait(false);
        return CallResults.List(conflicts.Select(CallResults.Conflict));
    }

    private static async Task<Literal> AdvanceAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        return await CallResults.EntryAsync(handle.AdvanceReferenceAsync()).ConfigureAwait(false);
    }

    private static async Task<Literal> DropAsync(CallArguments call)
    {
        if (call.Has("path")) throw CallArguments.InvalidArgument("path", "names a nested object: remove it from its parent instead");
        var id = call.Id("id");
        return await CallResults.DoneAsync(call.Flag("ifSynced") ? call.Peer.Device.DropIfSyncedAsync(id) : call.Peer.DropAsync(id)).ConfigureAwait(false);
    }

    private static async Task<Literal> SetAllowListAsync(CallArguments call) =>
        await CallResults.DoneAsync(call.Peer.SetAllowListAsync(call.Id("id"), call.Has("to") ? call.Keys("to") : null)).ConfigureAwait(false);

    private static async Task<ObjectHandle> WaitForObjectAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        await call.Peer.Device.Entrance.WaitForAccessAsync(handle).ConfigureAwait(false);
        return handle;
    }

    private static Literal StatusToJson(CallArguments call, ObjectProtocol.Status status) => Literal.Map.Of(
        ("id", CallResults.Of(status.Id)), ("type", call.TypeNameOf(status.TypeId)), ("entries", status.Entries),
        ("frontier", CallResults.Version(status.Frontier)),
        ("isPrivate", status.IsPrivate), ("access", AccessOf(status)), ("endedBy", CallResults.OrNull(status.EndedBy?.ToString())),
        ("onlyHere", status.OnlyHere),
        ("missingEntries", status.MissingEntries), ("movedTo", CallResults.List(status.Moves.Select(move => CallResults.Of(move.To)))));

    /// <summary>Returns this device's access to a private object, as the lower-case text that pages use.</summary>
    public static string AccessOf(ObjectProtocol.Status status) => status.Access.ToString().ToLowerInvariant();

    // Returns the release of the TypeScript implementation that the object is kept compatible with.
    private static async Task<Literal> OriginalAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        var original = await handle.OriginalAsync().ConfigureAwait(false);
        return Literal.Map.Of(("version", CallResults.OrNull(original.Version)));
    }

    // Returns a range of the object's log. Each entry has the flag 'counts', which says whether the entry takes effect.
    // The flag is false if the author's permission was revoked concurrently, or if the entry is a transaction that lost a conflict.
    private static async Task<Literal> LogAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        var request = new ObjectProtocol.GetLog(call.Number("from", 0), call.Number("most", LogPageSize));
        var page = await call.Peer.AskAsync<ObjectProtocol.Log>(handle.Root, request).ConfigureAwait(false);
        var counts = await new ObjectHandle(call.Peer, handle.Root).CountingAsync([.. page.Entries.Select(entry => entry.Hash)]).ConfigureAwait(false);
        var own = await call.Peer.FilterOwnEntriesAsync(page.Entries.Select(entry => entry.Hash)).ConfigureAwait(false);
        var entries = page.Entries.Zip(counts, (entry, isCounted) => EntryToJson(entry, isCounted, own.Contains(entry.Hash)));
        return Literal.Map.Of(("total", page.Total), ("entries", CallResults.List(entries)));
    }

    private static Literal EntryToJson(Entry entry, bool counts, bool isOwn) => Literal.Map.Of(
        ("id", CallResults.Of(entry.Hash)),
        ("after", CallResults.Version(entry.Header.PrevEntryHashes)),
        ("author", CallResults.OrNull((entry.Payload as Literal.Map)?.Text(SignedPayload.Author))),
        ("isOwn", isOwn),
        ("counts", counts),
        ("payload", entry.Payload));

    private static async Task<Literal> ResolveAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        // The argument 'entries' lists the competing writes that the web page showed to the user.
        // The conflict is resolved only if it still consists of exactly those writes. Otherwise the user has to review it again.
        string[] shown = [.. call.Texts("entries")];
        var conflicts = await handle.ConflictsAsync(null, default).ConfigureAwait(false);
        var conflict = conflicts.FirstOrDefault(c =>
            c.Subject == call.Text("subject") && c.Candidates.Select(candidate => candidate.Entry.ToString()).SequenceEqual(shown))
            ?? throw CallArguments.InvalidArgument("subject", "has no such conflict any more: read the conflicts again");
        return await CallResults.EntryAsync(handle.ResolveAsync(conflict, call.Number("choice"))).ConfigureAwait(false);
    }

    private const int LogPageSize = 1000;
}
