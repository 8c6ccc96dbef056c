namespace Hhs.Model.Types.Register;

/// <summary>A register at a version.</summary>
/// <param name="Candidates">The writes that no other supersedes, in ascending order of the hashes.</param>
public sealed record RegisterView(IReadOnlyList<ConflictCandidate> Candidates)
{
    /// <summary>The value of the candidate with the highest hash; null if nobody wrote or it clears.</summary>
    public Literal? Value => ConflictWinner.Among(Candidates)?.Value;
}

/// <summary>Difference of a register between two versions.</summary>
/// <param name="Before">The register at the start.</param>
/// <param name="After">The register at the end.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record RegisterDelta(RegisterView Before, RegisterView After, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Before.Candidates.Select(c => c.Entry).SequenceEqual(After.Candidates.Select(c => c.Entry));
}
