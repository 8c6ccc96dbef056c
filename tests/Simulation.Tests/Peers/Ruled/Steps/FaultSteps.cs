namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The steps in which a device or the relay goes offline, crashes, or is restored from a backup. Each fault ends by itself.</summary>
internal sealed class FaultSteps(Town town, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (!All.Contains(step)) return false;
        var victim = (random.Next(2) == 0 ? new WriteSteps(town, random).Sealer() : null) ?? random.Pick([.. town.Peers]);
        switch (step)
        {
            case Offline:
                GoOffline(victim);
                break;
            case Crash:
                victim.Peer.Die();
                town.Counters.Add("crashes");
                Later(victim.Restart);
                break;
            case CrashInWrite:
                CrashInNextWrites(victim);
                break;
            default:
                BackUpAndRestore(victim);
                break;
        }
        return true;
    }

    public void GoOffline(TownPeer victim)
    {
        if (!victim.Peer.IsUp) return;
        victim.Peer.Tab.SetOnline(false);
        town.World.Pump();
        Later(() => victim.Peer.Tab.SetOnline(true));
    }

    private void CrashInNextWrites(TownPeer victim)
    {
        victim.Peer.Disk.WritesBeforeCrash = random.Next(3);
        Later(() =>
        {
            victim.Peer.Disk.WritesBeforeCrash = null;
            if (!victim.Peer.IsUp) town.Counters.Add("crashes in a write");
            victim.Restart();
        });
    }

    private void BackUpAndRestore(TownPeer victim)
    {
        var (backup, entries) = (victim.Peer.Disk.Copy(), victim.Stored.ToHashSet());
        if (random.Next(3) == 0) Later(() => GoOffline(random.Pick([victim, town.Relay])));
        Later(() =>
        {
            var lost = victim.Stored.Except(entries).ToArray();
            victim.Peer.Die();
            victim.Peer.Disk.PutBack(backup);
            victim.Stored = entries;
            victim.Restores++;
            town.Destroyed.UnionWith(lost.Where(entry => !town.Peers.Any(peer => peer.Stored.Contains(entry))));
            town.SealerCheck.OnRestored();
            town.Counters.Add("restores");
            victim.Restart();
        });
    }

    private void Later(Action action) => town.After(0.5 + (random.NextDouble() * (SecondsMax - 0.5)), action);

    /// <summary>The longest time that a fault lasts. A restore can start a second fault.</summary>
    public const int SecondsMax = 8;

    private const string Offline = "go-offline", Crash = "kill", CrashInWrite = "kill-in-write", Restore = "restore-backup";

    public static readonly string[] All = [Offline, Crash, CrashInWrite, Restore];
}
