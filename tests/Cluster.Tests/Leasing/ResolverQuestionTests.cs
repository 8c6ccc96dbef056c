using Akka.Cluster;

namespace Hhs.Cluster.Tests.Leasing;

/// <summary>Node a has asked whether it goes on without node b. Each letter of a view is a node.</summary>
public sealed class ResolverQuestionTests
{
    private static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(5);
    private readonly ResolverQuestion _question = new(View("ab", "a"), resolver: null, OperationTimeout);

    [Theory]
    [InlineData("ab", "a", false)]
    [InlineData("abc", "ac", false)]
    [InlineData("ab", "ab", true)]
    [InlineData("a", "a", true)]
    [InlineData("ac", "a", true)]
    public void A_question_is_outdated_when_other_members_are_unreachable(string members, string side, bool isOutdated) =>
        Assert.Equal(isOutdated, _question.IsOutdated(View(members, side), OperationTimeout));

    [Fact]
    public void A_question_is_outdated_after_an_outage_of_the_database() =>
        Assert.True(_question.IsOutdated(View("ab", "a"), OperationTimeout + TimeSpan.FromTicks(1)));

    private static ClusterView View(string members, string side) => new(MemberStatus.Up, Ids(members), Ids(side), SideSize.Half);

    private static HashSet<string> Ids(string letters) => [.. letters.Select(letter => $"{letter}")];
}
