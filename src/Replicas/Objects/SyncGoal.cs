namespace Hhs.Replicas;

/// <summary>The condition that ends a wait for an object's sync.</summary>
[Flags]
internal enum SyncGoal
{
    None = 0,

    /// <summary>This device has all entries that the connected peers have announced.</summary>
    WeHaveTheirs = 1,

    /// <summary>The connected peers have confirmed all entries of this device.</summary>
    PeerHasOurs = 2,

    Both = WeHaveTheirs | PeerHasOurs,
}
