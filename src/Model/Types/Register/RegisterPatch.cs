namespace Hhs.Model.Types.Register;

/// <summary>Undo and restore for a register. The register is written only if it still has its value from the patch's <c>from</c> version.</summary>
internal static class RegisterPatch
{
    public static IEnumerable<Literal.Map> Of(ReplicatedRegister register, Patch patch)
    {
        var (from, to, now) = patch.VersionsFor(register.Scope, register.Authority);
        var (fromWinner, toValue) = (WinnerIn(from), WinnerIn(to)?.Value);
        if (patch.Preserves(fromWinner) || Equals(fromWinner?.Value, toValue) || !Equals(fromWinner?.Value, WinnerIn(now)?.Value)) return [];
        return [toValue is null ? RegisterPayloads.Clear : RegisterPayloads.Set(toValue)];

        ConflictCandidate? WinnerIn(PatchVersion sight)
        {
            var writes = sight.Latest(register.Scope.Tag(ReplicatedRegister.WriteTag.Key, ReplicatedRegister.WriteTag.Value));
            return writes.Count == 0 ? null : register.CandidateOf(writes[ConflictWinner.Index]);
        }
    }
}
