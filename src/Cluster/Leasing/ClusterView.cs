using Akka.Cluster;

namespace Hhs.Cluster;

/// <summary>The cluster as one node sees it. Nodes are named by <see cref="LeaseRecord.IdOf"/>.</summary>
/// <param name="Status">The node's own status, which is <see cref="MemberStatus.Removed"/> before it has joined.</param>
/// <param name="Members">The members that are not down.</param>
/// <param name="Side">The members on this node's side of a network partition. Without a failure, these are all members.</param>
/// <param name="Size">The size of that side.</param>
internal sealed record ClusterView(MemberStatus Status, IReadOnlySet<string> Members, IReadOnlySet<string> Side, SideSize Size)
{
    public bool IsMember => Status is not (MemberStatus.Down or MemberStatus.Removed);

    /// <summary>The members that are not on this node's side.</summary>
    public IEnumerable<string> OtherSide => Members.Except(Side);

    public static ClusterView Of(Akka.Cluster.Cluster cluster)
    {
        var status = cluster.SelfMember.Status;
        var state = cluster.State;
        Member[] members = [.. state.Members.Where(member => member.Status != MemberStatus.Down)];
        // An unreachable member that has seen the latest gossip is still connected through other members. Only single links have failed.
        Member[] side = [.. members.Where(member => !state.Unreachable.Contains(member) || state.SeenBy.Contains(member.Address))];
        return new(status, IdsOf(members), IdsOf(side), SizeOf(StatusesOf(side), StatusesOf(members.Except(side))));
    }

    /// <summary>Compares two sides as the other one may count them, since it can know of changes that have not arrived here.</summary>
    public static SideSize SizeOf(MemberStatus[] side, MemberStatus[] otherSide)
    {
        // The other side may have seen this side's leaving members exit. If all are leaving, they go on only to hand their objects over.
        int own = side.Count(MemberStatus.Up);
        if (own == 0) own = side.Count(MemberStatus.Leaving);

        // A leader on the other side may have moved its joining members up.
        int others = otherSide.Count(MemberStatus.Up) + otherSide.Count(MemberStatus.Leaving);
        if (others > 0) others += otherSide.Count(MemberStatus.Joining) + otherSide.Count(MemberStatus.WeaklyUp);

        if (own == others) return SideSize.Half;
        return own > others ? SideSize.Majority : SideSize.Minority;
    }

    private static MemberStatus[] StatusesOf(IEnumerable<Member> members) => [.. members.Select(member => member.Status)];

    private static HashSet<string> IdsOf(Member[] members) => [.. members.Select(member => LeaseRecord.IdOf(member.UniqueAddress))];
}

/// <summary>The share of the cluster's members that one side of a network partition has at least.</summary>
internal enum SideSize
{
    Minority,
    Half,
    Majority,
}
