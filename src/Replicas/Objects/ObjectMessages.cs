using System.Diagnostics.CodeAnalysis;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Actors.Objects;

/// <summary>Commands, queries and deltas for objects of every type.</summary>
public static class ObjectMessages
{
    /// <summary>Writes a ready-made payload. The payload is signed if the object has permissions.</summary>
    public sealed record Operation(Literal.Map Payload) : ObjectCommand<GuardedObject>
    {
        internal override Literal.Map PayloadFor(GuardedObject target, DagVersion at) => Payload;
    }

    /// <summary>
    /// Writes a command as of an earlier version. The command is built, validated and signed at that version. Its entry then merges with later changes.
    /// </summary>
    /// <remarks>
    /// The author needs the permission both at that version and now.
    /// An operation that affects the writes of others, such as a revocation, is refused on an earlier version.
    /// This command cannot be wrapped in another command. To write to a nested object, put the <c>Update</c> command inside this one.
    /// </remarks>
    /// <param name="Version">The version that the author saw, as reported by a query or a change. Its entries must be durable.</param>
    /// <param name="Command">The command.</param>
    public sealed record At(Position Version, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            CommandHelpers.Refuse("a version applies to a whole operation, not to a part of one", out why);

        /// <inheritdoc/>
        public object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => Command.Explain(target, at, author);
    }

    /// <summary>Writes a command with a nonce that the writer has chosen, so that the writer can find the entry again.</summary>
    /// <remarks>The set type of the TypeScript implementation has no field for a nonce, so a write to such a set gets none.</remarks>
    internal sealed record Marked(string Nonce, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            var built = Command.Build(target, at, author, out why);
            if (built is not Literal.Map payload) return built;
            var marked = payload.Without(SignedPayload.Author).Without(SignedPayload.Signature).With(GuardedObject.Nonce, Nonce);
            return target switch { GuardedObject guarded => guarded.Sign(marked, at, author), ReplicatedSpace space =>
                space.Sign(marked, at, author), _ => built };
        }

