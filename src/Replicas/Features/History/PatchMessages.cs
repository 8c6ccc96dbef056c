using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Actors.Objects;

/// <summary>Commands that take writes back. Each comes to any number of operations, which <see cref="LocalObject"/> plans and writes in one turn.</summary>
internal static class PatchMessages
{
    /// <summary>A command that comes to a <see cref="Patch"/>. It is sent alone.</summary>
    public abstract record Patching : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why) =>
            ObjectTypes.Refuse("an undo is written alone, not as a part of something else", out why);
    }

    /// <summary>Takes back entries, in whatever order they are given. Those that have no undo are passed over.</summary>
    public sealed record Undo(IReadOnlyList<ContentHash> Entries) : Patching;

    /// <summary>Takes back the entries that a version has and an earlier one has not.</summary>
    public sealed record Revert(Position Version, Position Before) : Patching;

    /// <summary>Makes the object show what a version does.</summary>
    public sealed record Restore(Position Version) : Patching;

    /// <summary>One operation of a patch or an edit. Each object on the way to a nested one signs as its own authority asks.</summary>
    /// <remarks>It is valid without those that are sent with it. The rights to all of them are checked before the first is written.</remarks>
    public sealed record Planned(Literal.Map Payload) : IObjectCommand
    {
        /// <summary>Its action and where it is done: operations that agree in this take the same rights.</summary>
        public string Kind => Inner is { } inner ? Payload.Text("elementHash") + inner.Kind : Payload.Text("action") ?? "";

        private Planned? Inner => Payload["updatePayload"] is Literal.Map inner ? new(inner) : null;

        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            if (Inner is not { } inner) return ObjectTypes.Sign(target, Payload, at, author);
            return new ObjectMessages.Update(ContentHash.Parse(Payload.Text("elementHash")), inner).Build(target, at, author, out why);
        }
    }

    /// <summary>Those of some entries that have no undo; answers a list of <see cref="ContentHash"/>.</summary>
    public sealed record Lasting(IReadOnlyList<ContentHash> Entries) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) =>
            (IReadOnlyList<ContentHash>)[.. Entries.Where(hash => !target.Scope.Log.TryIndex(hash, out int entry) || !HasUndo(target, entry))];

        // By its tags: payloads would have to be read and decrypted.
        private static bool HasUndo(ReplicatedObject target, int entry)
        {
            var scope = target.Scope;
            bool isAboutRights = scope.TagsOf(entry, ObjectAuthority.RefVersionKey).Any() || scope.TagsOf(entry, ObjectScope.OutsideKey).Any();
            if (entry == 0 || isAboutRights || target.Description?.Patch is null) return false;
            if (scope.TagsOf(entry, ReplicatedRecord.ChildKey).Select(tag => tag.ValueAsHash).FirstOrDefault() is { } id && id != scope.Log.HashOf(entry))
                return target.Nested(id) is { } child && HasUndo(child, entry);
            return ReplicatedSet.In(target)?.Create.ContentType is null;
        }
    }
}
