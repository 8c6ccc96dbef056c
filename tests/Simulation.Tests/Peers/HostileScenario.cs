using System.Diagnostics;
using Hhs.Simulation.Tests.Peers.Login;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Runs of hostile worlds by the thousand, for as long as somebody wants.</summary>
public static class HostileScenario
{
    /// <summary>Runs seeds on all cores, and prints each that fails with the fewest steps that make it fail.</summary>
    /// <returns>1 if any did.</returns>
    public static int Run(TextWriter to, int count, int first) => Run(to, count, first, Plan.Draw);

    /// <summary>The same with only those hostile peers that go for the private object, and no writes to open ones. A run takes a seventh of the time.</summary>
    public static int RunShort(TextWriter to, int count, int first) => Run(to, count, first, seed =>
    {
        var plan = Plan.Draw(seed);
        return plan with { Steps = [.. plan.Steps.Where(step => IsInShortRuns(step.What))] };
    });

    private static bool IsInShortRuns(string what) => HostileRoles.All.ContainsKey(what)
        ? what is "dredger" or "ex-manager" or "ex-member" or "false-giver" or "false-noter" or "phrase-thief" or "thief" or "withholder"
        : what is not ("decide" or "phone" or "race" or "write");

    private static int Run(TextWriter to, int count, int first, Func<int, Plan> draw)
    {
        int done = 0, failed = 0;
        var counters = new SituationCounters();
        Parallel.For(first, first + count, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, seed =>
        {
            var plan = draw(seed);
            var found = HostileRun.Of(plan, out string history, counters);
            lock (to)
            {
                if (++done % 100 == 0) to.WriteLine($"{done} of {count} runs, {failed} failed");
                if (found is null) return;
                failed++;
                if (count == 1) to.WriteLine($"{history}\n{plan}");
                to.WriteLine($"seed {seed}: {found.Checker}: {found.What} ({string.Join(' ', plan.Steps.Select(step => step.What).Distinct())})");
            }
            var least = plan.Shrunk(tried => HostileRun.Of(tried, out _)?.Checker == found.Checker);
            HostileRun.Of(least, out history);
            lock (to) to.WriteLine($"{(count == 1 ? history : "")}\nseed {seed}, to be kept in tests/Simulation.Tests/Once:\n{least}");
        });
        to.WriteLine($"{counters}{done} runs, {failed} failed");
        return failed > 0 ? 1 : 0;
    }

    /// <summary>Runs seeds until one fails, and prints that alone.</summary>
    /// <returns>1 if any did.</returns>
    public static int RunToFirst(TextWriter to, int count)
    {
        if (First(count) is not var (seed, found)) return 0;
        to.WriteLine($"seed {seed}: {found}");
        return 1;
    }

    /// <summary>Runs a plan, and prints its history.</summary>
    /// <returns>1 if it fails.</returns>
    public static int RunPlan(TextWriter to, string text)
    {
        var found = HostileRun.Of(Plan.Parse(text), out string history);
        to.WriteLine($"{history}\n{(found is null ? "nothing is wrong" : $"{found.Checker}: {found.What}")}");
        return found is null ? 0 : 1;
    }

    /// <summary>Runs seeds, a third of them with a private object, and prints those that fail as they are; at last how many there was time for.</summary>
    public static void RunAll(TextWriter to, int count, TimeSpan time)
    {
        var clock = Stopwatch.StartNew();
        int next = -1, done = 0;
        Parallel.For(0, Environment.ProcessorCount, _ =>
        {
            while (clock.Elapsed < time && Interlocked.Increment(ref next) is var i && i < count)
            {
                int seed = i % 3 == 2 ? Plan.FirstWithDiary + i : i;
                if (HostileRun.Of(Plan.Draw(seed), out string _) is { } found) lock (to) to.WriteLine($"seed {seed}: {found.Checker}: {found.What.Split('\n')[0]} ({string.Join(' ', Plan.Draw(seed).Steps.Select(step => step.What).Distinct())})");
                Interlocked.Increment(ref done);
            }
        });
        to.WriteLine($"runs\t{done}");
    }

    /// <summary>The first of some seeds that fails, and with what; null if none does.</summary>
    /// <param name="count">How many, from the first seed on that can have all of <paramref name="with"/>.</param>
    /// <param name="with">Roles, faults and types; plans that have them come first, those with few peers before others.</param>
    /// <param name="without">Seeds that are left out.</param>
    /// <param name="tried">How many are run at most.</param>
    public static (int Seed, string Found)? First(int count, string with = "", IEnumerable<int>? without = null, int tried = int.MaxValue)
    {
        string[] words = with.Split(' ');
        int first = words.Intersect(AlbumDeeds.All).Any() ? Plan.FirstWithAlbum : 0;
        if (words.Intersect(CopyDeeds.All).Any()) first = Plan.FirstWithHub;
        if (words.Contains(ServerPlan.WithRules)) first = Plan.FirstWithServer;
        if (words.Intersect([ServerSteps.Delete, ServerSteps.Forget, ServerSteps.MissedGenerations]).Any()) first = Plan.FirstWithGenerations;
        if (words.Intersect(RightsSteps.OfSeveralDevices).Any()) first = Plan.FirstWithSeveralDevices;
        var plans = Enumerable.Range(first, count).Except(without ?? []).Select(Plan.Draw);
        return First([.. plans.OrderBy(Lacking).ThenBy(plan => plan.Honest).Take(tried)]);

        int Lacking(Plan plan) => words.Count(word => !plan.ToString().Contains(word, StringComparison.Ordinal));
    }

    /// <summary>What a seed fails with; null if it does not.</summary>
    public static string? FoundBy(int seed) => First([Plan.Draw(seed)])?.Found;

    private static (int Seed, string Found)? First(Plan[] plans)
    {
        var found = new Violation?[plans.Length];
        // Those before the first that fails are run in any case: so it always is the same one.
        var done = Parallel.For(0, plans.Length, new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount }, (i, loop) =>
        {
            if ((found[i] = HostileRun.Of(plans[i], out _)) is not null) loop.Break();
        });
        return done.LowestBreakIteration is { } first ? (plans[first].Seed, $"{found[first]!.Checker}: {found[first]!.What.Split('\n')[0]}") : null;
    }
}
