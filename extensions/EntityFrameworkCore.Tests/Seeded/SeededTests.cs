namespace Hhs.EntityFrameworkCore.Tests.Seeded;

/// <summary>Random writes and faults. docs/internals/testing.md lists the rules that must hold in the end.</summary>
[Trait("Category", "Long")]
public sealed class SeededTests
{
    /// <summary>Set HHS_FIRST_SEED to try other seeds.</summary>
    public static TheoryData<Provider, int, int> ManySeeds
    {
        get
        {
            int first = int.Parse(Environment.GetEnvironmentVariable("HHS_FIRST_SEED") ?? "100");
            var seeds = Enumerable.Range(first, Edition.Of(30, inCi: 2));
            return [.. seeds.SelectMany(seed => new[] { (Provider.Sqlite, 1, seed), (Provider.Postgres, 1, seed), (Provider.Postgres, 2, seed) })];
        }
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData(Provider.Postgres, 2, 4)]
    public async Task After_a_crash_each_device_equals_its_queries_and_each_write_is_applied_once_or_rejected(Provider provider, int instances, int seed)
    {
        await using var run = new SeededRun(provider, instances, seed);
        await run.RunAsync(rounds: 2);
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Release")]
    [MemberData(nameof(ManySeeds))]
    public async Task After_many_faults_each_device_equals_its_queries_and_each_write_is_applied_once_or_rejected(Provider provider, int instances, int seed)
    {
        await using var run = new SeededRun(provider, instances, seed);
        await run.RunAsync(rounds: 8);
    }
}
