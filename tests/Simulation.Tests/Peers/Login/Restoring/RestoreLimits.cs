using Hhs.Actors.Collections;
using Hhs.Hosting;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Recognizes the outcomes that only a restore allows. Source: docs/server/restore.md.</summary>
internal sealed class RestoreLimits(ServerWorld world)
{
    // The saved writes that a restored server has refused, with the number of restores at that time.
    private readonly Dictionary<TrackedWrite, int> _refusedAfterSaving = [];

    public void OnRefused(StoredItemChange change)
    {
        if (world.Backups.RestoreCount == 0) return;
        foreach (var write in world.Writes.Where(write => world.Saved.WasSaved(write) && write.IsMadeBy(change)))
            _refusedAfterSaving[write] = world.Backups.RestoreCount;
    }

    /// <summary>Returns true if a restored server has refused a saved write, and a further restore may have lost that refusal.</summary>
    public bool MayHaveLostRefusal(TrackedWrite write) => _refusedAfterSaving.TryGetValue(write, out int restores) && restores < world.Backups.RestoreCount;

    /// <summary>Returns true if an unsaved write may be rejected because of its key. A restored server has forgotten why it retired a key.</summary>
    public bool MayHaveLostRight(SimulatedDevice device) => device.WasDemoted || (device.WasRetired && world.Backups.RestoreCount > 0);

    /// <summary>Returns true if a saved write may stop counting with its key. Only a collection with a check has receipts that prove such a write.</summary>
    public bool MayBeVoided(TrackedWrite write) => !world.IsChecked && world.Backups.RestoreCount > 0 && MayHaveLostRight(write.Device);

    /// <summary>Returns true if the report names a record of a log that exists twice. A log cannot remove a record, also inside a space.</summary>
    public bool MayCountTwice(TrackedWrite write) => write.Key == "" && world.Recovery.Names(write, RecoveryFindingKind.CountedTwice);

    /// <summary>Returns true if an edit is rejected because a restore has lost its item, and the report names an earlier write of that item.</summary>
    public bool HasLostItem(TrackedWrite write, RejectedWrite rejected) => rejected.Reason == "the item no longer exists"
        && world.Writes.Any(earlier => IsOverwrittenBy(earlier, write) && world.Recovery.Names(earlier, RecoveryFindingKind.WriteNotApplied));

    /// <summary>Returns true if a device cannot know a write's outcome, because the forgotten history had entries of its key that it lacks.</summary>
    public static bool IsUncertain(SimulatedDevice device, RejectedWrite? rejected) =>
        device.WasRestored && rejected?.Reason.Contains("unknown whether", StringComparison.Ordinal) == true;

    private static bool IsOverwrittenBy(TrackedWrite earlier, TrackedWrite later) =>
        earlier.OverwrittenBy is { } next && (next == later || IsOverwrittenBy(next, later));
}
