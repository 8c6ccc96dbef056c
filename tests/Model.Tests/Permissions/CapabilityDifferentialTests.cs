using Hhs.Model.Types.Capabilities;

namespace Hhs.Model.Tests.Types.Capabilities;

/// <summary>The engine against a literal reading of the rules, on random histories.</summary>
[Trait("Category", "Long")]
[Trait("Category", "Release")]
public sealed class CapabilityDifferentialTests
{
    private static readonly string[] KeyIds = [.. RandomCapabilities.People.Select(p => p.KeyId.ToString())];

    [Theory]
    [InlineData(false, 1500)]
    [InlineData(true, 1500)]
    public void Permission_verdicts_and_views_match_a_naive_implementation(bool isOurs, int histories) =>
        Compare(isOurs ? CapabilityType.Ours : CapabilityType.Original, null, histories);

    [Fact]
    public void Permission_verdicts_and_views_under_the_newest_TypeScript_rules_match_a_naive_implementation() =>
        Compare(CapabilityType.Original, RuleSet.Newest, 1500);

    [Fact]
    public void Permissions_of_managers_who_revoke_each_other_match_a_naive_implementation()
    {
        int contests = 0;
        for (int seed = 0; seed < 3000; seed++)
        {
            var random = new Random(seed);
            var history = new RandomCapabilities(random, CapabilityType.Original, 30, RuleSet.Newest);
            history.Entangle(14);
            for (int i = 0; i < 6; i++)
            {
                ulong at = history.Twin.RandomPosition(random), from = history.Twin.Naive.MinimalCover(at | history.Twin.RandomPosition(random) | history.Twin.RandomPosition(random));
                CompareViews(history, at, from);
            }
            contests += ((NaiveSlots)history.Naive).Contests;
        }
        Assert.True(contests > 300, $"{contests}");
    }

    private static void Compare(CapabilityType type, RuleSet? rules, int histories)
    {
        int held = 0, differing = 0;
        for (int seed = 0; seed < histories; seed++)
        {
            try
            {
                var random = new Random(seed);
                var history = new RandomCapabilities(random, type, 22, rules);
                for (int i = 0; i < 12; i++)
                {
                    ulong at = history.Twin.RandomPosition(random), from = history.Twin.Naive.MinimalCover(at | history.Twin.RandomPosition(random));
                    held += CompareViews(history, at, from);
                    differing += history.Naive.Has(KeyIds[1], "mod", at, at) != history.Naive.Has(KeyIds[1], "mod", at, from) ? 1 : 0;
                }
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                throw new InvalidOperationException($"seed {seed}", e);
            }
        }
        // The histories are worth asking about: people do hold capabilities, and later versions do revise.
        Assert.True(held > histories * 10, $"{held} held");
        Assert.True(differing > histories / 20, $"{differing} revised");
    }

    private static int CompareViews(RandomCapabilities history, ulong at, ulong from)
    {
        var view = history.Object.View(history.Twin.Version(at), history.Twin.Version(from));
        int held = 0;
        foreach (string cap in RandomCapabilities.Caps)
        {
            Assert.Equal(history.Naive.SurvivingOrigins(cap, at, from).Select(o => history.Twin.Naive.Hashes[o]), view.SurvivingOrigins(cap));
            if (view.Exists(cap)) Assert.Equal(history.Naive.ManagedBy(cap, at, from).Order(), view.ManagedBy(cap).Order());
            foreach (string who in KeyIds)
            {
                bool expected = history.Naive.Has(who, cap, at, from);
                Assert.True(expected == view.HasCapability(who, cap), $"{who} {cap}: {expected}");
                if (expected) held++;
            }
        }
        return held;
    }
}
