namespace Hhs.Model.Types.Capabilities;

/// <summary>Grant or revoke, and whether it is live.</summary>
/// <param name="pair">What it grants or revokes.</param>
/// <param name="at">The entry, as a version.</param>
/// <param name="isRevoke">Whether it is a revoke.</param>
internal sealed class SlotOperation(SlotPair pair, DagVersion at, bool isRevoke)
{
    public SlotPair Pair { get; } = pair;

    public DagVersion At { get; } = at;

    public int Entry { get; } = at.Tips[0];

    public bool IsRevoke { get; } = isRevoke;

    /// <summary>Whether its author holds one of the capabilities that manage its own: it is live if the answer to one is yes.</summary>
    public List<SlotQuestion> Asks { get; } = [];

    /// <summary>The verdict; null as long as it is open.</summary>
    public bool? IsLive { get; set; }

    /// <summary>Whether it waits to be looked at.</summary>
    public bool IsQueued { get; set; }

    /// <summary>Its place in the group that is being looked at; -1 for none.</summary>
    public int Place { get; set; } = -1;
}

/// <summary>Identity and capability, with all grants and revokes.</summary>
internal sealed class SlotPair(string name)
{
    /// <summary>See <see cref="ReplicatedCapabilities.PairOf"/>.</summary>
    public string Name { get; } = name;

    public List<SlotOperation> Grants { get; } = [];

    public List<SlotOperation> Revokes { get; } = [];

    /// <summary>The live ones, in the order in which they were found to be.</summary>
    public List<SlotOperation> LiveGrants { get; } = [];

    /// <inheritdoc cref="LiveGrants"/>
    public List<SlotOperation> LiveRevokes { get; } = [];

    /// <summary>How many grants are void.</summary>
    public int VoidGrants { get; set; }

    /// <summary>Operations without a verdict that ask about this.</summary>
    public List<SlotOperation> Askers { get; } = [];
}
