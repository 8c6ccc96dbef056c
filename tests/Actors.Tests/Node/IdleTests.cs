using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Hhs.Actors.Node;

namespace Hhs.Actors.Tests.Node;

public sealed class IdleTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_idle_node_has_no_repeating_timer_shorter_than_three_seconds()
    {
        await using var ann = await HhsNode.StartAsync(new() { Listen = [new("ws://127.0.0.1:0")] }, Recorded, TestContext.Current.CancellationToken);
        await using var bob = await HhsNode.StartAsync(new() { Peers = [ann.Address()] });
        var set = await ann.Objects.CreateAsync<SetHandle>();
        await (await bob.FollowAsync<SetHandle>(set.Id)).WhenHereAsync(TestContext.Current.CancellationToken);

        Assert.NotEmpty(Recording.Repeated);
        Assert.DoesNotContain(Recording.Repeated, often => often.Interval < TimeSpan.FromSeconds(3));
    }

    private static readonly Config Recorded = ConfigurationFactory.ParseString($"akka.scheduler.implementation = \"{typeof(Recording).AssemblyQualifiedName}\"");

    private sealed class Recording(Config config, ILoggingAdapter log) : TimerScheduler(config, log)
    {
        public static ConcurrentBag<(TimeSpan Interval, object Message)> Repeated { get; } = [];

        protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable)
        {
            Repeated.Add((interval, message));
            base.InternalScheduleTellRepeatedly(initialDelay, interval, receiver, message, sender, cancelable);
        }
    }
}
