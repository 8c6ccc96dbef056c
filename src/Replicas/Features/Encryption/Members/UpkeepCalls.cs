using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>Runs a private object's upkeep from outside the object, for callers that cannot wait for its timer.</summary>
internal static class UpkeepCalls
{
    /// <summary>Hands out missing keys, and writes the <see cref="AutomaticDecisions"/> if the object has the entries of its peers.</summary>
    /// <param name="handle">The private object.</param>
    /// <param name="isAfterSync">True if the caller has just waited for a sync, so that no further stage of a long download can follow.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <returns>True if there was nothing to write, and no decision waits for a sync.</returns>
    public static async Task<bool> TendAsync(this ObjectHandle handle, bool isAfterSync, CancellationToken cancel = default)
    {
        var progress = await handle.ProgressAsync(cancel).ConfigureAwait(false);
        if (isAfterSync) progress = progress with { IsUnderWay = false };
        var upkeep = new LinkMessages.Tend { Scope = progress.IsSynced ? UpkeepScope.All : UpkeepScope.Keys };
        try
        {
            return await handle.ApplyAsync(upkeep, cancel).ConfigureAwait(false) == handle.Root;
        }
        catch (HhsException refused) when (refused.Why == LinkMessages.WaitsForSync)
        {
            return false;
        }
    }
}
