using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Wraps the computation of a map's or list's changes, so that an app's server can name the user behind each changed item.</summary>
/// <remarks>The object adds the signing keys. The subscriber looks up their users with <see cref="Unwrap"/>, because that reads the store.</remarks>
internal sealed record ChangesWithAuthors(IObjectDelta Delta) : IMergeableDelta
{
    IObjectDelta IMergeableDelta.Inner => Delta;

    /// <inheritdoc/>
    public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
    {
        object? change = Delta.Between(target, before, after);
        if (change is null || target is not ReplicatedRecord { Authority: not null, Scope.PartialData: null } record) return change;
        var (log, view) = (record.Scope.Log, record.View(after));
        var moves = LatestMoves(record, before, after);
        return new Result(change, [.. ItemsOf(change).Select(item => AuthorOf(item.Key))]);

        // Every change of an item writes its main field. An item that a revocation has changed has no new write, and so no author.
        string? AuthorOf(string key)
        {
            var writes = view.LatestWrites(StoredItem.Field(key, "")).Where(entry => !log.Includes(before, entry));
            int latest = writes.DefaultIfEmpty(moves.GetValueOrDefault(key, -1)).Max();
            return latest < 0 ? null : record.AuthorOf(latest);
        }
    }

    /// <summary>Returns the change that the wrapped computation reported, with <see cref="StoredItem.UserId"/> set in its items.</summary>
    public static object Unwrap(object reported, ObjectHandle source)
    {
        if (reported is not Result result) return reported;
        var users = source.UserIds();
        foreach (var (item, author) in ItemsOf(result.Change).Zip(result.Authors)) item.UserId = users.Of(author);
        return result.Change;
    }

    // Returns the entry that last moved each key of a list. A report from the empty version needs none, because all its items have new writes.
    private static Dictionary<string, int> LatestMoves(ReplicatedRecord record, DagVersion before, DagVersion after)
    {
        var moves = new Dictionary<string, int>(StringComparer.Ordinal);
        if (before.Tips.Length == 0) return moves;
        foreach (int entry in record.Scope.Log.EntriesBetween(before, after))
        {
            foreach (string key in ListMoves.KeysOf(record, entry, after)) moves[key] = entry;
        }
        return moves;
    }

    private static IEnumerable<StoredItem> ItemsOf(object change) => change switch
    {
        IReadOnlyList<StoredItem> items => items,
        IReadOnlyList<ListMessages.Placed> placed => placed.Select(each => each.Item),
        ValueTuple<object, Position?> batch => ItemsOf(batch.Item1),
        _ => [],
    };

    private sealed record Result(object Change, string?[] Authors);
}
