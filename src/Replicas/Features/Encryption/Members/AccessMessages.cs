using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>Questions of a device whose access to a private object has ended.</summary>
internal static class AccessMessages
{
    /// <summary>A question that is answered without the changes that are only here, as far as this device can read what members have.</summary>
    /// <param name="Query">The question.</param>
    public sealed record AsMembersSee(IObjectQuery Query) : IObjectQuery
    {
        /// <inheritdoc/>
        public object Answer(ReplicatedObject target, DagVersion at) => Query.Answer(target, at);
    }
}
