using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Queries for the values that a map or set once had. An import uses them to recognize the outdated cells of a file.</summary>
internal static class PastMessages
{
    /// <summary>
    /// Returns a <see cref="StoredItem"/> for each of the given items whose key was ever used.
    /// Its <c>Itself</c>, and each property that the given item has, is an array of the overwritten values. <c>Itself</c> is null for a removed item.
    /// </summary>
    public sealed record ItemValues(IReadOnlyList<StoredItem> Items) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var view = target.View(at);
            return (IReadOnlyList<StoredItem>)[.. Items.Select(item => PastOf(target, view, item)).OfType<StoredItem>()];
        }

        private static StoredItem? PastOf(ReplicatedRecord record, RecordView view, StoredItem item)
        {
            Literal[] added = [.. WrittenTo(record, StoredItem.Field(item.Key, ""))];
            if (added.Length == 0) return null;
            var now = ItemFields.Of(record, view, item.Key);
            if (now.Itself is null) return new(item.Key, null, Literal.Map.Empty);
            var names = item.Properties.Entries.ToArray().Select(each => each.Key);
            var properties = names.Select(name => KeyValuePair.Create<string, Literal>(name, Others(ValuesOf(name), now.ValueOf(name))));
            return new(item.Key, Others(added.Select(ItemLayout.WithoutProperties), now.Itself), Literal.Map.FromPairs([.. properties]));

            IEnumerable<Literal> ValuesOf(string name) =>
            [
                .. added.Select(value => (value as Literal.Map)?[name]).OfType<Literal>(),
                .. WrittenTo(record, StoredItem.Field(item.Key, name)),
                .. Replaced(record, view, item.Key, name),
            ];
        }

        private static IEnumerable<Literal> WrittenTo(ReplicatedRecord record, string field) =>
            record.Scope.Log.EntriesWith(record.FieldTag(field)).Select(entry => record.CandidateOf(entry, field).Value).OfType<Literal>().Distinct();

        // Returns the values that no write contains: the absence before a property's first write, and a counter's sums of concurrent additions.
        private static IEnumerable<Literal> Replaced(ReplicatedRecord record, RecordView view, string key, string name)
        {
            var (log, field) = (record.Scope.Log, StoredItem.Field(key, name));
            var writes = log.EntriesWith(record.FieldTag(field));
            return from entry in writes.Take(1).Union(writes.TakeLast(record.HasAmounts(field) ? SumsMax : 0))
                where !log.IsOfBase(entry)
                let before = ItemFields.Of(record, view.AtEarlierVersion(log.VersionBefore(entry)), key)
                where before.MayHaveExisted
                select before.ValueOf(name);
        }

        private static Literal.Array Others(IEnumerable<Literal> values, Literal present) => new([.. values.Except([present])]);

        // Each sum can read the counter's whole history.
        private const int SumsMax = 256;
    }

    /// <summary>Returns a list of <see cref="bool"/>: for each element, whether the set once had it, and has it no more.</summary>
    public sealed record WereRemoved(IReadOnlyList<Literal> Elements) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (ReplicatedSet.In(target) is not { } set) return CommandHelpers.Mismatch<ReplicatedSet>(target);
            var view = set.View(at);
            return Elements.Select(set.HashOf).Select(hash => HasRemoval(hash) && !view.HasByHash(hash)).ToArray();

            bool HasRemoval(ContentHash element) => set.Scope.Log.TryFindPostings(TagFilter.Of(set.Scope.Tag(ReplicatedSet.DeletesKey, element)), out _);
        }
    }
}
