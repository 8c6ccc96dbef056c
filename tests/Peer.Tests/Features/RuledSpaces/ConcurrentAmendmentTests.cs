using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Peer.Tests.App;

namespace Hhs.Peer.Tests.RuledSpaces;

[Trait("Category", "Long")]
public sealed class ConcurrentAmendmentTests : Apps
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_offline_amendment_that_undoes_a_final_one_causes_a_warning()
    {
        var relay = await RelayAsync();
        var ann = Start("ann", relay);
        var town = await ann.RuledSpaceAsync<Club>("club", RulesWith("a"));
        await using (var guest = Start("bob", relay)) await guest.JoinSpaceAsync<Club>("club", await town.InviteAsync(MemberRight.Write));
        await using (var offline = Start("bob")) await (await offline.RuledSpaceAsync<Club>("club")).SetRulesAsync(RulesWith("b"));
        await town.SetRulesAsync(RulesWith("c"));
        Assert.True(await (await town.SetRulesAsync(RulesWith("d"))).WhenFinalAsync(Cancel));
        Assert.DoesNotContain(Warnings, IsAboutAmendment);

        await Start("bob", relay).RuledSpaceAsync<Club>("club");

        await Eventually.Holds(() => Warnings.Count(IsAboutAmendment) == 2, "both are warned");
    }

    private static bool IsAboutAmendment(string warning) => warning.Contains("has undone the amendment", StringComparison.Ordinal);

    private static string RulesWith(string field) => $$"""{ "amend": {}, "maps": { "Votes": { "fields": { "{{field}}": "int?" } } } }""";

    private sealed record Club(MapMember<Vote> Votes);
}
