namespace Hhs.Simulation.Tests.Peers;

/// <summary>What happens to honest peers, by name.</summary>
internal static class Deeds
{
    /// <summary>The faults; each has a way to end before the calm.</summary>
    public static readonly string[] Faults = ["break", "crash", "crash-in-write", "flipped-bit", "full-disk", "impostor", "late", "old-store", "part", "rejoin", "repeat", "silence", "slow", "suspend"];

    /// <summary>Peers that come later, and stay.</summary>
    public static readonly string[] Guests = ["relay", "twin"];

    /// <summary>Honest peers also dial those that dial them, so that dials cross from then on.</summary>
    public const string DialBack = "dial-back";

    public static void Do(Step step, PeerWorld world, Team team)
    {
        var random = new Random(step.Seed);
        var peer = world.Honest[random.Next(world.Honest.Count)];
        double seconds = 0.5 + (random.NextDouble() * 8);
        switch (step.What)
        {
            case "write": team.Write(peer, random); break;
            case "decide": team.Decide(random); break;
            case "break": if (world.Wires.Count > 0) world.Wires[random.Next(world.Wires.Count)].Break(); break;
            case "crash": peer.Die(); break;
            case DialBack: foreach (var (caller, called, _) in world.Dials.Kept()) called.Dial(caller); break;
            case "diary": team.Diary!.Act(random); break;
            case "race": team.Race(random); break;
            case "phone": world.AddPhone(step.Seed, team); break;
            case "relay": world.AddRelay(step.Seed, team); break;
            case "twin": world.AddTwin(peer, step.Seed, team); break;
            case "rejoin":
                // One that stands still has yet to write what it was told to, and would then delete that, too.
                if (!peer.IsSuspended && world.IsElsewhere(peer, team)) team.Rejoin(peer, random);
                break;
            case "flipped-bit":
                if (!world.IsElsewhere(peer, team)) break;
                peer.MaybeDamagedPhotos.UnionWith(team.Album?.Photos.Select(photo => photo.Id).Where(id => peer.Tab.Journal.Contains(id, id)) ?? []);
                peer.Die();
                if (peer.PieceDisk != peer.Disk && random.Next(2) == 0) peer.PieceDisk.Flip(0);
                else peer.Disk.Flip(peer.KeyBytes);
                break;
            case "old-store":
                var old = peer.Disks.ToDictionary(disk => disk, disk => disk.Copy());
                After(() =>
                {
                    if (world.IsCalm || !world.IsElsewhere(peer, team)) return;
                    peer.Die();
                    foreach (var (disk, copy) in old) disk.PutBack(copy);
                    peer.Restart(team);
                });
                break;
            case "crash-in-write":
                peer.Disk.WritesBeforeCrash = 0;
                team.Write(peer, random);
                peer.Disk.WritesBeforeCrash = null;
                break;
            case "full-disk":
                peer.Disk.Room = peer.Disk.Length + random.Next(2000);
                After(() => peer.Disk.Room = long.MaxValue);
                break;
            case "impostor":
                world.Impostors[peer.Name] = world.Honest[random.Next(world.Honest.Count)].Name;
                foreach (var wire in world.Wires.Where(wire => wire.Other.Owner == peer.Name).ToArray()) wire.Break();
                After(() => world.Impostors.Remove(peer.Name));
                break;
            case "late":
                peer.Time.LateMs = random.Next(2000);
                After(() => peer.Time.LateMs = 0);
                break;
            case "part":
                var other = world.Honest[random.Next(world.Honest.Count)];
                var pair = (peer.Name, other.Name);
                world.Apart.Add(pair);
                foreach (var wire in world.Wires.Where(wire => Joins(wire, pair)).ToArray()) wire.Break();
                After(() => world.Apart.Remove(pair));
                break;
            case "repeat": if (world.Wires.Count > 0) world.Wires[random.Next(world.Wires.Count)].One.IsRepeated = true; break;
            case "silence":
                if (world.Wires.Count > 0) (random.Next(2) == 0 ? world.Wires[random.Next(world.Wires.Count)].One : world.Wires[random.Next(world.Wires.Count)].Other).IsSilent = true;
                break;
            case "slow":
                if (world.Wires.Count == 0) break;
                var some = world.Wires.Where(wire => world.Honest.All(one => one.Name != wire.One.Owner)).ToList() is { Count: > 0 } hostile ? hostile : world.Wires;
                var slow = some[random.Next(some.Count)];
                slow.One.Slowness = slow.Other.Slowness = 1_000;
                After(slow.Break);
                break;
            case "suspend":
                peer.IsSuspended = true;
                After(() => peer.IsSuspended = false);
                break;
            case "tamper":
                world.IsTampered = true;
                foreach (var wire in world.Wires.Where(wire => Joins(wire, peer.Name)).ToArray()) wire.Break();
                After(() => world.IsTampered = false);
                break;
            case FamilyDeeds.OwedKey: break;
            case var deed when AlbumDeeds.All.Contains(deed): new AlbumDeeds(world, team, random).Do(deed, peer); break;
            case var deed when CopyDeeds.All.Contains(deed): new CopyDeeds(world, team, random).Do(deed, peer); break;
            default: new FamilyDeeds(world, team, random).Do(step.What); break;
        }
        if (!peer.IsUp) After(() => peer.Restart(team));

        void After(Action end) => world.World.After(TimeSpan.FromSeconds(seconds), end);
    }

    /// <summary>All that can be put right is.</summary>
    public static void Heal(PeerWorld world, Team team)
    {
        world.IsCalm = true;
        world.IsTampered = false;
        world.Apart.Clear();
        world.Impostors.Clear();
        foreach (var wire in world.Wires.Where(wire => wire.One.IsSilent || wire.Other.IsSilent).ToArray()) wire.Break();
        foreach (var peer in world.Honest)
        {
            foreach (var disk in peer.Disks) (disk.Room, disk.WritesBeforeCrash) = (long.MaxValue, null);
            (peer.Time.LateMs, peer.IsSuspended) = (0, false);
            peer.Restart(team);
        }
    }

    private static bool Joins(Wire wire, string name) => wire.One.Owner == name || wire.Other.Owner == name;

    private static bool Joins(Wire wire, (string, string) pair) => (wire.One.Owner, wire.Other.Owner) == pair || (wire.Other.Owner, wire.One.Owner) == pair;
}
