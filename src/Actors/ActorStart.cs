using Akka.Actor;
using Akka.Dispatch;

namespace Hhs.Actors;

/// <summary>Starts the actors of a node. Use it instead of <c>ActorOf</c>, so that they do not depend on the defaults of an app's actor system.</summary>
internal static class ActorStart
{
    public static IActorRef StartActor(this IActorContext parent, Props props, string? name = null) => parent.ActorOf(props.In(parent.System), name);

    public static IActorRef StartActor(this ActorSystem system, Props props, string? name = null) => system.ActorOf(props.In(system), name);

    /// <summary>Returns the props with the dispatcher and the mailbox that an actor of a node needs in this system.</summary>
    public static Props In(this Props props, ActorSystem system)
    {
        // Akka does not try to serialize local props, whose arguments are live objects such as the store.
        // Deploy.Local would also discard the props' dispatcher and mailbox.
        props = props.WithDeploy(props.Deploy.WithScope(LocalScope.Instance));
        if (GuestSystem.Find(system) is null) return props;
        if (props.Dispatcher == Dispatchers.DefaultDispatcherId) props = props.WithDispatcher(GuestSystem.Dispatcher);
        // The app's default mailbox may reorder messages, and a bounded stash would lose them. The actors limit their queues themselves.
        bool hasOwnMailbox = props.Mailbox != Deploy.NoMailboxGiven || system.Mailboxes.HasRequiredType(props.Type);
        return (hasOwnMailbox ? props : props.WithMailbox("akka.actor.mailbox.unbounded-queue-based")).WithStashCapacity(int.MaxValue);
    }
}
