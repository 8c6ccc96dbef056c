using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

[Trait("Category", "Long")]
public sealed class ConcurrentAmendmentTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_concurrent_amendment_that_undoes_a_final_one_causes_a_warning()
    {
        var town = await Start("ann", await RelayAsync()).RuledSpaceAsync<Club>("club", RulesWith("a"));
        var space = await town.ObjectAsync();
        var first = (await space.StatusAsync()).Frontier;
        await town.SetRulesAsync(RulesWith("c"));
        Assert.True(await (await town.SetRulesAsync(RulesWith("d"))).WhenFinalAsync(Cancel));
        Assert.DoesNotContain(Warnings, IsAboutAmendment);

        await space.At(first).ApplyAsync(new RuledMessages.SetRules(RulesWith("b"), null));

        Assert.Equal(RulesWith("b"), await town.RulesAsync());
        await Eventually.Holds(() => Warnings.Any(IsAboutAmendment), "the app is warned");
    }

    private static bool IsAboutAmendment(string warning) => warning.Contains("has undone the amendment", StringComparison.Ordinal);

    private static string RulesWith(string field) => $$"""{ "amend": {}, "maps": { "Votes": { "fields": { "{{field}}": "int?" } } } }""";

    private sealed record Club(MapMember<Vote> Votes);
}
