namespace Hhs.Protocols;

/// <summary>Timeouts for the negotiation of a connection's first topic.</summary>
internal static class NegotiationLimits
{
    /// <summary>How long to wait for a topic request, or for its response, before the connection is closed.</summary>
    /// <remarks>Source: docs/protocol/topics.md#a-connection-with-an-original.</remarks>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for the response of a TypeScript peer before the connection is closed and dialled again.</summary>
    /// <remarks>Such a peer can lose the topic request, and then never responds. Source: docs/protocol/original.md#first-frames.</remarks>
    public static readonly TimeSpan OriginalAnswer = TimeSpan.FromMilliseconds(2500);
}
