using Hhs.Loop;
using Hhs.Model.Hashing;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks that deleted and forgotten values are on no disk. Only a user's own rejected writes may remain, on that user's device.</summary>
internal sealed class ErasureCheck(ServerWorld world)
{
    private readonly Dictionary<ContentHash, long> _origins = [];   // Of each object that was served.
    private readonly Dictionary<long, long> _deletedAt = [];        // For each origin, the time at which its deletion was first complete.
    private readonly List<string> _secrets = [];
    private readonly Dictionary<long, List<string>> _erased = [];   // By the generation that lacks them. A restore can undo a generation.

    /// <summary>Returns a unique value that the server is about to write, and will erase later.</summary>
    public string NewSecret()
    {
        _secrets.Add($"[secret-{_secrets.Count}]");
        return _secrets[^1];
    }

    /// <summary>Returns true if the write was made to a collection that is deleted now.</summary>
    public bool IsDeleted(TrackedWrite write) => _origins[write.ObjectId] < world.Server.Generation.Origin;

    /// <summary>Returns true if the write was made after the latest deletion was complete. Only a restored server can save such a write.</summary>
    public bool IsAfterDeletion(TrackedWrite write) => write.Time > _deletedAt[world.Server.Generation.Origin];

    /// <summary>Records the values that the server's new generation lacks.</summary>
    public void OnChanged()
    {
        var generation = world.Server.Generation;
        if (world.Server.CollectionId is { } id) _origins[id] = generation.Origin;
        _deletedAt.TryAdd(generation.Origin, world.Server.Peer.Time.GetUtcNow().ToUnixTimeMilliseconds());
        // A removed item is still present if a concurrent edit has reached the server in time.
        bool isNew = _erased.TryAdd(generation.Number, FindAbsent(_secrets));
        if (isNew && generation.Number > 0) world.Decisions.OnErased(generation);
    }

    public void Run()
    {
        if (world.Server.Generation.Number == 0) return;
        world.Pass(ScrubSecondsMax);
        ((FileJournal)world.Server.Peer.Journal).Scrub();
        foreach (var process in world.ReturningDevices.Prepend<SimulatedProcess>(world.Server))
        {
            var writes = world.Writes.Where(write => IsDeleted(write) && !IsListedAsRejected(write, process)).ToList();
            var values = _erased[world.Server.Generation.Number].Concat(writes.Select(write => write.Token));
            if (values.FirstOrDefault(value => process.HasOnDisk(value) && !IsInReport(value, process)) is { } value)
                world.Fail("erased", $"{process.Name} still has {value}");
            // A file that no stored item has ever named belongs to no collection.
            if (writes.Find(write => write is { IsAcknowledged: true, File: { } file } && process.HasFile(file)) is { } attached)
                world.Fail("erased", $"{process.Name} still has the file of {attached}");
        }
    }

    private List<string> FindAbsent(List<string> values)
    {
        string present = world.Server.Copy is { } copy ? string.Join(' ', world.Workload.Read(copy).Values) : "";
        return values.FindAll(value => !present.Contains(value, StringComparison.Ordinal));
    }

    private bool IsInReport(string value, SimulatedProcess process) => process == world.Server && world.Recovery.Lists(value);

    private static bool IsListedAsRejected(TrackedWrite write, SimulatedProcess process) =>
        process == write.Device && write.Device.State!.Refused.Any(rejected => $"{rejected.Item}".Contains(write.Token, StringComparison.Ordinal));

    private const double ScrubSecondsMax = 65;   // A device scrubs within a minute after it has closed a collection.
}
