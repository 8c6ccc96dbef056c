using System.Text;
using Hhs.Actors.Collections;
using Hhs.Model.Json;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks the end of a run: copies agree, each write counts once or is reported as rejected, and refused values have not spread.</summary>
internal sealed class OutcomeCheck(ServerWorld world)
{
    private readonly OrderedDictionary<string, Literal> _items = world.Workload.Read(world.Server.Copy!);

    public void Run()
    {
        foreach (var device in world.Devices)
        {
            if (!world.Workload.Read(device.Copy!).SequenceEqual(_items)) world.Fail("agreement", $"{device.Name} and the server have different items");
        }
        foreach (var write in world.Writes) Check(write);
        if (world.IsChecked && IsOnDisk(world.Server, AppRules.ForbiddenMark + "]")) world.Fail("leak", "the server has stored a forbidden value");
    }

    private void Check(TrackedWrite write)
    {
        int count = write.CountIn(_items);
        var rejected = write.Device.State!.Refused.FirstOrDefault(one => world.Workload.Reports(one, write));
        // A documented limit: a teammate can bring back the accepted originals of writes that their device has rejected or replayed since.
        if (count > 0 && write.Device.WasJudgedTwice) return;
        if (count > 1) world.Fail("once", $"{write} counts {count} times");
        else if (count == 1) CheckAccepted(write, rejected);
        else if (!write.IsAcknowledged || IsOverwritten(write)) return;
        else if (rejected is not null) CheckRejected(write, rejected);
        else if (!IsReportedAsIgnored(write)) world.Fail("lost", $"{write} does not count, and is not reported as rejected");
        else if (!MayHaveLostRight(write.Device)) world.Fail("unjust", $"{write} is ignored, though its user could always write");
    }

    private void CheckAccepted(TrackedWrite write, RejectedWrite? rejected)
    {
        if (write.IsRemoval) return;
        // A rejected move reports the unchanged item, which looks like the item's last write.
        if (rejected is not null && world.Workload is not ListWorkload) world.Fail("once", $"{write} counts, and is reported as rejected: {rejected.Reason}");
        if (!IsOnDisk(world.Server, write.Token)) world.Fail("leak", $"the search of the disks does not even find the accepted {write}");
    }

    private void CheckRejected(TrackedWrite write, RejectedWrite rejected)
    {
        if (MayHaveLostRight(write.Device)) return;
        // A restored server can sell a part again. The transaction that loses was accepted before, so other disks have it.
        if (world.Server.WasRestored && rejected.Reason.Contains("conflicting transaction", StringComparison.Ordinal)) return;
        if (!HasAppRefused(write) && !world.Workload.IsFailedPrecondition(rejected.Reason))
            world.Fail("unjust", $"{write} is rejected, though the app has not refused it: {rejected.Reason}");
        if (write.Device.WasJudgedTwice) return;
        if (world.Processes.FirstOrDefault(other => other != write.Device && IsOnDisk(other, write.Token)) is { } holder)
            world.Fail("leak", $"{holder.Name} has stored the refused {write}");
    }

    // A restored server has forgotten why it retired a key, so it must assume that the user had lost the right.
    private bool MayHaveLostRight(SimulatedDevice device) => device.WasDemoted || (device.WasRetired && world.Server.WasRestored);

    // A good write must not be refused for the forbidden value of an earlier write.
    private bool HasAppRefused(TrackedWrite write) => world.Rules.Refused.Exists(refusal =>
        (write.Key == "" || write.Key == refusal.Change.Key)
        && write.CountIn(refusal.Change.After) > write.CountIn(refusal.Change.Before)
        && (write.IsForbidden || refusal.Reason != AppRules.Forbidden));

    private bool IsOverwritten(TrackedWrite write) => write.OverwrittenBy is { } next && (next.CountIn(_items) > 0 || IsOverwritten(next));

    // The writes of a revoked key can stay in the log without effect. The sync state reports them as ranges of versions.
    private static bool IsReportedAsIgnored(TrackedWrite write)
    {
        var scope = write.Device.Copy!.Replica.Object!.Scope;
        string text = write.IsRemoval ? $"[\"{write.Key}/\"]" : write.Token;
        return write.Device.State!.Rejected.Any(range =>
            scope.Log.TryVersion(range.Before, out var before)
            && scope.Log.TryVersion(range.Version, out var after)
            && scope.Log.EntriesBetween(before, after).Any(entry => $"{scope.PayloadOf(entry)}".Contains(text, StringComparison.Ordinal)));
    }

    private static bool IsOnDisk(SimulatedProcess process, string text) => process.Disk.Contains(Encoding.UTF8.GetBytes(text));
}
