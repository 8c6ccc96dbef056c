namespace Hhs.Simulation.Tests.Peers;

/// <summary>Whole peers in a hostile world: whatever happens, what honest peers write gets to all of them, and they agree.</summary>
public class HostileWorldTests
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(2_002)]
    public void Writes_of_honest_peers_reach_all_honest_peers_despite_hostile_ones(int first) => Run(first, count: 3);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(10_000)]
    public void Writes_of_honest_peers_reach_all_honest_peers_for_a_dozen_more_seeds(int first) => Parallel.For(first, first + 12, seed => Run(seed, count: 1));

    [Theory, Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
    [InlineData(1_000)]
    [InlineData(3_000)]
    [InlineData(10_012)]
    [InlineData(11_000)]
    [InlineData(12_000)]
    [InlineData(13_000)]
    public void Writes_of_honest_peers_reach_all_honest_peers_for_120_more_seeds(int first) => Parallel.For(first, first + 20, seed => Run(seed, count: 1));

    [Theory, Trait("Category", "Long")]
    [InlineData(0)]
    public void Only_members_can_read_an_encrypted_object_despite_hostile_peers(int first) => Run(Plan.FirstWithDiary + first, count: 2);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(1_000)]
    public void Only_members_can_read_an_encrypted_object_for_many_seeds(int first) =>
        Parallel.For(first, first + Edition.Of(40, small: 8), seed => Run(Plan.FirstWithDiary + seed, count: 1));

    [Theory, Trait("Category", "Long")]
    [InlineData("late-texts ex-manager late-texts late-texts")]
    [InlineData("guests")]
    [InlineData("found-phone lost-phrase found-phone owed-key")]
    [InlineData("false-noter")]
    [InlineData("phrase-thief")]
    public void Encrypted_texts_stay_complete_and_secret_through_lost_devices_guests_and_hostile_former_members(string deeds)
    {
        var steps = deeds.Split(' ').SelectMany((deed, i) => (Step[])[new(4 * i, deed, i), new((4 * i) + 2, "diary", i)]);
        var found = HostileRun.Of(new(Plan.FirstWithFamily + 1, 4, "hhs-actors/log_v1", "hhs-actors/log_v1", [.. steps]), out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(0)]
    public void Encrypted_texts_stay_complete_and_secret_for_many_seeds(int first) =>
        Parallel.For(first, first + Edition.Of(40, small: 8), seed => Run(Plan.FirstWithFamily + seed, count: 1));

    [Theory]
    [InlineData("hhs/set_v1@d3c0937")]
    [InlineData("hhs/set_v1@v0.1.0")]
    public void Peers_sync_a_set_by_the_TypeScript_rules_that_they_have_named(string open)
    {
        var found = HostileRun.Of(new(7, 4, "hhs-actors/log_v1", open, [.. Enumerable.Range(0, 40).Select(i => new Step(i / 2.0, "write", i))]), out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    public static TheoryData<string> Kept => [.. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Once"), "*.txt").Select(file => Path.GetFileNameWithoutExtension(file)!)];

    [Theory(SkipTestWithoutData = true), MemberData(nameof(Kept))]
    [Trait("Category", "Long")]
    public void Saved_hostile_peer_scenarios_of_past_failures_now_pass(string name)
    {
        var found = HostileRun.Of(Plan.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Once", $"{name}.txt"))), out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(2_000)]
    public void A_simulation_with_hostile_peers_is_deterministic_for_a_given_seed(int first)
    {
        for (int seed = first; seed < first + 2; seed++)
        {
            var found = HostileRun.Of(Plan.Draw(seed), out string one);
            Assert.True(found is null, $"seed {seed}: {found}");
            HostileRun.Of(Plan.Draw(seed), out string other);
            Assert.Equal(one, other);
        }
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(4)]
    public void A_simulation_with_hostile_peers_is_deterministic_for_more_seeds(int first) =>
        A_simulation_with_hostile_peers_is_deterministic_for_a_given_seed(first);

    private static void Run(int first, int count)
    {
        for (int seed = first; seed < first + count; seed++)
        {
            var found = HostileRun.Of(Plan.Draw(seed), out _);
            Assert.True(found is null, $"{found}\nTo see it: dotnet run --project bench -c Release -- sim --seed {seed}");
        }
    }
}
