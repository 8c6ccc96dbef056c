using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Commands, questions and deltas by which items are read with their versions, and saved at one.</summary>
internal static class FormMessages
{
    /// <summary>The answer of a question for items, each with its version.</summary>
    public sealed record WithVersions(IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Filled(Query.Answer(target, at), target, at);
    }

    /// <summary>The items that a delta tells of, each with its version.</summary>
    public sealed record ChangesWithVersions(IObjectDelta Delta) : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (Delta.Between(target, before, after) is not { } told) return null;
            // A part with a new snapshot is compared with its past in a log whose hashes nobody else has.
            return target.Scope.Compared is { } part ? Filled(told, part, part.Scope.Log.FrontierVersion) : Filled(told, target, after);
        }
    }

    /// <summary>The change that a delta tells, with the version that it leads to: null if that has too many tips, or a part has a new snapshot.</summary>
    public sealed record Batches(IObjectDelta Delta) : IObjectDelta
    {
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            Delta.Between(target, before, after) is { } told ? (told, target.Scope.Compared is null ? ObjectMessages.Changes.Told(target, after) : null) : null;
    }

    /// <summary>An item as it was when a form was opened; answers a list, which is empty if the version is none of that item.</summary>
    public sealed record Opened(string Key, Position Version) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            var (known, log) = (MapItems.At(target, at), target.Scope.Log);
            var changed = known.ChangedOf(Key);
            if (ItemVersions.Of(target, at, Key, changed).Equals(Version)) return ListOf(known.Get(Key));
            if (target.Scope.Held is not null) return NoHistory;
            if (!log.TryVersion(Version, out var then) || !log.Includes(at, then)) return NotHereYet;
            bool isOfItem = ItemVersions.Of(target, then, Key, changed).Equals(log.PositionOf(log.MinimalCover(then)));
            return ListOf(isOfItem ? known.GetEarlier(Key, then) : null);
        }

        private static IReadOnlyList<StoredItem> ListOf(StoredItem? item) => item is null ? [] : new[] { item };
    }

    /// <summary>Writes the properties that a form has changed, as if that had happened when it was opened.</summary>
    /// <remarks>
    /// The write leaves out of its history only the later writes of those properties, and a removal. So mostly it is an ordinary one. Right at the item's
    /// version it would be refused for everybody who was let in since the item was last written.
    /// </remarks>
    /// <param name="Edits">The item with those properties alone.</param>
    /// <param name="Version">A version for which <see cref="Opened"/> has found the item.</param>
    public sealed record Save(StoredItem Edits, Position Version) : IConcurrentCommand
    {
        /// <inheritdoc/>
        public Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseen)
        {
            if (target is not ReplicatedRecord record) return ObjectTypes.Mismatch<ReplicatedRecord>(target);
            var changed = MapItems.Latest(record).ChangedOf(Edits.Key);
            if (record.Scope.Held is not null)
            {
                if (!ItemVersions.Of(record, now, Edits.Key, MapItems.At(record, now).ChangedOf(Edits.Key)).Equals(Version)) return NoHistory;
            }
            else if (record.Scope.Log.TryVersion(Version, out var then)) unseen.AddRange(WritesSince(record, then, now, changed));
            else return NotHereYet;
            // Without edits only an item that was removed is written.
            bool isDue = Edits.Properties.Count > 0 || !IsThere(record, now);
            if (isDue) operations.AddRange(ItemBatches.Of([Edits]).Select(part => new MapMessages.Put(part)));
            return null;
        }

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            ObjectTypes.Refuse("a form is saved by itself, at its own version", out why);

        private IEnumerable<ContentHash> WritesSince(ReplicatedRecord record, DagVersion then, DagVersion now, IEnumerable<string> changed)
        {
            var edited = Edits.Properties.Entries.ToArray().Select(property => property.Key).ToHashSet(StringComparer.Ordinal);
            var anyCase = edited.ToHashSet(StringComparer.OrdinalIgnoreCase);
            edited.UnionWith(changed.Where(anyCase.Contains));
            // Each change writes the field of the item itself again, so only another value there tells of a removal.
            if (!Equals(Added(record, then), Added(record, now))) edited.Add("");
            var (log, counts) = (record.Scope.Log, record.Counts(now));
            return edited.SelectMany(property => log.EntriesBetween(then, now, TagFilter.Of(record.FieldTag(StoredItem.Field(Edits.Key, property)))))
                .Where(entry => counts?.Invoke(entry) != false)
                .Select(log.HashOf);
        }

        private bool IsThere(ReplicatedRecord record, DagVersion at) => Added(record, at) is { } added && ItemLayout.Itself(added).Equals(Edits.Itself);

        private Literal? Added(ReplicatedRecord record, DagVersion at) => ItemLayout.AddedAs(record.View(at).Candidates(StoredItem.Field(Edits.Key, "")));
    }

    private static object Filled(object answer, ReplicatedObject target, DagVersion at) => (target, answer) switch
    {
        (ReplicatedRecord record, IReadOnlyList<StoredItem> items) => items.Select(item => ItemVersions.Fill(record, at, item)).ToArray(),
        (ReplicatedRecord record, IReadOnlyList<ListMessages.Placed> items) =>
            items.Select(each => each with { Item = ItemVersions.Fill(record, at, each.Item) }).ToArray(),
        _ => answer,
    };

    // A version of another map looks the same.
    private static readonly Reject NotHereYet = new(RejectCode.Declined, "the version of the form has not arrived here yet: try again, or read the item again");

    private static readonly Reject NoHistory =
        new(RejectCode.InvalidOperation, "the item has another version than the form, and a part of a map has no history to merge by: read the item again");
}
