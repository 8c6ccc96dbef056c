using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Queries for a device that has lost its access to a private object.</summary>
internal static class AccessMessages
{
    /// <summary>
    /// Query that is answered as the members see the object: without changes that exist only locally, and as far as this device can decrypt.
    /// </summary>
    /// <param name="Query">The query to answer.</param>
    public sealed record AsMembersSee(IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Query.Answer(target, at);
    }
}
