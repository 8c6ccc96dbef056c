using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Hhs.Actors;
using Hhs.Actors.Journal;

namespace Hhs.Cluster;

/// <summary>Polls the cluster's lease, and follows <see cref="LeaseTracker"/>: it forms a cluster, renews the lease, or ends the node.</summary>
/// <remarks>
/// One call of the store runs at a time, and the next read follows after a pause. A failed call changes nothing, so an outage ends no node.
/// The lease only decides which nodes run. The store's fencing guards the data, also while a removed node has not noticed its removal.
/// </remarks>
internal sealed class LeaseActor : ReceiveActor, IWithTimers
{
    private readonly Akka.Cluster.Cluster _cluster = Akka.Cluster.Cluster.Get(Context.System);
    private readonly NodeLease _shared = NodeLease.Of(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly LeaseStore _store;
    private readonly LeaseTracker _tracker;
    private readonly TimeSpan _interval;
    private readonly string _id;
    private readonly Stopwatch _sinceRead = Stopwatch.StartNew();
    private byte[]? _lastRead;
    private bool _hasJoined;
    private Address? _contactedHolder;

    /// <summary>Starts the actor if the node uses the lease. Otherwise lets the first seed form the cluster, as Akka does.</summary>
    public static void Start(IActorContext context, IJournal journal, ClusterSettings settings)
    {
        var cluster = Akka.Cluster.Cluster.Get(context.System);
        var seeds = LeaseConfiguration.SeedsOf(cluster);
        if (seeds.Length == 0) return;
        if (journal is PostgresJournal && LeaseConfiguration.IsActive(context.System.Settings.Config))
            context.StartActor(Props.Create(() => new LeaseActor(journal, settings.LeaseTimeout)).WithDispatcher(Dispatcher), "lease");
        else if (seeds[0] == cluster.SelfAddress)
            cluster.JoinSeedNodes(seeds);
    }

    public LeaseActor(IJournal journal, TimeSpan timeout)
    {
        ActorNote.Begin(Context, "lets only one cluster run on the store");
        _store = new(journal);
        _id = LeaseRecord.IdOf(_cluster.SelfUniqueAddress);
        _interval = TimeSpan.FromTicks(Math.Clamp(timeout.Ticks / ExpiryReadsMin, 1, IntervalMax.Ticks));
        var seedTimeout = _cluster.Settings.SeedNodes.IsEmpty ? TimeSpan.Zero : _cluster.Settings.SeedNodeTimeout;
        _tracker = new(_id, ReadsIn(timeout), ReadsIn(seedTimeout));

        Receive<Poll>(_ => Read());
        Receive<LeaseRead>(read => OnRead(read.Stored));
        Receive<LeaseWritten>(written => OnWritten(written.IsHeld));
        Receive<Status.Failure>(failure =>
        {
            _log.Info("The cluster's lease could not be read or written: {0}", failure.Cause.Message);
            PollLater();
        });
    }

    private sealed record Poll;

    private sealed record LeaseRead(byte[]? Stored);

    private sealed record LeaseWritten(bool IsHeld);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _shared.Attach(Self, _store);
        Read();
    }

    protected override void PostStop() => _shared.Detach(Self)?.ReplaceResolver(_cluster);

    private void Read() => _store.ReadAsync(_lastRead).PipeTo(Self, success: stored => new LeaseRead(stored));

    private void PollLater() => Timers.StartSingleTimer(nameof(Poll), new Poll(), _interval);

    private void OnRead(byte[]? stored)
    {
        // The question is read first, so that the view is at least as new as the resolver's.
        var question = _shared.Question;
        var view = ClusterView.Of(_cluster);
        if (HasEnded(view)) return;
        _hasJoined |= view.IsMember;
        _lastRead = stored;

        var lease = LeaseRecord.Parse(stored);
        var step = _tracker.Observe(lease, view);
        _shared.IsCutOff = _tracker.IsHeldElsewhere && view.Size != SideSize.Majority;
        if (question is not null) Answer(question, view);
        _sinceRead.Restart();
        CarryOut(step, lease, stored);
    }

    private void Answer(ResolverQuestion question, ClusterView view)
    {
        if (question.IsOutdated(view, _sinceRead.Elapsed - _interval))
        {
            _log.Info("The split-brain resolver starts again, because the lease was unavailable or the cluster has changed");
            _shared.Question = null;
            question.ReplaceResolver(_cluster);
        }
        else if (_tracker.GoesOn(view) is { } goesOn)
        {
            _shared.Question = null;
            question.Answer(goesOn);
        }
    }

    // A node that has left its cluster has the same status as one that has not joined yet.
    private bool HasEnded(ClusterView view)
    {
        bool isStopping = CoordinatedShutdown.Get(Context.System).ShutdownReason is not null;
        return _cluster.IsTerminated || (!view.IsMember && (_hasJoined || isStopping));
    }

    private void CarryOut(LeaseStep step, LeaseRecord lease, byte[]? stored)
    {
        switch (step)
        {
            case LeaseStep.Wait:
                PollLater();
                break;
            case LeaseStep.Join:
                Join(lease.HolderAddress);
                PollLater();
                break;
            case LeaseStep.Write:
                _store.TryReplaceAsync(stored, LeaseRecord.Of(_id, lease.Counter + 1)).PipeTo(Self, success: isHeld => new LeaseWritten(isHeld));
                break;
            case LeaseStep.Stop:
                _log.Error("This node stops: another cluster runs on the same store, with the node {0}", lease.HolderAddress);
                _cluster.Down(_cluster.SelfAddress);
                break;
        }
    }

    private void OnWritten(bool isHeld)
    {
        if (isHeld && !_hasJoined) _cluster.Join(_cluster.SelfAddress);
        PollLater();
    }

    // Akka keeps trying the seeds by itself, but the cluster may consist of nodes that are not seeds.
    private void Join(Address? holder)
    {
        var seeds = _cluster.Settings.SeedNodes;
        if (holder is null || holder == _cluster.SelfAddress) return;
        if (holder == _contactedHolder || seeds.Contains(holder)) return;
        _contactedHolder = holder;
        _cluster.JoinSeedNodes([holder, .. seeds]);
    }

    private int ReadsIn(TimeSpan time) => (int)Math.Ceiling(time / _interval);

    // The threads of the cluster's heartbeats, so that a busy app does not delay a renewal.
    private const string Dispatcher = "akka.actor.internal-dispatcher";
    private const int ExpiryReadsMin = 5;
    private static readonly TimeSpan IntervalMax = TimeSpan.FromSeconds(2);
}
