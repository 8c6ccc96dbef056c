using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types.Authority;

namespace Hhs.Actors.Objects;

/// <summary>In a collection without a check, has the saved writes reported that stop counting because a lost revocation comes back.</summary>
/// <remarks>Their author's device lists them too, but it may have signed out meanwhile. With a check, the <see cref="WriteGate"/> does the same.</remarks>
/// <param name="local">The object.</param>
/// <param name="server">The server's key.</param>
/// <param name="wasRestored">Returns true if the server has ever been restored.</param>
/// <param name="repair">Finds and reports those writes.</param>
internal sealed class ReturningRevocations(LocalObject local, SecretKey server, Func<bool> wasRestored, Action<MergedEntries> repair)
{
    private DagLog Log => local.Replica.Log;

    /// <summary>Looks at the entries from a log index on, which a device has just sent.</summary>
    public void Check(int firstNew)
    {
        if (local.Replica.Object is not GuardedObject target || !wasRestored() || !target.IsAdministeredBy(server.KeyId)) return;
        int[] advances = [.. Enumerable.Range(firstNew, Log.Count - firstNew).Where(entry => MayRevoke(target, entry))];
        if (advances.Length > 0) repair(new(local, server, new(local), advances, IsHistory: false));
    }

    // An advance that directly follows the create entry is a deferred grant, which each device sends with its first write.
    private bool MayRevoke(GuardedObject target, int entry) =>
        Log.PrevOf(entry) is not [0] && target.Scope.PayloadOf(entry).Text("action") == ObjectAuthority.RefAdvance;
}
