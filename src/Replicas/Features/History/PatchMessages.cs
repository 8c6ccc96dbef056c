using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>
/// Commands for undo, revert and restore. Each expands to any number of operations, which <see cref="LocalObject"/> plans and writes without interruption.
/// </summary>
internal static class PatchMessages
{
    /// <summary>
    /// A command that reverts earlier changes by writing a <see cref="Patch"/> (a list of inverse operations). It cannot be combined with other commands.
    /// </summary>
    public abstract record Patching : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            CommandHelpers.Refuse("an undo cannot be combined with other commands", out why);
    }

    /// <summary>Reverts entries, which may be given in any order. Entries that do not support undo are skipped.</summary>
    public sealed record Undo(IReadOnlyList<ContentHash> Entries) : Patching;

    /// <summary>Reverts the entries that are in <c>Version</c> but not in <c>Before</c>.</summary>
    public sealed record Revert(Position Version, Position Before) : Patching;

    /// <summary>Restores the object's contents to those of a version.</summary>
    public sealed record Restore(Position Version) : Patching;

    /// <summary>A command that writes a ready-made payload, as one operation of an undo or an edit.</summary>
    /// <remarks>
    /// If the payload is for a nested object, it is wrapped once for each enclosing object.
    /// Each wrapper is signed if its object's permissions require that. The operation does not depend on the other operations of its batch.
    /// The permissions for the whole batch are checked before the first write.
    /// </remarks>
    public sealed record Planned(Literal.Map Payload) : IObjectCommand
    {
        /// <summary>
        /// A text that identifies the operation's action and the nested object that it targets. Operations with the same text need the same permissions.
        /// </summary>
        public string Kind => Inner is { } inner ? Payload.Text("elementHash") + inner.Kind : Payload.Text("action") ?? "";

        private Planned? Inner => Payload["updatePayload"] is Literal.Map inner ? new(inner) : null;

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            if (Inner is not { } inner) return CommandHelpers.Sign(target, Payload, at, author);
            return new ObjectMessages.Update(ContentHash.Parse(Payload.Text("elementHash")), inner).Build(target, at, author, out why);
        }
    }

    /// <summary>A query that returns those of the given entries that cannot be undone, as a list of <see cref="ContentHash"/>.</summary>
    public sealed record Lasting(IReadOnlyList<ContentHash> Entries) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) =>
            (IReadOnlyList<ContentHash>)[.. Entries.Where(hash => !target.Scope.Log.TryIndex(hash, out int entry) || !HasUndo(target, entry))];

        // Returns whether an entry can be undone. It decides from the entry's index tags alone, which avoids reading and decrypting the payload.
        private static bool HasUndo(ReplicatedObject target, int entry)
        {
            var scope = target.Scope;
            bool isAboutRights = scope.TagsOf(entry, ObjectAuthority.RefVersionKey).Any() || scope.TagsOf(entry, ObjectScope.ExternalPermissionsKey).Any();
            if (entry == 0 || isAboutRights || target.Description?.Patch is null) return false;
            if (scope.TagsOf(entry, ReplicatedRecord.ChildKey).Select(tag => tag.ValueAsHash).FirstOrDefault() is { } id && id != scope.Log.HashOf(entry))
                return target.FindNested(id) is { } child && HasUndo(child, entry);
            return ReplicatedSet.In(target)?.Create.ContentType is null;
        }
    }
}
