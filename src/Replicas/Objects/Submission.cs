using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>The idempotency key of a stored form that a page sends to a group. Only the first attempt that writes can go on writing.</summary>
/// <remarks>As a query, it answers whether another attempt has written.</remarks>
/// <param name="Id">The same for all attempts, in all tabs and visits.</param>
/// <param name="Attempt">A random text.</param>
internal sealed record Submission(string Id, string Attempt) : IObjectQuery
{
    /// <inheritdoc/>
    public object Answer(ReplicatedObject target, DagVersion at) => new Reject(RejectCode.InvalidOperation, $"object {target.Id} is not a group");
}
