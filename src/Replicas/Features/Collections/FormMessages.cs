using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>
/// Messages for editing an item in a form, such as a dialog.
/// The item is read together with its version, so that saving can later tell the user's edits from concurrent changes.
/// </summary>
internal static class FormMessages
{
    /// <summary>Wraps a query for items, so that each item in the result carries its own version.</summary>
    public sealed record WithVersions(IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => FillVersions(Query.Answer(target, at), target, at);
    }

    /// <summary>Wraps a computation of changed items, so that each changed item carries its own version.</summary>
    public sealed record ChangesWithVersions(IObjectDelta Delta) : IMergeableDelta
    {
        IObjectDelta IMergeableDelta.Inner => Delta;

        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (Delta.Between(target, before, after) is not { } change) return null;
            // When a partial copy gets a new snapshot, a temporary object (`target`) compares the old and new data.
            // Peers do not know the entry hashes of that object. So take the item versions from the real partial copy.
            return target.Scope.ComparedCopy is { } part ? FillVersions(change, part, part.Scope.Log.FrontierVersion) : FillVersions(change, target, after);
        }
    }

    /// <summary>Pairs each reported change with the version of the object after that change.</summary>
    /// <remarks>The version is null if it has too many heads, or if a partial copy has received a new snapshot.</remarks>
    public sealed record Batches(IObjectDelta Delta) : IMergeableDelta
    {
        /// <summary>True to report the version with a null change if nothing has changed.</summary>
        public bool WithEmpty { get; init; }

        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            Delta.Between(target, before, after) is var change && (change is not null || WithEmpty)
                ? (change, target.Scope.ComparedCopy is null ? ObjectMessages.Changes.BoundedPosition(target, after) : null) : null;
    }

    /// <summary>
    /// Query for an item as it was at <c>Version</c>, when the user began to edit it.
    /// The result is a list with that one item, or an empty list if the version does not belong to the item.
    /// </summary>
    public sealed record Opened(string Key, Position Version) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var (items, log) = (MapItems.At(target, at), target.Scope.Log);
            var changed = items.ChangedPropertiesOf(Key);
            if (ItemVersions.Of(target, at, Key, changed).Equals(Version)) return ListOf(items.Get(Key));
            if (target.Scope.PartialData is not null) return NoHistory;
            if (!log.TryVersion(Version, out var then) || !log.Includes(at, then)) return VersionNotArrived;
            bool isItemVersion = ItemVersions.Of(target, then, Key, changed).Equals(log.PositionOf(log.MinimalCover(then)));
            return ListOf(isItemVersion ? items.GetEarlier(Key, then) : null);
        }

        private static IReadOnlyList<StoredItem> ListOf(StoredItem? item) => item is null ? [] : new[] { item };
    }

    /// <summary>
    /// Saves the properties that a user has edited in a form, as if they had been written when the form was opened.
    /// If Bob changed the same property while Ann's form was open, saving creates a conflict.
    /// </summary>
    /// <remarks>
    /// The new entry builds on all current entries, except competing writes such as Bob's and any removal of the item.
    /// Usually nothing is left out, and the save is an ordinary write.
    /// Building on the item's old version would be simpler, but Ann may have had no write permission at that version.
    /// </remarks>
    /// <param name="Edits">The item with only the changed properties.</param>
    /// <param name="Version">A version for which <see cref="Opened"/> has found the item.</param>
    public sealed record Save(StoredItem Edits, Position Version) : IConcurrentCommand
    {
        /// <inheritdoc/>
        public Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseen)
        {
            if (target is not ReplicatedRecord record) return CommandHelpers.Mismatch<ReplicatedRecord>(target);
            var changed = MapItems.Latest(record).ChangedPropertiesOf(Edits.Key);
            if (record.Scope.PartialData is not null)
            {
                if (!ItemVersions.Of(record, now, Edits.Key, MapItems.At(record, now).ChangedPropertiesOf(Edits.Key)).Equals(Version)) return NoHistory;
            }
            else if (record.Scope.Log.TryVersion(Version, out var then)) unseen.AddRange(WritesSince(record, then, now, changed));
            else return VersionNotArrived;
            // If the user changed nothing, skip the write, unless the item was removed meanwhile and saving must restore it.
            bool mustWrite = Edits.Properties.Count > 0 || !ItemExists(record, now);
            if (mustWrite) operations.AddRange(ItemBatches.Of([Edits]).Select(part => new MapMessages.Put(part)));
            return null;
        }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            CommandHelpers.Refuse("a form cannot be saved together with other operations, because it is saved at its own version", out why);

        private IEnumerable<ContentHash> WritesSince(ReplicatedRecord record, DagVersion then, DagVersion now, IEnumerable<string> changed)
        {
            var edited = Edits.Properties.Entries.ToArray().Select(property => property.Key).ToHashSet(StringComparer.Ordinal);
            var editedIgnoringCase = edited.ToHashSet(StringComparer.OrdinalIgnoreCase);
            edited.UnionWith(changed.Where(editedIgnoringCase.Contains));
            // The field named "" says whether the item exists. Every change rewrites it with the same value, which is no conflict.
            // A different value indicates a removal, and only then do the writes to this field conflict.
            if (!Equals(AddedValue(record, then), AddedValue(record, now))) edited.Add("");
            var (log, counts) = (record.Scope.Log, record.Counts(now));
            return edited.SelectMany(property => log.EntriesBetween(then, now, TagFilter.Of(record.FieldTag(StoredItem.Field(Edits.Key, property)))))
                .Where(entry => counts?.Invoke(entry) != false)
                .Select(log.HashOf);
        }

        private bool ItemExists(ReplicatedRecord record, DagVersion at) =>
            AddedValue(record, at) is { } added && ItemLayout.WithoutProperties(added).Equals(Edits.Itself);

        private Literal? AddedValue(ReplicatedRecord record, DagVersion at) =>
            ItemLayout.AddedValueOf(record.View(at).Candidates(StoredItem.Field(Edits.Key, "")));
    }

    private static object FillVersions(object answer, ReplicatedObject target, DagVersion at) => (target, answer) switch
    {
        (ReplicatedRecord record, IReadOnlyList<StoredItem> items) => items.Select(item => ItemVersions.Fill(record, at, item)).ToArray(),
        (ReplicatedRecord record, IReadOnlyList<ListMessages.Placed> items) =>
            items.Select(each => each with { Item = ItemVersions.Fill(record, at, each.Item) }).ToArray(),
        _ => answer,
    };

    // The error for an item version that this replica does not know. A version from another map gets it too, because the two cases are indistinguishable.
    private static readonly Reject VersionNotArrived = new(RejectCode.Declined,
        "the version of the form has not arrived here yet: try again, or read the item again");

    private static readonly Reject NoHistory =
        new(RejectCode.InvalidOperation, "the item has changed since the form was opened, and a partial copy has no history for merging: read the item again");
}
