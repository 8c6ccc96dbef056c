namespace Hhs.Simulation.Tests.Peers;

/// <summary>Whole peers in a hostile world: whatever happens, what honest peers write gets to all of them, and they agree.</summary>
public class HostileWorldTests
{
    [Theory]
    [Trait("Category", "Long")]
    [InlineData(2_002)]
    public void What_honest_peers_write_gets_to_all_of_them(int first) => Run(first, count: 3);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(10_000)]
    public void So_it_does_with_a_dozen_more_seeds(int first) => Parallel.For(first, first + 12, seed => Run(seed, count: 1));

    [Theory, Trait("Category", "Long"), Trait("Category", "Release"), Trait("Category", "Soak")]
    [InlineData(1_000)]
    [InlineData(3_000)]
    [InlineData(10_012)]
    [InlineData(11_000)]
    [InlineData(12_000)]
    [InlineData(13_000)]
    public void And_with_a_hundred_and_twenty_before_a_release(int first) => Parallel.For(first, first + 20, seed => Run(seed, count: 1));

    [Theory, Trait("Category", "Long")]
    [InlineData(0)]
    public void Members_of_a_private_object_read_on_and_nobody_else_does(int first) => Run(Plan.FirstWithDiary + first, count: 2);

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(1_000)]
    public void So_do_they_with_forty_more_seeds(int first) =>
        Parallel.For(first, first + Edition.Of(40, inCi: 8), seed => Run(Plan.FirstWithDiary + seed, count: 1));

    [Theory]
    [InlineData("late-texts ex-manager late-texts late-texts")]
    [InlineData("guests")]
    [InlineData("found-phone lost-phrase found-phone owed-key")]
    [InlineData("false-noter")]
    [InlineData("phrase-thief")]
    public void A_family_keeps_its_texts_and_its_secrets(string deeds)
    {
        var steps = deeds.Split(' ').SelectMany((deed, i) => (Step[])[new(4 * i, deed, i), new((4 * i) + 2, "diary", i)]);
        var found = HostileRun.Of(new(Plan.FirstWithFamily + 1, 4, "hhs-actors/log_v1", "hhs-actors/log_v1", [.. steps]), out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(0)]
    public void So_does_it_with_forty_seeds(int first) =>
        Parallel.For(first, first + Edition.Of(40, inCi: 8), seed => Run(Plan.FirstWithFamily + seed, count: 1));

    [Theory]
    [InlineData("hhs/set_v1@d3c0937?")]
    [InlineData("hhs/set_v1@662b96b?")]
    public void Those_who_were_told_no_version_of_the_original_share_a_set_with_those_who_were(string open)
    {
        var found = HostileRun.Of(new(7, 4, "hhs-actors/log_v1", open, [.. Enumerable.Range(0, 40).Select(i => new Step(i / 2.0, "write", i))]), out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    public static TheoryData<string> Kept => [.. Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Once"), "*.txt").Select(file => Path.GetFileNameWithoutExtension(file)!)];

    [Theory(SkipTestWithoutData = true), MemberData(nameof(Kept))]
    [Trait("Category", "Long")]
    public void What_has_failed_once_does_not_again(string name)
    {
        var found = HostileRun.Of(Plan.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Once", $"{name}.txt"))), out string history);
        Assert.True(found is null, $"{found}\n{history}");
    }

    [Theory]
    [InlineData(2_000)]
    public void A_seed_always_gives_the_same_run(int first)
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
    public void And_so_do_others(int first) => A_seed_always_gives_the_same_run(first);

    private static void Run(int first, int count)
    {
        for (int seed = first; seed < first + count; seed++)
        {
            var found = HostileRun.Of(Plan.Draw(seed), out _);
            Assert.True(found is null, $"{found}\nTo see it: dotnet run --project bench -c Release -- sim --seed {seed}");
        }
    }
}
