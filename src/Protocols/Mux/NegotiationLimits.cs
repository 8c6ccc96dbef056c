namespace Hhs.Protocols;

/// <summary>Timeouts for the negotiation of a connection's first topic.</summary>
internal static class NegotiationLimits
{
    /// <summary>How long to wait for a topic request, or for its response, before the connection is closed.</summary>
    /// <remarks>Source: docs/protocol/topics.md#a-connection-with-an-original.</remarks>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>The delay between the accept frame and further frames to a TypeScript peer, which loses those that it reads together with it.</summary>
    /// <remarks>Source: docs/protocol/original.md#first-frames.</remarks>
    public static readonly TimeSpan AcceptHold = TimeSpan.FromMilliseconds(100);
}
