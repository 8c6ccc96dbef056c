using Hhs.Model;
using Hhs.Model.Hashing;

namespace Hhs.Protocols.Relay;

/// <summary>Answer of a relay to a request for an object.</summary>
/// <param name="Dropped">Objects that are hosted no more from now on: they were due, and made room. Oldest first.</param>
[EditorBrowsable(Never)] public abstract record RelayVerdict(IReadOnlyList<ContentHash> Dropped)
{
    /// <summary>It is to be fetched, and is hosted from now on.</summary>
    public sealed record Accepted(IReadOnlyList<ContentHash> Dropped) : RelayVerdict(Dropped);

    /// <summary>It is hosted already.</summary>
    public sealed record Hosted() : RelayVerdict([]);

    /// <summary>It is not to be hosted.</summary>
    public sealed record Refused(Reject Why, IReadOnlyList<ContentHash> Dropped) : RelayVerdict(Dropped)
    {
        /// <summary>The limit that is reached; null for a key that is not allowed.</summary>
        internal RelayLimit? Limit { get; init; }
    }
}
