using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Queries for a device that has lost its access to a private object.</summary>
internal static class AccessMessages
{
    /// <summary>
    /// Wraps a query from a removed device, so that it runs on the object as the remaining members see it, as far as this device can decrypt
    /// it. The result leaves out this device's own changes that the members ignore.
    /// </summary>
    /// <param name="Query">The query to answer.</param>
    public sealed record AsMembersSee(IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Query.Answer(target, at);
    }
}
