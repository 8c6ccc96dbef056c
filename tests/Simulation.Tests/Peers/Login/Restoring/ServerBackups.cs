using Hhs.Actors;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>How a restored server can learn of the restore.</summary>
internal enum RestoreSign
{
    /// <summary>The backup is a plain copy, so only devices can tell.</summary>
    None,

    /// <summary>The store says that it is a backup, as after <c>hhs backup</c>.</summary>
    InStore,

    /// <summary>The operator has set <c>hhs.restored</c>.</summary>
    Setting,
}

/// <summary>The backups of the server. A restore also makes the checks forget the things that the server forgets.</summary>
internal sealed class ServerBackups(ServerWorld world)
{
    private readonly List<Backup> _backups = [];

    public int Count => _backups.Count;

    public int RestoreCount { get; private set; }

    /// <summary>The value of the setting <c>hhs.restored</c>. The operator never removes it.</summary>
    public string? Label { get; private set; }

    /// <summary>Makes a backup, and returns its index.</summary>
    public int Add()
    {
        world.Clock.Trace($"* backup {Count}");
        _backups.Add(new(world.Server.Disk.Copy(), world.Saved.MarkBackup() + world.Rights.MarkBackup() + world.App.MarkBackup()));
        return Count - 1;
    }

    public void Restore(int index, RestoreSign sign)
    {
        world.Clock.Trace($"* restores backup {index}, sign: {sign}");
        var backup = _backups[index];
        RestoreCount++;
        world.Server.Crash();
        PutBack(backup.Store, sign);
        backup.RewindChecks();
        world.Recovery.OnRestored(sign);
    }

    public byte[] StoreOf(int index) => _backups[index].Store;

    public void PutBack(byte[] store, RestoreSign sign)
    {
        world.Server.Disk.PutBack(sign == RestoreSign.InStore ? MarkAsBackup(store) : store);
        if (sign == RestoreSign.Setting) Label = $"restore {RestoreCount}";
    }

    private byte[] MarkAsBackup(byte[] store)
    {
        var disk = new VirtualDisk(world.Random);
        disk.PutBack(store);
        using var journal = new FileJournal(disk.Open(), packing: VirtualDisk.SmallBlocks);
        journal.PutSetting(StoreKeys.Backup, "1"u8.ToArray());
        return disk.Copy();
    }

    private sealed record Backup(byte[] Store, Action RewindChecks);
}
