using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Finds the logged-in users behind the signing keys of one object. Only an app's server knows them.</summary>
/// <remarks>Each key costs one read of the store. Use an instance for one result or batch, because it never forgets an answer.</remarks>
/// <param name="objectId">The root object.</param>
/// <param name="find">Returns the user's id for an object and a key. Null on a node or peer that knows no users.</param>
internal sealed class UserIdLookup(ContentHash objectId, Func<ContentHash, KeyId, string?>? find)
{
    private readonly Dictionary<KeyId, string?> _known = [];

    /// <summary>Returns the id of the user of a key, given as text, or null if the key has no known user.</summary>
    public string? Of(string? key) => find is not null && KeyId.TryParse(key, out var parsed) ? UserOf(parsed) : null;

    /// <summary>Returns the result of a query of <see cref="HistoryMessages"/> with the users' ids filled in.</summary>
    public object Fill(object result) => find is null ? result : result switch
    {
        IReadOnlyList<HistoryChange> changes => changes.Select(change => change with { By = change.By.Select(WithUser).ToArray() }).ToArray(),
        IReadOnlyList<TextAuthorship> ranges => ranges.Select(range => range with { UserId = UserOf(range.KeyId) }).ToArray(),
        IReadOnlyList<Authorship> items => items.Select(WithUser).ToArray(),
        IReadOnlyDictionary<string, Authorship> items => items.ToDictionary(item => item.Key, item => WithUser(item.Value), StringComparer.Ordinal),
        _ => result,
    };

    private ChangeAuthor WithUser(ChangeAuthor author) => author with { UserId = UserOf(author.KeyId) };

    private Authorship WithUser(Authorship author) => author with { UserId = UserOf(author.KeyId) };

    private string? UserOf(KeyId? signer)
    {
        if (signer is not { } key) return null;
        if (!_known.TryGetValue(key, out string? user)) _known.Add(key, user = find!(objectId, key));
        return user;
    }
}
