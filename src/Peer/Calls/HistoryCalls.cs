using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for the history and the authors of changes. Times are milliseconds since 1970. Source: docs/history.md.</summary>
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

    private static async Task<Literal> HistoryAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        return Told.List((await handle.HistoryAsync(call.At).ConfigureAwait(false)).Select(Change));
    }

    private static async Task<Literal> CompareAsync(Call call)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        var (from, to) = (call.RequiredVersion("from"), call.RequiredVersion("to"));
        return Changes.Tell(call, (call.TextOrNothing("as") ?? call.NameOf(handle.TypeId)) switch
        {
            "map" => await InFormAsync(new PageItems(call).Versioned(new MapMessages.Changes())).ConfigureAwait(false) ?? Array.Empty<StoredItem>(),
            "set" => await InFormAsync(new SetMessages.Changes()).ConfigureAwait(false) ?? new SetChange([], []),
            _ => await handle.CompareAsync(from, to).ConfigureAwait(false),
        });

        Task<object?> InFormAsync(IObjectDelta delta) => handle.CompareAsync<object>(delta, from, to);
    }

    private static async Task<Literal> TextAuthorsAsync(Call call)
    {
        var parts = await new TextHandle(await call.ObjectAsync().ConfigureAwait(false)).AuthorsAsync(call.At).ConfigureAwait(false);
        return Told.List(parts.Select(part => Author(new(part.Name, part.KeyId, part.Time)).With("length", part.Length)));
    }

    private static async Task<Literal> ListAuthorsAsync(Call call)
    {
        var list = new SequenceHandle(await call.ObjectAsync().ConfigureAwait(false));
        return Told.List((await list.AuthorsAsync(call.At).ConfigureAwait(false)).Select(Author));
    }

    private static async Task<Literal> MapAuthorsAsync(Call call)
    {
        var map = await call.ObjectAsync().ConfigureAwait(false);
        var asked = map.AskOfHistoryAsync<IReadOnlyDictionary<string, Authorship>>(now => new HistoryMessages.MapAuthors(now), call.At, default);
        return Told.List((await asked.ConfigureAwait(false)).Select(item => Told.List([item.Key, Author(item.Value)])));
    }

    private static Literal.Map Change(HistoryChange change) => Literal.Map.Of(
        ("version", Told.Version(change.Version)), ("before", Told.Version(change.Before)), ("began", Time(change.Began)), ("ended", Time(change.Ended)),
        ("by", Told.List(change.By.Select(by => Writer(by.Name, by.KeyId)))), ("entries", change.Entries));

    private static Literal.Map Author(Authorship author) => Writer(author.Name, author.KeyId).With("time", Time(author.Time));

    private static Literal.Map Writer(string? name, KeyId? key) => Literal.Map.Of(("name", Told.OrNothing(name)), ("keyId", Told.OrNothing(key?.ToString())));

    private static Literal Time(DateTimeOffset? time) => time is { } told ? (double)told.ToUnixTimeMilliseconds() : Told.Nothing;
}
