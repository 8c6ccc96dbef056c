using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.States;
using Hhs.Protocols.Sync;

namespace Hhs.Protocols.Parts;

/// <summary>State of one peer that shows parts.</summary>
internal sealed class PartPeer(PeerId id, KeyId? keyId)
{
    public PeerId Id { get; } = id;

    /// <summary>The key that it has proven to have.</summary>
    public KeyId? KeyId { get; } = keyId;

    /// <summary>When it got its place.</summary>
    public TimeSpan JoinedAt { get; init; }

    /// <summary>When it was last told that a part is here, and asked for its claims.</summary>
    public TimeSpan GreetedAt { get; set; }

    /// <summary>Holds a part as well: what it sends may be news, but it is asked for nothing.</summary>
    public bool IsPart { get; set; }

    /// <summary>Its newest claim.</summary>
    public StateClaim? Claim { get; private set; }

    /// <summary>The root of what that claims.</summary>
    public ContentHash ClaimRoot { get; private set; }

    /// <summary>Roots of the states that it claimed lately, and has not declined to show.</summary>
    public List<ContentHash> States { get; } = [];

    /// <summary>The latest frontier that it told.</summary>
    public Position Announced { get; set; } = Position.Empty;

    public int Charged { get; set; }

    public int Failures { get; set; }

    /// <summary>What it has had us do for nothing.</summary>
    public VainWork Vain { get; init; } = new();

    /// <summary>Not asked for anything before this time.</summary>
    public TimeSpan NotBefore { get; set; }

    /// <summary>Bytes sent and not drained.</summary>
    public int InFlight { get; set; }

    /// <summary>How far it has been told that we have come.</summary>
    public Position? Stood { get; set; }

    /// <summary>Entries of our own that it has been sent.</summary>
    public HashSet<ContentHash> Given { get; } = [];

    /// <summary>When it is sent them again, or asked again for its claim, if that was in vain.</summary>
    public TimeSpan AgainAt { get; set; }

    public TimeSpan AgainAfter { get; set; }

    public void Claims(StateClaim claim)
    {
        (Claim, ClaimRoot) = (claim, claim.Head.Root);
        States.Remove(ClaimRoot);
        States.Add(ClaimRoot);
        if (States.Count > StatesMax) States.RemoveAt(0);
    }

    private const int StatesMax = 16;
}
