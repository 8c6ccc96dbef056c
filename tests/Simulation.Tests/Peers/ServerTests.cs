using Hhs.Simulation.Tests.Peers.Login;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>An app's server and its users' devices: whatever fails, each write counts once or is reported as rejected, and erased data is gone.</summary>
public class ServerTests
{
    [Theory, Trait("Category", "Long")]
    [InlineData(Plan.FirstWithServer)]
    [InlineData(Plan.FirstWithGenerations)]
    public void In_a_simulation_of_devices_and_a_server_each_write_counts_once_or_is_rejected(int first) => RunSeeds(first, 10);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(Plan.FirstWithServer + 10)]
    [InlineData(Plan.FirstWithGenerations + 10)]
    public void In_a_simulation_of_devices_and_a_server_each_write_counts_once_or_is_rejected_with_many_seeds(int first) =>
        RunSeeds(first, Edition.Of(290, small: 40));

    [Fact, Trait("Category", "Long")]
    public void Users_with_several_devices_read_write_and_replay_only_as_their_rights_allow() => RunSeeds(Plan.FirstWithSeveralDevices, 6);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Users_with_several_devices_read_write_and_replay_only_as_their_rights_allow_with_many_seeds() =>
        RunSeeds(Plan.FirstWithSeveralDevices + 6, Edition.Of(294, small: 30));

    [Fact, Trait("Category", "Long")]
    public void Nothing_that_happens_on_a_copy_of_the_server_changes_the_original() => RunSeeds(Plan.FirstWithCopy, 6);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Nothing_that_happens_on_a_copy_of_the_server_changes_the_original_with_many_seeds() =>
        RunSeeds(Plan.FirstWithCopy + 6, Edition.Of(194, small: 15));

    [Fact, Trait("Category", "Long")]
    public void A_simulation_with_a_server_is_deterministic_for_a_given_seed()
    {
        foreach (var plan in Enumerable.Range(Plan.FirstWithGenerations + 103, 3).Append(Plan.FirstWithSeveralDevices).Select(Plan.Draw))
        {
            ServerRun.Of(plan, out string first);
            ServerRun.Of(plan, out string second);
            Assert.Equal(first, second);
        }
    }

    [Fact, Trait("Category", "Long")]
    public void A_crash_at_any_storage_call_while_the_server_refuses_a_write_loses_nothing() =>
        Assert.NotEmpty(CrashAtEachStoreCall("map", refusalRate: 0.5, "backlog").Devices[0].Refused);

    [Fact, Trait("Category", "Long")]
    public void A_device_that_was_offline_while_history_was_forgotten_twice_keeps_its_increments_and_its_file()
    {
        var run = new ServerRun(PlanOf("map", ServerSteps.MissedGenerations));
        Assert.Null(run.Run());
        var (world, items) = (run.World, run.World.Workload.Read(run.World.Server.Copy!));
        var (unacknowledged, attached) = (world.Writes[0], world.Writes.Single(write => write.File is not null));
        Assert.NotEqual(world.Server.Id, attached.ObjectId);
        Assert.Equal(1, unacknowledged.CountIn(items));
        Assert.Equal(1, attached.CountIn(items));
        Assert.True(world.Server.HasFile(attached.File!));
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData("map", ServerSteps.Delete)]
    [InlineData("list", ServerSteps.Forget)]
    [InlineData("map", ServerSteps.MissedGenerations)]
    public void A_crash_at_any_storage_call_while_the_server_erases_data_loses_nothing_else_and_leaves_no_trace(string kind, string step) =>
        Assert.NotEqual(0, CrashAtEachStoreCall(kind, refusalRate: 0, step).Server.Generation.Number);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData("list", "backlog retire")]
    [InlineData("space", "burst restore")]
    [InlineData("log", "close wipe")]
    public void A_crash_at_any_storage_call_while_recovering_from_a_sign_out_or_a_lost_or_restored_store_loses_nothing(string kind, string steps) =>
        CrashAtEachStoreCall(kind, refusalRate: 0.3, steps.Split(' '));

    [Theory]
    [InlineData("map"), InlineData("space")]
    public void Checked_writes_resume_at_their_time_limit_while_the_recovery_waits_for_an_absent_device(string kind)
    {
        Step[] steps = [new(0, "burst", StepSeed), new(1, RestoreSteps.AbsentDevice, StepSeed), new(2, ServerSteps.UserWrite, StepSeed + 1)];
        var run = new ServerRun(new(Plan.FirstWithServer, 2, kind, ServerPlan.WithRules, [.. steps]));
        var found = run.Run();
        Assert.True(found is null, $"{found}\n{run.World.Clock.History}");
        Assert.True(run.World.Server.Host.Recovery.Current is { Status: Hosting.RecoveryStatus.Completed, ChecksResumed: not null }, run.World.Clock.History);
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(Plan.FirstWithServer), InlineData(Plan.FirstWithGenerations), InlineData(Plan.FirstWithSeveralDevices)]
    public void Each_write_counts_once_or_is_rejected_when_checks_resume_before_an_absent_device_is_back(int first)
    {
        var plans = Enumerable.Range(first, 1000).Select(Plan.Draw).Where(plan => plan.Has(RestoreSteps.AbsentDevice));
        Assert.All(plans.Take(8).Select(plan => plan.Seed), seed => RunSeeds(seed, 1));
    }

    // Each seed makes the server write corrections.
    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(600_460_013), InlineData(600_460_030)]
    public void A_crash_while_a_restored_server_stores_its_corrections_leaves_each_write_counting_once(int seed)
    {
        for (int calls = 0; calls < 4; calls++)
        {
            var run = new ServerRun(Plan.Draw(seed));
            bool hasCorrected = false;
            run.World.Rules.Corrected = () =>
            {
                if (!hasCorrected) run.World.Server.Disk.WritesBeforeCrash = calls;
                hasCorrected = true;
            };
            var found = run.Run();
            Assert.True(hasCorrected, "the seed needs no correction");
            Assert.True(found is null, $"the server crashed after {calls} store calls: {found}\n{run.World.Clock.History}");
        }
    }

    // Repeats a plan with a crash at each store call of a device, and then of the server. Returns the last run, which had no crash.
    private static ServerWorld CrashAtEachStoreCall(string kind, double refusalRate, params string[] steps)
    {
        CrashAtEachStoreCall(PlanOf(kind, steps), refusalRate, world => world.Devices[0]);
        return CrashAtEachStoreCall(PlanOf(kind, steps), refusalRate, world => world.Server);
    }

    private static ServerWorld CrashAtEachStoreCall(Plan plan, double refusalRate, Func<ServerWorld, SimulatedProcess> select)
    {
        for (int calls = 0; ; calls++)
        {
            bool hasCrashed = false;
            var run = new ServerRun(plan) { BeforeSteps = ArmCrash };
            var found = run.Run();
            Assert.True(found is null, $"{select(run.World).Name} crashed after {calls} store calls: {found}\n{run.World.Clock.History}");
            if (hasCrashed) continue;
            Assert.NotEqual(0, calls);
            return run.World;

            void ArmCrash(ServerWorld world)
            {
                world.Rules.RefusalRate = refusalRate;
                select(world).Disk.WritesBeforeCrash = calls;
                select(world).Disk.Crashed += () => hasCrashed = true;
            }
        }
    }

    private static Plan PlanOf(string kind, params string[] steps) =>
        new(Plan.FirstWithServer, 2, kind, ServerPlan.WithRules, [.. steps.Select((name, index) => new Step(index, name, StepSeed))]);

    private static void RunSeeds(int first, int count)
    {
        foreach (var plan in Enumerable.Range(first, count).Select(Plan.Draw))
        {
            var found = ServerRun.Of(plan, out _);
            Assert.True(found is null, $"{found}\nTo see it: dotnet run --project bench -c Release -- sim --seed {plan.Seed}");
        }
    }

    private const int StepSeed = 4;   // An even seed selects the first device.
}
