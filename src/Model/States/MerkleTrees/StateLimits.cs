namespace Hhs.Model;

/// <summary>Size limits for snapshots and for the proofs that peers send. Input beyond a limit is rejected.</summary>
internal static class StateLimits
{
    /// <summary>
    /// The maximum length of an item's key, in bytes. Field names need at most 384 bytes. The longest keys are the names of deeply nested collections.
    /// </summary>
    public const int KeyBytesMax = 4096;

    /// <summary>The maximum number of items or children in one tree node.</summary>
    public const int NodeRecordsMax = 128;

    /// <summary>The maximum number of levels in a tree. Each level has at most half as many nodes as the level below, plus one.</summary>
    public const int LevelsMax = 32;

    /// <summary>The maximum number of items in one proof.</summary>
    public const int ProofItemsMax = 65_536;
}
