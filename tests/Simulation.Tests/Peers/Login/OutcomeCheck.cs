using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks the end of a run: copies agree, each write counts once or is reported as rejected, and refused values have not spread.</summary>
internal sealed class OutcomeCheck(ServerWorld world)
{
    private readonly OrderedDictionary<string, Literal> _items = world.Workload.Read(world.Server.Copy!);

    public void Run()
    {
        foreach (var device in world.ReturningDevices)
        {
            if (!world.Workload.Read(device.Copy!).SequenceEqual(_items)) world.Fail("agreement", $"{device.Name} and the server have different items");
        }
        foreach (var write in world.Writes) Check(write);
        if (world.Forger is null && world.Workload.FindWrongTotal(_items) is { } total) world.Fail("once", total);
        world.Notes.CheckOutcome();
        if (world.IsChecked && world.Server.HasOnDisk(AppRules.ForbiddenMark + "]")) world.Fail("leak", "the server has stored a forbidden value");
    }

    private void Check(TrackedWrite write)
    {
        int count = write.CountIn(_items);
        var rejected = write.Device.Refused.FirstOrDefault(one => world.Workload.Reports(one, write));
        if (count > 1 && world.Limits.MayCountTwice(write)) return;
        if (world.Erasure.IsDeleted(write)) CheckDeleted(write, rejected);
        else if (count > 1) world.Fail("once", $"{write} counts {count} times");
        else if (RestoreLimits.IsUncertain(write.Device, rejected)) return;
        else if (count == 1) CheckAccepted(write, rejected);
        else if (write.IsAcknowledged && !IsOverwritten(write)) CheckMissing(write, rejected);
    }

    private void CheckMissing(TrackedWrite write, RejectedWrite? rejected)
    {
        if (world.Recovery.Names(write) || world.Saved.HadNoCopy(write)) return;
        if (world.Limits.MayBeVoided(write) && (rejected is not null || world.Devices.Any(device => IsReportedAsIgnored(write, device)))) return;
        if (world.Saved.MustSurvive(write)) world.Fail("saved", $"{write} was saved, but neither counts nor is in the report. {rejected?.Reason}");
        else if (write.Device.IsLost) return;
        else if (rejected is not null) CheckRejected(write, rejected);
        else if (!IsReportedAsIgnored(write, write.Device)) world.Fail("lost", $"{write} does not count, and is not reported as rejected");
        else if (!world.Limits.MayHaveLostRight(write.Device)) world.Fail("unjust", $"{write} is ignored, though its user had the right to write");
    }

    private void CheckDeleted(TrackedWrite write, RejectedWrite? rejected)
    {
        bool isNewer = world.Erasure.IsAfterDeletion(write) && !write.IsRemoval && write.OverwrittenBy is null;
        if (isNewer && world.Saved.MustSurvive(write) && !world.Recovery.Names(write))
            world.Fail("saved", $"{write} was saved after the deletion, and is not in the report");
        if (write.Device.IsLost || world.Recovery.Names(write)) return;
        if (!world.IsChecked || rejected is not null || write is not { IsAcknowledged: true, IsRemoval: false, OverwrittenBy: null }) return;
        if (!world.Rules.Approved.Any(write.IsMadeBy)) world.Fail("lost", $"{write} was unsaved at the deletion, and is not reported as rejected");
    }

    private void CheckAccepted(TrackedWrite write, RejectedWrite? rejected)
    {
        if (write.IsRemoval) return;
        if (rejected is not null && !MayCountAndBeRejected(write, rejected))
            world.Fail("once", $"{write} counts, and is reported as rejected: {rejected.Reason}");
        if (write is { IsAcknowledged: true, File: { } file } && !world.Server.HasFile(file) && !MayLackFile(file))
            world.Fail("lost", $"the server lacks the file of {write}");
        if (write.ObjectId == world.Server.Id && !world.Server.HasOnDisk(write.Token))
            world.Fail("leak", $"the search of the disks does not even find the accepted {write}");
    }

    private bool MayLackFile(Photo file) => world.Backups.RestoreCount > 0 && !world.ReturningDevices.Any(device => device.HasFile(file));

    private bool MayCountAndBeRejected(TrackedWrite write, RejectedWrite rejected)
    {
        // A teammate has brought back the original of a write that the restored server had refused.
        if (world.Recovery.Names(write) || world.Limits.MayHaveLostRefusal(write)) return true;
        // A rejected move reports the unchanged item, which looks like the item's last write.
        if (world.Workload is ListWorkload) return true;
        // A device's backup can propose a write again in another generation, where it is judged anew.
        if (write.Device.WasRestored && write.ObjectId != world.Server.Id) return true;
        // A device's backup does not know that the device itself has rejected a transaction since.
        bool isOwnVerdict = world.Workload.IsFailedPrecondition(rejected.Reason) && !write.Device.HasServerRefused(write, rejected.Reason);
        if (write.Device.WasRestored && isOwnVerdict) return true;
        // The server reports its newest entries of the device, which the device's backup can lack.
        return write.Device is { WasRestored: true, WasDemoted: true } && world.Options.WipeOnLostAccess
            && rejected.Reason is OpenResponder.AccessLost or RevokedLoginCloser.Revoked or DeviceRejections.RightLost;
    }

    private void CheckRejected(TrackedWrite write, RejectedWrite rejected)
    {
        if (world.Limits.MayHaveLostRight(write.Device)) return;
        bool hasLostItem = !_items.ContainsKey(write.Key) && world.Limits.HasLostItem(write, rejected);
        if (!HasAppRefused(write) && !world.Workload.IsFailedPrecondition(rejected.Reason) && !hasLostItem)
            world.Fail("unjust", $"{write} is rejected, though the app has not refused it: {rejected.Reason}");
        if (world.Saved.WasSaved(write)) return;
        if (world.Processes.FirstOrDefault(other => other != write.Device && other.HasOnDisk(write.Token)) is { } holder)
            world.Fail("leak", $"{holder.Name} has stored the refused {write}");
    }

    // A good write must not be refused for the forbidden value of an earlier write.
    private bool HasAppRefused(TrackedWrite write) => world.Rules.Refused.Exists(refusal =>
        write.IsMadeBy(refusal.Change) && (write.IsForbidden || refusal.Reason != AppRules.Forbidden));

    private bool IsOverwritten(TrackedWrite write) => write.OverwrittenBy is { } next
        && (next.CountIn(_items) > 0 || IsOverwritten(next) || world.Recovery.ListsInLostItem(next));

    // The writes of a revoked key can stay in the log without effect. The sync state reports them as ranges of versions.
    private static bool IsReportedAsIgnored(TrackedWrite write, SimulatedDevice device)
    {
        if (!device.IsOpen) return false;
        var scope = device.Copy!.Replica.Object!.Scope;
        string text = write.IsRemoval ? $"[\"{write.Key}/\"]" : write.Token;
        return device.State!.Rejected.Any(range =>
            scope.Log.TryVersion(range.Before, out var before)
            && scope.Log.TryVersion(range.Version, out var after)
            && scope.Log.EntriesBetween(before, after).Any(entry => $"{scope.PayloadOf(entry)}".Contains(text, StringComparison.Ordinal)));
    }
}
