using Hhs.Actors.Collections;
using Hhs.Model.Hashing;
using Hhs.Peer.Store;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks that deleted and forgotten values are on no disk. Only a user's own rejected writes may remain, on that user's device.</summary>
internal sealed class ErasureCheck(ServerWorld world)
{
    private readonly HashSet<ContentHash> _served = [], _deleted = [];
    private readonly List<string> _secrets = [];
    private readonly HashSet<string> _erased = [];

    /// <summary>Returns a unique value that the server is about to write, and will erase later.</summary>
    public string NewSecret()
    {
        _secrets.Add($"[secret-{_secrets.Count}]");
        return _secrets[^1];
    }

    /// <summary>Returns true if the write was made to a collection that is deleted now.</summary>
    public bool IsDeleted(TrackedWrite write) => _deleted.Contains(write.ObjectId);

    /// <summary>Records the values that the server's new generation lacks.</summary>
    public void OnChanged(NameGeneration previous)
    {
        if (world.Server.Generation.Origin != previous.Origin) _deleted.UnionWith(_served);
        _served.UnionWith(world.Server.ObjectIds);
        // A removed item is still present if a concurrent edit has reached the server in time.
        string present = world.Server.Copy is { } copy ? string.Join(' ', world.Workload.Read(copy).Values) : "";
        _erased.UnionWith(_secrets.Where(secret => !present.Contains(secret, StringComparison.Ordinal)));
    }

    public void Run()
    {
        if (world.Server.Generation.Number == 0) return;
        world.Pass(ScrubSecondsMax);
        ((FileJournal)world.Server.Peer.Journal).Scrub();
        foreach (var process in world.Processes.Where(process => process != world.Forger && process != world.Visitor))
        {
            var writes = world.Writes.Where(write => IsDeleted(write) && !IsListedAsRejected(write, process)).ToList();
            if (_erased.Concat(writes.Select(write => write.Token)).FirstOrDefault(process.HasOnDisk) is { } value)
                world.Fail("erased", $"{process.Name} still has {value}");
            // A file that no stored item has ever named belongs to no collection.
            if (writes.Find(write => write is { IsAcknowledged: true, File: { } file } && process.HasFile(file)) is { } attached)
                world.Fail("erased", $"{process.Name} still has the file of {attached}");
        }
    }

    private static bool IsListedAsRejected(TrackedWrite write, SimulatedProcess process) =>
        process == write.Device && write.Device.State!.Refused.Any(rejected => $"{rejected.Item}".Contains(write.Token, StringComparison.Ordinal));

    private const double ScrubSecondsMax = 65;   // A device scrubs within a minute after it has closed a collection.
}
