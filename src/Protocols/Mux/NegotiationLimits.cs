namespace Hhs.Protocols.Mux;

/// <summary>Times of the negotiation.</summary>
[EditorBrowsable(Never)] public static class NegotiationLimits
{
    /// <summary>Longest wait for an interest, or for the answer to one; then the connection is closed.</summary>
    /// <remarks>Source: docs/protocol/topics.md#a-connection-with-an-original.</remarks>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>Longest wait for the answer of a peer that may be the original; then the connection is closed and dialled again.</summary>
    /// <remarks>It may have lost our interest for good, and never answers then. Source: docs/protocol/original.md#first-frames.</remarks>
    public static readonly TimeSpan OriginalAnswer = TimeSpan.FromMilliseconds(2500);
}
