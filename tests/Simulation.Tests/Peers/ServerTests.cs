using Hhs.Simulation.Tests.Peers.Login;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>An app's server with rules, and its users' devices: whatever fails, each write counts once or is reported as rejected.</summary>
public class ServerTests
{
    [Fact]
    public void Each_write_counts_once_or_is_rejected() => RunSeeds(0, 15);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Each_write_counts_once_or_is_rejected_with_many_seeds() => RunSeeds(1_000, Edition.Of(1_000, inCi: 150));

    [Fact]
    public void A_seed_always_gives_the_same_run()
    {
        foreach (var plan in Enumerable.Range(Plan.FirstWithServer + 100, 5).Select(Plan.Draw))
        {
            ServerRun.Of(plan, out string first);
            ServerRun.Of(plan, out string second);
            Assert.Equal(first, second);
        }
    }

    [Theory]
    [InlineData("d0")]
    [InlineData("server")]
    public void A_crash_at_any_store_call_of_a_refusal_loses_nothing(string process) => CrashAtEachStoreCall("map", process, "backlog");

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData("map")]
    [InlineData("list")]
    [InlineData("log")]
    [InlineData("space")]
    public void A_crash_at_any_store_call_after_a_retired_key_or_a_restore_loses_nothing(string kind)
    {
        foreach (string process in (string[])["d0", "server"])
        {
            CrashAtEachStoreCall(kind, process, "backlog", "retire");
            CrashAtEachStoreCall(kind, process, "burst", "restore");
        }
    }

    private static void CrashAtEachStoreCall(string kind, string processName, params string[] steps)
    {
        Step[] numbered = [.. steps.Select((name, index) => new Step(index, name, StepSeed))];
        var plan = new Plan(Plan.FirstWithServer, 2, kind, ServerPlan.WithRules, numbered);
        for (int calls = 0; ; calls++)
        {
            bool hasCrashed = false;
            var run = new ServerRun(plan) { BeforeSteps = ArmCrash };
            var found = run.Run();
            Assert.True(found is null, $"{processName} crashed after {calls} store calls: {found}\n{run.World.Clock.History}");
            if (hasCrashed) continue;
            Assert.NotEqual(0, calls);
            Assert.NotEmpty(run.World.Devices[0].State!.Refused);
            return;

            void ArmCrash(ServerWorld world)
            {
                world.Rules.RefusalRate = 0.5;
                var disk = world.Processes.Single(process => process.Name == processName).Disk;
                disk.WritesBeforeCrash = calls;
                disk.Crashed += () => hasCrashed = true;
            }
        }
    }

    private static void RunSeeds(int first, int count)
    {
        foreach (int seed in Enumerable.Range(Plan.FirstWithServer + first, count))
        {
            var found = ServerRun.Of(Plan.Draw(seed), out _);
            Assert.True(found is null, $"{found}\nTo see it: dotnet run --project bench -c Release -- sim --seed {seed}");
        }
    }

    private const int StepSeed = 4;   // An even seed selects the device d0.
}
