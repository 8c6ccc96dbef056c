using Hhs.Model.Types.Capabilities;

namespace Hhs.Model;

/// <summary>A grant or revoke, with its verdict: live (it counts) or void.</summary>
/// <param name="pair">The identity and capability that the operation is about.</param>
/// <param name="at">The version whose only head is the operation's entry.</param>
/// <param name="isRevoke">True for a revoke, false for a grant.</param>
internal sealed class SlotOperation(SlotPair pair, DagVersion at, bool isRevoke)
{
    public SlotPair Pair { get; } = pair;

    public DagVersion At { get; } = at;

    public int Entry { get; } = at.Tips[0];

    public bool IsRevoke { get; } = isRevoke;

    /// <summary>
    /// One query for each capability that would allow this grant or revoke, asking whether the author holds that capability.
    /// The operation takes effect if any answer is yes.
    /// </summary>
    public List<SlotQuery> Queries { get; } = [];

    /// <summary>True if the operation takes effect, false if it is ignored, and null while that is undecided.</summary>
    public bool? IsLive { get; set; }

    /// <summary>True while the operation is in the queue for evaluation.</summary>
    public bool IsQueued { get; set; }

    /// <summary>The operation's index in the list that is being searched for dependency cycles, or -1 if it is not in that list.</summary>
    public int GroupIndex { get; set; } = -1;
}

/// <summary>A pair of identity and capability, with all its grants and revokes.</summary>
internal sealed class SlotPair(string name)
{
    /// <summary>The pair's name, as returned by <see cref="ReplicatedCapabilities.PairOf"/>.</summary>
    public string Name { get; } = name;

    public List<SlotOperation> Grants { get; } = [];

    public List<SlotOperation> Revokes { get; } = [];

    /// <summary>The grants (or, in <c>LiveRevokes</c>, the revokes) that were found to take effect, in the order in which they were decided.</summary>
    public List<SlotOperation> LiveGrants { get; } = [];

    /// <inheritdoc cref="LiveGrants"/>
    public List<SlotOperation> LiveRevokes { get; } = [];

    /// <summary>The number of this pair's grants that were found to have no effect.</summary>
    public int VoidGrants { get; set; }

    /// <summary>
    /// The undecided grants and revokes that depend on this pair.
    /// For the pair of Ann and "admin", these are the operations that Ann may write if she holds "admin".
    /// </summary>
    public List<SlotOperation> Dependents { get; } = [];
}
