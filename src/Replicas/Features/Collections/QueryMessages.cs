using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Messages that run indexed queries on a map. Callers must first validate the query with <see cref="ItemQuery.WhyNot"/>.</summary>
internal static class QueryMessages
{
    /// <summary>Returns the items that match a query, as <see cref="FoundItems"/>.</summary>
    public sealed record Find(ItemQuery Query) : ObjectQuery<ReplicatedRecord>
    {
        /// <summary>True to set <c>Version</c> on each returned item.</summary>
        public bool WithVersions { get; init; }

        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var search = MapItems.At(target, at, Table).Indexes.Search(Query);
            return FoundItems.Of(search, ItemOf);

            StoredItem ItemOf(IndexRow row) => WithVersions ? ItemVersions.Fill(target, at, new(row.Key, row.Text)) : new(row.Key, row.Text);
        }
    }

    /// <summary>Returns the number of items that match a query, as an <see cref="int"/>.</summary>
    public sealed record Count(ItemQuery Query) : ObjectQuery<ReplicatedRecord>
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => MapItems.At(target, at, Table).Indexes.Search(Query).Found.Count;
    }

    /// <summary>
    /// A change subscription that signals when the result of a query may have changed.
    /// It always signals when it starts from the empty version, so that a new subscriber runs the query once.
    /// </summary>
    public sealed record Concerns(ItemQuery Query) : IMergeableDelta
    {
        /// <summary>The table to read, or null for the whole map.</summary>
        [field: NonSerialized]
        public MapTable? Table { get; init; }

        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedRecord record) return null;
            if (before.Tips.Length == 0 || MapItems.Latest(record, Table).Indexes.Count == 0) return true;
            if (before.Tips.SequenceEqual(after.Tips)) return null;
            return MapItems.At(record, after, Table).Indexes.MayAffect(Query.Where, before) ? true : null;
        }
    }
}

/// <summary>The result of an indexed query.</summary>
/// <param name="Items">The matching items, in order.</param>
/// <param name="Undecided">
/// Items whose JSON alone does not show whether or where they belong in the result. The caller must deserialize and check them.
/// The list is empty for untyped queries from JavaScript.
/// </param>
internal sealed record FoundItems(IReadOnlyList<StoredItem> Items, IReadOnlyList<StoredItem> Undecided)
{
    public static FoundItems Of(IndexSearch search, Converter<IndexRow, StoredItem> itemOf) =>
        new(search.Found.ConvertAll(itemOf), search.Undecided.ConvertAll(itemOf));
}
