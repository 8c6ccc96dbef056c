using Hhs.Model.Types.Register;

namespace Hhs.Model;

/// <summary>
/// Computes the operation that undoes changes to a register or restores an earlier value.
/// An undo leaves the register alone if a later change gave it another value.
/// </summary>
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
