using Hhs.Actors.Collections;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Recognizes the situations in which a restored backup weakens the guarantees. Source: docs/server/restore.md.</summary>
internal sealed class RestoreLimits(ServerWorld world)
{
    private readonly HashSet<SimulatedDevice> _hadUnsavedWrites = [], _judgedTwice = [];
    private readonly HashSet<TrackedWrite> _saved = [];
    private bool _haveRightsChanged;

    public bool WasRestored { get; private set; }

    public void BeforeRestore()
    {
        WasRestored = true;
        _hadUnsavedWrites.UnionWith(world.Devices.Where(device => device.State?.Unsaved != 0));
        _haveRightsChanged |= !world.Server.IsServing || !world.Devices.All(device => device is { ShowsSaved: true, Access: Access.Write });
        if (_haveRightsChanged) return;
        var items = world.Workload.Read(world.Server.Copy!);
        _saved.UnionWith(world.Writes.Where(write => write.CountIn(items) > 0));
    }

    public void OnRightsChanged() => _haveRightsChanged |= WasRestored;

    public void OnRefused(SimulatedDevice device, ContentHash entry)
    {
        if (_hadUnsavedWrites.Contains(device) && world.Server.Admissions.WasAdmitted(entry)) _judgedTwice.Add(device);
    }

    /// <summary>
    /// Returns true if the server has refused a write that it had accepted, because the receipt never reached the device.
    /// A teammate can then bring back the originals of writes that the device has rejected or replayed.
    /// </summary>
    public bool WasJudgedTwice(SimulatedDevice device) => _judgedTwice.Contains(device);

    /// <summary>Returns true if the write may be rejected because of its key. A restored server has forgotten why it retired a key.</summary>
    /// <remarks>A saved write must survive the restore, if no right changes while the history is coming back.</remarks>
    public bool MayHaveLostRight(TrackedWrite write)
    {
        if (_saved.Contains(write) && !_haveRightsChanged) return false;
        return write.Device.WasDemoted || (write.Device.WasRetired && WasRestored);
    }

    /// <summary>Returns true if the restored server may have voided an addition whose amount stays in a later total. Source: docs/data/counters.md.</summary>
    public bool MayStayInTotal(TrackedWrite write) => write.IsAddition && _haveRightsChanged && MayHaveLostRight(write);

    /// <summary>Returns true for a saved transaction that has lost against one which the restored server has accepted.</summary>
    public bool IsRolledBack(RejectedWrite rejected) => WasRestored && rejected.Reason.Contains("conflicting transaction", StringComparison.Ordinal);

    /// <summary>Returns true if a device cannot know a write's outcome, because the forgotten history had entries of its key that it lacks.</summary>
    public bool IsUncertain(SimulatedDevice device, RejectedWrite? rejected) =>
        (device.WasRestored || WasJudgedTwice(device)) && rejected?.Reason.Contains("unknown whether", StringComparison.Ordinal) == true;
}
