namespace Hhs.Model.Types.Register;

/// <summary>The value of a register at one version.</summary>
/// <param name="Candidates">The writes that no later write has replaced, in ascending order of their hashes.</param>
public sealed record RegisterView(IReadOnlyList<ConflictCandidate> Candidates)
{
    /// <summary>
    /// The value of the winner, which is the candidate with the highest hash. Null if the register was never written or the winner clears it.
    /// </summary>
    public Literal? Value => ConflictWinner.Among(Candidates)?.Value;
}

/// <summary>The difference of a register between two versions.</summary>
/// <param name="Before">The register at the start version.</param>
/// <param name="After">The register at the end version.</param>
/// <param name="RevisionBound">The point in the history where the comparison began. Entries up to this point have the same effect in both versions.</param>
public sealed record RegisterDelta(RegisterView Before, RegisterView After, DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Before.Candidates.Select(c => c.Entry).SequenceEqual(After.Candidates.Select(c => c.Entry));
}
