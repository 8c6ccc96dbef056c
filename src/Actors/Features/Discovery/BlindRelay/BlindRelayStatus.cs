using Hhs.Actors.Mesh;

namespace Hhs.Actors;

/// <summary>Published on the event stream when this node becomes reachable through a blind relay, and when registering at the relay fails.</summary>
/// <param name="Relay">The relay's address.</param>
/// <param name="Error">The human-readable reason why the node is unreachable. Null if the node is reachable.</param>
/// <param name="Why">The reason why the connection was rejected. Null if there was no rejection, such as when the relay was unreachable.</param>
internal sealed record BlindRelayStatus(PeerAddress Relay, string? Error, Reject? Why = null)
{
    /// <summary>Returns a message for the node's operator.</summary>
    public override string ToString()
    {
        if (Error is null) return $"peers can reach this node through the relay {Relay.Endpoint.OriginalString} again";
        string advice = Why?.Code == RejectCode.UnexpectedRemote
            ? "Take the address that 'hhs relay' shows there now"
            : "It is tried again. If that does not help, compare the address with what 'hhs relay' shows there";
        return $"peers cannot reach this node through the relay {Relay.Endpoint.OriginalString}: {Error.TrimEnd('.')}. {advice}";
    }
}
