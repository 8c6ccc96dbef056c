using Akka.Cluster;

namespace Hhs.Cluster.Tests.Leasing;

/// <summary>The size of a side. Each letter is the first one of a member's status.</summary>
public sealed class ClusterViewTests
{
    [Theory]
    [InlineData("UU", "U", "Majority")]
    [InlineData("U", "U", "Half")]
    [InlineData("UJJ", "UU", "Minority")]
    [InlineData("UU", "UE", "Majority")]
    [InlineData("UU", "UJ", "Half")]
    [InlineData("UU", "UJW", "Minority")]
    [InlineData("UL", "U", "Half")]
    [InlineData("UU", "UL", "Half")]
    public void A_side_has_a_majority_only_if_members_that_join_or_leave_cannot_change_that(string side, string otherSide, string size) =>
        Assert.Equal(size, $"{SizeOf(side, otherSide)}");

    [Fact]
    public void The_first_node_keeps_its_majority_if_the_others_stall_while_they_join() => Assert.Equal(SideSize.Majority, SizeOf("U", "JW"));

    [Fact]
    public void A_leaving_node_is_still_one_of_two() => Assert.Equal(SideSize.Half, SizeOf("L", "U"));

    private static SideSize SizeOf(string side, string otherSide) => ClusterView.SizeOf(Statuses(side), Statuses(otherSide));

    private static MemberStatus[] Statuses(string letters) =>
        [.. letters.Select(letter => Enum.GetValues<MemberStatus>().Single(status => $"{status}"[0] == letter))];
}
