using System.Threading.Channels;
using Akka.Actor;

namespace Hhs.Actors.Tests.Collections;

/// <summary>An app's actor that subscribes in its constructor, and passes each message on to the test.</summary>
internal sealed class SubscribingActor : ReceiveActor
{
    public SubscribingActor(Action<IActorContext> subscribe, ChannelWriter<object> received)
    {
        subscribe(Context);
        Receive<Crash>(void (_) => throw new InvalidOperationException("the test asked for a restart"));
        ReceiveAsync<Task>(busy => busy);
        ReceiveAny(message => received.TryWrite(message));
    }

    public static (IActorRef Actor, ChannelReader<object> Received) Start(ActorSystem system, Action<IActorContext> subscribe)
    {
        var received = Channel.CreateUnbounded<object>();
        return (system.ActorOf(Props.Create(() => new SubscribingActor(subscribe, received.Writer))), received.Reader);
    }

    internal sealed record Crash;
}

internal static class ReceivedMessages
{
    public static async Task<T> NextAsync<T>(this ChannelReader<object> received) => Assert.IsType<T>(await received.ReadAsync().AsTask().WaitAsync(Hang.Wait));
}
