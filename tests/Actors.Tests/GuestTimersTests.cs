using System.Threading.Channels;
using Akka.Actor;

namespace Hhs.Actors.Tests;

public sealed class GuestTimersTests : IAsyncDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("app", LogProbe.Config);
    private readonly Channel<string> _handled = Channel.CreateUnbounded<string>();

    public GuestTimersTests() => GuestSystem.Enter(_system);

    public async ValueTask DisposeAsync() => await _system.Terminate();

    [Fact(Timeout = Hang.Test)]
    public async Task A_timer_that_is_cancelled_or_replaced_delivers_nothing_from_the_mailbox()
    {
        Start(actor =>
        {
            actor.Timers.StartSingleTimer("a", "cancelled", TimeSpan.Zero);
            actor.Timers.StartSingleTimer("b", "replaced", TimeSpan.Zero);
            Assert.True(SpinWait.SpinUntil(() => actor.Waiting == 2, Hang.Wait));
            actor.Timers.Cancel("a");
            actor.Timers.StartSingleTimer("b", "due", TimeSpan.Zero);
        });

        Assert.Equal("due, 0 active", await _handled.Reader.ReadAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_message_of_a_timer_can_be_stashed()
    {
        Start(actor =>
        {
            actor.StashesNext = true;
            actor.Timers.StartSingleTimer("a", "due", TimeSpan.Zero);
        });

        Assert.Equal("due, 0 active", await _handled.Reader.ReadAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_periodic_timer_repeats_until_its_actor_stops()
    {
        ITimerScheduler timers = null!;
        var timed = Start(actor => (timers = actor.Timers).StartPeriodicTimer("a", "due", TimeSpan.FromMilliseconds(10)));
        for (int count = 0; count < 2; count++) Assert.Equal("due, 1 active", await _handled.Reader.ReadAsync());

        await timed.GracefulStop(Hang.Wait);

        Assert.Empty(Assert.IsType<GuestTimers>(timers).ActiveTimers);
    }

    private IActorRef Start(Action<Timed> begin) => _system.StartActor(Props.Create(() => new Timed(begin, _handled.Writer)));

    private sealed class Timed : HandlerActor, IWithTimers, IWithUnboundedStash
    {
        public Timed(Action<Timed> begin, ChannelWriter<string> handled)
        {
            Self.Tell(begin);
            Receive<Action<Timed>>(run => run(this));
            Receive<string>(_ =>
            {
                StashesNext = false;
                Stash.Stash();
                Stash.UnstashAll();
            }, _ => StashesNext);
            Receive<string>(text => handled.TryWrite($"{text}, {Timers.ActiveTimers.Count} active"));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        public IStash Stash { get; set; } = null!;

        public bool StashesNext { get; set; }

        public int Waiting => ((ActorRefWithCell)Self).Underlying.NumberOfMessages;
    }
}
