using Hhs.Actors.Objects;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Messages that ask an object which attachments it refers to. Source: docs/data/attachments.md#automatic-downloads.</summary>
internal static class NamingMessages
{
    /// <summary>
    /// Query for the attachment references in an object.
    /// It includes those in values that lost a conflict, and in transactions that are not final yet. The response is <see cref="Naming"/>.
    /// </summary>
    /// <param name="Since">The version of an earlier response, to read only newer changes if that is faster. Null reads everything.</param>
    /// <param name="Sought">Ids to search for in any text, even outside a reference.</param>
    /// <param name="InFull">Whether the response includes the complete references, not only their ids and sizes.</param>
    public sealed record GetNamed(Position? Since, IReadOnlyList<ContentHash> Sought, bool InFull) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var (log, finder) = (target.Scope.Log, new ReferenceFinder(Sought));
            var before = RecentBaseVersion(log, at);
            bool isWhole = target.Scope is { PartialData: null, ExternalPermissions: not DecryptedContents { Waiting: > 0 } };
            try
            {
                if (GroupSpace.Of(target) is { } group) GroupReferences.Search(group, before, at, finder);
                else if (target.SupportsSnapshots) SearchState(target, before, at, finder);
                else SearchLog(target, before, at, finder);
            }
            catch (MissingDependencyException)
            {
                SearchLog(target, before, at, finder);
                isWhole = false;
            }
            return Naming.Of(finder, isWhole, InFull) with { Version = log.PositionOf(at), IsAll = before is null };
        }

        // Returns the version to scan from, or null to scan the whole current state.
        // `Since` is used only if few entries were added after it.
        // A long run of changes may contain many references that were removed again, and their files should not be downloaded.
        private DagVersion? RecentBaseVersion(DagLog log, DagVersion at)
        {
            if (Since is null || !log.TryVersion(Since, out var before) || before.Tips.Length == 0 || !log.Includes(at, before)) return null;
            return log.Count - before.Tips[^1] <= EntriesSinceMax ? before : null;
        }

        private static void SearchState(ReplicatedObject target, DagVersion? before, DagVersion at, ReferenceFinder finder)
        {
            var withoutState = new HashSet<ContentHash>();
            foreach (var collection in (before is null ? null : target.StateSince(before, at)) ?? target.StateAt(at))
            {
                var items = before is not null && collection is { ChangedKeysSince: { } touched, Find: { } find }
                    ? touched(before).Select(find).OfType<StateItem>() : collection.Items();
                string name = collection.Name[(collection.Name.LastIndexOf('/') + 1)..];
                if (name == StateCollection.Undescribed.Name) withoutState.Add(ContentHash.Parse(collection.Name.AsSpan(0, ContentHash.TextLength)));
                else if (name == StateNames.Open && target is ReplicatedSpace space) SearchTransactions(space.Settle(at), finder);
                // A space lists its objects with their initial values.
                // Skip that list, because each object's own state is searched anyway.
                else if (name != StateNames.Members) finder.SearchItems(collection, items);
            }
            if (withoutState.Count > 0) SearchLog(target, before, at, finder, withoutState);
        }

        private static void SearchTransactions(Settlement settled, ReferenceFinder finder)
        {
            var (scope, review) = (settled.Space.Scope, new SpaceReview(settled));
            foreach (int entry in settled.State.Open.Keys)
            {
                if (review.IsUnwanted(entry)) finder.SearchIgnored(scope, entry);
                else finder.SearchPayload(scope.TextOf(entry).Span);
            }
        }

        // Searches the payloads of the entries between two versions for references.
        // If `onlyOf` lists nested objects, it searches only the entries that create one of those objects or mention its id.
        private static void SearchLog(ReplicatedObject target, DagVersion? before, DagVersion at, ReferenceFinder finder, HashSet<ContentHash>? onlyOf = null)
        {
            var (log, nested) = (target.Scope.Log, new IdMatcher(onlyOf ?? []));
            var counts = target.Scope.ExternalPermissions?.Counts(at);
            for (int entry = 0; entry < log.Count; entry++)
            {
                if ((before is not null && log.Includes(before, entry)) || !log.Includes(at, entry)) continue;
                var text = target.Scope.TextOf(entry).Span;
                if (onlyOf is not null && !onlyOf.Contains(log.HashOf(entry)) && nested.FindIn(text) is null) continue;
                if (finder.MayHaveAny(text) && counts?.Invoke(entry) == false) finder.SearchIgnored(target.Scope, entry);
                else finder.SearchPayload(text);
            }
        }

        private const int EntriesSinceMax = 64;
    }

    /// <summary>Result of scanning an object for references to attachments.</summary>
    /// <param name="Ids">The ids of the attachments, possibly with duplicates.</param>
    /// <param name="Sizes">The size that each reference claims, in the order of the ids.</param>
    /// <param name="Met">The searched ids that occur anywhere in the object.</param>
    /// <param name="IsWhole">Whether the whole object could be read.</param>
    /// <param name="Work">The number of items or entries that were read.</param>
    public sealed record Naming(ContentHash[] Ids, long[] Sizes, ContentHash[] Met, bool IsWhole, int Work)
    {
        /// <summary>The references with all their fields, not just id and size. Empty unless the query asked for them.</summary>
        public Literal.Map[] References { get; init; } = [];

        /// <summary>The version that was scanned, or null if the scan read the store directly instead of querying the object.</summary>
        public Position? Version { get; init; }

        /// <summary>
        /// Whether the result lists all attachment references of the object. If false, it lists only those written since the version given in the query.
        /// </summary>
        public bool IsAll { get; init; } = true;

        public static Naming Of(ReferenceFinder finder, bool isWhole, bool inFull) => new(
            [.. finder.References.Select(one => one.Id)], [.. finder.References.Select(one => one.Size)], [.. finder.FoundIds],
            isWhole && finder.IsFullyRead, finder.Work)
        {
            References = inFull ? [.. finder.References.Select(one => one.ToLiteral())] : [],
        };
    }
}
