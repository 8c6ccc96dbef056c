using Hhs.Model.Types.Space;

namespace Hhs.Actors.Objects;

/// <summary>Passes the commands and queries about seals to the <see cref="SealWriter"/> of a space with rules.</summary>
/// <param name="local">The private object.</param>
internal sealed class SealRequests(LocalObject local) : ISealRequests
{
    /// <inheritdoc/>
    public bool IsSeal(IObjectCommand command) =>
        command is SealMessages.Appoint || (command is SpaceMessages.Write(var payload) && payload.Equals(SpacePayloads.Seal));

    /// <inheritdoc/>
    public bool TryWrite(IObjectCommand command, DagVersion on, LocalObject.Batch batch, out Reject? refusal)
    {
        refusal = null;
        if (!IsSeal(command) || SealWriter.Of(local) is not { } seals) return false;
        var log = local.Replica.Log;
        if (!log.Includes(on, log.FrontierVersion)) refusal = NeedsLatest;
        else if (command is SealMessages.Appoint appoint) refusal = seals.Appoint(appoint, batch);
        else refusal = seals.Seal(batch);
        return true;
    }

    /// <inheritdoc/>
    public object? Answer(IObjectQuery query, DagVersion version) => query switch
    {
        SealMessages.GetSealer => SealWriter.Of(local)?.StatusAt(version),
        SealMessages.HasBacklog => SealWriter.IfNeeded(local)?.StatusAt(version) is { IsThisDevice: true, MayWrite: true, Unsealed: > 0 },
        _ => null,
    };

    private static readonly Reject NeedsLatest = new(RejectCode.InvalidOperation, "a seal must be based on all that is known, not on an earlier version");
}
