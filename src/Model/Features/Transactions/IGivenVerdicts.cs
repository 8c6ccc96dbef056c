using Hhs.Model.Types.Space;

namespace Hhs.Model;

/// <summary>The verdicts of one version of a space whose writes were ordered elsewhere, as in a group. They do not follow from its log.</summary>
internal interface IGivenVerdicts
{
    /// <summary>The version that has only the final entries.</summary>
    DagVersion FinalVersion { get; }

    /// <summary>True if the order lacks the entries that led to the state, so that only the states of two versions tell their difference.</summary>
    bool HasOnlyState { get; }

    /// <summary>Returns an entry's node, or null if the order lacks the entry.</summary>
    Settled<SpaceState>? Find(int entry);

    bool IsFinal(int entry);

    /// <summary>Explains a final entry that the order no longer lists. Returns null if the entry is unknown.</summary>
    Explanation? ExplainForgotten(ContentHash entry);
}
