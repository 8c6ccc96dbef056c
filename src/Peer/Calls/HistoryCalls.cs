using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>
/// Handles the calls that a web page makes to read an object's history and the authors of changes. Times are milliseconds since 1970.
/// Source: docs/data/history.md.
/// </summary>
internal static class HistoryCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("object.history", HistoryAsync),
        Idempotent("object.compare", CompareAsync),
        Idempotent("text.authors", TextAuthorsAsync),
        Idempotent("list.authors", ListAuthorsAsync),
        Idempotent("map.authors", MapAuthorsAsync),
    ];

    private static async Task<Literal> HistoryAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        return CallResults.List((await handle.HistoryAsync(call.At).ConfigureAwait(false)).Select(ChangeToJson));
    }

    private static async Task<Literal> CompareAsync(CallArguments call)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        var (from, to) = (call.RequiredVersion("from"), call.RequiredVersion("to"));
        var items = new PageItems(call);
        return PageChanges.ToJson(call, (call.TextOrNull("as") ?? call.TypeNameOf(handle.TypeId)) switch
        {
            "map" => await CompareWithAsync(items.WithVersions(new MapMessages.Changes { Table = items.Table })).ConfigureAwait(false)
                ?? Array.Empty<StoredItem>(),
            "set" => await CompareWithAsync(new SetMessages.Changes()).ConfigureAwait(false) ?? new SetChange([], []),
            _ => await handle.CompareAsync(from, to).ConfigureAwait(false),
        });

        Task<object?> CompareWithAsync(IObjectDelta delta) => handle.CompareAsync<object>(delta, from, to);
    }

    private static async Task<Literal> TextAuthorsAsync(CallArguments call)
    {
        var parts = await new TextHandle(await call.GetObjectAsync().ConfigureAwait(false)).AuthorsAsync(call.At).ConfigureAwait(false);
        return CallResults.List(parts.Select(part => AuthorToJson(new(part.Name, part.KeyId, part.Time)).With("length", part.Length)));
    }

    private static async Task<Literal> ListAuthorsAsync(CallArguments call)
    {
        var list = new SequenceHandle(await call.GetObjectAsync().ConfigureAwait(false));
        return CallResults.List((await list.AuthorsAsync(call.At).ConfigureAwait(false)).Select(AuthorToJson));
    }

    private static async Task<Literal> MapAuthorsAsync(CallArguments call)
    {
        var map = await call.GetObjectAsync().ConfigureAwait(false);
        var query = map.QueryHistoryAsync<IReadOnlyDictionary<string, Authorship>>(now => new HistoryMessages.MapAuthors(now), call.At, default);
        return CallResults.List((await query.ConfigureAwait(false)).Select(item => CallResults.List([item.Key, AuthorToJson(item.Value)])));
    }

    private static Literal.Map ChangeToJson(HistoryChange change) => Literal.Map.Of(
        ("version", CallResults.Version(change.Version)), ("before", CallResults.Version(change.Before)),
        ("began", TimeToJson(change.Began)), ("ended", TimeToJson(change.Ended)),
        ("by", CallResults.List(change.By.Select(by => WriterToJson(by.Name, by.KeyId)))), ("entries", change.Entries));

    private static Literal.Map AuthorToJson(Authorship author) => WriterToJson(author.Name, author.KeyId).With("time", TimeToJson(author.Time));

    private static Literal.Map WriterToJson(string? name, KeyId? key) =>
        Literal.Map.Of(("name", CallResults.OrNull(name)), ("keyId", CallResults.OrNull(key?.ToString())));

    private static Literal TimeToJson(DateTimeOffset? time) => time is { } value ? (double)value.ToUnixTimeMilliseconds() : CallResults.Null;
}
