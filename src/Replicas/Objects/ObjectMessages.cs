using System.Diagnostics.CodeAnalysis;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Sealed;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Commands, questions and deltas for objects of every type.</summary>
public static class ObjectMessages
{
    /// <summary>An operation whose payload is made already; it is signed where the object has an authority.</summary>
    public sealed record Operation(Literal.Map Payload) : ObjectCommand<GuardedObject>
    {
        internal override Literal.Map PayloadFor(GuardedObject target, DagVersion at) => Payload;
    }

    /// <summary>An operation of somebody who saw the object at a version: it is made, judged and signed there, and merges with what came meanwhile.</summary>
    /// <remarks>
    /// The author needs the right to it at that version, and now. An operation that decides about others' writes, such as a revocation, is refused there.
    /// It goes around the whole operation: on a nested object, around the one on the root.
    /// </remarks>
    /// <param name="Version">Durable entries, as answers and changes name them.</param>
    /// <param name="Command">The operation.</param>
    public sealed record At(Position Version, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            ObjectTypes.Refuse("a version applies to a whole operation, not to a part of one", out why);

        /// <inheritdoc/>
        public object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => Command.Explain(target, at, author);
    }

    /// <summary>An operation with a nonce that its writer has chosen, to find it again.</summary>
    /// <remarks>The original's sets have no room for a nonce, so there it is left out.</remarks>
    internal sealed record Marked(string Nonce, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            var built = Command.Build(target, at, author, out why);
            if (built is not Literal.Map payload) return built;
            var marked = payload.Without(SignedPayload.Author).Without(SignedPayload.Signature).With(GuardedObject.Nonce, Nonce);
            return target switch { GuardedObject ours => ours.Sign(marked, at, author), ReplicatedSpace space => space.Sign(marked, at, author), _ => built };
        }

        /// <inheritdoc/>
        public object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => Command.Explain(target, at, author);
    }

    /// <summary>What concurrent operations disagree about; answers a list of <see cref="Conflict"/>, empty where nothing ever does.</summary>
    public sealed record Conflicts : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target is IConflictView view ? view.Conflicts(at, at) : (IReadOnlyList<Conflict>)[];
    }

    /// <summary>Settles a conflict as it was shown; refused if it is another one by now.</summary>
    public sealed record Resolve(Conflict Conflict, int Choice) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            // Each object on the way to a nested one signs as its own authority asks.
            if (Conflict.Path is [var child, ..])
                return new Update(child, this with { Conflict = Conflict with { Path = [.. Conflict.Path.Skip(1)] } }).Build(target, at, author, out why);
            var now = target is IConflictView open ? open.Conflicts(at, at).FirstOrDefault(c => c.Path.Count == 0 && c.Subject == Conflict.Subject) : null;
            // Settling overrides every candidate: also one that whoever chose has not seen.
            if (now is null || !now.Candidates.Select(c => c.Entry).SequenceEqual(Conflict.Candidates.Select(c => c.Entry)))
                return ObjectTypes.Refuse("the conflict has changed since it was shown: look again", out why);
            return new Operation(((IConflictView)target).Resolve(now, Choice)).Build(target, at, author, out why);
        }
    }

    /// <summary>What changed, as the type tells it: an <see cref="ObjectDelta"/>, with its version.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            target.Delta(before, after) is { IsEmpty: false } delta ? delta with { Version = Told(target, after) } : null;

        // In a cluster a message has no room for tens of thousands of names.
        internal static Position? Told(ReplicatedObject target, DagVersion version) =>
            version.Tips.Length > Limits.PrevEntryHashesMax ? null : target.Scope.Log.PositionOf(version);
    }

    /// <summary>News that something changed, for who looks by himself.</summary>
    internal sealed record Something : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) => true;
    }

    /// <summary>A question for all changes since a version, the empty one for all that there is; answers <see cref="Changed"/>.</summary>
    internal sealed record Since(IObjectDelta Delta, Position Version) : IObjectQuery
    {
        /// <summary>Whether the version was the frontier here. A device that was removed at that time showed an earlier one.</summary>
        public bool WasFrontier { get; init; }

        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var before = DagVersion.Empty;
            return Version.Count == 0 || target.Scope.Log.TryVersion(Version, out before)
                ? new Changed(Delta.Between(target, before, at), target.Scope.Log.PositionOf(at))
                : new Reject(RejectCode.Declined, $"object {target.Id} has no such version here: the store may be older than the caller. Read all of it again");
        }
    }

    /// <summary>The change, null where there is none to tell of, and the version that it leads to.</summary>
    internal sealed record Changed(object? Change, Position At);

    /// <summary>The id of an object's type; answers <see cref="string"/>.</summary>
    public sealed record GetTypeId : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target.TypeId;
    }

    /// <summary>What an object shows, as its type describes it; answers <see cref="PlainValue"/>.</summary>
    public sealed record GetValue : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new PlainValue(target.Description?.Value?.Invoke(target, at), target.Description?.Row);
    }

    /// <summary>An operation in the words of the object's type, such as <c>add</c> with 5; signed where the object has an authority.</summary>
    public sealed record Do(string Word, params IReadOnlyList<Literal> Arguments) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = new(RejectCode.InvalidOperation, $"a {Reject.Excerpt(target.TypeId)} has no operation '{Reject.Excerpt(Word)}', or takes several for that");
            var payloads = target.Description?.Operation(Word)?.Make([.. Arguments], target, at).ToArray();
            return payloads is [var only] ? ObjectTypes.Sign(target, only, at, author) : null;
        }
    }

    /// <summary>An operation on an object nested in a set or record.</summary>
    public sealed record Update(ContentHash Child, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (!TryGetChild(target, Child, out var child, out why)) return null;
            if (Command.Build(child, at, author, out why) is not Literal.Map payload) return null;
            return target is GuardedObject ours ? ours.Sign(RecordPayloads.Update(Child, payload), at, author) : SetPayloads.Update(Child, payload);
        }
    }

    /// <summary>A question about an object nested in a set or record.</summary>
    public sealed record AskNested(ContentHash Child, IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => TryGetChild(target, Child, out var child, out var why) ? Query.Answer(child, at) : why;
    }

    /// <summary>What changed in an object nested in a set or record.</summary>
    public sealed record ChangesNested(ContentHash Child, IObjectDelta Delta) : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            target.Scope.Held is null && TryGetChild(target, Child, out var child, out _) ? Delta.Between(child, before, after) : null;
    }

    /// <summary>Which entries count in the view of what is known here; answers a list of <see cref="bool"/> in the order asked.</summary>
    /// <remarks>
    /// An entry does not count if its author has lost the right concurrently. In a space it also does not count if another entry has won against it.
    /// </remarks>
    public sealed record Counting(IReadOnlyList<ContentHash> Entries) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is ReplicatedSpace space)
            {
                var settled = space.Settle(at);
                return (IReadOnlyList<bool>)[.. Entries.Select(hash => settled.VerdictOf(hash)?.IsLive != false)];
            }
            Func<int, bool>? counts = target switch
            {
                SealedObject closed => closed.JudgeFrom(at).Counts,
                GuardedObject ours => ours.Counts(at),
                _ => (target as ReplicatedSet)?.Authority?.Counts(at),
            };
            return (IReadOnlyList<bool>)[.. Entries.Select(hash => target.Scope.Log.TryIndex(hash, out int entry) && counts?.Invoke(entry) != false)];
        }
    }

    private static bool TryGetChild(ReplicatedObject target, ContentHash id, [NotNullWhen(true)] out ReplicatedObject? child, out Reject why)
    {
        child = null;
        if (target.Scope.Held is { } held) throw held.Missing("what a nested object has");
        bool found = ReplicatedSet.In(target)?.TryGetChild(id, out child) ?? (target as ReplicatedRecord)?.TryGetChild(id, out child) ?? false;
        why = found ? default : new(RejectCode.InvalidOperation, $"object {target.Id} has no nested object {id}");
        return found && child is not null;
    }
}

