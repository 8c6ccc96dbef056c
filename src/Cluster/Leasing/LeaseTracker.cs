using Akka.Cluster;

namespace Hhs.Cluster;

/// <summary>One node's decisions about the lease, which names one member of the only cluster that may run on the store.</summary>
/// <remarks>
/// <para>The input is each read of the lease, with the node's view of its cluster. The output is a <see cref="LeaseStep"/>.</para>
/// <para>The holder renews the lease after each read. The lease has expired when another node has read it unchanged several times in a row.
/// Reads are counted instead of time, so neither an outage of the database nor a pause of the reader makes it expire.
/// An unchanged read arrives only while the database accepts writes: see <see cref="LeaseStore.ReadAsync"/>.</para>
/// <para>A member takes the lease if it is free or expired, or if the cluster has removed its holder.
/// A starting node takes it only to form a cluster. A node stops only if it sees a renewal, so a lease in a restored backup stops no node.</para>
/// </remarks>
/// <param name="self">This node's id.</param>
/// <param name="expiryReads">The number of unchanged reads after which the lease has expired.</param>
/// <param name="seedReads">The number of reads for which a starting node waits for its seeds.</param>
internal sealed class LeaseTracker(string self, int expiryReads, int seedReads)
{
    private LeaseRecord? _last;
    private long _reads, _unchangedReads;
    private bool _wasHolderMember, _wasHolderAway;
    // Whether the last read found a renewal, which proves that the holder runs and uses this very database.
    private bool _isRenewed;

    /// <summary>Whether the holder has renewed the lease while it was not on this member's side.</summary>
    public bool IsHeldElsewhere { get; private set; }

    public LeaseStep Observe(LeaseRecord lease, ClusterView view)
    {
        Track(lease, view);
        if (lease.Holder == self) return LeaseStep.Write;
        if (!view.IsMember) return StepOfStartingNode(lease);

        // A joining node may not know all members yet, and some of them may not know it. So one could mistake the other for a foreign node.
        if (view.Status is not (MemberStatus.Up or MemberStatus.Leaving)) return LeaseStep.Wait;
        if (IsHeldElsewhere && _isRenewed && !_wasHolderMember) return LeaseStep.Stop;
        bool isHolderRemoved = _wasHolderMember && !view.Members.Contains(lease.Holder);
        bool isAvailable = lease == LeaseRecord.Free || _unchangedReads >= expiryReads || isHolderRemoved;
        return isAvailable ? LeaseStep.Write : LeaseStep.Wait;
    }

    /// <summary>Returns whether this node's half of the cluster goes on, or null if that is still open. Pass the view that was observed last.</summary>
    public bool? GoesOn(ClusterView view)
    {
        if (IsHeldElsewhere && _isRenewed) return false;
        return _last is not null && view.Side.Contains(_last.Holder) ? true : null;
    }

    private void Track(LeaseRecord lease, ClusterView view)
    {
        bool isSameHolder = lease.Holder == _last?.Holder;
        bool isAway = view.IsMember && !view.Side.Contains(lease.Holder);
        bool staysAway = isSameHolder && _wasHolderAway && isAway;
        // A lower counter proves nothing, because a failover of the database can lose the last renewals of a dead holder.
        _isRenewed = isSameHolder && lease.Counter > _last!.Counter;
        IsHeldElsewhere = staysAway && (_isRenewed || IsHeldElsewhere);
        _wasHolderMember = view.Members.Contains(lease.Holder) || (isSameHolder && _wasHolderMember);
        _wasHolderAway = isAway;
        _unchangedReads = lease == _last ? _unchangedReads + 1 : 0;
        _reads++;
        _last = lease;
    }

    private LeaseStep StepOfStartingNode(LeaseRecord lease)
    {
        // Only a holder that renews the lease is contacted, because a copy of the database names a node of the original's cluster.
        if (_isRenewed) return LeaseStep.Join;

        // A free lease does not prove that no cluster runs, because a restore of the database can lose the lease. So the seeds get time to answer.
        if (_reads <= seedReads) return LeaseStep.Wait;
        if (lease == LeaseRecord.Free) return LeaseStep.Write;

        // An earlier run at this node's address has ended. Another holder may only be stalled, and would have to stop, so it gets twice the time.
        int holderReads = lease.IsAtAddressOf(self) ? expiryReads : 2 * expiryReads;
        return _unchangedReads >= holderReads + HeadStartReads ? LeaseStep.Write : LeaseStep.Wait;
    }

    // The members of a running cluster take an expired lease before a starting node does.
    private const int HeadStartReads = 2;
}

/// <summary>A node's next step after it has read the lease.</summary>
internal enum LeaseStep
{
    Wait,

    /// <summary>Join the holder's cluster.</summary>
    Join,

    /// <summary>Take or renew the lease, if it has not changed since the read.</summary>
    Write,

    /// <summary>Another cluster holds the lease, so this node must end.</summary>
    Stop,
}
