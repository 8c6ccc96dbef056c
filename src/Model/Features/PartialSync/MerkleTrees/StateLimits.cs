namespace Hhs.Model.States;

/// <summary>Bounds on states and on what peers show of them. What is beyond one is refused as <see cref="RejectCode.OverLimit"/>.</summary>
internal static class StateLimits
{
    /// <summary>Longest key of a collection, in bytes. Names of fields have 384 at most; the longest are those of collections deep inside others.</summary>
    public const int KeyBytesMax = 4096;

    /// <summary>Most items or children of a node.</summary>
    public const int NodeRecordsMax = 128;

    /// <summary>Most levels of a tree: each has at most half as many nodes as the one below, but for one.</summary>
    public const int LevelsMax = 32;

    /// <summary>Most items in one proof.</summary>
    public const int ProofItemsMax = 65_536;
}
