using Hhs.Model.Identity;

namespace Hhs.Peer.Sessions;

/// <summary>Way in which a connection came about.</summary>
/// <param name="Dialled">Who must be there, for the side that begins; null for the other.</param>
internal sealed record Way(KeyId? Dialled)
{
    /// <summary>Where he was dialled; null where that is not known.</summary>
    public string? Address { get; init; }

    /// <summary>Whether a relay passes on what is said.</summary>
    public bool IsThroughDoor { get; init; }

    /// <summary>What he is asked for; null for all that is offered to him.</summary>
    public IReadOnlyCollection<string>? Wanted { get; init; }
}
