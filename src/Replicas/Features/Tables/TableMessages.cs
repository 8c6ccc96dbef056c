using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Members;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Collections;

/// <summary>Commands and questions of SQL tables that take edits. Source: docs/tables.md.</summary>
internal static class TableMessages
{
    /// <summary>The entries since a version whose writers have named them; answers <see cref="Names"/>.</summary>
    /// <remarks>A name is a nonce with a point in it. Random nonces have none, but a writer's name in a stamp can.</remarks>
    /// <param name="Version">The version; the empty one for all entries.</param>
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

    /// <summary>Named entries.</summary>
    /// <param name="Entries">Each comes after its predecessors. Null while one of them is on its way to the store: ask again.</param>
    /// <param name="At">The version up to which they are all.</param>
    public sealed record Names(IReadOnlyList<(string Name, ContentHash Entry)>? Entries, Position At);

    /// <summary>An operation that is refused if one of those that follow it would be. So all of them are written, or none.</summary>
    /// <param name="Command">The operation.</param>
    /// <param name="Following">The others. Each of them is possible without it, too.</param>
    public sealed record Leading(IObjectCommand Command, IReadOnlyList<IObjectCommand> Following) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            foreach (var command in Following)
            {
                if (command.Build(target, at, author, out why) is not Literal.Map payload) return null;
                if (WhyNot(target, payload, at) is { } refusal) return ObjectTypes.Refuse(refusal, out why);
            }
            return Command.Build(target, at, author, out why);
        }

        private static Reject? WhyNot(ReplicatedObject target, Literal.Map payload, DagVersion at)
        {
            if (JsonText.Write(payload).Length > Limits.PayloadBytesMax - GuardedObject.NonceUnitsMax) return TooLong;
            if (target.Check(payload, at) is Verdict.Refused(var why)) return why;
            return target.Scope.Held?.WhyNotWritten(target, payload) ?? target.WhyNotAllowed(payload, target.Scope.Log.FrontierVersion);
        }
    }

    /// <summary>Items of a map without their properties, which can be hundreds; answers a list of those that are there, or were.</summary>
    public sealed record FindBare(IReadOnlyList<string> Keys) : ObjectQuery<ReplicatedRecord>
    {
        internal override object AnswerFor(ReplicatedRecord target, DagVersion at)
        {
            MapItems.At(target, at);   // a write looks there for the spellings of properties
            var view = target.View(at);
            return (IReadOnlyList<StoredItem>)[.. from key in Keys
                let fields = ItemFields.Of(target, view, key)
                where fields.WasThere
                select new StoredItem(key, fields.Itself, Literal.Map.Empty)];
        }
    }

    /// <summary>The lasting names of a sequence's items, in their order; answers a list of <see cref="string"/>.</summary>
    /// <param name="Member">The member, where the object is a space.</param>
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

    /// <summary>Items of a sequence by their lasting names; answers a list of name, index and item, of those that are there.</summary>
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

    /// <summary>Inserts items into a sequence, or moves one.</summary>
    /// <param name="Items">The items; none to move <paramref name="Old"/>.</param>
    /// <param name="Old">The lasting name of the item that they replace. It counts as gone, and another operation deletes it.</param>
    /// <param name="Index">Their index, past the end for the end; null for that of the old item.</param>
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

    /// <summary>The operations that take keys out of a list's order; answers a list of key and payload, of those that are in it.</summary>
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

    /// <summary>Elements of any set by the hashes of their canonical texts; answers a list of <see cref="Literal"/>, of those that are there.</summary>
    public sealed record FindElements(IReadOnlyList<ContentHash> Hashes) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            // Sets of newer originals know some elements by other hashes, and sets of other types by none.
            if (ReplicatedSet.In(target)?.View(at) is { } view && target.Scope.Rules.Spelling != Spelling.Rfc8785)
                return (IReadOnlyList<Literal>)[.. Hashes.Where(view.HasByHash).Select(view.ElementOf).OfType<Literal>()];
            var wanted = Hashes.ToHashSet();
            var all = (target.Description?.Value?.Invoke(target, at) as Literal.Array)?.Items.ToArray() ?? [];
            return (IReadOnlyList<Literal>)[.. all.Where(element => wanted.Contains(CanonicalJson.Hash(element)))];
        }
    }

    private static int IndexOf(SequenceView view, string? name) => ElementId.TryParse(name, out var id) && view.TryIndexOf(id, out int index) ? index : -1;

    /// <summary>Refusal of a version that the store lacks.</summary>
    public static readonly Reject StoreIsOlder = new(RejectCode.Declined, "the store is older than this table: it waits until peers bring the entries");

    private static readonly Reject TooLong = new(RejectCode.OverLimit, $"an operation has at most {Limits.PayloadBytesMax:N0} bytes");
}
