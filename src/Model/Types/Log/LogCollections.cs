using Hhs.Model.Types.Log;

namespace Hhs.Model;

/// <summary>Snapshot contents of an append-only log: its records.</summary>
/// <remarks>Source: docs/protocol/states.md.</remarks>
internal static class LogCollections
{
    public static StateCollection Of(ReplicatedLog log, DagVersion at)
    {
        var scope = log.Scope;
        var view = log.View(at);
        return new(StateNames.Records, IsKeyed: true, () => Appends().Where(view.Has).Select(ItemOf))
        {
            ChangedKeysSince = before => scope.EntriesSince(log.Authority, before, at, ReplicatedLog.AppendTag.Key).Select(KeyOf),
            Find = key => TryFind(key.Span, out int record) && view.Has(record) ? ItemOf(record) : null,
        };

        IEnumerable<int> Appends() => scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(scope.Tag(ReplicatedLog.AppendTag.Key, "").Key));

        ReadOnlyMemory<byte> KeyOf(int record) => CollectionItems.KeyOf(log.GenerationOf(record), scope.Log.HashOf(record));

        StateItem ItemOf(int record) =>
            CollectionItems.Record(log.GenerationOf(record), scope.Log.HashOf(record), log.AuthorOf(record), scope.PayloadOf(record)["value"]!);

        bool TryFind(ReadOnlySpan<byte> key, out int record)
        {
            record = -1;
            return key.Length > sizeof(long) && ContentHash.TryParse(key[sizeof(long)..], out var entry) && scope.Log.TryIndex(entry, out record)
                && scope.TagsOf(record, ReplicatedLog.AppendTag.Key).Any() && KeyOf(record).Span.SequenceEqual(key);
        }
    }
}
