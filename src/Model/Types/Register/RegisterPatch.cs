namespace Hhs.Model.Types.Register;

/// <summary>Undo and restore for a register. The register is written only if it still has its value from the patch's <c>from</c> version.</summary>
internal static class RegisterPatch
{
    public static IEnumerable<Literal.Map> Of(ReplicatedRegister register, Patch patch)
    {
        var (from, to, now) = patch.Sights(register.Scope, register.Authority);
        var (was, wanted) = (ShownIn(from), ShownIn(to)?.Value);
        if (patch.Spares(was) || Equals(was?.Value, wanted) || !Equals(was?.Value, ShownIn(now)?.Value)) return [];
        return [wanted is null ? RegisterPayloads.Clear : RegisterPayloads.Set(wanted)];

        ConflictCandidate? ShownIn(Sight sight)
        {
            var writes = sight.Latest(register.Scope.Tag(ReplicatedRegister.WriteTag.Key, ReplicatedRegister.WriteTag.Value));
            return writes.Count == 0 ? null : register.CandidateOf(writes[ConflictWinner.Index]);
        }
    }
}
