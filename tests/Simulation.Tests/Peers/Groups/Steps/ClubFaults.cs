namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>The steps in which a network, a process, a disk or a clock fails. Each fault ends by itself.</summary>
internal sealed class ClubFaults(Club club, Random random)
{
    /// <summary>Returns false if the step is of another class.</summary>
    public bool Run(string step)
    {
        if (step == OnlyRelay) SeparateAllDevices();
        else if (step == NoticedRestore) BackUpAndRestore(club.Sealer, cutsOffWitnesses: true, isNoticed: true);
        else if (!All.Contains(step)) return false;
        else Hit(random.Next(3) == 0 ? club.Sealer : random.Pick([.. club.Peers.Where(peer => peer.Follows)]), step);
        return true;
    }

    /// <summary>Sometimes lets a device or the sealer fail in the middle of the work that begins now.</summary>
    public void MayInterrupt(ClubPeer device)
    {
        if (random.Next(4) > 0) return;
        var (victim, fault) = (random.Pick([device, device, club.Sealer]), random.Pick([Offline, CrashInWrite, CrashAfterCommit, FullDisk]));
        club.After(random.NextDouble() / 2, () => Hit(victim, fault));
    }

    /// <summary>Mostly lets a peer crash in one of the writes with which it stores a new base, drops chapters, or scrubs its store.</summary>
    public void MayCrashInDrop()
    {
        if (random.Next(4) == 0) return;
        var victim = random.Pick([club.Founder, club.Relay, random.Pick([.. club.Peers.Where(peer => peer.Follows)])]);
        Crash(victim, "crashes around a drop", () => victim.WritesAfterNextBase = random.Next(random.Pick([8, 32])));
    }

    public void GoOffline(ClubPeer victim)
    {
        if (!victim.Peer.IsUp) return;
        club.Trace($"{victim.Name} goes offline");
        victim.Peer.Tab.SetOnline(false);
        club.World.Pump();
        Later(victim.GoOnline);
    }

    private void Hit(ClubPeer victim, string fault)
    {
        switch (fault)
        {
            case Offline: GoOffline(victim); break;
            case Partition: Separate(victim, random.Pick([.. club.Peers])); break;
            case Silence: FallSilent(); break;
            case CrashInWrite: Crash(victim, "crashes in a write", () => victim.Peer.Disk.WritesBeforeCrash = random.Next(4)); break;
            case CrashAfterCommit: Crash(victim, "crashes after a commit", () => victim.CommitsBeforeCrash = random.Next(4)); break;
            case FullDisk: FillDisk(victim); break;
            case WrongClock: MisadjustClock(victim); break;
            case Fork: BackUpAndRestore(club.Sealer, cutsOffWitnesses: true); break;
            default: BackUpAndRestore(victim, cutsOffWitnesses: false); break;
        }
    }

    // Browsers and phones cannot dial each other.
    private void SeparateAllDevices()
    {
        club.Counters.Add("clubs that meet only through the relay");
        foreach (var (one, other) in club.Devices.SelectMany(one => club.Devices.Select(other => (one, other)))) Separate(one, other, isForGood: true);
    }

    private void Separate(ClubPeer one, ClubPeer other, bool isForGood = false)
    {
        if (!club.World.Apart.Add((one.Name, other.Name))) return;
        club.Trace($"{one.Name} and {other.Name} are apart");
        string[] names = [one.Name, other.Name];
        foreach (var wire in club.World.Wires.Where(wire => names.Contains(wire.One.Owner) && names.Contains(wire.Other.Owner)).ToArray()) wire.Break();
        if (!isForGood) Later(() => club.World.Apart.Remove((one.Name, other.Name)));
    }

    private void FallSilent()
    {
        if (random.PickOrNull(club.World.Wires) is not { } wire) return;
        random.Pick([wire.One, wire.Other]).IsSilent = true;
        Later(wire.Break);
    }

    private void Crash(ClubPeer victim, string counter, Action arm)
    {
        arm();
        Write();
        Later(() =>
        {
            club.Counters.Add(victim.Peer.IsUp ? "crashes at rest" : counter);
            victim.Peer.Die();
            victim.Restart();
        });
    }

    private void FillDisk(ClubPeer victim)
    {
        club.Trace($"the disk of {victim.Name} is full");
        victim.Peer.Disk.Room = victim.Peer.Disk.Length + random.Next(3000);
        Write();
        Later(() => victim.Peer.Disk.Room = long.MaxValue);
    }

    private void MisadjustClock(ClubPeer victim)
    {
        victim.Peer.Time.Error = TimeSpan.FromSeconds(random.Pick([-400 * 86_400, -3_600, -2, 2, 3_600, 400 * 86_400]));
        club.Trace($"the clock of {victim.Name} is wrong by {victim.Peer.Time.Error}");
        if (random.Next(2) == 0) Later(() => victim.Peer.Time.Error = default);
    }

    // A restored sealer forks only if it seals before it hears from a peer that has its lost seals.
    private void BackUpAndRestore(ClubPeer victim, bool cutsOffWitnesses, bool isNoticed = false)
    {
        var (backup, saved, seen) = (victim.Peer.Disk.Copy(), club.Writes.FindAll(write => write.Id is not null), victim.SeenFinal.ToHashSet());
        var writer = cutsOffWitnesses ? new ClubWrites(club, random).PickWriter() : null;
        club.Trace($"{victim.Name} is backed up");
        if (writer is not null && writer != victim) GoOffline(writer);
        Write();
        Later(() =>
        {
            victim.Peer.Die();
            victim.Peer.Disk.PutBack(backup);
            victim.Restores++;
            victim.SeenFinal = seen;
            foreach (var write in club.Writes.Except(saved).Where(write => write.Device == victim)) write.IsAfterBackup = true;
            club.Counters.Add(victim != club.Sealer ? "other restores" : isNoticed ? "restores that the sealer notices" : "restored sealers");
            victim.HasUnnoticedRestore |= !isNoticed;
            if (isNoticed) victim.Peer.Waits.Declare();
            club.Trace($"{victim.Name} is restored");
            if (writer is not null) club.Peers.Except([writer, victim, club.Relay]).ToList().ForEach(GoOffline);
            victim.Restart();
            if (writer is not null) new ClubWrites(club, random).WriteOne(writer);
        });
    }

    // A fault of a disk shows only if something is stored meanwhile.
    private void Write() => new ClubWrites(club, random).Run(ClubWrites.Write);

    private void Later(Action action) => club.After(0.5 + (random.NextDouble() * 7.5), action);

    public const string NoticedRestore = "restore-sealer-noticed", OnlyRelay = "meet-only-at-relay";
    private const string Offline = "go-offline", Partition = "part", Silence = "silence";
    private const string CrashInWrite = "kill-in-write", CrashAfterCommit = "kill-after-commit";
    private const string FullDisk = "full-disk", WrongClock = "wrong-clock", Restore = "restore-backup", Fork = "restore-sealer-unseen";

    public static readonly string[] All = [Offline, Partition, Silence, CrashInWrite, CrashAfterCommit, FullDisk, WrongClock, Restore, Fork];
}
