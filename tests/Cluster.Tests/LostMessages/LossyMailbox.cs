using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Hhs.Cluster.Tests.LostMessages;

/// <summary>Loses messages to and from the actor named <see cref="Remote"/>, so that one actor system can stand for two nodes.</summary>
internal sealed class LossyMailbox(Settings settings, Config config) : MailboxType(settings, config), IProducesMessageQueue<LossyMailbox.LossyQueue>
{
    public const string Remote = "remote-sessions";

    public static string ConfigOf(MessageLoss loss) =>
        $"{loss.Setting}akka.actor.default-mailbox.mailbox-type = \"{typeof(LossyMailbox).AssemblyQualifiedName}\"\n";

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new LossyQueue(MessageLoss.Of(Settings.Config));

    internal sealed class LossyQueue(MessageLoss loss) : IMessageQueue, IUnboundedMessageQueueSemantics
    {
        private readonly UnboundedMessageQueue _queue = new();

        public bool HasMessages => _queue.HasMessages;

        public int Count => _queue.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            bool crosses = receiver.Path.Name == Remote || envelope.Sender?.Path.Name == Remote;
            if (!crosses || !loss.Takes(envelope.Message)) _queue.Enqueue(receiver, envelope);
        }

        public bool TryDequeue(out Envelope envelope) => _queue.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _queue.CleanUp(owner, deadletters);
    }
}