        /// <inheritdoc/>
        public object? Explain(ReplicatedObject target, DagVersion at, SecretKey author) => Command.Explain(target, at, author);
    }

    /// <summary>
    /// Queries the conflicts between concurrent writes. Returns a list of <see cref="Conflict"/>, which is empty for a type without conflicts.
    /// </summary>
    public sealed record Conflicts : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target is IConflictView view ? view.Conflicts(at, at) : (IReadOnlyList<Conflict>)[];
    }

    /// <summary>
    /// Resolves a conflict by choosing one of the concurrently written values (the candidates).
    /// It is refused if those values have changed since the conflict was read.
    /// </summary>
    public sealed record Resolve(Conflict Conflict, int Choice) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            // The conflict is in a nested object. Pass the command down one level with Update, so that each object on the way signs it as
            // its own permissions require.
            if (Conflict.Path is [var child, ..])
                return new Update(child, this with { Conflict = Conflict with { Path = [.. Conflict.Path.Skip(1)] } }).Build(target, at, author, out why);
            var now = target is IConflictView conflictView
                ? conflictView.Conflicts(at, at).FirstOrDefault(c => c.Path.Count == 0 && c.Subject == Conflict.Subject)
                : null;
            // Resolving overwrites all conflicting values.
            // So refuse if they have changed since the caller read them, or a value that the caller never saw could be lost.
            if (now is null || !now.Candidates.Select(c => c.Entry).SequenceEqual(Conflict.Candidates.Select(c => c.Entry)))
                return CommandHelpers.Refuse("the conflict has changed since it was shown: look again", out why);
            return new Operation(((IConflictView)target).Resolve(now, Choice)).Build(target, at, author, out why);
        }
    }

    /// <summary>Reports each change as the data type's <see cref="ObjectDelta"/>, with the resulting version.</summary>
    public sealed record Changes : IObjectDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            target.Delta(before, after) is { IsEmpty: false } delta ? delta with { Version = BoundedPosition(target, after) } : null;

        // Returns the version's heads, or null if there are too many.
        // A version can have tens of thousands of heads, which would not fit into a message between cluster nodes.
        internal static Position? BoundedPosition(ReplicatedObject target, DagVersion version) =>
            version.Tips.Length > Limits.PrevEntryHashesMax ? null
            : target.Scope.ExternalPermissions?.ResumePositionOf(version) ?? target.Scope.Log.PositionOf(version);
    }

    /// <summary>Reports only that the object may have changed, for subscribers that then query it themselves.</summary>
    internal sealed record Something : IMergeableDelta
    {
        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) => true;
    }

    /// <summary>Queries all changes since a version. The empty version selects all changes. Returns <see cref="Changed"/>.</summary>
    internal sealed record Since(IObjectDelta Delta, Position Version) : IObjectQuery
    {
        /// <summary>
        /// True if the caller got <c>Version</c> by reading the latest state.
        /// After its removal from a private object, a device is shown older contents in place of the latest state.
        /// With this flag, the changes are computed from those older contents.
        /// </summary>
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

    /// <summary>The result of <see cref="Since"/>: the change, or null if there is none, and the resulting version.</summary>
    internal sealed record Changed(object? Change, Position At);

    /// <summary>Queries the id of the object's type. Returns a <see cref="string"/>.</summary>
    public sealed record GetTypeId : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target.TypeId;
    }

    /// <summary>Returns the payload of the object's first entry. For a private object, the payload is decrypted.</summary>
    internal sealed record GetCreatePayload : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => target.Scope.PayloadOf(0);
    }

    /// <summary>Queries the object's contents in a form that is the same for all types. Returns a <see cref="PlainValue"/>.</summary>
    public sealed record GetValue : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => new PlainValue(target.Description?.Value?.Invoke(target, at), target.Description?.Row);
    }

    /// <summary>
    /// Writes one of the named operations of the object's type, such as <c>add</c> with the argument 5 for a counter.
    /// The operation is signed if the object has permissions.
    /// </summary>
    public sealed record Do(string Word, params IReadOnlyList<Literal> Arguments) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = new(RejectCode.InvalidOperation, $"{TypeTitles.Of(target)} has no operation '{Reject.Excerpt(Word)}', or needs several entries");
            var payloads = target.Description?.Operation(Word)?.Make([.. Arguments], target, at).ToArray();
            return payloads is [var only] ? CommandHelpers.Sign(target, only, at, author) : null;
        }
    }

    /// <summary>Runs a command on an object that is nested in a set or record.</summary>
    public sealed record Update(ContentHash Child, IObjectCommand Command) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            if (!TryGetChild(target, Child, out var child, out why)) return null;
            if (Command.Build(child, at, author, out why) is not Literal.Map payload) return null;
            return target is GuardedObject guarded ? guarded.Sign(RecordPayloads.Update(Child, payload), at, author) : SetPayloads.Update(Child, payload);
        }
    }

    /// <summary>Runs a query on an object that is nested in a set or record.</summary>
    public sealed record AskNested(ContentHash Child, IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => TryGetChild(target, Child, out var child, out var why) ? Query.Answer(child, at) : why;
    }

    /// <summary>Reports the changes of an object that is nested in a set or record.</summary>
    public sealed record ChangesNested(ContentHash Child, IObjectDelta Delta) : IObjectDelta, IMergeableDelta
    {
        IObjectDelta IMergeableDelta.Inner => Delta;

        /// <inheritdoc/>
        public object? Between(ReplicatedObject target, DagVersion before, DagVersion after) =>
            target.Scope.PartialData is null && TryGetChild(target, Child, out var child, out _) ? Delta.Between(child, before, after) : null;
    }

    /// <summary>Queries which of the given entries are in effect. Returns a list of <see cref="bool"/> in the same order.</summary>
    /// <remarks>
    /// An entry is ignored if its author concurrently lost the permission to write it.
    /// In a space, an entry is also ignored if a conflicting entry has won against it.
    /// </remarks>
    public sealed record Counting(IReadOnlyList<ContentHash> Entries) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target is ReplicatedSpace space)
            {
                var settled = space.Settle(at);
                return Entries.Select(hash => settled.VerdictOf(hash)?.IsLive != false).ToArray();
            }
            Func<int, bool>? counts = target switch
            {
                PrivateObject encrypted => encrypted.JudgeFrom(at).Counts,
                GuardedObject guarded => guarded.Counts(at),
                _ => (target as ReplicatedSet)?.Authority?.Counts(at),
            };
            return Entries.Select(hash => target.Scope.Log.TryIndex(hash, out int entry) && counts?.Invoke(entry) != false).ToArray();
        }
    }

    private static bool TryGetChild(ReplicatedObject target, ContentHash id, [NotNullWhen(true)] out ReplicatedObject? child, out Reject why)
    {
        child = null;
        if (target.Scope.PartialData is { } held) throw held.NotHeldError("the content of a nested object");
        bool found = ReplicatedSet.In(target)?.TryGetChild(id, out child) ?? (target as ReplicatedRecord)?.TryGetChild(id, out child) ?? false;
        why = found ? default : new(RejectCode.InvalidOperation, $"object {target.Id} has no nested object {id}");
        return found && child is not null;
    }
}

