using Hhs.Actors.Objects;
using Hhs.Model.Types.Ruled;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Runs a <see cref="RollbackWatch"/> for a loaded object, if that is a space between peers. It opens no contents that are still encrypted.</summary>
/// <param name="local">The object.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class RollbackWarnings(LocalObject local, Action<ObjectEffect> carryOut)
{
    private RollbackWatch? _watch;

    public void AfterWrite(IObjectCommand command, ContentHash written)
    {
        if (!IsWriteToSpace(command) || Settle() is not { } now) return;
        _watch ??= new(warning => carryOut(new ObjectEffect.Warn(warning)));
        _watch.OnWritten(now, written);
    }

    public void AfterCommit()
    {
        if (_watch is { IsWatching: true } && Settle() is { } now) _watch.OnChanged(now);
    }

    private bool IsWriteToSpace(IObjectCommand command)
    {
        if (local.Replica.Object is ReplicatedSpace space) return !ServedSpace.IsServed(space.Create);
        return command is not (IMemberCommand or ObjectMessages.At) && local.Members?.TypeId == RuledSpaceType.Id;
    }

    private Settlement? Settle() => local.ContentsAt(local.Replica.Log.FrontierVersion) is (ReplicatedSpace space, var at) ? space.Settle(at) : null;
}
