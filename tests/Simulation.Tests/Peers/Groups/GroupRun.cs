using Hhs.Groups;
using Hhs.Model;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>One run of a plan with a group: it is founded, the steps happen, all faults end, and everything must become final.</summary>
internal sealed class GroupRun
{
    private readonly Plan _plan;
    private readonly Random _random;
    private readonly Club _club;
    private readonly SettledCheck _settled;
    private readonly UserHelp _help;
    private readonly Dictionary<HonestPeer, (ClubPeer Peer, StepCheck Check)> _peers = [];
    private readonly Dictionary<ClubPeer, long> _diskChanges = [];

    private GroupRun(Plan plan, PeerWorld world)
    {
        (_plan, _random, _club) = (plan, new(~plan.Seed), new(plan, world));
        _settled = new(_club);
        _help = new(_club, new(plan.Seed + 1));
        foreach (var peer in _club.Peers) Watch(peer);
        _club.Added += Watch;
        world.Stepped = OnStepped;
    }

    /// <summary>Runs a plan, and returns the first broken law, or null.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="history">Receives the last events.</param>
    /// <param name="counters">The run adds the situations that it has reached. Runs on several threads may share it.</param>
    public static Violation? Of(Plan plan, out string history, SituationCounters counters)
    {
        var world = new PeerWorld(plan.Seed) { ChecksBudgets = false, HasSnapshotsOnDisk = plan.Seed % 3 != 0 };
        var found = HostileRun.OnOwnThread(() =>
        {
            var run = new GroupRun(plan, world);
            var broken = run.Run();
            foreach (string line in run._club.Peers.SelectMany(peer => PeerReport.Of(run._club, peer))) world.World.Trace(line);
            lock (counters) counters.Add(run._club.Counters);
            return world.Unfair ?? broken;
        });
        history = world.World.History;
        return found;
    }

    private PeerWorld World => _club.World;

    private Violation? Run()
    {
        _club.Found(_random);
        if (Settle() is { } unfounded) return unfounded;
        foreach (var step in _plan.Steps) _club.After(step.At, () => Run(step));
        if (Settle() is { } unsettled) return unsettled;
        _club.Calls.Clear();
        new ClubMembers(_club, _random).JoinNext(_club.Founder);
        return Settle() ?? WriteLast() ?? FindChatter() ?? CheckWrites() ?? PutBack()
            ?? new RelayCheck(_club).FindSecret() ?? new ErasureCheck(_club).FindRemains();
    }

    private void Run(Step step)
    {
        _club.Trace($"* {step}");
        var random = new Random(step.Seed);
        bool isKnown = new ClubWrites(_club, random).Run(step.What) || new ClubMembers(_club, random).Run(step.What)
            || new ClubFaults(_club, random).Run(step.What) || new ClubForgetting(_club, random).Run(step.What)
            || new ClubMove(_club, random).Run(step.What);
        if (!isKnown) throw new ArgumentException($"there is no step '{step.What}'", nameof(step));
    }

    private void Watch(ClubPeer peer)
    {
        _peers.Add(peer.Peer, (peer, new(_club, peer)));
        peer.Peer.Warned += OnWarned;
    }

    private void OnStepped(HonestPeer stepped)
    {
        var (peer, check) = _peers[stepped];
        bool hasCommitted = _diskChanges.GetValueOrDefault(peer) != stepped.Disk.Changes;
        _diskChanges[peer] = stepped.Disk.Changes;
        if (hasCommitted && peer.CommitsBeforeCrash-- == 0) stepped.Die();
        if (peer is { WritesAfterNextBase: { } writes, Group: { } group } && IsNearDrop(group.Replica))
            (stepped.Disk.WritesBeforeCrash, peer.WritesAfterNextBase) = (writes, null);
        if (check.Look() is { } broken) World.Found(broken);
    }

    private static bool IsNearDrop(GroupReplica replica) =>
        replica.Parts.Logs.Requests.List.Entries.Any(entry => entry.Body is Request.Base) || !replica.Parts.Dropper.HasForgotten;

    private void OnWarned(string warning)
    {
        if (warning.Contains("a call has failed", StringComparison.Ordinal)) World.Found(new("exception", warning));
    }

    private Violation? Settle()
    {
        for (int calm = 0; ; calm++)
        {
            World.Pass(1);
            if (World.Unfair is not null) return World.Unfair;
            if (_club.PendingSteps > 0) calm = 0;
            else if (_settled.FindUnfinished() is not { } unfinished) return null;
            else if (calm == SettleSecondsMax) return unfinished;
            else if (calm % PatienceSeconds == PatienceSeconds - 1) _help.Give();
        }
    }

    private Violation? WriteLast()
    {
        // A removed device may not know of its removal yet, so the founder's roster says who can write.
        var writer = _random.PickOrNull(_club.Members.Where(device => device.Right >= Right.Write)) ?? _club.Founder;
        var last = new ClubWrites(_club, _random).Send(writer, ClubRules.Note);
        if (Settle() is { } unsettled) return unsettled;
        return ClubRules.ReceiptsIn(_club.Founder.Group!.View.Final).Contains(last.Receipt) ? null : new("progress", $"the last write, {last}, fails");
    }

    private Violation? FindChatter()
    {
        World.Pass(PatienceSeconds);
        long Sent() => _club.Peers.Sum(peer => peer.Group?.Replica.Sync.Peers.Sum(other => other.Sent) ?? 0);
        var (before, connections) = (Sent(), World.Wires.ToArray());
        World.Pass(PatienceSeconds);
        return Sent() == before || !connections.SequenceEqual(World.Wires) ? Settle() : new("idle", "the peers keep talking, although all agree");
    }

    private Violation? CheckWrites()
    {
        _club.Counters.Add("takeovers", _club.Founder.Group!.Replica.Roster.Reigns.Count - 1);
        _club.Counters.Add("writes that a removed device must not read", _club.Writes.Count(write => write.HiddenFrom.Count > 0));
        return new WriteCheck(_club, [.. _peers.Values.SelectMany(each => each.Check.Final.EverFinal)]).FindWrong();
    }

    private Violation? PutBack()
    {
        var loss = new LossCheck(_club);
        if (loss.FindUnlisted() is { } unlisted) return unlisted;
        loss.PutBack();
        return Settle() ?? loss.FindMissing();
    }

    private const int PatienceSeconds = 20, SettleSecondsMax = 150;
}
