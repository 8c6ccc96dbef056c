using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups;

/// <summary>Connects both sides of Web Push to a group's sync and sealer.</summary>
internal sealed class GroupPush
{
    private readonly GroupLogs _logs;
    private readonly PushScheduler? _scheduler;
    private ContentHash _checkedAt;

    public GroupPush(GroupLogs logs, OwnKeys own, Holdings holdings, GroupSync sync, GroupSealer sealer, GroupEnvironment environment)
    {
        (_logs, Subscriber) = (logs, new(logs, own, holdings, sync));
        sync.PushMessageReceived += Receive;

        // Without a sender the members' subscriptions stay, because this may be a command that has opened the relay's store.
        if (environment.Push is not { } sender) return;
        _scheduler = new(logs, own, environment, sender);
        sealer.Sealed += _scheduler.OnSealed;
    }

    public PushSubscriber Subscriber { get; }

    /// <summary>True if this node keeps subscriptions.</summary>
    public bool HasTargets => _scheduler?.HasTargets == true;

    public void Advance()
    {
        if (_scheduler is not null) _scheduler.Advance();
        else if (_checkedAt != _logs.Roster.Head.Id) RemoveFormerDevices();
        Subscriber.Advance();
    }

    private void RemoveFormerDevices()
    {
        var (roster, diary) = (_logs.Roster, _logs.Diary);
        _checkedAt = roster.Head.Id;
        foreach (var (device, _) in diary.All(Note.PushState).Where(note => roster.DeviceAt(new(note.Key), roster.Head.Number) is null))
        {
            diary.Remove(Note.PushState, device);
            diary.Remove(Note.PushSubscription, device);
        }
    }

    private void Receive(GroupPeer peer, GroupMessage message)
    {
        switch (message)
        {
            case PushRequest request: peer.Send(MessageCodec.Write(_scheduler?.Subscribe(peer, request.Subscription) ?? PushReply.Unavailable)); break;
            case PushReply reply: Subscriber.Receive(peer, reply); break;
            case Seen seen: _scheduler?.OnSeen(peer, seen.Place); break;
        }
    }
}
