using Hhs.Model.Types.Space;

namespace Hhs.Groups;

/// <summary>One version of a view: an order of writes, their verdicts, and the resulting items. Later changes do not affect it.</summary>
internal sealed class ViewFrame : IGivenVerdicts
{
    /// <param name="log">The log.</param>
    /// <param name="version">The heads, of which the last is the frame's marker.</param>
    /// <param name="last">The last node of the order.</param>
    /// <param name="state">The state after that node.</param>
    /// <param name="final">The frame that has only the final writes, or null if this is it.</param>
    public ViewFrame(ViewLog log, DagVersion version, Settled<SpaceState> last, GroupSpaceState state, ViewFrame? final)
    {
        (Log, Version, Final) = (log, version, final ?? this);
        Settlement = new(log.Space.Space, version, last, state) { Given = this };
    }

    public ViewLog Log { get; }

    public DagVersion Version { get; }

    public ViewFrame Final { get; }

    public Settlement Settlement { get; }

    /// <summary>The value of <see cref="KnownWrites.VerdictCount"/> for this frame.</summary>
    public long VerdictCount { get; init; }

    /// <summary>For a frame that stands for a version of another log, that version. Otherwise null.</summary>
    public Baseline? Source { get; init; }

    /// <summary>The number of the entry that stands for this frame.</summary>
    public int Marker => Version.Tips[^1];

    public ReplicatedSpace Space => Settlement.Space;

    public Position Position => Space.Scope.Log.PositionOf(Version);

    public Baseline Baseline => field ??= new(Position, CopyState(), this);

    public GroupItems Items => field ??= GroupItems.Of(Baseline.State.Rules, Baseline.State.Maps);

    public DagVersion FinalVersion => Final.Version;

    public bool HasOnlyState => Source is not null;

    public Settled<SpaceState>? Find(int entry)
    {
        if (entry > 0 && Log.IsLatest(this)) return Log.WriteAt(entry)?.Node;
        var node = Settlement.Last;
        while (node is not null && node.Entry != entry) node = node.Before;
        return node;
    }

    public bool IsFinal(int entry) => entry == 0 || Log.WriteAt(entry)?.FinalFrom <= Marker;

    public Explanation? ExplainForgotten(ContentHash entry) => Log.ExplainForgotten(entry);

    private ShownState CopyState()
    {
        var state = (GroupSpaceState)Settlement.State;
        return new(state.Rules, [.. state.Members.Select(map => (Log.Space.MemberAt(map.Key).Name, (ItemMap)map.Value))]);
    }
}
