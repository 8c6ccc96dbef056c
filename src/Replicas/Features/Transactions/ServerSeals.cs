using System.Diagnostics;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Writes the seals that make the transactions of a <see cref="ServedSpace"/> final. For any other object, the methods do nothing.</summary>
/// <remarks>
/// A seal joins the object's unstored entries, so it is committed together with its transaction.
/// Seals have no nonce: a restored server that seals the same heads again writes the same entry.
/// </remarks>
internal static class ServerSeals
{
    /// <summary>Seals all entries, unless they are sealed already. Call it directly before and after admitting a user's transaction.</summary>
    /// <remarks>The first call orders the transaction after all other entries, which is where it was checked. The second call makes it final.</remarks>
    public static void SealHeads(LocalObject local, SecretKey server)
    {
        if (!ServedSpace.IsServedBy(local.Replica.Object, server.KeyId, out var space)) return;
        var log = space.Scope.Log;
        while (log.FrontierVersion.Tips is var heads && !(heads is [var only] && IsSeal(log, only)))
        {
            // An entry has a limited number of predecessors. The newest heads go first, so that each further seal follows the previous one.
            Seal(local, space, log.PositionOf(heads[^Math.Min(heads.Length, local.TipsMax)..]), server);
        }
    }

    /// <summary>Makes a change by the server's own code final.</summary>
    /// <remarks>
    /// Permissions and new members stay unsealed until the next transaction. A restored server writes them before devices have brought
    /// its lost seals back, and a seal would then be concurrent with those.
    /// </remarks>
    public static void AfterOwnWrite(LocalObject local, SecretKey server)
    {
        if (!ServedSpace.IsServedBy(local.Replica.Object, server.KeyId, out var space)) return;
        if (local.LastOwnEntry != space.Scope.Log.Count - 1) return;
        var written = space.Scope.PayloadOf(local.LastOwnEntry);
        bool changesData = written.Text("action") != "member" && written.Text("member") != SpacePayloads.Capabilities;
        if (changesData || space.Scope.Log.FrontierVersion.Tips.Length > UnsealedHeadsMax) SealHeads(local, server);
    }

    /// <summary>Joins the seals that a device has brought back to a restored server with the seals that the server has written since.</summary>
    /// <remarks>Concurrent seals make nothing final. Unsealed entries are left out, because their own seals are still to arrive.</remarks>
    public static void AfterHistory(LocalObject local, SecretKey server)
    {
        if (!ServedSpace.IsServedBy(local.Replica.Object, server.KeyId, out var space)) return;
        while (space.ContradictingSeals(space.Scope.Log.FrontierVersion) is { Count: > 0 } seals) Seal(local, space, Position.Of([.. seals]), server);
    }

    private static bool IsSeal(DagLog log, int entry) => log.TagsOf(entry).Contains(ReplicatedSpace.SealTag);

    private static void Seal(LocalObject local, ReplicatedSpace space, Position heads, SecretKey server)
    {
        var seal = Entry.Make(SpacePayloads.Sign(SpacePayloads.Seal, server, space.Scope, heads), heads);
        if (local.Judge([seal]).Refused is [var (_, why)]) throw new UnreachableException($"the server's seal is invalid: {why}");
    }

    // Each new member is a head of its own, and a transaction must be able to follow all heads.
    private const int UnsealedHeadsMax = 32;
}
