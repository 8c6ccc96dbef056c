using Hhs.Actors.Mesh;
using Hhs.Model;

namespace Hhs.Actors.BlindRelay;

/// <summary>Published on the event stream when a relay begins to pass callers on to this node, and when it does not.</summary>
/// <param name="Relay">The relay.</param>
/// <param name="Trouble">Why nobody gets through, for a person; null if callers do.</param>
/// <param name="Why">What was wrong with the relay; null where it could not be reached.</param>
internal sealed record BlindRelayStatus(PeerAddress Relay, string? Trouble, Reject? Why = null)
{
    /// <summary>What to tell a person who runs the node.</summary>
    public override string ToString()
    {
        if (Trouble is null) return $"peers can reach this node through the relay {Relay.Endpoint.OriginalString} again";
        string advice = Why?.Code == RejectCode.UnexpectedRemote
            ? "Take the address that 'hhs relay' shows there now"
            : "It is tried again. If that does not help, compare the address with what 'hhs relay' shows there";
        return $"peers cannot reach this node through the relay {Relay.Endpoint.OriginalString}: {Trouble.TrimEnd('.')}. {advice}";
    }
}
