using static Hhs.Groups.GroupMessage;

namespace Hhs.Groups;

/// <summary>Connects both sides of Web Push to a group's sync and sealer.</summary>
internal sealed class GroupPush
{
    private readonly PushScheduler? _scheduler;

    public GroupPush(GroupLogs logs, OwnKeys own, Holdings holdings, GroupSync sync, GroupSealer sealer, GroupEnvironment environment)
    {
        Subscriber = new(logs, own, holdings, sync);
        sync.PushMessageReceived += Receive;

        // Without a sender the stored subscriptions stay, because this may be a command that has opened the relay's store.
        if (environment.Push is not { } sender) return;
        _scheduler = new(logs, own, environment, sender);
        sealer.Sealed += _scheduler.OnSealed;
    }

    public PushSubscriber Subscriber { get; }

    /// <summary>True if this node keeps subscriptions.</summary>
    public bool HasTargets => _scheduler?.HasTargets == true;

    public void Advance()
    {
        _scheduler?.Advance();
        Subscriber.Advance();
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
