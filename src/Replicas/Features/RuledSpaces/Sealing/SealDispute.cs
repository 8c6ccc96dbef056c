using Hhs.Model.Types.Ruled;

namespace Hhs.Actors.Objects;

/// <summary>The seals after an undisputed one, if some of them do not follow each other. Only such seals can lose their effect.</summary>
/// <remarks>A later seal ends a contradiction, but the log keeps its branches. Numbers and versions are those of the decrypted log.</remarks>
internal sealed class SealDispute
{
    private readonly RuledSpace _space;
    private readonly List<int> _heads, _branchEnds = [];

    /// <param name="space">The space.</param>
    /// <param name="undisputed">The seal at which the search starts, or the first entry.</param>
    public SealDispute(RuledSpace space, int undisputed)
    {
        (_space, _heads) = (space, [undisputed]);
        foreach (int seal in space.SealsBetween(Log.VersionOf(undisputed), Log.FrontierVersion)) Add(seal);
        if (_heads.Count > 1) _branchEnds.AddRange(_heads);
    }

    /// <summary>The number of seals that were searched.</summary>
    public int SealCount { get; private set; }

    /// <summary>The seal that follows all others, or null if there is none yet.</summary>
    public int? LastSeal => _heads is [var only] ? only : null;

    /// <summary>True if any two seals were concurrent.</summary>
    public bool HasBranches => _branchEnds.Count > 0;

    /// <summary>Returns the changes that are rolled back now, each with the last seal of a branch that covers it.</summary>
    public IEnumerable<(int Seal, int Change)> RolledBackChanges()
    {
        if (!HasBranches) return [];
        int[] ends = [.. _branchEnds.Take(BranchesMax)];
        var common = Log.Meet([.. ends.Select(end => Log.VersionOf(end))]);
        var start = Log.MinimalVersionOf(_space.LatestSeals(common).Append(0));
        var now = _space.Space.Settle(Log.FrontierVersion);
        return ends.SelectMany(end => _space.ChangesBetween(start, Log.VersionOf(end)).Where(IsRolledBack).Select(change => (end, change)));

        // The loser of two starts of one number has lost nothing.
        bool IsRolledBack(int change) => !now.Find(change)!.Verdict.IsLive && !Log.TagsOf(change).Contains(RuledSpace.StartTag);
    }

    private DagLog Log => _space.Space.Scope.Log;

    private void Add(int seal)
    {
        SealCount++;
        if (_heads.Count > 1) _branchEnds.AddRange(_heads.Where(head => Log.Precedes(head, seal) && JoinsOtherSeals(head, seal)));
        _heads.RemoveAll(head => Log.Precedes(head, seal));
        if (_heads.Count < BranchesMax) _heads.Add(seal);
    }

    private bool JoinsOtherSeals(int head, int seal) => _space.SealsBetween(Log.VersionOf(head), Log.VersionOf(seal)).Any(other => other != seal);

    // A former sealer can write any number of branches.
    private const int BranchesMax = 64;
}
