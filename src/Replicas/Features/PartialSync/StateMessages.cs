using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Queries for the snapshots of an object. Source: docs/protocol/states.md.</summary>
internal static class StateMessages
{
    /// <summary>A query for the summary of the state at a version. It returns a <see cref="StateHead"/>.</summary>
    public sealed record GetHead : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            if (target.Scope.PartialData is not null) return PartialCopyError;
            if (target.Scope.ExternalPermissions is not null) return PrivateObjectError;
            if (target.SupportsSnapshots) return ObjectState.Of(target, at).Head;
            string type = Reject.Excerpt(target.TypeId);
            return new Reject(RejectCode.Unsupported, $"objects of the type '{type}' do not support signed snapshots");
        }
    }

    /// <summary>A query for the Merkle root of the state at a version. It returns a <see cref="Model.Hashing.ContentHash"/>.</summary>
    public sealed record GetRoot : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => ObjectState.Of(target, at).Head.Root;
    }

    private static readonly Reject PartialCopyError =
        new(RejectCode.Declined, "only a partial copy or a snapshot is here: computing the current state needs the object's full history");

    private static readonly Reject PrivateObjectError =
        new(RejectCode.Unsupported, "a private object has no signed snapshots: a small state can be guessed by its hash");
}
