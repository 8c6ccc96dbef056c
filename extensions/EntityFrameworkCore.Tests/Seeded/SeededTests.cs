namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Random writes and faults. docs/internals/testing.md lists the rules that must hold in the end.</summary>
[Trait("Category", "Long")]
public sealed class SeededTests
{
    /// <summary>The seeds of one case run at once, because a run often waits. The shared PostgreSQL server has connections for only a few.</summary>
    public static TheoryData<Provider, int[]> SeedsForOneInstance =>
        [.. Seeds.Chunk(4).Select(seeds => (Provider.Sqlite, seeds)), .. Seeds.Chunk(2).Select(seeds => (Provider.Postgres, seeds))];

    public static TheoryData<int> SeedsForTwoInstances => [.. Seeds];

    private static IEnumerable<int> Seeds => Enumerable.Range(Setting("HHS_FIRST_SEED") ?? 100, Setting("HHS_SEED_COUNT") ?? Edition.Of(30, small: 2));

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Postgres, 2, 4)]
    public Task After_a_crash_each_device_equals_its_queries_and_each_write_is_applied_once_or_rejected(Provider provider, int instances, int seed) =>
        RunAsync(provider, instances, seed, rounds: 2);

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Sqlite, 1), InlineData(Provider.Postgres, 2)]
    public async Task No_transaction_takes_over_the_rows_of_another_user_through_a_deferred_key(Provider provider, int seed)
    {
        await using var run = new SeededRun(provider, instances: 1, Setting("HHS_FIRST_SEED") ?? seed);
        await run.RunTakeoversAsync(Setting("HHS_TAKEOVERS") ?? 40);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Release")]
    [MemberData(nameof(SeedsForOneInstance))]
    public async Task After_many_faults_of_one_instance_each_write_is_applied_once_or_rejected(Provider provider, int[] seeds)
    {
        var runs = Task.WhenAll(seeds.Select(seed => Task.Run(() => RunAsync(provider, instances: 1, seed, ManyRounds))));
        await runs.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        // Awaiting reports only the first failure.
        if (runs.Exception?.InnerExceptions.OfType<InvalidOperationException>().Count() > 1) throw runs.Exception;
        await runs;
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Release")]
    [MemberData(nameof(SeedsForTwoInstances))]
    public Task After_many_faults_of_two_instances_each_write_is_applied_once_or_rejected(int seed) =>
        RunAsync(Provider.Postgres, instances: 2, seed, ManyRounds);

    private static async Task RunAsync(Provider provider, int instances, int seed, int rounds)
    {
        await using var run = new SeededRun(provider, instances, seed);
        await run.RunAsync(rounds);
    }

    private static int? Setting(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text) : null;

    private const int ManyRounds = 8;
}
