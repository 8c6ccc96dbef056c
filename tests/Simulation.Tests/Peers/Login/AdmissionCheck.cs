using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Types;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks that each entry which the server admits from a user changes the real items exactly as the app has approved.</summary>
/// <remarks>Each entry is checked once. So a restored server may take accepted entries back without asking the app, and no others.</remarks>
internal sealed class AdmissionCheck(ServerWorld world)
{
    private readonly HashSet<ContentHash> _checked = [];
    private readonly HashSet<ContentHash> _admittedBeforeCrash = [];
    private (DagLog? Log, int Count) _seen;

    public void CheckNewEntries()
    {
        if (world.Server.Copy?.Replica.Object is not { } target) return;
        var log = target.Scope.Log;
        for (int entry = log == _seen.Log ? _seen.Count : 1; entry < log.Count; entry++)
        {
            if (_checked.Add(log.HashOf(entry)) && !IsByServer(target, entry)) Check(target, entry);
        }
        _seen = (log, log.Count);
    }

    /// <summary>Notes the entries of a step that a crash has ended outside a recovery. The store may have them, and bring them back during one.</summary>
    public void OnCrashed()
    {
        if (_seen.Log is not { } log || world.Recovery.IsRunning) return;
        for (int entry = _seen.Count; entry < log.Count; entry++) _admittedBeforeCrash.Add(log.HashOf(entry));
    }

    private void Check(ReplicatedObject target, int entry)
    {
        var log = target.Scope.Log;
        world.Server.Trace($"has admitted {log.HashOf(entry).Short}");
        var before = world.Workload.Read(target, Prefix(log, entry));
        var after = world.Workload.Read(target, Prefix(log, entry + 1));
        foreach (string key in before.Keys.Union(after.Keys))
        {
            var change = new StoredItemChange(key, before.GetValueOrDefault(key), after.GetValueOrDefault(key));
            if (Equals(change.Before, change.After)) continue;
            if (!_admittedBeforeCrash.Contains(log.HashOf(entry))) world.Recovery.RequireNoHold($"admits the new write {log.HashOf(entry).Short}");
            if (!world.Rules.Approved.Contains(change)) world.Fail("approved", $"the app has not approved the effect of {log.HashOf(entry).Short}: {change}");
        }
    }

    private bool IsByServer(ReplicatedObject target, int entry) =>
        target.Scope.PayloadOf(entry).Text(SignedPayload.Author) == $"{world.Server.Peer.Identity.KeyId}";

    private static DagVersion Prefix(DagLog log, int count) => log.MinimalCover(log.VersionOf([.. Enumerable.Range(0, count)]));
}
