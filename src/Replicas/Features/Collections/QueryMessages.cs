using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Queries for a record that is a map. Callers ask <see cref="ItemQuery.WhyNot"/> first.</summary>
internal static class QueryMessages
{
    /// <summary>The items that a query finds; answers <see cref="FoundItems"/>.</summary>
    public sealed record Find(ItemQuery Query) : ObjectQuery<ReplicatedRecord>
    {
        /// <summary>Whether the items come with their versions.</summary>
        public bool WithVersions { get; init; }

        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var search = MapItems.At(target, at).Search(Query);
            return new FoundItems(search.Found.ConvertAll(ItemOf), search.Undecided.ConvertAll(ItemOf));

            StoredItem ItemOf(IndexRow row) => WithVersions ? ItemVersions.Fill(target, at, new(row.Key, row.Text)) : new(row.Key, row.Text);
        }
    }

    /// <summary>Number of items that a query finds; answers <see cref="int"/>.</summary>
    public sealed record Count(ItemQuery Query) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at) => MapItems.At(target, at).Search(Query).Found.Count;
    }

    /// <summary>News that the answer to a query may be another. The change from nothing is always told.</summary>
    public sealed record Concerns(ItemQuery Query) : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (target is not ReplicatedRecord record) return null;
            if (before.Tips.Length == 0 || MapItems.Latest(record).IndexCount == 0) return true;
            if (before.Tips.SequenceEqual(after.Tips)) return null;
            return MapItems.At(record, after).MayConcern(Query.Where, before) ? true : null;
        }
    }
}

/// <summary>The answer to a query.</summary>
/// <param name="Items">The items, in their order.</param>
/// <param name="Undecided">Items that may belong among them: only the app's type can tell. Fields of web pages leave none.</param>
internal sealed record FoundItems(IReadOnlyList<StoredItem> Items, IReadOnlyList<StoredItem> Undecided);
