using Hhs.Protocols.Relay;

namespace Hhs.Protocols;

/// <summary>A relay's decision about a request to host an object.</summary>
/// <param name="Dropped">The expired objects that were dropped to free capacity, oldest first.</param>
internal abstract record RelayVerdict(IReadOnlyList<ContentHash> Dropped)
{
    /// <summary>The request is accepted. The relay must fetch the object, and hosts it from now on.</summary>
    public sealed record Accepted(IReadOnlyList<ContentHash> Dropped) : RelayVerdict(Dropped);

    /// <summary>The object is already hosted.</summary>
    public sealed record Hosted() : RelayVerdict([]);

    /// <summary>The request is refused.</summary>
    public sealed record Refused(Reject Why, IReadOnlyList<ContentHash> Dropped) : RelayVerdict(Dropped)
    {
        /// <summary>The limit that was reached, or null if the key is not on the allow list.</summary>
        internal RelayLimit? Limit { get; init; }
    }
}
