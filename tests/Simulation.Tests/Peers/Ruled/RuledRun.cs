using Hhs.Actors.Objects;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>One run of a plan with a ruled space: members join, the steps happen, all faults end, and everything must become final.</summary>
/// <remarks><see cref="ViewCheck"/> checks each honest device after each of its steps, and <see cref="EndCheck"/> the outcome.</remarks>
internal sealed class RuledRun
{
    private readonly Plan _plan;
    private readonly Random _random;
    private readonly Town _town;
    private readonly EndCheck _end;
    private readonly ViewCheck _views;

    private RuledRun(Plan plan, PeerWorld world)
    {
        (_plan, _random, _town) = (plan, new(~plan.Seed), new(plan, world));
        (_end, _views) = (new(_town), new(_town));
        var peers = _town.Peers.ToDictionary(peer => peer.Peer);
        world.Stepped = peer => _views.Look(peers[peer]);
    }

    /// <summary>Runs a plan, and returns the first broken law, or null.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="history">Receives the last events.</param>
    /// <param name="counters">The run adds the situations that it has reached. Runs on several threads may share it.</param>
    public static Violation? Of(Plan plan, out string history, RuledCounters counters)
    {
        // The budget of processor time is the only check whose verdict can depend on the machine.
        var world = new PeerWorld(plan.Seed) { ChecksBudgets = false, HasSnapshotsOnDisk = plan.Seed % 3 == 0 };
        var found = HostileRun.OnOwnThread(() =>
        {
            var run = new RuledRun(plan, world);
            var broken = run.Run();
            run._town.Counters.Add(world.HasSnapshotsOnDisk ? "snapshots from disk" : "snapshots from memory", world.Snapshots.Comparisons);
            lock (counters) counters.Add(run._town.Counters);
            return broken;
        });
        history = world.World.History;
        return found;
    }

    private Violation? Run()
    {
        var found = Start() ?? RunSteps() ?? Settle() ?? WriteLastPost() ?? Await(_views.FindUnreportedRollback, SealSecondsMax)
            ?? _end.FindLost() ?? CompareWithFreshLoad(_random) ?? _end.FindPlainText();
        if (found is null) _end.CountVerdicts();
        return World.Unfair ?? found;
    }

    private PeerWorld World => _town.World;

    private Violation? Start()
    {
        _town.Create(_random);
        var (founder, members) = (_town.Founder, _town.Devices.Take(Town.Founding.Length).ToList());
        foreach (var guest in members.Skip(1)) new MemberSteps(_town, _random).Invite(founder, guest);
        World.Pass(FoundingSeconds);
        if (members.Find(member => member.Right < Right.Write) is { } outside) return new("progress", $"{outside.Name} cannot join");
        if (members is [_, _, var manager, ..]) founder.Write(new MemberMessages.LetIn(manager.Card, Right.Manage));
        founder.Write(new SpaceMessages.Write(new TownOperations(_town, founder, _random).Opening()));
        World.Pass(1);
        return World.Unfair;
    }

    private Violation? RunSteps()
    {
        foreach (var step in _plan.Steps) _town.After(step.At, () => Run(step));
        _town.After(_random.NextDouble() * RuledPlan.Seconds, () =>
        {
            if (CompareWithFreshLoad(new(_plan.Seed)) is { } difference) World.Found(difference);
        });
        while (_town.PendingSteps > 0 && World.Unfair is null) World.Pass(1);
        return World.Unfair;
    }

    private void Run(Step step)
    {
        World.World.Trace($"* {step}");
        var random = new Random(step.Seed);
        bool isKnown = new WriteSteps(_town, random).Run(step.What) || new CheatSteps(_town, random).Run(step.What)
            || new MemberSteps(_town, random).Run(step.What) || new FaultSteps(_town, random).Run(step.What);
        if (!isKnown) throw new ArgumentException($"there is no step '{step.What}'", nameof(step));
    }

    // The owner appoints a sealer only if the present one cheats or may not write. Any other must make everything final by itself.
    private Violation? Settle()
    {
        if (Await(_end.FindUnsynced) is { } unsynced) return unsynced;
        new MemberSteps(_town, _random).ConfirmShutOutMembers();
        if (Await(_end.FindDisagreement) is { } disagreement) return disagreement;
        var steps = new WriteSteps(_town, _random);
        if (steps.Sealer() is not { Cheats: false, Right: >= Right.Write }) steps.AppointOn(_town.Founder, _town.Founder);
        return Await(() => _end.FindUnsynced() ?? _end.FindUnsealed() ?? _end.FindDisagreement());
    }

    private Violation? WriteLastPost()
    {
        var writer = _random.Pick([.. _end.Members().Where(member => member.Right >= Right.Write)]);
        int before = writer.Transactions.Count;
        writer.Write(new SpaceMessages.Write(new TownOperations(_town, writer, _random).NewPost("last")));
        if (writer.Transactions.Count == before) return new("progress", $"{writer.Name} may write, but cannot");
        return Await(() => _end.FindUnsynced() ?? _end.FindUnsealed(), SealSecondsMax) ?? Await(() => _end.FindUnsynced() ?? _end.FindDisagreement());
    }

    private Violation? CompareWithFreshLoad(Random random) => _end.FindDifferenceToFreshLoad(random.Pick(_town.Devices.FindAll(device => !device.Cheats)));

    private Violation? Await(Func<Violation?> findUnfinished, int secondsMax = SettleSecondsMax)
    {
        for (int waited = 0; ; waited += PollSeconds)
        {
            var found = World.Unfair ?? findUnfinished();
            if (found is null || World.Unfair is not null || waited >= secondsMax) return found;
            World.Pass(PollSeconds);
        }
    }

    private const int FoundingSeconds = 3, PollSeconds = 2, SettleSecondsMax = 150;

    // The sealer may wait ten seconds, and the entries need some time to travel.
    private const int SealSecondsMax = 12;
}
