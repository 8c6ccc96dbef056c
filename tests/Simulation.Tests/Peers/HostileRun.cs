using Hhs.Model.Identity;
using Hhs.Protocols.Tests.Sync;
using Hhs.Simulation.Tests.Peers.Groups;
using Hhs.Simulation.Tests.Peers.Login;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>What a run has shown to be wrong.</summary>
/// <param name="Checker">Which check has found it.</param>
/// <param name="What">What is wrong.</param>
internal sealed record Violation(string Checker, string What);

/// <summary>One run of a plan: a storm of twenty seconds; a calm in which all faults are healed and hostile peers go on; and the time after they have left.</summary>
internal sealed class HostileRun
{
    private readonly Plan _plan;
    private readonly PeerWorld _world;
    private readonly List<HostilePeer> _hostile = [];

    private HostileRun(Plan plan) =>
        (_plan, _world) = (plan, new(plan.Seed) { Attachments = Album.RulesOf(plan), HasHub = plan.HasHub, HasFullDisk = plan.HasFullDisk });

    /// <summary>Runs a plan; null if nothing is wrong.</summary>
    public static Violation? Of(Plan plan, out string history, SituationCounters? counters = null)
    {
        if (plan.Seed >= Plan.FirstWithGroup) return GroupRun.Of(plan, out history, counters ?? new());
        if (plan.Seed >= Plan.FirstWithServer) return ServerRun.Of(plan, out history);
        var found = Once(plan, out history);
        // All else is the same each time. How long something takes is not: three runs have to agree.
        for (int again = 0; again < 2 && found?.Checker == Budgets.Work; again++) found = Once(plan, out history);
        return found;
    }

    private static Violation? Once(Plan plan, out string history)
    {
        var run = new HostileRun(plan);
        var found = OnOwnThread(run.Run);
        history = run._world.World.History;
        return found;
    }

    /// <summary>Runs a simulation on a thread without a synchronization context, so that awaited tasks continue on that thread.</summary>
    public static Violation? OnOwnThread(Func<Violation?> run)
    {
        Violation? found = null;
        var thread = new Thread(() =>
        {
            try
            {
                found = run();
            }
            catch (Exception failure)
            {
                found = new("exception", failure.ToString());
            }
        });
        thread.Start();
        thread.Join();
        return found;
    }

    private Violation? Run()
    {
        for (int i = 0; i < _plan.Honest; i++) _world.AddHonest($"p{i}");
        for (int i = 1; i < _plan.Honest; i++)
        {
            if (!_plan.HasHub) _world.Honest[i].Dial(_world.Honest[i - 1]);
            _world.Honest[i].Dial(_world.Honest[0]);
        }
        var team = new Team(_world, _plan, Members);
        foreach (var step in _plan.Steps) _world.World.After(TimeSpan.FromSeconds(SettlingSeconds + step.At), () => Do(step, team));
        _world.Pass(SettlingSeconds + Plan.StormSeconds);
        Deeds.Heal(_world, team);
        var random = new Random(_plan.Seed);
        foreach (var peer in _world.Honest) _world.World.After(TimeSpan.FromSeconds(random.Next(10)), () => team.Write(peer, random));
        _world.World.After(TimeSpan.FromSeconds(random.Next(10)), () => team.Decide(random));
        if (team.Diary is not null) foreach (int after in (int[])[4, 13]) _world.World.After(TimeSpan.FromSeconds(after), () => team.Diary.Tend());
        _world.Pass(11);
        if (!_world.Until(CalmSeconds, () => Checks.HasArrived(_world))) return _world.Unfair ?? Checks.Missing(_world);
        if (PartCheck.Of(_world) is { } unlike) return unlike;
        var album = team.Album is null ? null : new AlbumCheck(_world, team, _plan);
        if (album?.NewOneArrives() is { } heldUp) return heldUp;
        foreach (var hostile in _hostile) hostile.Leave();
        _world.Dials.DialNow(_world.Honest[0]);   // somebody's device wakes up: who only seems to be connected has to show it
        _world.Pass(AfterSeconds - QuietSeconds - (2 * LastSeconds));
        team.Diary?.Tend();   // until they left they could shut out others
        _world.Pass(LastSeconds);
        if (team.Diary?.LastWords(random) is { } unheard) return unheard;
        _world.Dials.AwaitPostponed();
        _world.Pass(LastSeconds);
        long[] before = [.. _world.Honest.Select(peer => peer.Traffic)];
        var quietSince = _world.World.Now;
        _world.Pass(QuietSeconds);
        var restless = _world.Dials.AtRest(quietSince);
        // What hostile peers have left at a relay, which cannot judge, it goes on telling of.
        var busy = _world.Honest.Take(before.Length).Select((peer, i) => (peer.Name, Bytes: peer.Traffic - before[i], Most: QuietBytesMax * _world.ConnectionsOf(peer) * (_world.HasRelay ? 20 : 1)))
            .FirstOrDefault(peer => peer.Bytes > peer.Most);
        // Where nobody is in the way, news passes from peer to peer at once.
        _world.Honest[^1].Write(team.Open, new Team.Anything(random));
        if (!_world.Until(DelaySeconds, () => Checks.HasArrived(_world)) && Checks.Missing(_world) is { Checker: "progress" } late) return late with { Checker = "delay" };
        if ((_world.Unfair ?? restless ?? Checks.AtRest(_world, team)) is { } wrong) return wrong;
        if (album is not null) return album.AtEnd();   // it measures the quiet when all transfers are over
        return busy.Name is null ? OfFamily(team) : new("idle", $"{busy.Name} still talks, {busy.Bytes} bytes a minute and not {busy.Most}, though all agree");
    }

    private Violation? OfFamily(Team team)
    {
        if (_plan.Seed < Plan.FirstWithFamily || team.Diary is not { } diary) return null;
        var owed = _plan.Steps.FirstOrDefault(step => step.What == FamilyDeeds.OwedKey);
        return FamilyCheck.Of(_world, diary) ?? (owed is null ? null : new FamilyDeeds(_world, team, new(owed.Seed)).RestartWithKeyOwed());
    }

    private void Do(Step step, Team team)
    {
        _world.World.Trace($"* {step}");
        if (!HostileRoles.All.TryGetValue(step.What, out var role))
        {
            Deeds.Do(step, _world, team);
            return;
        }
        var hostile = role(_world, $"{step.What}{_hostile.Count}", step.Seed, team);
        _hostile.Add(hostile);
        hostile.Enter();
    }

    /// <summary>Keys of hostile peers that the team has enrolled.</summary>
    public static readonly SecretKey[] Members = [SecretKey.Generate(new SeededRandom(-1)), SecretKey.Generate(new SeededRandom(-2))];

    private const double SettlingSeconds = 3, CalmSeconds = 120, AfterSeconds = 120, QuietSeconds = 60, LastSeconds = 5, DelaySeconds = 0.4;
    public const long QuietBytesMax = 2_500;   // pings of one connection
}
