using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Commands and queries for editable SQL tables. Source: docs/data/tables.md.</summary>
internal static class TableMessages
{
    /// <summary>
    /// A query for the named entries after a version. A writer can name an entry in order to find it again. The query returns <see cref="Names"/>.
    /// </summary>
    /// <remarks>
    /// The name is stored in the entry's nonce field. A name always contains a dot, and a random nonce never does.
    /// The field can also hold a stamp (time and author name). A stamp never counts as a name, even if it contains a dot.
    /// </remarks>
    /// <param name="Version">The version to start after; the empty version for all entries.</param>
    public sealed record NamedSince(Position Version) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var (log, before) = (target.Scope.Log, DagVersion.Empty);
            if (Version.Count > 0 && !log.TryVersion(Version, out before)) return StoreIsOlder;
            var named = new List<(string, ContentHash)>();
            foreach (int entry in log.EntriesBetween(before, log.FrontierVersion))
            {
                if (target.Scope.PayloadOf(entry).Text(GuardedObject.Nonce) is not { } name || !name.Contains('.', StringComparison.Ordinal)) continue;
                if (Stamp.Read(name) is not null) continue;
                if (!log.Includes(at, entry)) return new Names(null, Version);
                named.Add((name, log.HashOf(entry)));
            }
            return new Names(named, log.PositionOf(at));
        }
    }

    /// <summary>The result of <see cref="NamedSince"/>: the entries to which their writers gave a name in order to find them again.</summary>
    /// <param name="Entries">
    /// The names and entries, each entry after its predecessors. Null if one of the entries is not durable yet; the caller must then query again.
    /// </param>
    /// <param name="At">The version up to which the list is complete.</param>
    public sealed record Names(IReadOnlyList<(string Name, ContentHash Entry)>? Entries, Position At);

    /// <summary>The first operation of a batch. It is refused if any following operation would be refused, so all operations are written or none.</summary>
    /// <param name="Command">The first operation.</param>
    /// <param name="Following">The following operations. Each must also be valid without the first operation.</param>
    public sealed record Leading(IObjectCommand Command, IReadOnlyList<IObjectCommand> Following) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            foreach (var command in Following)
            {
                if (command.Build(target, at, author, out why) is not Literal.Map payload) return null;
                if (Validate(target, payload, at) is { } refusal) return CommandHelpers.Refuse(refusal, out why);
            }
            return Command.Build(target, at, author, out why);
        }

        private static Reject? Validate(ReplicatedObject target, Literal.Map payload, DagVersion at)
        {
            if (JsonText.Write(payload).Length > Limits.PayloadBytesMax - GuardedObject.NonceUnitsMax) return TooLong;
            if (target.Check(payload, at) is Verdict.Refused(var why)) return why;
            return target.Scope.PartialData?.CheckWritable(target, payload) ?? target.CheckPermission(payload, target.Scope.Log.FrontierVersion);
        }
    }

    /// <summary>
    /// A query for the map items with the given keys. It omits their properties, because an item can have hundreds.
    /// It returns a list of the items that exist or once existed.
    /// </summary>
    public sealed record FindBare(IReadOnlyList<string> Keys) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            // Load the map's item cache now. A later write needs it to find out whether a property is stored as "Name" or "name", for example.
            MapItems.At(target, at);
            var view = target.View(at);
            return (IReadOnlyList<StoredItem>)[.. from key in Keys
                let fields = ItemFields.Of(target, view, key)
                where fields.MayHaveExisted
                select new StoredItem(key, fields.Itself, Literal.Map.Empty)];
        }
    }

    /// <summary>A query for the stable ids of a list's items, in list order. It returns a list of <see cref="string"/>.</summary>
    /// <param name="Member">The id of the list member if the object is a space.</param>
    public sealed record GetItemNames(ContentHash? Member) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is ReplicatedSpace space && space.Settle(at).Member(Member ?? default) is ReplayedState list) (target, at) = (list.Object, list.Version);
            var view = (target as ReplicatedSequence)?.View(at);
            return (IReadOnlyList<string>)[.. Enumerable.Range(0, view?.Count ?? 0).Select(index => view!.ElementAt(index).ToString())];
        }
    }

    /// <summary>A query for list items by their stable ids. It returns the id, index and value of each item that exists.</summary>
    public sealed record FindItems(IReadOnlyList<string> Wanted) : ObjectQuery<ReplicatedSequence>
    {
        internal override object AnswerFor(ReplicatedSequence target, DagVersion at)
        {
            var view = target.View(at);
            return (IReadOnlyList<(string, int, Literal)>)[.. from name in Wanted
                let index = IndexOf(view, name)
                where index >= 0
                select (name, index, view[index])];
        }
    }

    /// <summary>Inserts items into a list, or moves one item.</summary>
    /// <param name="Items">The items to insert. If there are none, the command moves <paramref name="Old"/> instead.</param>
    /// <param name="Old">
    /// The stable id of the item that is moved or replaced. This command does not delete a replaced item; a separate operation does.
    /// </param>
    /// <param name="Index">The target index, counted without the old item. An index past the end appends. Null means the index of the old item.</param>
    public sealed record PlaceItems(IReadOnlyList<Literal> Items, string? Old, int? Index) : ObjectCommand<ReplicatedSequence>
    {
        internal override Literal.Map PayloadFor(ReplicatedSequence target, DagVersion at)
        {
            var view = target.View(at);
            int from = IndexOf(view, Old), before = Math.Min(Index ?? from, view.Count);
            if (from >= 0 && from < before && before < view.Count) before++;
            return Items.Count == 0 ? SequencePayloads.Move(view, from, before) : SequencePayloads.Insert(view, before, [.. Items]);
        }
    }

    /// <summary>
    /// A query that prepares the removal of items from a typed list. Such a list stores its order as a nested list of keys.
    /// The query looks up the given keys there, and returns each found key with a payload that deletes it.
    /// </summary>
    public sealed record PlanForget(IReadOnlyList<string> Keys) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            if (target.View(at).Child(ListMessages.Order) is not ReplicatedSequence order) return (IReadOnlyList<(string, Literal.Map)>)[];
            var (view, keys) = (order.View(at), Keys.ToHashSet(StringComparer.Ordinal));
            return (IReadOnlyList<(string, Literal.Map)>)[.. from each in view.Items().Index()
                let key = (each.Item as Literal.String)?.Value
                where key is not null && keys.Contains(key)
                select (key, RecordPayloads.Update(order.Id, SequencePayloads.Delete(view, each.Index, 1)[0]))];
        }
    }

    /// <summary>
    /// A query that looks up set elements by the hashes of their canonical JSON.
    /// It works on every set type, and returns the elements that exist as a list of <see cref="Literal"/>.
    /// </summary>
    public sealed record FindElements(IReadOnlyList<ContentHash> Hashes) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            // Use the set's own hash index if possible. Two kinds of set must be scanned instead: set types without such an index, and sets
            // shared with newer releases of the TypeScript implementation, which hash some elements differently.
            if (ReplicatedSet.In(target)?.View(at) is { } view && target.Scope.Rules.Spelling != Spelling.Rfc8785)
                return (IReadOnlyList<Literal>)[.. Hashes.Where(view.HasByHash).Select(view.ElementOf).OfType<Literal>()];
            var wanted = Hashes.ToHashSet();
            var all = (target.Description?.Value?.Invoke(target, at) as Literal.Array)?.Items.ToArray() ?? [];
            return (IReadOnlyList<Literal>)[.. all.Where(element => wanted.Contains(CanonicalJson.Hash(element)))];
        }
    }

    private static int IndexOf(SequenceView view, string? name) => ElementId.TryParse(name, out var id) && view.TryIndexOf(id, out int index) ? index : -1;

    /// <summary>The error for a version that the store does not have.</summary>
    public static readonly Reject StoreIsOlder = new(RejectCode.Declined, "the store is older than this table: it waits until peers bring the entries");

    private static readonly Reject TooLong = new(RejectCode.OverLimit, $"an operation has at most {Limits.PayloadBytesMax:N0} bytes");
}
