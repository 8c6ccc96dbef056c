using System.Text.Json.Serialization;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Json.Converters;
using Hhs.Model.Types;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Objects;

/// <summary>Commands and questions for a replicated set.</summary>
public static class SetMessages
{
    /// <summary>Adds an element, as a barrier where asked for.</summary>
    public sealed record Add(Literal Element, bool Barrier = false) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (AsSet(target, out why) is not { } set) return null;
            bool isSaid = Barrier || set.Create.SupportBarrierAdd;   // a set without barriers has no such field, and refuses one that is asked for
            return ObjectTypes.Sign(target, SetPayloads.Add(Element, isSaid ? Barrier : null), at, author);
        }
    }

    /// <summary>Removes an element (or a nested object) by its hash, as a barrier where asked for.</summary>
    public sealed record Remove(ContentHash ElementHash, bool Barrier = false) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            AsSet(target, out why) is { } set ? ObjectTypes.Sign(target, set.DeleteOf(ElementHash, Barrier), at, author) : null;
    }

    /// <summary>The command that removes an element.</summary>
    /// <remarks>Most elements have one hash by all rules, and older nodes of a cluster know removal by hash alone.</remarks>
    internal static IObjectCommand RemoveAny(Literal element, bool barrier = false)
    {
        var hash = CanonicalJson.Hash(element);
        return hash == CanonicalJson.Hash(element, Spelling.Rfc8785) ? new Remove(hash, barrier) : new RemoveElement(element, barrier);
    }

    /// <summary>Removes an element, as a barrier where asked for. Its hash depends on the rules that the set follows.</summary>
    internal sealed record RemoveElement(Literal Element, bool Barrier = false) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            AsSet(target, out why) is { } set ? new Remove(set.HashOf(Element), Barrier).Build(target, at, author, out why) : null;
    }

    /// <summary>An operation on a nested object.</summary>
    public sealed record Update(ContentHash Child, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            AsSet(target, out why) is null ? null : new ObjectMessages.Update(Child, Command).Build(target, at, author, out why);
    }

    /// <summary>Whether an element (or nested object) is in the set; answers <see cref="bool"/>.</summary>
    public sealed record Contains(ContentHash ElementHash) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => AsSet(target, out var why) is { } set ? set.View(at).HasByHash(ElementHash) : why;
    }

    /// <summary>Whether each of some elements is in the set; answers a list of <see cref="bool"/>.</summary>
    internal sealed record ContainsAll(IReadOnlyList<Literal> Elements) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) =>
            AsSet(target, out var why) is { } set && set.View(at) is var view
                ? (IReadOnlyList<bool>)[.. Elements.Select(element => view.HasByHash(set.HashOf(element)))] : why;
    }

    /// <summary>All elements; answers <see cref="SetContents"/>.</summary>
    public sealed record Contents : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (AsSet(target, out var why) is not { } set) return why;
            return new SetContents(set.View(at).Contents());
        }
    }

    /// <summary>A question about a nested object.</summary>
    public sealed record AskNested(ContentHash Child, IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (AsSet(target, out var why) is not { } set) return why;
            if (set.Scope.Held is { } held) throw held.Missing("what a nested object has");
            if (set.TryGetChild(Child, out var child)) return Query.Answer(child, at);
            return new Reject(RejectCode.Declined, $"the set has no nested object {Child}");
        }
    }

    /// <summary>Which elements came and went; tells <see cref="SetChange"/>.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (ReplicatedSet.In(target) is not { } set) return null;
            var delta = SetDelta.Between(set, before, after);
            if (delta.Added.Count + delta.Removed.Count == 0) return null;
            SetView was = set.View(before), now = set.View(after);
            return new SetChange([.. delta.Added.Select(e => now.ElementOf(e)!)], [.. delta.Removed.Select(e => was.ElementOf(e)!)])
            {
                Version = ObjectMessages.Changes.Told(target, after),
            };
        }
    }

    private static ReplicatedSet? AsSet(ReplicatedObject target, out Reject why)
    {
        var set = ReplicatedSet.In(target);
        why = set is not null ? default : new(RejectCode.InvalidOperation, $"object {target.Id} is a {Reject.Excerpt(target.TypeId)}, not a set");
        return set;
    }
}

/// <summary>The elements of a set with their hashes (of nested objects: ids and create payloads), in ordinal order of the hashes.</summary>
public sealed record SetContents([property: JsonConverter(typeof(HashedElementsConverter))] IReadOnlyList<(ContentHash Hash, Literal Element)> Elements)
{
    /// <summary>SHA-256 over the canonical JSON array of the hashes: equal for replicas with equal contents.</summary>
    public ContentHash Hash => CanonicalJson.Hash(new Literal.Array([.. Elements.Select(e => (Literal)e.Hash.ToString())]));
}

/// <summary>Elements that came and went between two states that were shown one after the other.</summary>
public sealed record SetChange(IReadOnlyList<Literal> Added, IReadOnlyList<Literal> Removed)
{
    /// <summary>The version that has changed to this, for who writes on what was shown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Position? Version { get; init; }
}