/// <summary>Base class of commands for one data type. The payload is signed if the object has permissions.</summary>
/// <typeparam name="T">The data type. Objects of other types refuse the command.</typeparam>
public abstract record ObjectCommand<T> : IObjectCommand where T : GuardedObject
{
    /// <inheritdoc/>
    public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
    {
        why = target is T ? default : CommandHelpers.Mismatch<T>(target);
        return target is T typed ? typed.Sign(PayloadFor(typed, at), at, author) : null;
    }

    internal abstract Literal.Map PayloadFor(T target, DagVersion at);
}

/// <summary>Base class of queries for one data type.</summary>
/// <typeparam name="T">The data type. Objects of other types refuse the query.</typeparam>
public abstract record ObjectQuery<T> : IObjectQuery where T : ReplicatedObject
{
    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at) => target is T typed ? AnswerFor(typed, at) : CommandHelpers.Mismatch<T>(target);

    internal abstract object AnswerFor(T target, DagVersion at);
}

/// <summary>The contents of an object of any type, as a JSON value.</summary>
/// <param name="Value">The value. Null if the object has none, or if its type does not provide one.</param>
/// <param name="Row">
/// What one item of the value is called in a table or export, such as <c>element</c> for a set. Null if the value is not an array of rows.
/// </param>
public sealed record PlainValue(Literal? Value, string? Row);

/// <summary>Helpers for commands and queries: signing a payload, and building refusals.</summary>
internal static class CommandHelpers
{
    public static Literal.Map Sign(ReplicatedObject target, Literal.Map payload, DagVersion at, SecretKey author) => target switch
    {
        GuardedObject guarded => guarded.Sign(payload, at, author),
        ReplicatedSet { Authority: not null } => TypeScriptSignature.Sign(payload, author, target.Scope, target.Scope.Log.PositionOf(at)),
        _ => payload,
    };

    /// <summary>Sets the reason and returns null, which is how <see cref="IObjectCommand.Build"/> refuses a command.</summary>
    public static Literal? Refuse(Reject reason, out Reject why)
    {
        why = reason;
        return null;
    }

    public static Literal? Refuse(string detail, out Reject why) => Refuse(new Reject(RejectCode.InvalidOperation, detail), out why);

    public static Reject Mismatch<T>(ReplicatedObject target)
    {
        string expected = typeof(T).Name.Replace("Replicated", "", StringComparison.Ordinal).ToLowerInvariant();
        return new(RejectCode.InvalidOperation, $"object {target.Id} is {TypeTitles.Of(target)}, not a {expected}");
    }
}
