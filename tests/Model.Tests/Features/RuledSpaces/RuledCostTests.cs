using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Ruled;
using static Hhs.Model.Tests.Types.Ruled.RuledTown;

namespace Hhs.Model.Tests.Types.Ruled;

/// <summary>The work for an entry stays in proportion to its size.</summary>
public sealed class RuledCostTests
{
    private readonly RuledTown _town = new();

    private RuledDevice Ann => _town.Ann;

    private RuledDevice Eve => _town.Eve;

    [Theory]
    [InlineData(0, RuleJudge.Misfit), InlineData(1, nameof(SettledReason.Inapplicable))]
    public void An_update_cannot_give_an_item_more_than_128_properties(int beyond, string verdict)
    {
        var properties = Enumerable.Range(0, ItemMap.PropertiesMax + beyond).Select(number => ($"p{number}", (Literal)1));
        var updates = properties.Chunk(64).Select(some => Update("Posts", "p", some));

        Assert.Equal(verdict, Eve.VerdictOf(Eve.Transact([Put("Posts", "p"), .. updates])));
    }

    [Theory]
    [InlineData(3, "live"), InlineData(4, "4 retries of this transaction have failed. Write a new one.")]
    public void After_four_failed_retries_by_its_author_a_transaction_can_only_be_dismissed(int failures, string verdict)
    {
        var payment = Eve.Write(Payment(Eve, Ann, 130));
        for (int i = 0; i < failures; i++) Assert.Equal("Not enough time.", Eve.VerdictOf(Eve.Write(Resolve(payment, "retry"))));
        Ann.Hear(Eve);
        Ann.Write(Resolve(payment, "retry"));   // Another person's retry does not count.
        Ann.Write(Payment(Ann, Eve, 10));
        Eve.Hear(Ann);

        Assert.Equal(verdict, Eve.VerdictOf(Eve.Write(Resolve(payment, "retry"))));
        Assert.Equal(verdict == "live" ? nameof(SettledReason.Resolved) : "live", Eve.VerdictOf(Eve.Write(Resolve(payment, "dismiss"))));
    }

    private static Literal.Map Resolve(ContentHash transaction, string how) =>
        Literal.Map.Of(("action", "resolve"), ("how", how), ("transaction", $"{transaction}"));
}
