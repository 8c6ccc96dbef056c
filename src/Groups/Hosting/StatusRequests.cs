using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Answers the requests for a group's status, for the progress of its sync, and for the delivery of a write.</summary>
internal sealed class StatusRequests : IGroupRequests
{
    private readonly GroupContext _context;
    private readonly Func<bool> _isBusy;
    private readonly ProgressWaiters _waiters;

    /// <param name="context">The group.</param>
    /// <param name="isBusy">Returns true while received messages or keys are still being checked.</param>
    public StatusRequests(GroupContext context, Func<bool> isBusy)
    {
        (_context, _isBusy) = (context, isBusy);
        _waiters = new(ProgressWith, (caller, progress) => context.Answer(caller, progress), after => PollsEndAt = context.Host.Setup.Now() + after);
    }

    /// <summary>The time at which the waiting polls for progress must be answered, or null.</summary>
    public TimeSpan? PollsEndAt { get; private set; }

    public ObjectProtocol.Status Status
    {
        get
        {
            var (replica, view) = (_context.Replica, _context.View);
            int entries = replica.Roster.Line.Count + (replica.Parts.Reader.Final?.Place.Count ?? 0) + replica.Parts.Outbox.Count;
            var removal = OwnRemoval.Of(replica.Roster, replica.Own.Reader);
            return new(replica.Id, view.IsReady ? GroupSpace.Id : GroupType.Id, entries, view.IsReady ? view.Version : Position.Of([replica.Id]))
            {
                IsPrivate = true,
                IsGroup = true,
                Access = removal is null ? (MemberAccess)replica.Own.Right : MemberAccess.Ended,
                EndedBy = removal?.By,
                EndCause = removal?.Cause ?? AccessEnd.Causes.PersonRemoved,
            };
        }
    }

    public Protocols.Sync.SyncProgress ProgressWith(ContentHash[]? keys) => _context.Replica.ProgressWith(keys) with { IsUnderWay = _isBusy() };

    public bool TryHandle(object request, object caller)
    {
        switch (request)
        {
            case ObjectProtocol.GetStatus or ObjectProtocol.Open: _context.Answer(caller, Status); break;
            case ObjectProtocol.GetProgress: _context.Answer(caller, ProgressWith(null)); break;
            case ObjectProtocol.GetProgressWith(var keys): _context.Answer(caller, ProgressWith(keys)); break;
            case ObjectProtocol.AwaitProgress poll: _waiters.Add(poll, caller); break;
            case ObjectProtocol.Ask { Query: DeliveryTracker.Query(var write) }:
                _context.Answer(caller, new ObjectProtocol.Answered(_context.Replica.IsDelivered(write)));
                break;
            default: return false;
        }
        return true;
    }

    public void OnChanged()
    {
        _waiters.Answer(isTimeUp: _context.Host.Setup.Now() >= PollsEndAt);
        if (_waiters.IsEmpty) PollsEndAt = null;
    }

    // A poll is answered within a moment anyway.
    public void RemoveCaller(object caller) { }

    public void End(Reject why) => _waiters.Answer(isTimeUp: true);
}
