using System.Threading.Channels;
using Akka.Actor;

namespace Hhs.Cluster.Tests;

/// <summary>An actor that the test plays.</summary>
internal sealed class ActorProbe
{
    private readonly Channel<object> _told = Channel.CreateUnbounded<object>();

    public ActorProbe(ActorSystem system, string name) => Ref = system.ActorOf(Props.Create(() => new Listener(_told.Writer)), name);

    public IActorRef Ref { get; }

    public void Watch(IActorRef actor) => Ref.Tell(new WatchIt(actor));

    public void Forget()
    {
        while (_told.Reader.TryRead(out _)) { }
    }

    public async Task<T> NextAsync<T>()
    {
        while (true) if (await _told.Reader.ReadAsync(TestContext.Current.CancellationToken) is T wanted) return wanted;
    }

    private sealed record WatchIt(IActorRef Actor);

    private sealed class Listener : ReceiveActor
    {
        public Listener(ChannelWriter<object> told)
        {
            Receive<WatchIt>(watch => Context.Watch(watch.Actor));
            ReceiveAny(message => told.TryWrite(message));
        }
    }
}
