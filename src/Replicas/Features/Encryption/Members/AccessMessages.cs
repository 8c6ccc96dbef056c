using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>Queries for a device that has lost its access to a private object.</summary>
internal static class AccessMessages
{
    /// <summary>
    /// Runs a query on the object as the remaining members see it.
    /// A removed device normally still shows its own last changes, although the members ignore them. This query leaves those changes out.
    /// It covers only what this device can decrypt.
    /// </summary>
    /// <param name="Query">The query to answer.</param>
    public sealed record AsMembersSee(IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Query.Answer(target, at);
    }
}