/// <summary>An operation on an object of one type, signed where the object has an authority.</summary>
/// <typeparam name="T">The type; other objects refuse the command.</typeparam>
public abstract record ObjectCommand<T> : IObjectCommand where T : GuardedObject
{
    /// <inheritdoc/>
    public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
    {
        why = target is T ? default : ObjectTypes.Mismatch<T>(target);
        return target is T own ? own.Sign(PayloadFor(own, at), at, author) : null;
    }

    internal abstract Literal.Map PayloadFor(T target, DagVersion at);
}

/// <summary>A question about an object of one type.</summary>
/// <typeparam name="T">The type; other objects refuse the question.</typeparam>
public abstract record ObjectQuery<T> : IObjectQuery where T : ReplicatedObject
{
    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at) => target is T own ? AnswerFor(own, at) : ObjectTypes.Mismatch<T>(target);

    internal abstract object AnswerFor(T target, DagVersion at);
}

/// <summary>Contents of an object, as it shows them.</summary>
/// <param name="Value">Its value; null for nothing, or where its type does not say.</param>
/// <param name="Row">What each item of an array is called; null where the value has no rows.</param>
public sealed record PlainValue(Literal? Value, string? Row);

internal static class ObjectTypes
{
    public static Literal.Map Sign(ReplicatedObject target, Literal.Map payload, DagVersion at, SecretKey author) => target switch
    {
        GuardedObject ours => ours.Sign(payload, at, author),
        ReplicatedSet { Authority: not null } => OriginalSignature.Sign(payload, author, target.Scope, target.Scope.Log.PositionOf(at)),
        _ => payload,
    };

    /// <summary>The answer of a command that builds nothing, with its reason.</summary>
    public static Literal? Refuse(Reject reason, out Reject why)
    {
        why = reason;
        return null;
    }

    public static Literal? Refuse(string detail, out Reject why) => Refuse(new Reject(RejectCode.InvalidOperation, detail), out why);

    public static Reject Mismatch<T>(ReplicatedObject target)
    {
        string expected = typeof(T).Name.Replace("Replicated", "", StringComparison.Ordinal).ToLowerInvariant();
        return new(RejectCode.InvalidOperation, $"object {target.Id} is a {Reject.Excerpt(target.TypeId)}, not a {expected}");
    }
}
