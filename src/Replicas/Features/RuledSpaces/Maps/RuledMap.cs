using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;

namespace Hhs.Actors.Collections;

/// <summary>A map of a ruled space. It works as any other map, but each write of an item is a transaction that the rules judge.</summary>
/// <remarks><see cref="RuledMapMessages"/> translates its messages. The map has no object of its own, so it refuses the calls that need one.</remarks>
/// <param name="space">The space.</param>
/// <param name="map">The map's name in the rules.</param>
/// <param name="format">The serializer of the items.</param>
internal sealed class RuledMap<T>(CollectionObject space, string map, ItemSerializer<T> format)
    : ReplicatedMap<T>(space.Through(new RuledMapMessages.View(map)), format), IReplicatedMap<T> where T : notnull
{
    private readonly string _name = map;

    // The plain key comes first, because rules that accept it may refuse a longer one. Pages do the same in ruled.js.
    async Task<string> IReplicatedMap<T>.AddAsync(T item, CancellationToken cancel)
    {
        // The caller may change its object before the second attempt.
        var written = Format.Write(StoredItem.NewKey(), item);
        try
        {
            await PutInOrderAsync(written, isNew: true, cancel).ConfigureAwait(false);
            return written.Key;
        }
        catch (TransactionRefusedException)
        {
            string rules = await space.AskAsync<string>(new RuledMessages.GetRules(), cancel).ConfigureAwait(false);
            if (!rules.Contains(OwnKeyRule, StringComparison.Ordinal)) throw;
        }
        string author = await space.AskAsync<string>(new RuledMessages.GetAuthor(), cancel).ConfigureAwait(false);
        string key = $"{written.Key}:{author}";
        await PutInOrderAsync(new(key, written.Itself, written.Properties), isNew: true, cancel).ConfigureAwait(false);
        return key;
    }

    Task<IReadOnlyDictionary<string, Authorship>> IReplicatedMap<T>.AuthorsAsync(CancellationToken cancel) =>
        throw Refusal(nameof(AuthorsAsync), "store the author in a property that the rules check");

    Task<CapabilitiesHandle> IReplicatedMap<T>.CapabilitiesAsync(CancellationToken cancel) =>
        throw Refusal(nameof(IReplicatedMap<>.CapabilitiesAsync), "the rules say who may write");

    Task<string> IReplicatedMap<T>.InviteAsync(MemberRight right, int uses, TimeSpan? expires, CancellationToken cancel) =>
        throw Refusal(nameof(InviteAsync), UseSpace);

    Task IReplicatedMap<T>.ResolveAsync(ItemConflict conflict, int choice, CancellationToken cancel) =>
        throw Refusal(nameof(ResolveAsync), "it has no conflicts, and a write that is rolled back waits in the space's review");

    private protected override CollectionObject WholeMap(string method) => throw Refusal(method, UseSpace);

    private NotSupportedException Refusal(string method, string advice) => new($"{method} does not apply to {_name}, a map of a space with rules: {advice}");

    private const string OwnKeyRule = "key.endsWith(author)";
    private const string UseSpace = "only the whole space is stored and shared";
}
