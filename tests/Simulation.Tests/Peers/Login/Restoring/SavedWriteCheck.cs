using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Knows which writes the server has saved, which of them a restore has lost, and which of those a returning device still had.</summary>
internal sealed class SavedWriteCheck(ServerWorld world)
{
    private readonly HashSet<TrackedWrite> _saved = [];
    private readonly Dictionary<TrackedWrite, Evidence> _missing = [];   // The saved writes that the present store lacks.
    private (LocalObject? Copy, int Count) _seen;

    private enum Evidence
    {
        None,

        /// <summary>Only the author has the write, and may not have heard that it was saved.</summary>
        Unconfirmed,

        Confirmed,
    }

    public bool WasSaved(TrackedWrite write) => _saved.Contains(write);

    /// <summary>Returns true if the write was saved, and the store or a device could still show that after each restore.</summary>
    public bool MustSurvive(TrackedWrite write) => WasSaved(write) && _missing.GetValueOrDefault(write, Evidence.Confirmed) == Evidence.Confirmed;

    /// <summary>Returns true if a restore has lost the write, and no device had a copy when it reached the restored server.</summary>
    public bool HadNoCopy(TrackedWrite write) => _missing.TryGetValue(write, out var evidence) && evidence == Evidence.None;

    /// <summary>Notes the writes that the server has stored. Call it after each of its steps.</summary>
    public void OnServerStep()
    {
        if (world.Server.Copy is not { } copy || copy.Count != copy.Durable.Count || _seen == (copy, copy.Count)) return;
        _seen = (copy, copy.Count);
        var items = world.Workload.Read(copy);
        foreach (var write in world.Writes.Where(write => IsIn(items, write) || IsBelowCorrection(copy, items, write)))
        {
            // An item is also absent while a restore has lost it.
            if (write.IsRemoval && _missing.Keys.Any(earlier => earlier.OverwrittenBy == write)) continue;
            // It is absent too while the permissions ignore its insertion.
            if (write.IsRemoval && !WasSaved(write) && !HasRemoval(copy, write.Key)) continue;
            _saved.Add(write);
            _missing.Remove(write);
        }
    }

    /// <summary>Notes the lost writes that a device has when the server answers it.</summary>
    public void OnAnswering(SimulatedDevice device)
    {
        if (_missing.Count == 0 || device == world.Tester || !device.IsUp || !device.IsOpen) return;
        var items = world.Workload.Read(device.Copy!);
        foreach (var write in _missing.Keys.Where(write => IsIn(items, write) && (!write.IsRemoval || write.Device == device)).ToList())
        {
            bool isConfirmed = write.Device != device || (!write.IsRemoval && device.KnowsAsSaved(write));
            if (isConfirmed) _missing[write] = Evidence.Confirmed;
            else if (HadNoCopy(write)) _missing[write] = Evidence.Unconfirmed;
        }
    }

    /// <summary>Call it at the time of a backup, and invoke the result at its restore.</summary>
    public Action MarkBackup()
    {
        var stored = _saved.Except(_missing.Keys).ToHashSet();
        return () =>
        {
            _missing.Clear();
            foreach (var write in _saved.Except(stored)) _missing[write] = Evidence.None;
        };
    }

    private static bool HasRemoval(LocalObject copy, string key)
    {
        var target = copy.Replica.Object!;
        var isIgnored = WriteListing.RulesFor(target).FindIgnored(target);
        return Enumerable.Range(0, copy.Count)
            .Any(entry => $"{target.Scope.PayloadOf(entry)}".Contains($"[\"{key}/\"]", StringComparison.Ordinal) && !isIgnored(entry));
    }

    // A write that is stored together with its correction or removal never shows in the items.
    private bool IsBelowCorrection(LocalObject copy, OrderedDictionary<string, Literal> items, TrackedWrite write) =>
        write is { Entry: { } entry, OverwrittenBy: { } next }
        && (next.IsRemoval ? next.CountIn(items) > 0 && HasRemoval(copy, next.Key) : IsIn(items, next) || IsBelowCorrection(copy, items, next))
        && (copy.Replica.Log.Contains(entry) || HasReplayOf(copy, entry));

    private static bool HasReplayOf(LocalObject copy, ContentHash original)
    {
        string id = WriteIds.Of(Literal.Map.Empty, original);
        return Enumerable.Range(0, copy.Count).Any(entry => WriteIds.InReplay(copy.Replica.Object!.Scope.PayloadOf(entry)) == id);
    }

    private bool IsIn(OrderedDictionary<string, Literal> items, TrackedWrite write)
    {
        if (write.IsRemoval) return write.CountIn(items) > 0 && _saved.Any(earlier => earlier.OverwrittenBy == write);
        return write.CountIn(items) > 0 || (write.OverwrittenBy is { IsRemoval: false } next && WasSaved(write) && IsIn(items, next));
    }
}
