using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;
using Hhs.Model.Types.Set;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>Commands and queries for a replicated set.</summary>
public static class SetMessages
{
    /// <summary>Adds an element. With <c>Barrier</c>, the operation wins over concurrent operations on the element.</summary>
    public sealed record Add(Literal Element, bool Barrier = false) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (AsSet(target, out why) is not { } set) return null;
            // Some sets do not support barrier adds, and refuse any payload with the barrier field. So omit the field for such a set.
            // If the caller asks for a barrier anyway, keep the field, so that the set refuses the add.
            bool hasBarrierField = Barrier || set.Create.SupportBarrierAdd;
            return CommandHelpers.Sign(target, SetPayloads.Add(Element, hasBarrierField ? Barrier : null), at, author);
        }
    }

    /// <summary>
    /// Removes an element or a nested object by its hash. With <c>Barrier</c>, the operation wins over concurrent operations on the element.
    /// </summary>
    public sealed record Remove(ContentHash ElementHash, bool Barrier = false) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            AsSet(target, out why) is { } set ? CommandHelpers.Sign(target, set.CreateDelete(ElementHash, Barrier), at, author) : null;
    }

    /// <summary>Returns the command that removes an element.</summary>
    /// <remarks>
    /// The command normally identifies the element by its hash, which keeps it small between the nodes of a cluster.
    /// But the hash of a few elements depends on the protocol version. The command then carries the element itself.
    /// </remarks>
    internal static IObjectCommand RemoveAny(Literal element, bool barrier = false)
    {
        var hash = CanonicalJson.Hash(element);
        return hash == CanonicalJson.Hash(element, Spelling.Rfc8785) ? new Remove(hash, barrier) : new RemoveElement(element, barrier);
    }

    /// <summary>
    /// Removes an element by value. Use it when the element's hash depends on the set's protocol version, which is rare.
    /// With <c>Barrier</c>, the operation wins over concurrent operations on the element.
    /// </summary>
    internal sealed record RemoveElement(Literal Element, bool Barrier = false) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            AsSet(target, out why) is { } set ? new Remove(set.HashOf(Element), Barrier).Build(target, at, author, out why) : null;
    }

    /// <summary>Runs a command on a nested object.</summary>
    public sealed record Update(ContentHash Child, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            AsSet(target, out why) is null ? null : new ObjectMessages.Update(Child, Command).Build(target, at, author, out why);
    }

    /// <summary>Queries whether an element or nested object is in the set. Returns a <see cref="bool"/>.</summary>
    public sealed record Contains(ContentHash ElementHash) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => AsSet(target, out var why) is { } set ? set.View(at).HasByHash(ElementHash) : why;
    }

    /// <summary>Queries whether each of the elements is in the set. Returns a list of <see cref="bool"/>.</summary>
    internal sealed record ContainsAll(IReadOnlyList<Literal> Elements) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) =>
            AsSet(target, out var why) is { } set && set.View(at) is var view
                ? Elements.Select(element => view.HasByHash(set.HashOf(element))).ToArray() : why;
    }

    /// <summary>Queries all elements. Returns <see cref="SetContents"/>.</summary>
    public sealed record Contents : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (AsSet(target, out var why) is not { } set) return why;
            return new SetContents(set.View(at).Contents());
        }
    }

    /// <summary>Runs a query on a nested object.</summary>
    public sealed record AskNested(ContentHash Child, IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (AsSet(target, out var why) is not { } set) return why;
            if (set.Scope.PartialData is { } held) throw held.NotHeldError("the content of a nested object");
            if (set.TryGetChild(Child, out var child)) return Query.Answer(child, at);
            return new Reject(RejectCode.Declined, $"the set has no nested object {Child}");
        }
    }

    /// <summary>Reports added and removed elements as a <see cref="SetChange"/>.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after)
        {
            if (ReplicatedSet.In(target) is not { } set) return null;
            var delta = SetDelta.Between(set, before, after);
            if (delta.Added.Count + delta.Removed.Count == 0) return null;
            SetView was = set.View(before), now = set.View(after);
            return new SetChange(delta.Added.Select(e => now.ElementOf(e)!).ToArray(), delta.Removed.Select(e => was.ElementOf(e)!).ToArray())
            {
                Version = ObjectMessages.Changes.BoundedPosition(target, after),
            };
        }
    }

    private static ReplicatedSet? AsSet(ReplicatedObject target, out Reject why)
    {
        var set = ReplicatedSet.In(target);
        why = set is not null ? default : new(RejectCode.InvalidOperation, $"object {target.Id} is {TypeTitles.Of(target)}, not a set");
        return set;
    }
}

/// <summary>The elements of a set with their hashes, in ordinal order of the hashes. A nested object appears as its id and its create payload.</summary>
public sealed record SetContents([property: JsonConverter(typeof(HashedElementsConverter))] IReadOnlyList<(ContentHash Hash, Literal Element)> Elements)
{
    /// <summary>The SHA-256 hash of the canonical JSON array of the element hashes. Replicas with equal contents have the same hash.</summary>
    public ContentHash Hash => CanonicalJson.Hash(new Literal.Array([.. Elements.Select(e => (Literal)e.Hash.ToString())]));
}

/// <summary>The elements that were added and removed between two consecutive notifications.</summary>
public sealed record SetChange(IReadOnlyList<Literal> Added, IReadOnlyList<Literal> Removed)
{
    /// <summary>
    /// The set's version after this change. A subscriber can base a write on this version, so that the write applies to the state that the
    /// user sees. Null if the version has too many heads to report.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Position? Version { get; init; }
}
