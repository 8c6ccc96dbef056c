using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>Takes a page's push subscription, and answers with the sealer's verdict so far. The group's subscribers are notified when that changes.</summary>
internal sealed class PushRequests(GroupContext context) : IGroupRequests
{
    public bool TryHandle(object request, object caller)
    {
        if (request is not ObjectProtocol.Ask { Query: GroupMessages.SetPush query }) return false;
        var subscriber = context.Replica.Parts.Push.Subscriber;
        subscriber.Set(query.Subscription);
        if (query.IsVisible) subscriber.MarkSeen();
        context.Answer(caller, new ObjectProtocol.Answered(new GroupMessages.PushStatus(StateOf(subscriber), subscriber.Reply?.Key ?? [])));
        return true;
    }

    public void OnChanged()
    {
        var store = context.Host.Store;
        if (context.Replica.Parts.Push.HasTargets && store.CountOf(IPushSender.MarkLog) == 0) store.Append(IPushSender.MarkLog, default);
    }

    public void RemoveCaller(object caller) { }

    public void End(Reject why) { }

    private string StateOf(PushSubscriber subscriber) => context.Replica.Own.WasRemoved ? "removed" : subscriber.Reply?.Verdict switch
    {
        null => subscriber.IsWaiting ? "waiting" : "offline",
        PushVerdict.On => "on",
        PushVerdict.Off => "off",
        PushVerdict.Expired => "expired",
        PushVerdict.Unlisted => "unlisted",
        _ => "notOffered",
    };
}
