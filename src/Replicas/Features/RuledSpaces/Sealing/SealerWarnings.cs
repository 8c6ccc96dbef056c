using Hhs.Actors.Node;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Sealed;

namespace Hhs.Actors.Objects;

/// <summary>Warns a member of a space with rules if nothing can become final. Each warning comes once for a sealer, while the space is loaded.</summary>
internal sealed class SealerWarnings(LocalObject local, ObjectMachineSetup setup, Action<ObjectEffect> carryOut)
{
    private string? _goneSealer, _contradictedSealer;

    /// <summary>Gives the warnings that are due. Call it before sealing, because a seal ends a contradiction.</summary>
    public void Check()
    {
        var members = local.Members!;
        if (SealOutline.Of(members) is { MayNeedWarning: false }) return;
        var latest = local.Replica.Log.FrontierVersion;
        var judge = members.Outer.JudgeFrom(latest);
        // A removed device cannot read later appointments.
        if (judge.Of(members.WritingKey.Id, latest) < Right.Read) return;
        var (contents, at) = members.At(latest)!.Value;
        var space = RuledSpace.Of(contents)!;
        string sealer = space.SealerAt(at);
        if (judge.Of(sealer, latest) < Right.Write) WarnOnce(ref _goneSealer, sealer, Sealing.SealerIsGone(sealer, local.Replica.Id));
        if (setup.WarnsOfContradictions && space.Space.ContradictingSeals(at) is [_, ..] seals)
            WarnOnce(ref _contradictedSealer, sealer, Sealing.Contradiction(sealer, seals));
    }

    private void WarnOnce(ref string? warnedOf, string sealer, string warning)
    {
        if (warnedOf != sealer) carryOut(new ObjectEffect.Warn(warning));
        warnedOf = sealer;
    }
}
