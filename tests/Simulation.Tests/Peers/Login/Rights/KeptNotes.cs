using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>A family of logs with <c>Keep</c>, beside the world's main collection. Devices create the logs by opening them.</summary>
internal sealed class KeptNotes(ServerWorld world)
{
    private readonly List<(SimulatedDevice Device, string Name, string Token)> _acknowledged = [];
    private readonly HashSet<(AppUser User, string Name)> _denied = [], _closed = [];
    private int _tokens;

    public Workload Workload { get; } = new LogWorkload();

    public void SetAccess(AppUser user, string name, Access access)
    {
        user.SetAccess(name, access);
        if (access != Access.Write) _denied.Add((user, name));
    }

    /// <summary>Removes a name from those that a user keeps, or adds it again.</summary>
    public void ToggleKept(AppUser user, string name)
    {
        if (!user.Kept.Add(name)) user.Kept.Remove(name);
        _closed.Add((user, name));
    }

    public void Write(SimulatedDevice device, string name)
    {
        string token = $"[note-{++_tokens}]";
        device.Write(name, new LogMessages.Append(token), onStored: () => _acknowledged.Add((device, name, token)));
    }

    /// <summary>Forgets the notes that a restore of a device may lose. Call it at the time of the backup, and invoke the result at the restore.</summary>
    public Action MarkBackupOf(SimulatedDevice device)
    {
        var backedUp = _acknowledged.ToHashSet();
        return () => _acknowledged.RemoveAll(note => note.Device == device && !backedUp.Contains(note));
    }

    /// <summary>Describes a log that a device should hold and does not have whole, or should have closed. Returns null if there is none.</summary>
    public string? FindUnsynced(SimulatedDevice device)
    {
        foreach (string name in Names)
        {
            bool isKept = device.User.Kept.Contains(name);
            if (!isKept && device.StateOf(name) is { Rejected: [], Refused: [] }) return $"{device.Name} still holds '{name}'";
            if (!isKept || device.Login.AccessTo(name) == Access.None) continue;
            bool isWhole = device.CopyOf(name)?.Durable.Frontier.Equals(ServerCopyOf(name)?.Durable.Frontier) == true;
            if (!isWhole || device.StateOf(name) is not { Unsaved: 0 }) return $"{device.Name} has not synced '{name}'";
        }
        return null;
    }

    /// <summary>Checks that each note counts once. Only a lost right may discard it.</summary>
    public void CheckOutcome()
    {
        foreach (var (device, name, token) in _acknowledged)
        {
            int count = ServerCopyOf(name) is { } copy ? Workload.Read(copy).Values.Count(note => $"{note}".Contains(token, StringComparison.Ordinal)) : 0;
            if (count > 1 && !world.Recovery.Lists(token)) world.Fail("once", $"{token} of '{name}' counts {count} times");
            bool mayBeLost = world.Limits.MayHaveLostRight(device) || _denied.Contains((device.User, name)) || MayLackCopy(device, name);
            if (count == 0 && !mayBeLost) world.Fail("unjust", $"{token} of {device.Name} is not in '{name}', though its user had the right to write");
        }
    }

    private bool MayLackCopy(SimulatedDevice author, string name) =>
        author.IsLost || (world.Backups.RestoreCount > 0 && _closed.Contains((author.User, name)));

    private LocalObject? ServerCopyOf(string name) => world.Server.Find(name)?.Id is { } id ? world.Server.CopyOf(id) : null;

    public const string Family = "notes";

    public static readonly string[] Names = [$"{Family}/a", $"{Family}/b"];
}
