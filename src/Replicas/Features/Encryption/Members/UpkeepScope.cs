namespace Hhs.Replicas;

/// <summary>The tasks that one run of a private object's upkeep may do.</summary>
internal enum UpkeepScope
{
    /// <summary>Keys, and all <see cref="AutomaticDecisions"/>. The log must have caught up with the peers.</summary>
    All,

    /// <summary>Only keys. The run ends with a refusal if a decision is pending, so that the caller repeats it after a sync.</summary>
    Keys,

    /// <summary>Keys, and the closing of invitations. This completes a revocation that the user has asked for.</summary>
    KeysAndClosings,
}
