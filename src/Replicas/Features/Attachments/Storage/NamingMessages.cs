using Hhs.Actors.Attachments;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>The question which attachments an object names. Source: docs/attachments-storage.md.</summary>
internal static class NamingMessages
{
    /// <summary>Answers a <see cref="Naming"/>. Values that lost a conflict count, and so do a space's open transactions.</summary>
    /// <param name="Since">The version of an earlier answer: then only what may be new is read, if that is quicker. Null for all.</param>
    /// <param name="Sought">Ids that count wherever they stand.</param>
    /// <param name="InFull">Whether the references themselves are wanted.</param>
    public sealed record GetNamed(Position? Since, IReadOnlyList<ContentHash> Sought, bool InFull) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var (log, finder) = (target.Scope.Log, new ReferenceFinder(Sought));
            var before = Shortly(log, at);
            bool isWhole = target.Scope is { Held: null, Outside: not Contents { Waiting: > 0 } };
            try
            {
                if (target.TellsState) InState(target, before, at, finder);
                else InLog(target, before, at, finder);
            }
            catch (MissingDependencyException)
            {
                InLog(target, before, at, finder);
                isWhole = false;
            }
            return Naming.Of(finder, isWhole, InFull) with { Version = log.PositionOf(at), IsAll = before is null };
        }

        // After a long history most of what it has touched may be gone again, and is not to be fetched.
        private DagVersion? Shortly(DagLog log, DagVersion at)
        {
            if (Since is null || !log.TryVersion(Since, out var before) || before.Tips.Length == 0 || !log.Includes(at, before)) return null;
            return log.Count - before.Tips[^1] <= EntriesSinceMax ? before : null;
        }

        private static void InState(ReplicatedObject target, DagVersion? before, DagVersion at, ReferenceFinder finder)
        {
            var untold = new HashSet<ContentHash>();
            foreach (var collection in (before is null ? null : target.StateSince(before, at)) ?? target.StateAt(at))
            {
                var items = before is not null && collection is { TouchedSince: { } touched, Find: { } find }
                    ? touched(before).Select(find).OfType<StateItem>() : collection.Items();
                string name = collection.Name[(collection.Name.LastIndexOf('/') + 1)..];
                if (name == StateCollection.Untold.Name) untold.Add(ContentHash.Parse(collection.Name.AsSpan(0, ContentHash.TextLength)));
                else if (name == StateNames.Open) InTransactions(target.Scope, items, finder);
                else if (name != StateNames.Members) finder.InItems(collection, items);   // members' first values are in their own collections
            }
            if (untold.Count > 0) InLog(target, before, at, finder, untold);
        }

        private static void InTransactions(ObjectScope scope, IEnumerable<StateItem> open, ReferenceFinder finder)
        {
            foreach (var item in open) if (scope.Log.TryIndex(EntryIn(item), out int entry)) finder.InPayload(scope.TextOf(entry).Span);
        }

        // The entries of a nested object or a member are the one that made it, and those that have its id.
        private static void InLog(ReplicatedObject target, DagVersion? before, DagVersion at, ReferenceFinder finder, HashSet<ContentHash>? onlyOf = null)
        {
            var (log, nested) = (target.Scope.Log, new SoughtIds(onlyOf ?? []));
            for (int entry = 0; entry < log.Count; entry++)
            {
                if ((before is not null && log.Includes(before, entry)) || !log.Includes(at, entry)) continue;
                var text = target.Scope.TextOf(entry).Span;
                if (onlyOf is null || onlyOf.Contains(log.HashOf(entry)) || nested.In(text) is not null) finder.InPayload(text);
            }
        }

        private static ContentHash EntryIn(StateItem item) => ContentHash.TryParse(item.Value.Span.Trim((byte)'"'), out var entry) ? entry : default;

        private const int EntriesSinceMax = 64;
    }

    /// <summary>The attachments that an object names.</summary>
    /// <param name="Ids">Their ids. One may be there twice.</param>
    /// <param name="Sizes">The size that each reference claims.</param>
    /// <param name="Met">The sought ids that stand anywhere in it.</param>
    /// <param name="IsWhole">Whether all of the object could be read.</param>
    /// <param name="Work">Items or entries that were read.</param>
    public sealed record Naming(ContentHash[] Ids, long[] Sizes, ContentHash[] Met, bool IsWhole, int Work)
    {
        /// <summary>The references, where they were asked for.</summary>
        public Literal.Map[] References { get; init; } = [];

        /// <summary>The version that was read; null where the store was read, and not the object.</summary>
        public Position? Version { get; init; }

        /// <summary>Whether these are all, and not only those since an earlier answer.</summary>
        public bool IsAll { get; init; } = true;

        public static Naming Of(ReferenceFinder finder, bool isWhole, bool inFull) => new(
            [.. finder.References.Select(one => one.Id)], [.. finder.References.Select(one => one.Size)], [.. finder.Met],
            isWhole && finder.IsWhole, finder.Work)
        {
            References = inFull ? [.. finder.References.Select(one => one.ToLiteral())] : [],
        };
    }
}
