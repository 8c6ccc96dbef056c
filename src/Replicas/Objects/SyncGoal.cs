namespace Hhs.Actors.Objects;

/// <summary>Goal of a wait for an object's sync.</summary>
[Flags]
internal enum SyncGoal
{
    None = 0,

    /// <summary>All is here that the connected peers have announced.</summary>
    WeHaveTheirs = 1,

    /// <summary>Connected peers show all that is here.</summary>
    PeerHasOurs = 2,

    Both = WeHaveTheirs | PeerHasOurs,
}
